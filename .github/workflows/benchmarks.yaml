# Runs the small form of every benchmark, which proves that it still runs and can fail. It records no figure.
# Another job checks the charts and the operator against the newest supported Kubernetes.
# A third job tries new seeds, because the test workflow always uses the same seed for one commit.
name: benchmarks

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  small:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # Some benchmarks build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      # For CometBFT, Velero, kwok and Chaos Mesh.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The two named packages are for release.rehearsal.
      - run: .ci/install-packages docker-registry skopeo
      # net.discovery needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run benchmarks:small -- --part ${{ matrix.part }}/${{ strategy.job-total }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: ~/.cache/timecoin/logs
          include-hidden-files: true

  newest-kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      # It builds the API server and etcd.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: npm run benchmarks -- cluster.newest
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
          node-version: 24
          cache: npm
      - run: TEST_SEED=$(shuf -i 0-2147483647 -n 1) npm test -- --all --levels unit,integration
      - run: npm run sim:long -- --minutes 30
        if: ${{ !cancelled() }}
