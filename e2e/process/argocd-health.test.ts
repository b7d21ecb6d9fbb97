// The shipped health check runs in Argo CD's Lua VM, on statuses that the operator's own code makes.
import { readFileSync } from "node:fs";
import { UNOBSERVED } from "@timecoin/operator/api/kstatus";
import type { NetworkSpecInput } from "@timecoin/operator/api/network-spec";
import { rfc3339 } from "@timecoin/operator/api/rfc3339";
import * as runs from "@timecoin/operator/controllers/chaos/states";
import * as tasks from "@timecoin/operator/controllers/task/states";
import type { Facts, MemberFacts } from "@timecoin/operator/plan/facts";
import { plan } from "@timecoin/operator/plan/plan";
import { assess } from "@timecoin/operator/status/conditions";
import { networkStatus } from "@timecoin/operator/status/network-status";
import {
  healthyFacts,
  NOW_MS,
  outdated,
  withMembers,
  withStatus,
} from "@timecoin/operator/test/facts-fixture";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { cachePath } from "../../tools/cluster/cache.ts";
import { runGo } from "../../tools/cluster/packages/go-toolchain.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { run } from "../../tools/programs/run-command.ts";

const NOW = rfc3339(NOW_MS);
const HEALTHY = networkStatus(healthyFacts(), assess(plan(healthyFacts())));

const objectOf = (kind: string, status: object | undefined, spec = {}, generation = 1) => ({
  kind,
  metadata: { generation },
  spec,
  status,
});

const networkFrom = (facts: Facts) =>
  objectOf("TimeCoinNetwork", networkStatus(facts, assess(plan(facts))), facts.network.spec);

/** A network that was healthy, after a change of its spec or its members. */
const network = (spec: Partial<NetworkSpecInput>, change = (each: MemberFacts) => each) =>
  networkFrom(withMembers(healthyFacts({ spec, status: HEALTHY }), change));

const responding = (fields: object) => (each: MemberFacts) => ({
  ...each,
  response: each.response && { ...each.response, ...fields },
});

/** A party's network in a change. The conditions in `reasons` are True. */
function party(reasons: Readonly<Record<string, string>>) {
  const facts = withMembers(healthyFacts({ status: HEALTHY }), outdated);
  const status = networkStatus(facts, assess(plan(facts)));
  const conditions = status.conditions?.map((each) =>
    each.type in reasons ? { ...each, status: "True", reason: reasons[each.type] } : each,
  );
  return objectOf("TimeCoinNetwork", { ...status, conditions }, { consortium: { party: "north" } });
}

const stable = "registry.example/timed:1.3.0";
const target = "registry.example/timed:1.4.0";
const upgrade = { stable, target, stage: "RolledBack", failure: "val-0 has crashed" } as const;

const task = (reason: tasks.TaskState["reason"]) =>
  objectOf(
    "TimeCoinTask",
    tasks.statusOf({ status: {}, generation: 1 }, { reason, message: "m" }, NOW),
  );

function experiment(state: runs.RunState, spec = {}) {
  const chaos = { status: {}, generation: 1 };
  return objectOf("TimeCoinChaos", runs.statusOf(chaos, state, NOW), spec);
}

const finished = (verdict: "Passed" | "Failed") =>
  runs.finished(
    "Finished",
    { verdict, reasons: [], checks: [], injected: "AllBit", files: {} },
    {},
  );

const CASES = [
  [objectOf("TimeCoinNetwork", undefined), "Progressing waiting"],
  [objectOf("TimeCoinTask", UNOBSERVED), "Progressing waiting"],
  [objectOf("TimeCoinNetwork", HEALTHY, {}, 2), "Progressing waiting"],
  [network({}), "Healthy Complete"],
  [network({}, outdated), "Progressing RollingOut"],
  [party({ DisruptionBlocked: "AwaitingTurn" }), "Progressing AwaitingTurn"],
  [party({ ScaleRefused: "AwaitingTurn" }), "Progressing AwaitingTurn"],
  [networkFrom(withStatus(healthyFacts(), { ...HEALTHY, upgrade })), "Degraded RolledBack"],
  [network({}, responding({ commitAgeMs: 90_000 })), "Degraded NoRecentCommit"],
  [network({}, responding({ commitAgeMs: 25_000 })), "Degraded Slow"],
  [network({}, (each) => ({ ...each, response: undefined })), "Progressing ProbesUnanswered"],
  // A sync waits while an object is Suspended, so it would never apply the commit that ends these.
  [party({ Reconciling: "AwaitingGenesis" }), "Healthy AwaitingGenesis"],
  [
    party({ Reconciling: "Scaling", ScaleRefused: "AwaitingAdmission" }),
    "Healthy AwaitingAdmission",
  ],
  [network({ paused: true }), "Healthy Paused"],
  [network({ paused: true }, outdated), "Healthy Paused"],
  [network({ suspend: true }), "Progressing Suspending"],
  [network({ suspend: true }, (each) => ({ ...each, pod: undefined })), "Healthy Suspended"],
  [task("AwaitingApproval"), "Suspended AwaitingApproval"],
  [task("Running"), "Progressing Running"],
  [task("Failed"), "Degraded Failed"],
  [task("Refused"), "Degraded Refused"],
  [task("Done"), "Healthy Done"],
  [experiment(runs.unfinished("Running", "m")), "Progressing Running"],
  [experiment(finished("Passed")), "Healthy Finished"],
  [experiment(finished("Failed")), "Degraded Failed"],
  [experiment(runs.inconclusive("PermitLost", "m")), "Degraded Inconclusive"],
  [experiment(runs.unfinished("Scheduled", "m")), "Healthy Scheduled"],
  [experiment(runs.unfinished("Scheduled", "m"), { abort: true }), "Healthy Scheduled"],
] as const;

it("gives each state of a network, a task and an experiment its health and its reason", async () => {
  const patch = readFileSync(fromRoot("integrations/argocd/argocd-cm.yaml"), "utf8");
  const { data } = parse(patch) as { data: Record<string, string> };
  const checks = CASES.map(([object]) => ({
    script: data[`resource.customizations.health.timecoin.dev_${object.kind}`],
    object,
  }));
  const program = cachePath("programs", "argocd-health");
  const cwd = fromRoot("e2e/harness/argocd/health");
  await runGo({ cwd, args: ["build", "-o", program], timeoutMs: 280_000, log: "argocd-health" });
  const { stdout } = await run(program, [], { input: JSON.stringify(checks), timeoutMs: 60_000 });
  const results = JSON.parse(stdout) as { status: string; message: string }[];
  expect(results.map(({ status, message }) => `${status} ${/^\w+/.exec(message)?.[0]}`)).toEqual(
    CASES.map(([, expected]) => expected),
  );
});
