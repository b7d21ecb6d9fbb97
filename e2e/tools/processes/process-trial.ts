// The method of the benchmark consensus.processes. Under payments, each daemon is killed and restarted in turn; then
// the leader is frozen, and then f daemons. Unlike the crash scenarios, it times each restart from the start of the
// process to the first signature, with block intervals chosen for the size of the network.

import { setTimeout as sleep } from "node:timers/promises";
import { type ViewChange, viewChangesOf } from "@timecoin/chaos/verdict/view-changes";
import { decodeBlock } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { waitFor } from "../wait-for.ts";
import {
  allReach,
  type LocalNetwork,
  type LocalNode,
  topHeight,
  withNetwork,
} from "./local-network.ts";
import { Payments } from "./payments.ts";
import { committedAtMs, roundEntriesOf } from "./round-log.ts";

/** Timeouts adapt to the slowest twentieth of recent block checks. From here on that excludes the slow start. */
const SETTLED_HEIGHT = 21;
const FROZEN_MS = 10_000;
const WAIT_MS = 180_000;
const POLL_MS = 100;

export interface TrialOptions {
  readonly validators: number;
  readonly emptyBlockIntervalMs: number;
  /** Between two payments of one of the two accounts; a payment brings the next block forward. */
  readonly paymentPauseMs: number;
  readonly entry: string;
  readonly say: (line: string) => void;
}

export interface TrialReport {
  readonly validators: number;
  readonly heights: number;
  /** Heights at which two nodes have different blocks. */
  readonly forks: readonly number[];
  /** From the start of each killed process until it commits the first block whose certificate it signed. */
  readonly backMs: readonly number[];
  /** All view changes after the daemons settled, including those that a slow machine causes with no node down. */
  readonly viewChanges: readonly ViewChange[];
  /** Blocks decided while the leader was frozen, and while f nodes were. */
  readonly blocksWithoutLeader: number;
  readonly blocksWithoutFaulty: number;
  readonly paymentsFinal: number;
  /** The largest resident size of a daemon at the end. */
  readonly largestMiB: number;
  readonly refusedSignatures: number;
}

/**
 * The first height from `from` on whose certificate has the node's signature; `last` is known to have it. A signature
 * that is not among the first q shows only in the next block. The status may name that next height by then.
 */
async function firstSigned(node: LocalNode, from: number, last: number): Promise<number> {
  const ownKey = (await node.status())?.self.publicKey;
  const { hex } = await node.rpc<{ hex: string }>("getlightblock", [from]);
  const { validators } = decodeLightBlock(fromHex(hex));
  const index = validators.findIndex(({ publicKey }) => toHex(publicKey) === ownKey);
  for (let height = from; height < last; height++) {
    const next = decodeBlock(fromHex(await node.rpc<string>("getblock", [height + 1, 0])));
    if (next.lastCommit?.signers[index] === true) return height;
  }
  return last;
}

const othersOf = ({ nodes }: LocalNetwork, down: readonly LocalNode[]): readonly LocalNode[] =>
  nodes.filter((node) => !down.includes(node));

/** Kills a node and restarts it two blocks later. Returns the time from its start to its next signature. */
async function killAndRestart(network: LocalNetwork, node: LocalNode): Promise<number> {
  const others = othersOf(network, [node]);
  await node.end("SIGKILL");
  // Polls one node only: polling all of them would load the machine.
  await others[0]?.waitForHeight((await topHeight(others)) + 2, WAIT_MS);
  const head = await topHeight(others);
  const startedMs = Date.now();
  node.start();
  const signed = await firstSigned(
    node,
    head + 1,
    await node.waitForSignature(head, WAIT_MS, POLL_MS),
  );
  const signedMs = committedAtMs(node.log(), signed);
  if (signedMs === undefined) throw new Error(`${node.plan.name} logs no commit of ${signed}`);
  return signedMs - startedMs;
}

const currentLeader = (network: LocalNetwork): Promise<LocalNode> =>
  waitFor("the next leader", WAIT_MS, async () => {
    const { leader } = await network.node(0).rpc<{ leader: string }>("getconsensusinfo");
    for (const node of network.nodes)
      if ((await node.status())?.self.publicKey === leader) return { done: node };
    return { waiting: `no node holds ${leader}` };
  });

async function runTrial(network: LocalNetwork, options: TrialOptions): Promise<TrialReport> {
  const { validators, say } = options;
  const { nodes } = network;
  await network.startAndReach(2, WAIT_MS);
  say(`${validators} daemons commit`);
  await network.node(0).waitForHeight(SETTLED_HEIGHT, WAIT_MS);
  // Earlier view changes are caused by processes that are still starting, not by the protocol.
  const begun = (await topHeight(nodes)) + 1;
  say(`they have settled at height ${begun - 1}`);
  let down: readonly LocalNode[] = [];
  const payments = new Payments(network, () => othersOf(network, down), options.paymentPauseMs);
  const backMs: number[] = [];
  for (const node of nodes) {
    down = [node];
    backMs.push(await killAndRestart(network, node));
    down = [];
    say(`${node.plan.name} killed; signs again ${backMs.at(-1)} ms after its start`);
  }
  const blocksWithout = async (frozen: readonly LocalNode[]): Promise<number> => {
    down = frozen;
    for (const node of frozen) node.signal("SIGSTOP");
    const before = await topHeight(othersOf(network, frozen));
    await sleep(FROZEN_MS);
    const after = await topHeight(othersOf(network, frozen));
    for (const node of frozen) node.signal("SIGCONT");
    down = [];
    await allReach(frozen, after, WAIT_MS);
    say(`${frozen.length} frozen for 10 s: ${after - before} blocks meanwhile`);
    return after - before;
  };
  const blocksWithoutLeader = await blocksWithout([await currentLeader(network)]);
  const blocksWithoutFaulty = await blocksWithout(nodes.slice(0, Math.floor((validators - 1) / 3)));
  await payments.stop();
  const heights = await network.settle(WAIT_MS);
  const logs = nodes.map((node) => node.log());
  const entries = logs.flatMap((log, node) => roundEntriesOf(node, log));
  return {
    validators,
    heights,
    largestMiB: Math.max(...nodes.map((node) => node.residentMiB())),
    forks: await network.forks(heights),
    backMs,
    viewChanges: viewChangesOf(entries, quorumPower(validators)).filter(
      ({ height }) => height > begun,
    ),
    blocksWithoutLeader,
    blocksWithoutFaulty,
    paymentsFinal: payments.final,
    refusedSignatures: logs.filter((log) => log.includes("signature refused")).length,
  };
}

export function processTrial(options: TrialOptions): Promise<TrialReport> {
  const { validators, emptyBlockIntervalMs, entry } = options;
  const plan = { validators, emptyBlockIntervalMs, entry, logLevel: "debug" } as const;
  return withNetwork(plan, (network) => runTrial(network, options));
}
