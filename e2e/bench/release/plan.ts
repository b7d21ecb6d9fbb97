// The tests and benchmarks that a release requires, in the order in which they run (docs/development/releasing.md).

import { globSync } from "node:fs";
import { fromRoot } from "../../tools/network/product-images.ts";
import type { Figure } from "../figure.ts";

export interface ReleaseCheck {
  /** The benchmark's name. */
  readonly name: string;
  /** Only for a check that is no benchmark: the program that runs it. */
  readonly program?: string;
  /** A test must meet its targets. A measurement may miss the targets that depend on the machine. */
  readonly kind: "test" | "measurement";
  /** A rough estimate for two cores. The duration of the last pass replaces it. */
  readonly minutes: number;
  /** The pages below docs/ whose commands the benchmark runs, and the examples that it applies. */
  readonly guides?: readonly string[];
  /** Figures of a test that may miss their targets. docs/benchmarks/missed-targets.md gives the causes. */
  readonly knownMisses?: readonly string[];
}

const TESTS: readonly Omit<ReleaseCheck, "kind">[] = [
  {
    name: "tests.release",
    program: fromRoot("e2e/bench/release/release-tier.ts"),
    minutes: 20,
    guides: globSync("{examples,guides,incidents,start}/**/*.md", {
      cwd: fromRoot("docs"),
    }).toSorted(),
  },
  { name: "net.versions", minutes: 15 },
  { name: "chain.migration", minutes: 15 },
  { name: "cluster.upgrade", minutes: 25 },
  { name: "operator.upgrade", minutes: 20 },
  { name: "chain.rules-upgrade", minutes: 30 },
  {
    name: "release.rehearsal",
    minutes: 20,
    guides: ["start/install.md", "guides/kubernetes/operator.md"],
  },
  { name: "net.discovery", minutes: 4 },
  { name: "chaos.mutation", minutes: 15 },
  { name: "chaos.compare", minutes: 25 },
  { name: "net.fuzz", minutes: 20 },
  { name: "net.strangers", minutes: 20, knownMisses: ["p99 block interval, against no attack"] },
  {
    name: "operator.drain",
    minutes: 20,
    guides: ["incidents/workers.md", "guides/kubernetes/drain.md"],
  },
  {
    name: "operator.races",
    minutes: 25,
    guides: ["incidents/deleted-objects.md", "incidents/volumes.md"],
  },
  { name: "cluster.production", minutes: 35, guides: ["examples/production.yaml"] },
  { name: "operator.recovery", minutes: 60 },
  { name: "sdk.exactly-once", minutes: 45 },
  { name: "operator.control-plane", minutes: 30 },
  {
    name: "ops.alerts",
    minutes: 25,
    guides: [
      "incidents/deleted-objects.md",
      "guides/kubernetes/keys.md",
      "guides/kubernetes/lifecycle.md",
      "guides/kubernetes/tasks.md",
      ...globSync("runbooks/*.md", { cwd: fromRoot("docs") }).toSorted(),
    ],
    knownMisses: ["p99 of a scrape"],
  },
  { name: "chaos.mesh", minutes: 25 },
  { name: "cluster.rehearse", minutes: 12, guides: ["guides/testing/builds.md"] },
  { name: "chain.pauses", minutes: 10 },
  { name: "chain.takeover", minutes: 12 },
  { name: "sim.plants", minutes: 30 },
  { name: "cluster.platforms", minutes: 60 },
  { name: "start.paths", minutes: 60 },
  { name: "net.faults", minutes: 90 },
  { name: "safety", minutes: 50 },
  { name: "consensus.mutation", minutes: 130 },
];

const MEASUREMENTS: readonly Omit<ReleaseCheck, "kind">[] = [
  { name: "rpc.subscriptions", minutes: 5 },
  { name: "rpc.history", minutes: 10 },
  { name: "sync.snapshot", minutes: 10 },
  { name: "chain.clone", minutes: 3 },
  { name: "devnet.shared", minutes: 8 },
  { name: "sync.memory", minutes: 8 },
  { name: "perf.builds", minutes: 12 },
  { name: "ops.console", minutes: 15 },
  { name: "sim.view-change", minutes: 45 },
  { name: "consensus.processes", minutes: 30 },
  { name: "operator.api-cost", minutes: 15 },
  { name: "operator.thousand-pods", minutes: 15 },
  { name: "operator.calm", minutes: 15 },
  { name: "operator.starved", minutes: 20 },
  { name: "operator.changes", minutes: 20 },
  { name: "ops.year", minutes: 25 },
  { name: "ops.continuous-backup", minutes: 20 },
  { name: "stress.fifty", minutes: 45 },
  { name: "stress.beside-release", minutes: 30 },
  { name: "stress.hundred-validators", minutes: 25 },
  { name: "net.soak", minutes: 60 },
  { name: "perf.cpu", minutes: 25 },
  { name: "perf.overload", minutes: 45 },
  { name: "perf.finality", minutes: 60 },
  { name: "perf.throughput", minutes: 50 },
  { name: "chaos.experiments", minutes: 120 },
  // Last, because it runs `npm run down`.
  { name: "start.cold", minutes: 25 },
];

export const RELEASE_CHECKS: readonly ReleaseCheck[] = [
  ...TESTS.map((one): ReleaseCheck => ({ ...one, kind: "test" })),
  ...MEASUREMENTS.map((one): ReleaseCheck => ({ ...one, kind: "measurement" })),
];

export function blocksRelease({ kind, knownMisses = [] }: ReleaseCheck, figure: Figure): boolean {
  const mayMiss = figure.isTimed && (kind === "measurement" || knownMisses.includes(figure.name));
  return !figure.isMeasured || !(figure.isMet || mayMiss);
}
