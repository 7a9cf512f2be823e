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
  run:
    uses: ./.github/workflows/tier.yml
    with:
      tier: run
      minutes: 90
