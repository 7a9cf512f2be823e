# A nightly fault run on GitHub Actions: copy it to .github/workflows/nightly.yml.
# Runners with Linux have Go and a Docker engine.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      budget:
        description: how long it may take
        default: 30m
permissions:
  contents: read
env:
  PROGRAM: ./cmd/assay # your main package, which calls assay.Main
jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      # The cache has the known failures, which run first, and the summaries for the trend.
      - uses: actions/cache/restore@v5
        with:
          path: |
            results/nightly/failing.json
            results/nightly/*/summary.json
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      - name: Build
        run: CGO_ENABLED=0 go build -o assay "$PROGRAM"
      - name: Nightly
        env:
          BUDGET: ${{ inputs.budget || '30m' }}
        shell: bash # with pipefail, so that the step has the exit status of assay
        run: ./assay nightly --for "$BUDGET" --keep 14 | tee -a "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: |
            results/nightly/failing.json
            results/nightly/*/summary.json
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: nightly
          path: results/nightly
          overwrite: true
