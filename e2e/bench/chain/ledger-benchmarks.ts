// ledger.cost has two parts. ledger.apply: the payments of a full block that are applied in a second of CPU time. All
// threads count, the coins are read from a store on disk, and the best round counts. ledger.memory: the size of a daemon
// with a large state.

import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { orThrow } from "@timecoin/protocol/types/errors";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { type LocalNode, withNetwork } from "../../tools/processes/local-network.ts";
import { type Benchmark, NO_TARGET, type Say } from "../benchmark.ts";
import { atLeast, figure, timed } from "../figure.ts";
import { cpuUsOf } from "../parts/costs/stopwatch.ts";
import { startOnMadeChain } from "./write-chain.ts";

/** @param most the payments to keep of a full block. */
async function measureApply(rounds: number, most = Infinity) {
  // These modules generate keys and coins as they load.
  const { payments, withStore, world, writeUsOf } = await import("../parts/full-block.ts");
  const { nextCommit } = await import("@timecoin/node/test/store-commits");
  const { checkedOf } = await import("@timecoin/protocol/test/ledger-fixtures");
  return await withStore(async (store) => {
    const commit = nextCommit(store, payments().slice(0, most));
    const { block } = commit.certified;
    const pool = new Set(checkedOf(block.transactions, store, world.rules).map(({ id }) => id));
    const usOf = (rules: TxRules): Promise<number> =>
      cpuUsOf(
        1,
        () => orThrow(applyBlock({ view: store, head: world.head, block }, rules)),
        rounds,
      );
    const signedUs = await usOf(world.rules);
    const checkedUs = await usOf({ ...world.rules, isVerified: (id) => pool.has(id) });
    const rate = (name: string, us: number) =>
      timed(name, (1e6 * pool.size) / us, undefined, "a second");
    return [
      figure("payments in the block", pool.size, atLeast(1)),
      rate("with their signatures", signedUs),
      rate("with signatures and the write to disk", signedUs + (await writeUsOf(commit, rounds))),
      rate("with signatures already verified", checkedUs),
    ] as const;
  });
}

/** As made-chain.ts makes them. */
const OUTPUTS_A_BLOCK = 500;
const WAIT_MS = 1_800_000;
/** Below this share of a core, a daemon only makes empty blocks. */
const IDLE_SHARE = 0.05;
const IDLE_BLOCKS = 5;

/** A daemon reads a large state in the background after its start. Waits until that is over. */
async function untilIdle(node: LocalNode, from: number): Promise<void> {
  for (let height = from + IDLE_BLOCKS; ; height += IDLE_BLOCKS) {
    const [cpuMs, atMs] = [node.cpuMs(), performance.now()];
    await node.waitForHeight(height, WAIT_MS);
    if (node.cpuMs() - cpuMs < IDLE_SHARE * (performance.now() - atMs)) return;
  }
}

const measureMemory = (say: Say, wanted: number, outputs = wanted) =>
  withNetwork(
    { validators: 1, emptyBlockIntervalMs: 1_000, entry: compiledDaemon() },
    async (network) => {
      const blocks = Math.ceil(wanted / OUTPUTS_A_BLOCK);
      await startOnMadeChain(network, { blocks, outputs, nodes: 1 }, say);
      const node = network.node(0);
      await untilIdle(node, blocks);
      const peak = timed("peak resident memory", node.peakResidentMiB(), undefined, "MiB");
      const { txouts } = await node.rpc<{ txouts: number }>("gettxoutsetinfo");
      return [figure("unspent outputs", txouts, atLeast(wanted)), peak] as const;
    },
  );

export const LEDGER_BENCHMARK: Benchmark = {
  name: "ledger.cost",
  aliases: ["ledger.apply", "ledger.memory"],
  target: NO_TARGET,
  what: "payments with two inputs and two outputs, applied per CPU second; the memory of a validator that reads a million unspent outputs",
  measure: async (say, scale, { name } = {}) => ({
    figures: [
      ...(name === "ledger.memory" ? [] : await measureApply(10)),
      ...(name === "ledger.apply" ? [] : await measureMemory(say, Math.ceil(1e6 * scale))),
    ],
  }),
  small: async (say) => ({
    figures: [...(await measureApply(1, 100)), ...(await measureMemory(say, 1_000))],
    control: { fault: "empty blocks", figure: (await measureMemory(say, 1_000, 0))[0] },
  }),
};
