// The goals of the roadmap to a main network, each with the tests and figures that show it. roadmap-page.ts judges them
// by the record. A test belongs here only if its assertions show the goal.

export interface CitedTest {
  readonly label: string;
  /** From the project's root. */
  readonly file: string;
  /** A part of its title, as the source has it. */
  readonly title: string;
}

export interface CitedFigures {
  readonly benchmark: string;
  /** All of its figures, if none is named. */
  readonly names: readonly string[];
}

export interface Goal {
  readonly goal: string;
  readonly tests?: readonly CitedTest[];
  readonly figures?: readonly CitedFigures[];
  /** What the evidence covers. Links start from docs/. */
  readonly note?: string;
  /** What is missing, whatever the record has. */
  readonly lacks?: string;
}

const test = (label: string, file: string, title: string): CitedTest => ({ label, file, title });
const of = (benchmark: string, ...names: readonly string[]): CitedFigures => ({ benchmark, names });

const SIMULATION = "node/sim/modes/simulation.test.ts";
const DAEMONS = "e2e/process/four-daemons.test.ts";
const ADMIN = "e2e/process/admin.test.ts";
const ALERTS = "e2e/process/alerts.test.ts";
const FLOODS = "node/src/driver/inbound/untrusted-peers.test.ts";

export const ROADMAP: Readonly<Record<string, readonly Goal[]>> = {
  Performance: [
    {
      goal: "Less than 10 s between blocks, also with 50 nodes or more",
      figures: [
        of("stress.fifty", "mean time between blocks", "longest time without a block meanwhile"),
        of("stress.hundred-validators", "longest gap under load"),
        of("devnet.hundred", "longest gap"),
      ],
    },
    {
      goal: "A new node syncs 1,000 blocks within 5 minutes",
      figures: [of("sync.thousand", "blocks of 50 payments")],
    },
    {
      goal: "A Byzantine leader is replaced within 1 s",
      figures: [
        of("consensus.processes", "slowest view change", "50 validators: median view change"),
        of(
          "sim.view-change",
          "longest, silent leader, 100 ms links",
          "p99, equivocating leader, 100 ms links",
        ),
      ],
      lacks:
        "It [takes longer](limitations.md#performance) on slow links, and if a leader announces a large block and withholds it. The figures are for frozen, silent and equivocating leaders",
    },
    {
      goal: "Less than 1 MB/s of traffic for each peer",
      figures: [of("net.overhead")],
      note: "It counts all links of a node together, at a moderate load",
    },
    {
      goal: "Less than 500 MB of memory after 1,000 blocks",
      figures: [of("net.memory", "after 1,000 blocks")],
      note: "The blocks are empty",
    },
    {
      goal: "Less than 500 MB of memory throughout 24 hours",
      figures: [of("net.soak")],
      lacks:
        "No run has lasted a day. The benchmark measures the heap's growth over fast blocks instead",
    },
    {
      goal: "Moderate CPU use",
      figures: [of("perf.cpu"), of("perf.throughput")],
      note: "The roadmap gives no number, so the targets compare with CometBFT",
    },
  ],
  "Consensus and security": [
    {
      goal: "Consensus holds among 3, 7, 15 and 31 nodes",
      tests: [test("two Byzantine of seven", SIMULATION, "two of seven with the behaviour %s")],
      figures: [of("safety"), of("consensus.processes", "forks", "final payments lost")],
      note: "The first benchmark simulates 3, 7 and 31 with up to f Byzantine validators. The second kills and freezes processes among 7, 15 and 31",
    },
    {
      goal: "Byzantine nodes cannot exploit the handling of forks",
      tests: [
        test("a real fork", SIMULATION, "honest nodes detect the fork and halt"),
        test(
          "a forged one",
          "node/src/driver/safety/fork-watch.test.ts",
          "that does not verify costs its sender the link",
        ),
      ],
      note: "Blocks are final, so a node halts at a proven fork, and never chooses a branch",
    },
    {
      goal: "Ed25519 signatures are verified",
      tests: [
        test(
          "test vectors",
          "packages/protocol/src/crypto/verify/verify.test.ts",
          "accepts RFC 8032",
        ),
        test(
          "a forged vote",
          "node/src/driver/inbound/bad-peers.test.ts",
          "sends a vote with a wrong signature",
        ),
      ],
    },
    {
      goal: "Each peer has a rate limit",
      tests: [
        test(
          "the token bucket",
          "node/src/adapters/ws-transport/limits.test.ts",
          "never lets more through",
        ),
        test("floods of requests", FLOODS, "block requests are banned for it"),
      ],
    },
    {
      goal: "Malicious peers are shut out",
      tests: [
        test(
          "scores and bans",
          "node/src/adapters/ws-transport/isolation/isolation.test.ts",
          "is banned at 100, for longer each time",
        ),
        test("blocks during floods", FLOODS, "heights keep their pace"),
      ],
      figures: [of("net.strangers", "bans of attackers", "failed checks")],
    },
  ],
  "Network and sync": [
    {
      goal: "Nodes reach the same chain after any fault",
      tests: [
        test("each simulated fault", SIMULATION, "%s alone"),
        test("a late node", DAEMONS, "the late one catches up and signs"),
      ],
      figures: [
        of("safety", "unsafe runs", "stuck runs"),
        of("net.faults", "forks", "failed checks"),
      ],
      note: "This needs a connected quorum, and that less than a third of the validators are Byzantine",
    },
    {
      goal: "Nodes discover peers in other networks",
      tests: [
        test(
          "learned addresses",
          "node/test/conformance/transport-conformance.ts",
          "dials learned addresses",
        ),
        test(
          "outside addresses",
          "e2e/cluster/consortium.test.ts",
          "links every two validators through a node port",
        ),
      ],
      figures: [of("cluster.consortium")],
      lacks: "Between clusters, only configured addresses are tested, and all on one machine",
    },
    {
      goal: "Syncing leaks no memory",
      lacks:
        "Its requests are bounded, but nothing measures the growth of memory over a long or repeated sync",
    },
    {
      goal: "The chain survives partitions",
      tests: [
        test(
          "a node that is cut off",
          "e2e/process/faults.test.ts",
          "continue without one that is cut off",
        ),
      ],
      figures: [
        of("net.faults", "forks", "final payments lost", "slowest block after a partition"),
      ],
    },
    {
      goal: "A node shuts down cleanly",
      tests: [
        test("SIGTERM", DAEMONS, "exit with code 0 on SIGTERM"),
        test("pending payments", DAEMONS, "lose no payment if one is stopped"),
      ],
    },
  ],
  Operations: [
    {
      goal: "Operators have [runbooks](runbooks/README.md)",
      tests: [test("one for each alert", ALERTS, "has a runbook in four parts for each alert")],
    },
    {
      goal: "A node has [health checks](reference/status.md)",
      tests: [
        test(
          "the probes",
          "node/src/ops/ops-app.test.ts",
          "is alive but not ready while it starts or stops",
        ),
        test("a node that drains", ADMIN, "is not ready while it drains"),
      ],
    },
    {
      goal: "A node exports [metrics](reference/metrics.md)",
      tests: [test("a scrape by Prometheus", ALERTS, "scrapes a real node with the example")],
    },
    {
      goal: "Logs have suitable levels",
      tests: [
        test("the filter", "node/src/adapters/log.test.ts", "keeps to its level"),
        test("a change at run time", ADMIN, "changes its log level"),
      ],
      note: "These do not judge which level a message has",
    },
    {
      goal: "There are [example configurations](examples/README.md)",
      tests: [
        test("the manifests", "operator/test/network-examples.test.ts", "ready without a warning"),
        test("the Compose file", "e2e/image/examples.test.ts", "makes blocks at the first start"),
      ],
    },
  ],
};
