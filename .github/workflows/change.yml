name: change
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: change-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true
jobs:
  # The steps of .ci/run depend only on the step packages. A test checks that some job has each of them.
  run:
    strategy:
      fail-fast: false
      matrix:
        steps:
          - packages chaos
          - packages tests docs reference
          - packages releases newcomer
          - hunts habits
          - format vet staticcheck tidy workflows
    uses: ./.github/workflows/tier.yml
    with:
      tier: run
      steps: ${{ matrix.steps }}
      minutes: 90
  # An unprepared runner, without sudo. It restricts user namespaces, so the step database-local is omitted.
  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: .ci/readme matrix tests examples chaos nightly serve database
