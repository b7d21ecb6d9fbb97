// Half of chain.rules-upgrade: a network of the oldest supported release gets this checkout's image and then rules
// version 2, by two edits of its spec and under load. Two new full nodes then sync across the activation.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { installOperatorOf } from "../../compatibility/other-checkout.ts";
import { ensureCluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Measurement, type Say, seconds } from "../benchmark.ts";
import { RELEASE } from "../earlier-checkout.ts";
import { CHANGE_MS, changeUnderLoad } from "../operator/under-load.ts";
import { settleUnder } from "../operator/upgrade-benchmarks.ts";
import { patchSpec, SETTLED_MS, SpreadNetwork } from "../operator/workers.ts";
import { Payer } from "../stress/stress-network.ts";
import { checkOutRelease } from "./upgrade.ts";

const NAME = "rules-upgrade";
const TX_PER_SEC = 20;
const GAP_MS = 3_000;
const LOAD_MARGIN_MS = 30_000;
/** Each validator makes a snapshot every 1,000 blocks, and an idle chain makes one block per second. */
const SNAPSHOT_MS = 1_200_000;

async function edit(network: SpreadNetwork, spec: object): Promise<void> {
  await patchSpec(network, spec);
  const { reason, message } = await network.waitForRest(SETTLED_MS);
  if (reason !== "Complete") throw new Error(`${JSON.stringify(spec)}: ${reason}: ${message}`);
}

const logOf = async ({ kube }: SpreadNetwork, member: string): Promise<string> =>
  (await kube.run(["logs", `${NAME}-${member}-0`])).stdout;

/** Waits for a snapshot under the new rules that a new node would accept. */
async function awaitSnapshot(network: SpreadNetwork, since: number): Promise<void> {
  await waitFor(`a snapshot above height ${since}`, SNAPSHOT_MS, async () => {
    const made = (await logOf(network, "val-0")).matchAll(/"height":(\d+),.*snapshot for joining/g);
    const height = Number([...made].at(-1)?.[1] ?? 0);
    const path = "-o=jsonpath={.status.chain.trustedBlock}";
    const trusted = (await network.kube.run(["get", `tcn/${NAME}`, path])).stdout;
    return height > since && Number.parseInt(trusted, 10) > height
      ? { done: undefined }
      : { waiting: `snapshot ${height}, trusted ${trusted}` };
  });
}

/** Adds a full node of each kind. Returns the height at which each has joined; 0 is the genesis. */
async function joinFreshNodes(network: SpreadNetwork): Promise<readonly number[]> {
  const fullNodes = [
    { name: "replay", replicas: 1, startFrom: "Genesis" },
    { name: "snapshot", replicas: 1, startFrom: "Snapshot" },
  ];
  const top = await network.height();
  await edit(network, { fullNodes });
  const bases: number[] = [];
  for (const { name } of fullNodes) {
    const { height, blockHash } = await waitFor(`${name} has synced`, SETTLED_MS, async () => {
      const status = (await network.nodeStatuses()).get(`${NAME}-${name}-0-0`);
      return status !== undefined && status.height > top && status.rules?.version === 2
        ? { done: status }
        : { waiting: `height ${status?.height} of ${top}` };
    });
    await network.waitForHeight(height + 2, SETTLED_MS);
    if ((await network.rpc("getblockhash", [height])) !== blockHash)
      throw new Error(`${name} has another block ${height}`);
    const [, base = 0] =
      /"base":(\d+),.*joined by snapshot/.exec(await logOf(network, `${name}-0`)) ?? [];
    bases.push(Number(base));
  }
  return bases;
}

async function upgrade(kube: KubeAccess, old: InstalledProduct, say: Say): Promise<Measurement> {
  const network = new SpreadNetwork(kube, NAME);
  const payer = new Payer();
  const genesis = { create: { allocations: payer.allocations } };
  const chain = { id: NAME, profile: "Devnet", genesis };
  // A canary would judge the pace of a busy machine, too.
  await kube.apply(smallNetwork(NAME, old, { chain, upgrade: { canary: 0 } }));
  await network.waitUntilHealthy();
  const { repository, tag } = await settleUnder(network, fromRoot());
  if (tag === old.tag) throw new Error(`this checkout has the node image of ${RELEASE}`);
  let since = 0;
  const load = await changeUnderLoad(network, { payer, txPerSec: TX_PER_SEC }, async () => {
    const endMs = performance.now() + CHANGE_MS - LOAD_MARGIN_MS;
    await edit(network, { image: { repository, tag } });
    say(`all validators run ${tag}`);
    await edit(network, { rules: { version: 2 } });
    const { rules } = await network.nodeStatus(`${NAME}-val-0-0`);
    since = rules?.version === 2 ? rules.since : 0;
    say(`rules version ${rules?.version} since height ${since}`);
    // The load brings the next snapshot closer, for as long as it lasts.
    const goal = Math.ceil((since + 100) / 1_000) * 1_000;
    while (performance.now() < endMs && (await network.height()) < goal) await sleep(1_000);
  });
  await awaitSnapshot(network, since);
  const [replayed, joined = 0] = await joinFreshNodes(network);
  const { sent, lost, refused, longestIntervalMs } = load;
  const isSynced = since > 0 && replayed === 0 && joined > since;
  return {
    figure: `${lost} of ${sent} payments lost, longest gap ${seconds(longestIntervalMs)}`,
    pass: isSynced && lost === 0 && sent > refused && longestIntervalMs <= GAP_MS,
    detail: `from ${RELEASE}; version 2 since height ${since}; ${refused} payments refused; new nodes synced from heights ${replayed} and ${joined}`,
  };
}

export async function measureUpgradeOnKind(say: Say): Promise<Measurement> {
  const progress = new Progress();
  const name = process.env["TIMECOIN_CLUSTER_NAME"];
  const cluster = await ensureCluster({ name, yes: true, progress });
  const kube = new KubeAccess(cluster, NAME);
  const folder = mkdtempSync(join(tmpdir(), "timecoin-release-"));
  try {
    await checkOutRelease(folder);
    await kube.ensureNamespace();
    return await upgrade(kube, await installOperatorOf(folder, cluster, progress), say);
  } catch (error) {
    // The cluster is that of `npm start`, and must not keep the old operator.
    await installOperator(cluster, progress);
    throw error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await kube.run(["delete", "namespace", NAME, "--ignore-not-found"], { timeoutMs: SETTLED_MS });
  }
}
