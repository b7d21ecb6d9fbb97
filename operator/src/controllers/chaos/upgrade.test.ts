// The Upgrade of an experiment: the operator's rollout of its image, its report to the runner, and the return.
import type { Changes } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ExperimentBench, RUNNING } from "../../../test/experiment-bench.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { tagIn } from "../../desired/upgrade/member-image.ts";
import { podFactsOf } from "../../observe/object-facts.ts";

const REPOSITORY = "registry.example/timed";
const DIGEST = `sha256:${"a".repeat(64)}`;
const CLOSED: Changes = { rollouts: 0, guests: 0 };

let bench: OperatorBench;
let chaos: ExperimentBench;
let aheadMs = 0;

beforeEach(async () => {
  aheadMs = 0;
  const epochMs = () => Date.now() + aheadMs;
  bench = await OperatorBench.start({ epochMs, operatorImage: "operator:3" });
  chaos = new ExperimentBench(bench);
  const status = bench.cluster.status.bind(bench.cluster);
  bench.cluster.status = async (target) => {
    const response = await status(target);
    return response && { ...response, lastCommitAtMs: response.lastCommitAtMs && epochMs() };
  };
  bench.cluster.brokenTags.add("missing");
  bench.cluster.crashingTags.add("crashing");
});
afterEach(() => bench.close());

function applyNetwork(spec: Partial<NetworkSpecInput> = {}): void {
  const genesis = { create: { faultInjection: true } };
  const chain = { id: "demo-1", profile: "Testnet", genesis } as const;
  const image = { repository: REPOSITORY, tag: "old" };
  const allowed = { chaos: { images: [`${REPOSITORY}:*`] }, upgrade: { canary: 0 } };
  bench.applyNetwork({ spec: { chain, image, ...allowed, ...spec } });
}

const experimentTo = (image: string | undefined) => {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  const upgrade = image === undefined ? {} : { image };
  return { steps: [{ name: "up", for: "5m", change: "Upgrade", upgrade, faults }] };
};

async function until(isReached: () => boolean | undefined): Promise<void> {
  for (let beat = 0; beat < 150 && isReached() !== true; beat++) {
    aheadMs += 250;
    await chaos.steps("a", 1);
  }
  expect(isReached(), bench.condition("Progressing").message).toBe(true);
}

/** Runs until the runner learns that the upgrade is done or has failed. */
async function upgradeTo(tag: string, spec: Partial<NetworkSpecInput> = {}, killed?: string) {
  applyNetwork(spec);
  await bench.converge();
  await chaos.start("a", experimentTo(`${REPOSITORY}:${tag}`));
  bench.cluster.stalls.length = 0;
  const down = killed === undefined ? [] : [{ member: killed, action: "Kill" as const }];
  chaos.answer = { ...RUNNING, down };
  await chaos.steps("a", 4);
  chaos.answer = { ...RUNNING, down, changes: { ...CLOSED, open: "Upgrade" } };
  const state = () => chaos.request?.upgrade;
  await until(() => state()?.isDone === true || state()?.failure !== undefined);
  chaos.answer = { ...RUNNING, changes: CLOSED };
  await chaos.steps("a", 6);
  return state();
}

/** Of the members and their signers. */
function tags(): readonly string[] {
  const names = bench.names("StatefulSet");
  const pods = names.flatMap((name) => bench.object("Pod", `${name}-0`) ?? []);
  expect(pods).toHaveLength(names.length);
  return [...new Set(pods.map((pod) => tagIn(podFactsOf(pod).image)))].toSorted();
}

async function endRun(): Promise<void> {
  bench.remove("TimeCoinChaos", "a");
  await chaos.steps("a", 3);
  await until(() => bench.condition("Progressing").status === "False");
}

const health = () => [tags(), bench.condition("Ready").status, bench.cluster.stalls];

it("upgrades signers, full nodes and a killed member, keeps the spec, and returns afterwards", async () => {
  const validators = { replicas: 7, signer: {} };
  const fullNodes = [{ name: "rpc", replicas: 1 }];
  const state = await upgradeTo("new", { validators, fullNodes }, "val-0");
  expect([state?.isDone, tags()]).toEqual([true, ["new"]]);
  expect(chaos.request?.pods["val-0"]?.image).toBe(`${REPOSITORY}:new`);
  expect(bench.cluster.evicted).toEqual([...new Set(bench.cluster.evicted)]);
  expect(bench.object("TimeCoinNetwork", "demo")?.spec?.["image"]).toMatchObject({ tag: "old" });
  expect(bench.condition("Progressing").message).toContain(`return to ${REPOSITORY}:old`);
  await endRun();
  expect(health()).toEqual([["old"], "True", []]);
});

it("runs the experiment in the operator's image, and restarts nobody if the owner adopts the new one", async () => {
  await upgradeTo("new");
  const job = JSON.stringify(bench.object("Job", chaos.statusOf("a").job ?? ""));
  expect(job).toMatch(/"image":"operator:3".*runner\.mjs/);
  applyNetwork({ image: { repository: REPOSITORY, tag: "new" } });
  await endRun();
  expect([...health(), bench.cluster.evicted.length]).toEqual([["new"], "True", [], 4]);
});

it("stays on the new image, and says what to do, if the old one no longer starts", async () => {
  await upgradeTo("new");
  bench.cluster.crashingTags.add("old");
  await endRun();
  expect([tags(), bench.cluster.stalls]).toEqual([["new"], []]);
  expect(bench.condition("Progressing").message).toContain(
    `All members run ${REPOSITORY}:new again. Correct spec.image`,
  );
});

it.each([
  ["crashing", {}, ["Build", "val-0 has crashed"], 1],
  ["missing", {}, ["Cluster", "failed: ImagePullBackOff (not found)"], 0],
  ["missing", { prepare: false }, ["Cluster", "val-0 cannot pull"], 1],
  ["ancient", {}, ["Build", "the image cannot run this chain"], 0],
])(
  "reports the image %s with %j, and recovers",
  async (tag, settings, [blame, cause = ""], stopped) => {
    bench.cluster.newestRules.set("ancient", 0);
    const state = await upgradeTo(tag, {
      // Without checks, the operator does not know which rules the first image supports.
      ...("prepare" in settings && { rules: { version: 2 } }),
      upgrade: { canary: 0, onDegraded: "Hold", ...settings },
    });
    expect(state?.failure).toEqual({ blame, cause: expect.stringContaining(cause) });
    expect([state?.hasBegun, bench.cluster.evicted.length]).toEqual([stopped > 0, stopped]);
    await endRun();
    expect(health()).toEqual([["old"], "True", []]);
    expect(bench.names("Pod").filter((name) => name.includes("-check-"))).toEqual([]);
  },
);

it("blames the cluster for a pod that gets no worker", async () => {
  bench.cluster.schedule = (pod) => (bench.cluster.evicted.includes(pod) ? "" : "node-1");
  const turn = bench.cluster.turn.bind(bench.cluster);
  bench.cluster.turn = () => {
    turn();
    if (bench.object("Pod", "demo-val-0-0")?.spec?.["nodeName"] !== "") return;
    bench.change("Pod", "demo-val-0-0", (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, creationTimestamp: "2020-01-01T00:00:00Z" },
    }));
  };
  const { failure } = (await upgradeTo("new")) ?? {};
  expect(failure?.blame).toBe("Cluster");
  expect(failure?.cause).toContain("val-0 has not started after 180 s");
});

it("stops a slow image at its canary, even if the spec once promoted it", async () => {
  const counters = { transactions: 0, waitedMs: 0 };
  bench.cluster.finality = () => {
    const isSlow = bench.cluster.evicted.length > 0;
    counters.transactions += 100;
    counters.waitedMs += 100 * (isSlow ? 600 : 200);
    return Promise.resolve({ ...counters });
  };
  const upgrade = { observe: "1s", promoted: `${REPOSITORY}:slow` };
  const state = await upgradeTo("slow", { upgrade });
  const cause = "transactions are final after 600 ms instead of 200 ms";
  expect([state?.failure, tags()]).toEqual([{ blame: "Build", cause }, ["old", "slow"]]);
  await endRun();
  expect(health()).toEqual([["old"], "True", []]);
});

it("keeps the digest of the spec's image for the return", async () => {
  applyNetwork({ image: { repository: REPOSITORY, tag: "first" } });
  await bench.converge();
  bench.cluster.imageIdOn = () => `${REPOSITORY}@${DIGEST}`;
  applyNetwork();
  await bench.settle();
  bench.cluster.imageIdOn = () => `${REPOSITORY}@sha256:${"b".repeat(64)}`;
  await upgradeTo("new");
  await endRun();
  expect(JSON.stringify(bench.object("Pod", "demo-val-0-0")?.spec)).toContain(`:old@${DIGEST}`);
});

const NEW = `${REPOSITORY}:new`;
const pinnedOld = { repository: REPOSITORY, tag: "old", digest: DIGEST };
const members = [{ name: "val-1", image: "other/timed:1" }];

it.each<[string | undefined, Partial<NetworkSpecInput>, string]>([
  [NEW, { chaos: {} }, "PolicyForbids"],
  [`${REPOSITORY}/evil:new`, {}, "PolicyForbids"],
  [`${NEW}@${DIGEST}`, { chaos: { images: [NEW] } }, "PolicyForbids"],
  [NEW, { chaos: { images: [NEW] } }, "Valid"],
  [undefined, {}, "InvalidExperiment"],
  [`${REPOSITORY}:old`, {}, "InvalidExperiment"],
  [`${NEW}@${DIGEST}`, { image: pinnedOld }, "InvalidExperiment"],
  [NEW, { upgrade: { hold: true } }, "InvalidExperiment"],
  [NEW, { upgrade: { atHeight: 5 } }, "InvalidExperiment"],
  [NEW, { validators: { replicas: 4, members } }, "InvalidExperiment"],
])("answers %s on a network with %j by %s", async (image, spec, reason) => {
  applyNetwork(spec);
  chaos.put("TimeCoinChaos", "a", { spec: experimentTo(image) });
  await chaos.reconcile("a");
  expect(chaos.conditionOf("a", "Accepted")?.reason).toBe(reason);
});
