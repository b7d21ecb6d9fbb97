# One job checks the charts and the operator against the newest supported Kubernetes.
# The other tries new seeds, because the test workflow always uses the same seed for one commit.
name: weekly

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newest-kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      # It builds the API server and etcd.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: npm run setup
      - run: TIMECOIN_KUBERNETES=newest npx vitest run e2e/cluster/admission.test.ts
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-newest-kubernetes
          path: ~/.cache/timecoin/logs
          include-hidden-files: true

  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests read the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: TEST_SEED=$(shuf -i 0-2147483647 -n 1) npm test -- --all --levels unit,integration
      - run: npm run sim -- --seed today --nodes 4,7,10 --jobs all --minutes 30
        if: ${{ !cancelled() }}
