// The faults of a trial that act on processes and disks. None may lose a final block or payment, or make a key sign
// twice.

import { closeSync, openSync, readdirSync, rmSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeBlock } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { waitFor } from "../../../../tools/programs/wait-for.ts";
import { allReach, type LocalNode, topHeight } from "../local-network.ts";
import { committedAtMs } from "../round-log.ts";
import { type Fault, type Trial, WAIT_MS } from "./trial.ts";

const MAX_DOWN_MS = 3_000;
const POLL_MS = 100;
/** The default of consensus.doubleSignCheckHeight. */
const HOLD_HEIGHTS = 10;
const START_SPREAD_MS = 5_000;
const FIRST_SECONDS_MS = 15_000;
const BLOCKS_AFTER_KILL = 5;

const signsAgain = async (node: LocalNode, { network }: Trial): Promise<number> =>
  await node.waitForSignature((await topHeight(network.nodes)) + 1, WAIT_MS);

/** A fault of one running node, drawn at random. It ends when that node signs again. */
const onOneNode = (name: string, act: (node: LocalNode, trial: Trial) => Promise<void>): Fault => ({
  name,
  mayOverlap: true,
  async inject(trial) {
    const node = trial.rng.pick(trial.running);
    await trial.without([node], async () => {
      await act(node, trial);
      await signsAgain(node, trial);
    });
  },
});

/** Kills the node, and deletes this part of its data directory while it is down. */
async function kill(node: LocalNode, { rng }: Trial, lost?: "chain" | "."): Promise<void> {
  await node.end("SIGKILL");
  await sleep(rng.int(MAX_DOWN_MS));
  if (lost !== undefined) rmSync(join(node.dataDirectory, lost), { recursive: true });
}

/** Overwrites three bytes in a table of the chain database. */
function damage(node: LocalNode, { rng }: Trial): void {
  const chain = join(node.dataDirectory, "chain");
  const tables = readdirSync(chain).filter((name) => name.endsWith(".ldb"));
  if (tables.length === 0) return;
  const path = join(chain, rng.pick(tables));
  const file = openSync(path, "r+");
  const at = rng.int(Math.max(1, statSync(path).size - 4));
  writeSync(file, Buffer.from([rng.int(256), rng.int(256), rng.int(256)]), 0, 3, at);
  closeSync(file);
}

const restarted = (name: string, lost?: "chain" | "."): Fault =>
  onOneNode(name, async (node, trial) => {
    await kill(node, trial, lost);
    trial.start(node);
  });

/** The node keeps its data. */
export const PROCESS_FAULTS: readonly Fault[] = [
  restarted("killed"),
  onOneNode("stopped and started", async (node, trial) => {
    await node.end("SIGTERM");
    trial.start(node);
  }),
  onOneNode("frozen", async (node, { rng }) => {
    node.signal("SIGSTOP");
    await sleep(rng.int(MAX_DOWN_MS));
    node.signal("SIGCONT");
  }),
];

/** The node may lose what it needs to sign the current height, so the others must be a quorum. */
export const DISK_FAULTS: readonly Fault[] = [
  restarted("chain deleted", "chain"),
  restarted("wiped", "."),
  onOneNode("wiped, back by snapshot", async (node, trial) => {
    await kill(node, trial, ".");
    const trusted = await waitFor("a recent block", WAIT_MS, async () => {
      const witness = trial.rng.pick(trial.running);
      const height = await witness.height();
      return { done: `${height}:${await witness.rpc<string>("getblockhash", [height])}` };
    });
    trial.start(node, "--trust", trusted);
  }),
  onOneNode("chain damaged", async (node, trial) => {
    await kill(node, trial);
    damage(node, trial);
    trial.damaged.add(node);
    trial.start(node);
  }),
];

export const ALL_KILLED: Fault = {
  name: "all killed at once",
  async inject(trial) {
    const { nodes } = trial.network;
    await trial.without(nodes, async () => {
      await Promise.all(nodes.map((node) => node.end("SIGKILL")));
      for (const node of nodes) trial.start(node);
      await Promise.all(nodes.map((node) => signsAgain(node, trial)));
    });
  },
};

/** For a plan with one absent node. */
export const joinsLate = (afterMs: number): Fault => ({
  name: "the last node will join late",
  mayOverlap: true,
  async inject(trial) {
    const node = trial.network.node(trial.network.nodes.length - 1);
    await sleep(afterMs);
    trial.start(node);
    await signsAgain(node, trial);
    trial.down.delete(node);
  },
});

/**
 * Waits for the node's first signature above a height, and returns the height of that signature. One that is not among
 * the first q shows only in the next block, and the status may name a later height by then.
 */
async function firstSignedAbove(node: LocalNode, above: number): Promise<number> {
  const last = await node.waitForSignature(above, WAIT_MS, POLL_MS);
  const ownKey = (await node.answer()).self.publicKey;
  const { hex } = await node.rpc<{ hex: string }>("getlightblock", [above + 1]);
  const { validators } = decodeLightBlock(fromHex(hex));
  const index = validators.findIndex(({ publicKey }) => toHex(publicKey) === ownKey);
  for (let height = above + 1; height < last; height++) {
    const next = decodeBlock(fromHex(await node.rpc<string>("getblock", [height + 1, 0])));
    if (next.lastCommit?.signers[index] === true) return height;
  }
  return last;
}

/** Restarts the node two blocks later, and times it from the start of the process to the commit that it first signs. */
export const killedAndTimed = (node: LocalNode): Fault => ({
  name: `${node.plan.name} killed`,
  inject: (trial) =>
    trial.without([node], async () => {
      await node.end("SIGKILL");
      // Polling all nodes would load the machine.
      await trial.running[0]?.waitForHeight((await topHeight(trial.running)) + 2, WAIT_MS);
      const head = await topHeight(trial.running);
      const startedMs = Date.now();
      trial.start(node);
      const signed = await firstSignedAbove(node, head);
      trial.time("restartMs", (committedAtMs(node.log(), signed) ?? Infinity) - startedMs);
    }),
});

/** A validator that restarts with only its key must sign nothing until it is past every height it could have signed. */
export const WIPED_AND_HELD: Fault = {
  name: "wiped, back with only its key",
  async inject(trial) {
    const node = trial.rng.pick(trial.running);
    await trial.without([node], async () => {
      await node.end("SIGKILL");
      const killedAt = await topHeight(trial.running);
      rmSync(node.dataDirectory, { recursive: true });
      const startedAt = await topHeight(trial.running);
      trial.start(node);
      // It may have signed one height above the others' head before the kill.
      const signed = await firstSignedAbove(node, killedAt + 1);
      const what = `${node.plan.name}, wiped at height ${startedAt}, signs height ${signed}`;
      trial.expect(signed > startedAt + HOLD_HEIGHTS, what);
    });
  },
};

const leaderOf = ({ network }: Trial): Promise<LocalNode> =>
  waitFor("the next leader", WAIT_MS, async () => {
    const { leader } = await network.node(0).rpc<{ leader: string }>("getconsensusinfo");
    for (const node of network.nodes)
      if ((await node.status())?.self.publicKey === leader) return { done: node };
    return { waiting: `no node holds ${leader}` };
  });

/** The others must commit blocks meanwhile. */
export const frozen = (who: "the leader" | "f nodes", forMs: number): Fault => ({
  name: `${who} frozen`,
  async inject(trial) {
    const nodes =
      who === "f nodes" ? trial.running.slice(0, trial.tolerated) : [await leaderOf(trial)];
    await trial.without(nodes, async () => {
      for (const node of nodes) node.signal("SIGSTOP");
      const before = await topHeight(trial.running);
      await sleep(forMs);
      const after = await topHeight(trial.running);
      for (const node of nodes) node.signal("SIGCONT");
      trial.expect(after > before, `no block without ${who}`);
      await allReach(nodes, after, WAIT_MS);
    });
  },
});

/** Kills the nodes at these positions permanently. The others must commit `blocks` more. */
export const killedPermanently = (positions: readonly number[], blocks: number): Fault => ({
  name: `${positions.length} killed permanently`,
  async inject(trial) {
    const nodes = positions.map((position) => trial.network.node(position));
    const height = await topHeight(trial.network.nodes);
    for (const node of nodes) trial.down.add(node);
    await Promise.all(nodes.map((node) => node.end("SIGKILL")));
    await allReach(trial.running, height + blocks, WAIT_MS).catch(async () => {
      const statuses = await Promise.all(trial.running.map((node) => node.status()));
      const states = statuses.map((one) => `${one?.height}: ${one?.self.notSigning ?? "signs"}`);
      trial.expect(false, `halted after a kill at height ${height}; ${states.join("; ")}`);
    });
  },
});

/**
 * For a plan in which all nodes are absent. They start seconds apart, and one is killed in the first 15 s. Half of the
 * seeds count them from the first block, because a busy machine takes seconds to reach it.
 */
export const KILLED_IN_FIRST_SECONDS: Fault = {
  name: "nodes start seconds apart, and one is killed",
  async inject(trial) {
    const { rng, network } = trial;
    const first = rng.pick(network.nodes);
    const startsMs = network.nodes.map((node) => (node === first ? 0 : rng.int(START_SPREAD_MS)));
    const starts = network.nodes.map(async (node, i) => {
      await sleep(startsMs[i]);
      trial.start(node);
    });
    trial.down.clear();
    const [victim, isAfterBlock] = [rng.int(network.nodes.length), rng.chance(0.5)];
    const earliestMs = isAfterBlock ? 0 : (startsMs[victim] ?? 0);
    if (isAfterBlock) await first.waitForHeight(1, WAIT_MS);
    await Promise.all([starts[victim], sleep(earliestMs + rng.int(FIRST_SECONDS_MS - earliestMs))]);
    await Promise.all([killedPermanently([victim], BLOCKS_AFTER_KILL).inject(trial), ...starts]);
  },
};
