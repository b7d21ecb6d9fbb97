// Sends pairs of payments that spend the same coin. The two of a pair go to different daemons at the same moment, while
// links are cut in a different shape for each batch. In the end exactly one of each pair must be final, the same one on
// every node, with matching balances.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { generateKeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { RemoteError } from "@timecoin/sdk/rpc-client";
import { waitFor } from "../wait-for.ts";
import { groups, oneWay, ring, type Shape, silentAndClosed } from "./cuts.ts";
import type { CuttableLinks } from "./cuttable-links.ts";
import type { LocalNetwork } from "./local-network.ts";
import type { Pair, Side } from "./pair-outcome.ts";
import type { Part, SpreadCoins } from "./spread-coins.ts";

const WAIT_MS = 180_000;
const CLIENTS = 16;
/** A cut lasts at least this long, and until its batch is sent. */
const CUT_MS = 4_000;
/** A node without a quorum admits no more than its window, so the rest of a batch needs the links back. */
const MAX_CUT_MS = 20_000;
const HEALED_MS = 2_000;
const RETRY_MS = 500;
/** The errors of a node that has seen the other payment of the pair first. */
const KNOWS_THE_OTHER: ReadonlySet<string> = new Set(["TX_CONFLICT", "TX_INPUT_MISSING"]);

export interface Pairs {
  readonly pairs: readonly Pair[];
  /** The payee of all first payments, and that of all second payments. */
  readonly payees: readonly [string, string];
}

/** One pair per coin. Each pair has a different amount, so that balances reveal which payments are final. */
export function signPairs(coins: SpreadCoins, parts: readonly Part[], nodes: number): Pairs {
  const keys = [0, 1].map(() => generateKeyPair(randomBytes(32)).publicKey);
  const [first, second] = keys;
  if (first === undefined || second === undefined) throw new Error("two keys");
  const pairs = parts.map((part, index): Pair => {
    const value = (part.value * 99n) / 100n - BigInt(index);
    const side = (key: Uint8Array, node: number): Side => {
      const tx = coins.pay(part, [{ value, address: keyHashOf(key) }]);
      return { tx, txid: toHex(txidOf(tx.body)), node };
    };
    // All pairs of different nodes in turn.
    const one = index % nodes;
    const apart = 1 + (Math.floor(index / nodes) % (nodes - 1));
    return { value, sides: [side(first, one), side(second, (one + apart) % nodes)] };
  });
  return { pairs, payees: [addressOf(first, "testnet"), addressOf(second, "testnet")] };
}

function shapesOf(members: number): readonly Shape[] {
  const few = Math.floor((members - 1) / 3);
  const half = Math.floor(members / 2);
  return [
    ...silentAndClosed(`${few} | ${members - few}`, groups(members, few)),
    ...silentAndClosed(`${half} | ${members - half}`, groups(members, half)),
    { name: `${half} unheard`, cuts: oneWay(members, half), isClosed: false },
    ...silentAndClosed("ring", ring(members)),
  ];
}

/** Sends all pairs, an equal batch for each shape of cuts. */
export async function sendUnderCuts(
  network: LocalNetwork,
  { coins, links, pairs }: { coins: SpreadCoins; links: CuttableLinks; pairs: readonly Pair[] },
  say: (line: string) => void,
): Promise<void> {
  const shapes = shapesOf(network.nodes.length);
  const size = Math.ceil(pairs.length / shapes.length);
  for (const [turn, shape] of shapes.entries()) {
    const batch = pairs.slice(turn * size, (turn + 1) * size);
    links.cut(shape);
    const sent = sendBatch(coins, batch);
    const sentOrLate = Promise.race([sent, sleep(MAX_CUT_MS, undefined, { ref: false })]);
    await Promise.all([sentOrLate, sleep(CUT_MS)]);
    links.heal();
    await sent;
    const taken = batch.filter(({ sides }) => sides.every(({ refusal }) => refusal === undefined));
    say(
      `${shape.name}: ${batch.length} pairs sent, ${taken.length} of them accepted on both sides`,
    );
    await sleep(HEALED_MS);
  }
}

async function sendBatch(coins: SpreadCoins, batch: readonly Pair[]): Promise<void> {
  const left = [...batch];
  const client = async (): Promise<void> => {
    for (let pair = left.pop(); pair !== undefined; pair = left.pop())
      await Promise.all(pair.sides.map((side) => send(coins, side)));
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
}

/** Retries until the node accepts the payment or knows its rival. */
async function send(coins: SpreadCoins, side: Side): Promise<void> {
  await waitFor(
    `response to ${side.txid}`,
    WAIT_MS,
    async () => {
      try {
        await coins.send(side.tx, side.node);
        return { done: true };
      } catch (error) {
        const code = error instanceof RemoteError ? error.code : String(error);
        // An earlier attempt may have been accepted although its response was lost.
        if (code === "TX_KNOWN") return { done: true };
        if (!KNOWS_THE_OTHER.has(code)) return { waiting: code };
        side.refusal = code;
        return { done: true };
      }
    },
    RETRY_MS,
  );
}

/** Waits until all mempools are empty, and returns the common height. */
export async function settled(network: LocalNetwork): Promise<number> {
  await waitFor("empty pools", WAIT_MS, async () => {
    const infos = await Promise.all(
      network.nodes.map((node) => node.rpc<{ size: number }>("getmempoolinfo")),
    );
    const sizes = infos.map(({ size }) => size);
    return sizes.every((size) => size === 0)
      ? { done: undefined }
      : { waiting: `${sizes.join(", ")} wait` };
  });
  return await network.settle(WAIT_MS);
}

/** The ids of all transactions in the blocks of a node. */
export async function finalIds(
  network: LocalNetwork,
  node: number,
  range: { readonly from: number; readonly to: number },
): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  for (let height = range.from; height <= range.to; height++) {
    const block = await network.node(node).rpc<{ tx: readonly string[] }>("getblock", [height]);
    for (const id of block.tx) ids.add(id);
  }
  return ids;
}

export async function balanceAt(
  network: LocalNetwork,
  node: number,
  address: string,
): Promise<bigint> {
  const { satoshi } = await network.node(node).rpc<{ satoshi: string }>("getbalance", [address]);
  return BigInt(satoshi);
}
