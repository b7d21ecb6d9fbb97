// On kind, a network of the previous release gets this checkout's image and then newer rules, by two edits of its spec
// and under load. Two new full nodes then sync across the activation.

import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { onRelease, switchOperator } from "../bench/clusters/on-release.ts";
import { PREVIOUS_RELEASE } from "../bench/earlier-checkout.ts";
import { CHANGE_MS, changeUnderLoad } from "../bench/operator/under-load.ts";
import { SETTLED_MS, SpreadNetwork } from "../bench/operator/workers.ts";
import { Payer } from "../bench/stress/stress-network.ts";
import { MAX_GAP_SECONDS } from "../bench/stress/targets.ts";
import { smallNetwork } from "../harness/network/small-network.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const NAME = "rules-upgrade";
const LOAD_MARGIN_MS = 30_000;
const RULES = 4;
/** The load goes on for this many blocks under the new rules, and a snapshot is made as often. */
const BLOCKS = Math.max(5, Math.ceil(200 * SCALE));
/** An idle chain makes one block per second. */
const SNAPSHOT_MS = 600_000;

async function edit(network: SpreadNetwork, spec: object): Promise<void> {
  await network.patch(spec);
  const { reason, message } = await network.waitForRest(SETTLED_MS);
  if (reason !== "Complete") throw new Error(`${JSON.stringify(spec)}: ${reason}: ${message}`);
}

const logOf = async ({ kube }: SpreadNetwork, member: string): Promise<string> =>
  (await kube.run(["logs", `${NAME}-${member}-0`])).stdout;

/** Waits for a snapshot under the new rules that a new node would accept. */
async function awaitSnapshot(network: SpreadNetwork, since: number): Promise<void> {
  await waitFor(`a snapshot above height ${since}`, SNAPSHOT_MS, async () => {
    const made = (await logOf(network, "val-0")).matchAll(/"height":(\d+),.*snapshot for joining/g);
    const height = [...made].map((match) => Number(match[1])).find((one) => one > since) ?? 0;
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
      return status !== undefined && status.height > top && status.rules?.version === RULES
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

async function upgrade(kube: KubeAccess, old: InstalledProduct): Promise<void> {
  const network = new SpreadNetwork(kube, NAME);
  const payer = new Payer();
  const genesis = { create: { allocations: payer.allocations } };
  const chain = { id: NAME, profile: "Devnet", genesis };
  // A canary would judge the pace of a busy machine, too.
  await kube.apply(
    smallNetwork(NAME, old, { chain, rules: { version: 1 }, upgrade: { canary: 0 } }),
  );
  await network.waitUntilHealthy();
  const current = await switchOperator(network, fromRoot());
  if (current.tag === old.tag) throw new Error("this checkout has the node image of the release");
  const template = { settings: { store: { snapshotEveryBlocks: BLOCKS } } };
  let since = 0;
  const load = await changeUnderLoad(network, { payer, txPerSec: 20 }, async () => {
    const endMs = performance.now() + CHANGE_MS - LOAD_MARGIN_MS;
    await edit(network, { image: current, template });
    console.error(`all validators run ${current.tag}`);
    await edit(network, { rules: { version: RULES } });
    const { rules } = await network.nodeStatus(`${NAME}-val-0-0`);
    since = rules?.version === RULES ? rules.since : 0;
    console.error(`rules version ${rules?.version} since height ${since}`);
    const goal = since + BLOCKS;
    while (performance.now() < endMs && (await network.height()) < goal) await sleep(1_000);
  });
  expect(since, "the height of the activation").toBeGreaterThan(0);
  expect(load.sent - load.refused, "accepted payments").toBeGreaterThan(0);
  expect(load.lost, "lost payments").toBe(0);
  expect.soft(load.longestIntervalMs / 1_000).toBeLessThan(MAX_GAP_SECONDS);
  await awaitSnapshot(network, since);
  const [fromGenesis, fromSnapshot] = await joinFreshNodes(network);
  expect(fromGenesis).toBe(0);
  expect(fromSnapshot).toBeGreaterThan(since);
}

it("moves a network of the previous release to newer rules under load, and new nodes sync", () =>
  onRelease(PREVIOUS_RELEASE, NAME, upgrade));
