name: test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {
              name: first-tier,
              script: test,
              levels: "tools,unit,integration,process,image,cluster",
            }
          - { name: second-tier-integration, script: "test:slow", levels: integration }
          - { name: second-tier-process, script: "test:slow", levels: process }
          - { name: second-tier-cluster, script: "test:slow", levels: "image,cluster" }
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests read the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      # Without it, Go builds the API server that the tests need.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm run ${{ matrix.script }} -- --levels ${{ matrix.levels }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.name }}
          path: ~/.cache/timecoin/logs
          include-hidden-files: true
