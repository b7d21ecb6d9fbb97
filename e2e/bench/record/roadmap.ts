// The goals of the roadmap to a main network, each with the tests and figures that show it. roadmap-page.ts judges them
// by the record. A test belongs here only if its assertions show the goal.

export interface CitedTest {
  readonly label: string;
  /** From the project's root. */
  readonly file: string;
  /** A part of its title, as the source has it. */
  readonly title: string;
}

/** A number that the roadmap sets. */
export interface Limit {
  readonly below: number;
  readonly unit: "s" | "MB" | "MB/s";
}

export interface CitedFigures {
  readonly benchmark: string;
  readonly names: readonly string[];
  /** Without it, the benchmark's own targets judge the figures. */
  readonly limit?: Limit;
}

export interface Goal {
  readonly goal: string;
  readonly tests?: readonly CitedTest[];
  readonly figures?: readonly CitedFigures[];
  /** What the evidence covers, and what it leaves out. Links start from docs/. */
  readonly conditions?: string;
  /** The goal is a matter of degree, and the roadmap gives no number. */
  readonly isOnlyReported?: boolean;
}

const test = (label: string, file: string, title: string): CitedTest => ({ label, file, title });
const of = (benchmark: string, ...names: readonly string[]): CitedFigures => ({ benchmark, names });
const under = (
  below: number,
  unit: Limit["unit"],
  ...cited: readonly CitedFigures[]
): CitedFigures[] => cited.map((one) => ({ ...one, limit: { below, unit } }));

const STRESS_GAPS = ["longest gap under load", "longest gap after the kills"];
const AFTER_PARTITION = "all are linked and sign after the partition";
const SIMULATION = "node/sim/modes/simulation.test.ts";
const DAEMONS = "e2e/process/four-daemons.test.ts";
const ADMIN = "e2e/process/admin.test.ts";
const ALERTS = "e2e/process/alerts.test.ts";
const FLOODS = "node/src/driver/inbound/untrusted-peers.test.ts";

export const ROADMAP: Readonly<Record<string, readonly Goal[]>> = {
  Performance: [
    {
      goal: "Less than 10 s between blocks, also with 50 nodes or more",
      figures: under(
        10,
        "s",
        of("stress.fifty", ...STRESS_GAPS),
        of("stress.hundred-validators", ...STRESS_GAPS),
        of("devnet.hundred", "longest gap"),
      ),
      conditions:
        "The longest gap counts, not the mean. 50 validators get 50 payments a second, and the worst of three runs counts. 100 validators get 20 payments a second. On Kubernetes, 16 of the 50 and 33 of the 100 are then killed at once",
    },
    {
      goal: "A new node syncs 1,000 blocks within 5 minutes",
      figures: under(300, "s", of("sync.thousand", "blocks of 50 payments")),
      conditions:
        "Three peers serve the blocks over loopback. The time includes the start of the process",
    },
    {
      goal: "A Byzantine leader is replaced within 1 s",
      figures: under(
        1,
        "s",
        of(
          "consensus.processes",
          "median view change, frozen leader",
          "median view change, withholding leader",
        ),
        of(
          "sim.view-change",
          "longest, silent leader",
          "longest, equivocating leader",
          "longest, withholding leader",
        ),
      ),
      conditions:
        "One-way delays are at most 100 ms, and the time counts from the leader's last progress. Sets have up to 50 validators. In the simulator the longest time counts, and among real processes the median, because they wait for shared cores. Replacing a leader [takes longer](limitations.md#performance) on slower links",
    },
    {
      goal: "Less than 1 MB/s of traffic for each peer",
      figures: under(
        1,
        "MB/s",
        of(
          "net.overhead",
          "4 validators, 200 payments a second",
          "16 validators, 200 payments a second",
          "50 validators, 50 payments a second",
        ),
      ),
      conditions:
        "The figures count all links of the busiest node together, in both directions. Traffic grows with the load",
    },
    {
      goal: "Less than 500 MB of memory after 1,000 blocks",
      figures: under(500, "MB", of("net.memory", "after 1,000 blocks")),
      conditions:
        "The figure is the resident memory of the largest of four validators. The blocks are empty",
    },
    {
      goal: "Less than 500 MB of memory throughout 24 hours",
      figures: [
        ...under(500, "MB", of("net.soak", "peak resident memory")),
        of("net.soak", "blocks", "payments final", "backups", "reconnections", "blocks pruned"),
      ],
      conditions:
        "**The day is [compressed](benchmarks/method.md#a-compressed-day):** four validators do its work as fast as they can. They keep 3,000 blocks. A larger database [adds resident memory](guides/production/sizing.md#memory)",
    },
    {
      goal: "Reasonable CPU use",
      figures: [
        of("daemon.cpu", "between blocks"),
        of("perf.throughput", "4 validators: best point with the defaults"),
      ],
      isOnlyReported: true,
      conditions:
        "The figures are the CPU time of a node at rest, and the rate at which four validators saturate the machine. TimeCoin [misses its own targets](benchmarks/missed-targets.md#node) for CPU time, which compare it with CometBFT",
    },
  ],
  "Consensus and security": [
    {
      goal: "Consensus holds among 3, 7, 15 and 31 nodes",
      tests: [test("two Byzantine of seven", SIMULATION, "two of seven with the behaviour %s")],
      figures: [
        of("safety", "runs", "unsafe runs", "stuck runs"),
        of("consensus.processes", "forks", "final payments lost"),
      ],
      conditions:
        "The simulated sets include 3, 7 and 31 validators, of which less than a third are Byzantine. Real processes are killed and frozen among 7, 15 and 31",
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
      conditions: "Blocks are final, so a node halts at a proven fork, and never chooses a branch",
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
      goal: "Malicious peers are banned",
      tests: [
        test(
          "scores and bans",
          "node/src/adapters/ws-transport/isolation/isolation.test.ts",
          "is banned at 100, for longer each time",
        ),
        test("blocks during floods", FLOODS, "heights keep their pace"),
      ],
      figures: [of("net.strangers", "bans of attackers", "failed checks")],
      conditions:
        "A node bans a peer for provable misbehaviour. A peer that only causes load is limited, but not banned",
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
        of("consensus.processes", "forks", "failed checks"),
      ],
      conditions:
        "This needs a connected quorum, and that less than a third of the validators are Byzantine. Faults of links and disks are simulated, and real processes are killed and frozen",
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
      figures: [
        of(
          "net.discovery",
          "all are linked and sign after the start",
          "all are linked and sign after the loss of the bootstrap node",
          AFTER_PARTITION,
          "links through NAT",
        ),
      ],
      conditions:
        "Five validators in three IPv4 subnets know one bootstrap address, and one of them is behind NAT. The subnets are network namespaces without added delay. Two nodes that are both behind NAT cannot link unless a port is forwarded",
    },
    {
      goal: "Syncing leaks no memory",
      figures: [
        ...under(
          500,
          "MB",
          of("sync.memory", "syncing node: peak memory", "serving node: peak memory"),
        ),
        of(
          "sync.memory",
          "interrupted syncs",
          "syncing node: growth of the peak in the second half",
          "serving node: growth of the peak in the second half",
        ),
      ],
      conditions:
        "One process fetches 400,000 payments from one peer, and their link is cut ten times. The peak resident memory of both must stay under 500 MB, and grow by under 10 % in the second half. A larger database [adds resident memory](guides/production/sizing.md#memory)",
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
        of("net.discovery", AFTER_PARTITION, "forks"),
        of("safety", "unsafe runs", "stuck runs"),
      ],
      conditions:
        "A side without a quorum makes no blocks until the partition ends. Real nodes are split three ways until their links time out, and the simulator draws other partitions",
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
      conditions: "The tests do not judge which level a message has",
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
