# Publishes a tag after all three tiers have passed. See internal/dev/release/doc.go.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  run:
    uses: ./.github/workflows/tier.yml
    with:
      tier: run
      minutes: 90
  nightly:
    uses: ./.github/workflows/tier.yml
    with:
      tier: nightly
      minutes: 240
  # This tier takes hours and installs Debian's kernels, so it needs a self-hosted Debian runner.
  release:
    needs: [run, nightly]
    uses: ./.github/workflows/tier.yml
    with:
      tier: release
      minutes: 1380
      runner: self-hosted
  publish:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the later fixes
          check-latest: true
          cache: false
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: goreleaser/goreleaser-action@v6
        with:
          version: v2.17.0
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ github.token }}
