# Runs one script of .ci. The other workflows call this one.
name: tier
on:
  workflow_call:
    inputs:
      tier:
        description: the script in .ci
        type: string
        required: true
      steps:
        description: the steps to run, separated by spaces; empty for all
        type: string
        default: ""
      minutes:
        description: the time limit
        type: number
        required: true
      runner:
        description: the label of a Linux runner with sudo and a Docker engine
        type: string
        default: ubuntu-24.04
permissions:
  contents: read
jobs:
  tier:
    name: .ci/${{ inputs.tier }} ${{ inputs.steps }}
    runs-on: ${{ inputs.runner }}
    timeout-minutes: ${{ inputs.minutes }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the compatibility check builds the earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the later fixes
          check-latest: true
      - name: Allow the user namespaces of the local world
        run: sudo sysctl --ignore -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Remove the hosted runner's MySQL, which conflicts with MariaDB
        if: inputs.tier == 'nightly' && runner.environment == 'github-hosted'
        run: |
          sudo env DEBIAN_FRONTEND=noninteractive apt-get purge -y -q '?and(?installed,?name(^mysql-))'
          sudo rm -rf /etc/mysql /var/lib/mysql
      # Earlier failures run first, and are reported as ongoing or fixed.
      - if: inputs.tier == 'nightly'
        uses: actions/cache/restore@v5
        with:
          path: |
            results/ci/nightly/runs/store/failing.json
            results/ci/nightly/runs/store/*/summary.json
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      - name: Run the tier as root
        env:
          TIER: ${{ inputs.tier }}
          STEPS: ${{ inputs.steps }}
        run: |
          read -ra steps <<<"$STEPS"
          sudo --preserve-env env "PATH=$PATH" ".ci/$TIER" "${steps[@]}"
      - name: Return the files to the runner's user
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" . "$(go env GOCACHE)" "$(go env GOMODCACHE)"
      # The jobs of a workflow share the key, so only the one that has run the step store may save.
      - if: always() && hashFiles('results/ci/nightly/store.log') != ''
        uses: actions/cache/save@v5
        with:
          path: |
            results/ci/nightly/runs/store/failing.json
            results/ci/nightly/runs/store/*/summary.json
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ci-${{ inputs.tier }}${{ inputs.steps && format(' {0}', inputs.steps) }}
          path: results/ci
          overwrite: true
