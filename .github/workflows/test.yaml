name: test

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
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
          - { name: second-tier-integration, script: "test:slow", levels: "tools,integration" }
          - { name: second-tier-process, script: "test:slow", levels: process, installs: true }
          - {
              name: second-tier-cluster,
              script: "test:slow",
              levels: "image,cluster",
              installs: true,
            }
          - { name: release-tier-process, script: "test:release", levels: process, installs: true }
          - {
              name: release-tier-cluster,
              script: "test:release",
              levels: "image,cluster",
              installs: true,
            }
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
          node-version: 26
          cache: npm
      # The next four steps serve the later tiers. The first tier needs only npm and Docker.
      # Go builds the program that runs the health checks for Argo CD.
      - uses: actions/setup-go@v6
        if: matrix.installs
        with:
          go-version: stable
          cache: false
      # Python runs the example payer.
      - uses: actions/setup-python@v6
        if: matrix.installs
      # Micromamba fetches SeaweedFS, Traefik, Vault and an API server.
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.installs
        with:
          init-shell: none
      - run: .ci/install-packages
        if: matrix.installs
      - run: npm run ${{ matrix.script }} -- --levels ${{ matrix.levels }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.name }}
          path: ~/.cache/timecoin/logs
          include-hidden-files: true

  # The files of e2e/release take hours, so they run for a release and once a week, and not for each change.
  release:
    if: github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests build the previous release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      # For Velero, Flux and Chaos Mesh.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      # Micromamba fetches Vault and SeaweedFS.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The two named packages are for install-guide.test.ts.
      - run: .ci/install-packages docker-registry skopeo
      - run: npm run test:release -- --levels release
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-release
          path: ~/.cache/timecoin/logs
          include-hidden-files: true
