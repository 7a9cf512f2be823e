# A hunt in shards on GitHub Actions: copy it to .github/workflows/hunt.yml.
# Commit the cases that you want run first to testdata/known.
name: hunt
on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  PROGRAM: ./cmd/assay # your main package, which calls assay.Main
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.5" # all jobs need the same release
      - run: CGO_ENABLED=0 go build -o assay "$PROGRAM"
      # A shard writes its report when it ends. The interrupt ends it before the job is killed.
      - env:
          SHARD: ${{ strategy.job-index }}/${{ strategy.job-total }}
        run: >-
          timeout --foreground --preserve-status --signal INT 50m
          ./assay hunt --seed "${GITHUB_RUN_NUMBER}000000" --runs 100000 --shrink-time 0
          --shard "$SHARD" --known testdata/known --out shards
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          overwrite: true
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.5" # all jobs need the same release
      - run: CGO_ENABLED=0 go build -o assay "$PROGRAM"
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - run: ./assay merge shards --out merged
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: hunt
          path: merged
          overwrite: true
