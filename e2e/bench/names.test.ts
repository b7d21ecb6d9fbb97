import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { fromRoot } from "../tools/network/product-images.ts";
import { LONG_TESTS } from "./long-tests.ts";
import { BENCHMARKS_AND_LONG_FORMS, CONSENSUS_NAMES, resolveName, SUCCESSORS } from "./names.ts";

/** Names that scripts of users may contain. */
const PUBLISHED_NAMES = `
  chain.churn chain.crash-points chain.fairness chain.first-minute chain.membership chain.migration
  chain.rules-upgrade chaos.byzantine chaos.crashes chaos.latency chaos.load chaos.mesh
  chaos.mutation chaos.overhead chaos.random cluster.finality cluster.first-minute cluster.gitops
  cluster.platforms cluster.quorate cluster.restore cluster.upgrade cluster.versions
  consensus.mutation consensus.processes daemon.rest daemon.start devnet.first-block ledger.apply
  ledger.memory net.backlog net.convergence net.double-spend net.eclipse net.fuzz net.memory
  net.mixed-flood net.overhead net.partition net.rejoin net.soak net.strangers net.versions
  operator.api-cost operator.bad-image operator.calm operator.control-plane operator.crash
  operator.drain operator.drain-replace operator.drift operator.failover operator.planner
  operator.races operator.rest operator.restores operator.rollout operator.scale operator.specs
  operator.starved operator.thousand-pods operator.upgrade ops.alerts ops.console ops.dashboards
  ops.log-level perf.cores perf.cpu perf.finality perf.overload perf.throughput release.rehearsal
  rpc.history rpc.many-addresses rpc.subscriptions safety sdk.exactly-once sim.connectivity
  sim.coverage sim.crash-points sim.liveness sim.plants sim.round-zero sim.safety sim.speed
  sim.view-change start.cold start.mishaps start.obstacles start.paths start.warm stress.fifty
  stress.hundred sync.snapshot sync.thousand daemon.cpu devnet.hundred stress.hundred-validators
  chaos.experiments cluster.consortium cluster.newest cluster.response-times daemon.cost ledger.cost
  net.faults operator.changes operator.cost operator.stability ops.backup ops.disk-full ops.year
  perf.cometbft rpc.proxied signer.cluster signer.cost ops.continuous-backup chaos.compare
  cluster.rehearse
`
  .trim()
  .split(/\s+/);

describe("the names of benchmarks", () => {
  it("all still resolve", () => {
    const names = [...PUBLISHED_NAMES, ...CONSENSUS_NAMES, ...[...SUCCESSORS.values()].flat()];
    expect(names.filter((name) => resolveName(name).length === 0)).toEqual([]);
  });

  it("are unique", () => {
    const names = [
      ...SUCCESSORS.keys(),
      ...BENCHMARKS_AND_LONG_FORMS.flatMap(({ name, aliases = [] }) => [name, ...aliases]),
      ...LONG_TESTS.map(({ name }) => name),
    ];
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it("lead to test files that exist", () => {
    expect(LONG_TESTS.filter(({ file }) => !existsSync(fromRoot(file)))).toEqual([]);
  });
});
