# See internal/dev/release/doc.go.
version: 2
project_name: assay

before:
  hooks:
    - go run ./internal/base/prebuilt/generate

builds:
  - main: ./cmd/assay
    binary: assay
    env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    # The go command records the tag as the version. The world program downloads the sources of
    # that version.
    flags: [-trimpath, -buildvcs=true]
    tags: [assay_embed]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"

# internal/dev/release/install.sh depends on the names of the archives and of the checksum file.
archives:
  - name_template: "assay_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files: [LICENSE, README.md]

checksum:
  name_template: checksums.txt
  algorithm: sha256

dockers_v2:
  - images: [ghcr.io/assay-chaos/assay]
    dockerfile: internal/dev/release/Dockerfile
    tags:
      - "v{{ .Version }}"
      - "{{ if not .Prerelease }}latest{{ end }}"
    platforms: [linux/amd64, linux/arm64]
    labels:
      org.opencontainers.image.source: https://github.com/assay-chaos/assay
      org.opencontainers.image.version: "{{ .Version }}"
      org.opencontainers.image.revision: "{{ .FullCommit }}"

release:
  prerelease: auto
