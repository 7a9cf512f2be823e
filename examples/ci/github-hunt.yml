# A hunt in shards on GitHub Actions: copy it to .github/workflows/hunt.yml.
# Commit the cases that you want run first to testdata/known.
name: hunt
on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: CGO_ENABLED=0 go build -o assay ./cmd/assay
      - run: >-
          ./assay hunt --seed ${{ github.run_number }}000000 --seeds 100000 --shrink-time 0
          --shard ${{ strategy.job-index }}/${{ strategy.job-total }} --known testdata/known --out shards
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          overwrite: true
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: CGO_ENABLED=0 go build -o assay ./cmd/assay
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          path: shards
      - run: ./assay merge shards --out merged
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: hunt
          path: merged
          overwrite: true
