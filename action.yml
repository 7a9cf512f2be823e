name: assay
description: Install a release of assay, verify its checksum, and optionally run it.
inputs:
  version:
    description: The release, such as v1.2.3. The default is the tag that this action is used at.
    default: ""
  sha256:
    description: The SHA-256 of the archive. The default is the entry in the release's checksums.txt.
    default: ""
  releases-url:
    description: The URL below which VERSION/ARCHIVE is found, for a mirror.
    default: https://github.com/assay-chaos/assay/releases/download
  args:
    description: Arguments to run assay with, split at white space. Quotes have no meaning. Empty only installs.
    default: ""
outputs:
  path:
    description: The installed executable. Its directory is also added to PATH.
    value: ${{ steps.install.outputs.path }}
runs:
  using: composite
  steps:
    - id: install
      shell: bash
      env:
        ASSAY_VERSION: ${{ inputs.version || github.action_ref }}
        ASSAY_SHA256: ${{ inputs.sha256 }}
        ASSAY_RELEASES_URL: ${{ inputs.releases-url }}
      run: bash "$GITHUB_ACTION_PATH/internal/dev/release/install.sh"
    - if: inputs.args != ''
      shell: bash
      env:
        ASSAY_PATH: ${{ steps.install.outputs.path }}
        ASSAY_ARGS: ${{ inputs.args }}
      run: |
        set -o noglob
        "$ASSAY_PATH" $ASSAY_ARGS
