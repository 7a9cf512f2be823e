name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly
jobs:
  # The steps gauntlet and templates take hours, so they would leave no time for those that follow them.
  nightly:
    strategy:
      fail-fast: false
      matrix:
        steps:
          - --skip=gauntlet --skip=templates
          - packages gauntlet
          - packages templates
    uses: ./.github/workflows/tier.yml
    with:
      tier: nightly
      steps: ${{ matrix.steps }}
      minutes: 360
