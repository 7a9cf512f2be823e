name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly
jobs:
  nightly:
    uses: ./.github/workflows/tier.yml
    with:
      tier: nightly
      minutes: 240
