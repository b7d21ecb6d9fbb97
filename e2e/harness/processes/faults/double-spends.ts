// The fault of a trial that sends pairs of payments which spend the same coin. The two of a pair go to different nodes
// at the same moment, while the links are cut in another shape for each batch. In the end exactly one of each pair must
// be final, the same one on every node, with matching balances.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { KEY_HASH_BYTES } from "@timecoin/protocol/crypto/pure-keys";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import { waitFor } from "../../../../tools/programs/wait-for.ts";
import type { LocalNetwork, LocalNode } from "../local-network.ts";
import { type Part, SpreadCoins } from "../spread-coins.ts";
import type { Shape } from "./cuts.ts";
import { cutDuring } from "./link-faults.ts";
import { outcomeOf, type Pair, type Side } from "./pair-outcome.ts";
import { type Fault, WAIT_MS } from "./trial.ts";

const CLIENTS = 16;
/** A cut lasts at least this long, and until its batch is sent. */
const CUT_MS = 4_000;
/** A node without a quorum admits no more than its window, so the rest of a batch needs the links back. */
const MAX_CUT_MS = 20_000;
const HEALED_MS = 2_000;
const RETRY_MS = 500;
/** The node has this payment from an attempt whose response was lost, or has seen its rival first. */
const SETTLED: ReadonlySet<string> = new Set(["TX_KNOWN", "TX_CONFLICT", "TX_INPUT_MISSING"]);

/** The key hashes that all first payments pay, and all second ones. */
type Payees = readonly [Uint8Array, Uint8Array];

/** One pair per coin. Each pair has a different amount, so that balances reveal which payments are final. */
const signPairs = (coins: SpreadCoins, parts: readonly Part[], payees: Payees, nodes: number) =>
  parts.map((part, index): Pair => {
    const value = (part.value * 99n) / 100n - BigInt(index);
    const side = (address: Uint8Array, node: number): Side => {
      const tx = coins.pay(part, [{ value, address }]);
      return { tx, txid: toHex(txidOf(tx.body)), node: node % nodes };
    };
    // All pairs of different nodes in turn.
    const apart = 1 + (Math.floor(index / nodes) % (nodes - 1));
    return { value, sides: [side(payees[0], index), side(payees[1], index + apart)] };
  });

/** Empties the batch. Each payment is repeated until its node accepts it or knows its rival. */
async function sendBatch(coins: SpreadCoins, batch: Pair[]): Promise<void> {
  const attempt = async ({ tx, node }: Side) => {
    await coins.send(tx, node).catch((error: unknown) => {
      if (!(error instanceof RemoteError && SETTLED.has(error.code))) throw error;
    });
    return { done: undefined };
  };
  const send = (side: Side) => waitFor(side.txid, WAIT_MS, () => attempt(side), RETRY_MS);
  const client = async (): Promise<void> => {
    for (let pair = batch.pop(); pair !== undefined; pair = batch.pop())
      await Promise.all(pair.sides.map(send));
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
}

/** Waits until all mempools are empty, and returns the common height. */
async function settled(network: LocalNetwork, coins: SpreadCoins): Promise<number> {
  for (const index of network.nodes.keys()) await coins.poolEmpty(index);
  return await network.settle(WAIT_MS);
}

async function finalIds(node: LocalNode, top: number): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  for (let height = 1; height <= top; height++)
    for (const id of (await node.rpc<{ tx: string[] }>("getblock", [height])).tx) ids.add(id);
  return ids;
}

const balanceAt = async (node: LocalNode, address: string): Promise<bigint> =>
  BigInt((await node.rpc<{ satoshi: string }>("getbalance", [address])).satoshi);

export const doubleSpends = (count: number, shapes: readonly Shape[]): Fault => ({
  name: `${count} double spends`,
  async inject(trial) {
    const { network } = trial;
    const coins = new SpreadCoins(network);
    const parts = await coins.many(count);
    await settled(network, coins);
    const spent = parts.reduce((sum, { value }) => sum + value, 0n);
    const left = (await balanceAt(network.node(0), coins.address)) - spent;
    const payees = [randomBytes(KEY_HASH_BYTES), randomBytes(KEY_HASH_BYTES)] as const;
    const pairs = signPairs(coins, parts, payees, network.nodes.length);
    const size = Math.ceil(count / shapes.length);
    for (const [turn, shape] of shapes.entries()) {
      trial.say(`links cut: ${shape.name}`);
      const { sent } = await cutDuring(trial, shape, async () => {
        const sending = sendBatch(coins, pairs.slice(turn * size, (turn + 1) * size));
        const late = sleep(MAX_CUT_MS, undefined, { ref: false });
        await Promise.all([Promise.race([sending, late]), sleep(CUT_MS)]);
        return { sent: sending };
      });
      await sent;
      await sleep(HEALED_MS);
    }
    const top = await settled(network, coins);
    const final = await Promise.all(network.nodes.map((node) => finalIds(node, top)));
    const { decided, secondWon, none, twice, unequal, paid } = outcomeOf(pairs, final);
    const outcome = `${decided} of ${count} pairs decided, ${secondWon} for the second payment; ${none.length} with none final, ${twice} with both, ${unequal} unequal`;
    trial.say(outcome);
    trial.expect(decided === count, outcome);
    const addresses = [coins.address, ...payees.map((hash) => encodeAddress(hash, "testnet"))];
    for (const node of network.nodes) {
      const balances = await Promise.all(addresses.map((address) => balanceAt(node, address)));
      const isExact = balances.join() === [left, ...paid].join();
      trial.expect(isExact, `${node.plan.name} has wrong balances`);
    }
  },
});
