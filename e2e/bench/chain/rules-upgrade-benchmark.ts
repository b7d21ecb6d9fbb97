// chain.rules-upgrade has three parts. On kind, a network of the oldest supported release gets this checkout's image and
// then rules version 3, by two edits of its spec and under load. Two new full nodes then sync across the activation.
// The second part is simulated, and the third runs daemons of 0.2.0 on loopback (upgrade-processes.ts).

import { setTimeout as sleep } from "node:timers/promises";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { onRelease } from "../clusters/on-release.ts";
import { measureSimulatedUpgrades } from "../consensus/rules-benchmark.ts";
import { RELEASE } from "../earlier-checkout.ts";
import { atLeast, atMost, check, exactly, figure, timed } from "../figure.ts";
import { CHANGE_MS, changeUnderLoad } from "../operator/under-load.ts";
import { settleUnder } from "../operator/upgrade-benchmarks.ts";
import { SETTLED_MS, SpreadNetwork } from "../operator/workers.ts";
import { problemsOf } from "../small-form.ts";
import { Payer } from "../stress/stress-network.ts";
import { upgradeProcesses } from "./upgrade-processes.ts";

const NAME = "rules-upgrade";
const LOAD_MARGIN_MS = 30_000;
const RULES = 3;
/** The load goes on for this many blocks under the new rules, and a snapshot is made as often. */
const BLOCKS = { whole: 200, small: 5 };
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

async function upgrade(
  kube: KubeAccess,
  old: InstalledProduct,
  say: Say,
  isSmall: boolean,
): Promise<SmallRun> {
  const network = new SpreadNetwork(kube, NAME);
  const payer = new Payer();
  const genesis = { create: { allocations: payer.allocations } };
  const chain = { id: NAME, profile: "Devnet", genesis };
  // A canary would judge the pace of a busy machine, too.
  await kube.apply(smallNetwork(NAME, old, { chain, upgrade: { canary: 0 } }));
  await network.waitUntilHealthy();
  const current = await settleUnder(network, fromRoot());
  if (current.tag === old.tag) throw new Error("this checkout has the node image of the release");
  const blocks = isSmall ? BLOCKS.small : BLOCKS.whole;
  const template = { settings: { store: { snapshotEveryBlocks: blocks } } };
  let since = 0;
  const load = await changeUnderLoad(network, { payer, txPerSec: isSmall ? 10 : 20 }, async () => {
    const endMs = performance.now() + CHANGE_MS - LOAD_MARGIN_MS;
    await edit(network, { image: current, template });
    say(`all validators run ${current.tag}`);
    await edit(network, { rules: { version: RULES } });
    const { rules } = await network.nodeStatus(`${NAME}-val-0-0`);
    since = rules?.version === RULES ? rules.since : 0;
    say(`rules version ${rules?.version} since height ${since}`);
    const goal = since + blocks;
    while (performance.now() < endMs && (await network.height()) < goal) await sleep(1_000);
  });
  await awaitSnapshot(network, since);
  const [replayed = Number.NaN, joined = 0] = await joinFreshNodes(network);
  const synced = (fromSnapshot: number) =>
    check(
      "new nodes sync from genesis and snapshot",
      since > 0 && replayed === 0 && fromSnapshot > since,
    );
  return {
    figures: [
      figure("accepted payments", load.sent - load.refused, atLeast(1)),
      figure("lost payments", load.lost, exactly(0)),
      timed("longest time without a block", load.longestIntervalMs / 1_000, atMost(3), "s"),
      synced(joined),
    ],
    detail: `version ${RULES} since height ${since}; ${load.refused} payments refused; a node joined at height ${joined}`,
    control: { fault: "a node that starts from no snapshot", figure: synced(replayed) },
  };
}

const onKind = (say: Say, isSmall: boolean): Promise<SmallRun> =>
  onRelease(RELEASE, NAME, (kube, old) => upgrade(kube, old, say, isSmall));

export const RULES_UPGRADE_BENCHMARK: Benchmark = {
  name: "chain.rules-upgrade",
  target:
    "on kind no payment lost, no gap above 3 s, and new nodes sync; 5,000 simulated runs without a violation; every planted bug found; from 0.2.0 no payment lost, a validator joins by vote, a late node continues, and a wallet and the SDK of 0.2.0 pay",
  what: "a running network gets a new image and rules version 3, under 20 payments a second; simulated votes with faults; daemons of 0.2.0 are upgraded and adopt admission by vote, under 100 payments a second",
  async measure(say, scale, { part } = {}) {
    const runs = (number: number) =>
      part === undefined || part.count === 1 || part.number === number;
    const processes = runs(3) ? (await upgradeProcesses(say, scale < 1)).figures : [];
    const { figures, detail = "" } = runs(1) ? await onKind(say, false) : { figures: [] };
    const simulated = runs(2) ? await measureSimulatedUpgrades(say, scale) : [];
    return { figures: [...figures, ...simulated, ...processes], detail };
  },
  async small(say) {
    // It has a control of its own.
    const processes = await upgradeProcesses(say, true);
    const problems = problemsOf(processes);
    if (problems.length > 0) throw new Error(problems.join("; "));
    const simulated = await measureSimulatedUpgrades(say, 0.002);
    const run = await onKind(say, true);
    return { ...run, figures: [...run.figures, ...simulated, ...processes.figures] };
  },
};
