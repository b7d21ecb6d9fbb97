// What `helm --wait` and Flux see of every status that the operator writes.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import type { NetworkFields } from "../../../test/facts-fixture.ts";
import { kstatusOf } from "../../../test/kstatus.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import { ConditionsSchema } from "../../api/condition.ts";
import { UNOBSERVED, withoutKstatus } from "../../api/kstatus.ts";
import type { JsonObject } from "../../kube/types.ts";

type Kind = "TimeCoinNetwork" | "TimeCoinTask" | "TimeCoinChaos";
type Spec = NonNullable<NetworkFields["spec"]>;

let bench: OperatorBench;
let seen: Record<string, string[]>;

beforeEach(async () => {
  bench = await OperatorBench.start();
  seen = {};
  bench.fake.table.subscribe(({ kind: { kind }, after }) => {
    if (!["TimeCoinNetwork", "TimeCoinTask", "TimeCoinChaos"].includes(kind)) return;
    const [states, state] = [seen[kind] ?? [], kstatusOf(after)];
    seen[kind] = states.at(-1) === state ? states : [...states, state];
  });
});
afterEach(() => bench.close());

/** The states since the last call, without repetitions. */
function statesOf(kind: Kind): string {
  const states = seen[kind] ?? [];
  seen[kind] = [];
  return states.join(", ").replaceAll("InProgress ", "");
}

/** The default of the CRD, which the fake API server does not apply. */
const giveDefault = (kind: Kind, name: string) =>
  bench.change(kind, name, (object) => ({ status: UNOBSERVED, ...object }));

const edit = (kind: Kind, name: string, spec: JsonObject) =>
  bench.change(kind, name, (object) => ({
    ...object,
    metadata: { ...object.metadata, generation: (object.metadata.generation ?? 0) + 1 },
    spec: { ...object.spec, ...spec },
  }));

/** As an operator without the two conditions has left it. */
const makeOld = (kind: Kind, name: string) =>
  bench.change(kind, name, (object) => {
    const conditions = withoutKstatus(ConditionsSchema.parse(object.status?.["conditions"]));
    return { ...object, status: { ...object.status, conditions } };
  });

async function apply(spec: Spec = {}, reconciles = 80): Promise<string> {
  bench.applyNetwork({ spec });
  giveDefault("TimeCoinNetwork", "demo");
  for (let i = 0; i < reconciles; i++) {
    bench.cluster.turn();
    await bench.reconcile();
    if (!kstatusOf(bench.object("TimeCoinNetwork", "demo")).startsWith("InProgress")) break;
  }
  return statesOf("TimeCoinNetwork");
}

const image = (tag: string): Spec => ({
  image: { repository: "registry.example/timed", tag },
  upgrade: { canary: 0 },
});

const status = () => bench.object("TimeCoinNetwork", "demo")?.status;

describe("a network", () => {
  it("is in progress until its creation, a rollout and a change of its size end", async () => {
    expect(await apply()).toMatch(/^Unobserved, Creating, (NotStarted, )?Current$/);
    expect(await apply({ logLevel: "debug" })).toBe("Unobserved, RollingOut, Current");
    expect(bench.cluster.evicted).toHaveLength(4);
    const larger = { logLevel: "debug", validators: { replicas: 5 } } as const;
    expect(await apply(larger)).toBe("Unobserved, Scaling, Current");
    expect(status()).toMatchObject({ validators: { active: 5 } });
    expect(await apply({ logLevel: "debug" })).toBe("Unobserved, Scaling, Current");
    expect(bench.names("StatefulSet")).toHaveLength(4);
  });

  it("fails on a bad image, and a corrected one does not inherit the failure", async () => {
    bench.cluster.brokenTags.add("missing");
    bench.cluster.crashingTags.add("crashing");
    await apply();
    await bench.converge();
    expect(await apply(image("missing"))).toBe("Unobserved, Preparing, Failed PreparationFailed");
    expect(await apply(image("crashing"))).toBe(
      "Unobserved, Preparing, RollingOut, RollingBack, Failed RolledBack",
    );
    expect(await apply(image("1.4.1"))).toBe("Unobserved, Preparing, RollingOut, Current");
    expect(status()).toMatchObject({ version: { current: "1.4.1" } });
  });

  it("fails on a spec that is refused or cannot be read", async () => {
    await apply();
    expect(await apply({ validators: { replicas: 3 } })).toBe("Unobserved, Failed BelowMinimum");
    expect(await apply({ logLevel: "loud" } as unknown as Spec)).toBe(
      "Unobserved, Failed InvalidSpec",
    );
    expect(await apply()).toBe("Unobserved, Current");
  });

  it("waits for imported keys, and does not fail for them", async () => {
    const validators = { replicas: 4, keys: { source: "Import" } } as const;
    expect(await apply({ validators }, 4)).toBe("Unobserved, KeyMissing");
  });

  it("is current while paused only if no change is due, and never while suspended", async () => {
    await apply();
    expect(await apply({ paused: true })).toBe("Unobserved, Current");
    expect(await apply({ paused: true, logLevel: "debug" }, 3)).toBe("Unobserved, Paused");
    expect(await apply({ suspend: true }, 6)).toBe("Unobserved, Suspending, Suspended");
    expect(bench.condition("Reconciling").status).toBe("False");
    expect(await apply()).toBe("Unobserved, Resuming, Current");
  });

  it("that cannot spare a validator is in progress until its new pod is ready", async () => {
    const validators = { replicas: 1 };
    await apply({ validators });
    const changed = { validators, logLevel: "debug" } as const;
    expect(await apply(changed, 4)).toBe("Unobserved, AwaitingPodDeletion");
    bench.remove("Pod", "demo-val-0-0");
    await bench.reconcile();
    await bench.converge();
    expect(statesOf("TimeCoinNetwork")).toBe("MembersStarting, ProbesUnanswered, Current");
  });

  it("is in progress while a failed call keeps a change from being applied", async () => {
    await apply();
    const conflict = { type: "status", status: 409, reason: "Conflict" } as const;
    bench.fake.faults.inject({ verb: "apply", path: /services/ }, conflict);
    bench.applyNetwork({ spec: { expose: { rpc: { type: "NodePort" } } } });
    await expect(bench.reconcile()).rejects.toThrow();
    await bench.converge();
    expect(statesOf("TimeCoinNetwork")).toBe("Unobserved, Retrying, Current");
  });
});

it("a task is in progress until it is done, fails if refused, and stays so after an edit", async () => {
  await apply();
  const tasks = new TaskBench(bench);
  tasks.apply({ action: "Restore", member: "val-1", source: "Peers" });
  giveDefault("TimeCoinTask", "a");
  await tasks.finish();
  expect(statesOf("TimeCoinTask")).toBe("Unobserved, AwaitingApproval, Waiting, Running, Current");
  tasks.apply({ action: "RotateKey", member: "val-9" }, "b");
  await tasks.reach("Refused", "b");
  const { completionTime } = tasks.status("b");
  makeOld("TimeCoinTask", "b");
  edit("TimeCoinTask", "b", { approvedPlan: "late" });
  await tasks.turns(1);
  expect(statesOf("TimeCoinTask")).toBe(
    "Unobserved, Failed Refused, Current, Unobserved, Failed Refused",
  );
  expect(tasks.status("b").completionTime).toBe(completionTime);
});

describe("an experiment", () => {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  const spec = { steps: [{ name: "hit", for: "5s", faults }] };

  it.each([
    ["Passed", "Current"],
    ["Failed", "Failed Failed"],
    ["Inconclusive", "Failed Inconclusive"],
  ] as const)("that is %s ends as %s, also after a late abort", async (verdict, state) => {
    const genesis = { create: { faultInjection: true } };
    await apply({ chain: { id: "demo-1", profile: "Testnet", genesis } });
    const experiments = new ExperimentBench(bench);
    await experiments.start("a", spec);
    const files = { "junit.xml": "<testsuite/>", "report.json": "{}" };
    const result = { verdict, reasons: [], checks: [], injected: "AllBit" as const, files };
    experiments.answer = { ...RUNNING, result };
    await experiments.steps("a", 2);
    expect(statesOf("TimeCoinChaos")).toBe(`Unobserved, Waiting, Starting, Running, ${state}`);
    edit("TimeCoinChaos", "a", { abort: true });
    await experiments.reconcile("a");
    expect(statesOf("TimeCoinChaos")).toBe(`Unobserved, ${state}`);
    expect(experiments.statusOf("a").verdict).toBe(verdict);
    const { writes } = bench;
    await experiments.reconcile("a");
    expect(bench.writes).toBe(writes);
  });

  it("with a schedule is current at once", async () => {
    const experiments = new ExperimentBench(bench);
    experiments.put("TimeCoinChaos", "a", { spec: { ...spec, schedule: { cron: "0 2 * * *" } } });
    giveDefault("TimeCoinChaos", "a");
    await experiments.reconcile("a");
    expect(statesOf("TimeCoinChaos")).toBe("Unobserved, Current");
  });
});
