// ledger.apply: payments that one core applies in a second. ledger.memory: how large a daemon becomes with a million
// unspent outputs.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { type LocalNode, withNetwork } from "../../tools/processes/local-network.ts";
import { resultOf } from "../../tools/run-command.ts";
import { type Benchmark, type Measurement, NO_TARGET, type Say, seconds } from "../benchmark.ts";
import { writeChain } from "./write-chain.ts";

async function measureApply(say: Say, scale: number): Promise<Measurement> {
  const us = await resultOf<Record<"signedUs" | "checkedUs" | "writeUs", number>>(
    ["e2e/bench/parts/ledger-apply.ts"],
    say,
  );
  const rateOf = (eachUs: number): number => Math.round(1_000_000 / eachUs);
  const [signed, checked] = [rateOf(us.signedUs), rateOf(us.checkedUs)];
  return {
    figure: `${signed}/s with signatures, ${checked}/s verified before`,
    pass: scale === 1,
    detail: `of CPU time; with the write to the store ${rateOf(us.signedUs + us.writeUs)}/s and ${rateOf(us.checkedUs + us.writeUs)}/s`,
  };
}

const OUTPUTS = 1_000_000;
/** As made-chain.ts makes them. */
const OUTPUTS_A_BLOCK = 500;
const MB_PER_MIB = 1.048576;
const WAIT_MS = 1_800_000;
/** Below this share of a core, a daemon only makes empty blocks. */
const IDLE_SHARE = 0.05;
const LOOK_BLOCKS = 5;

/** A daemon reads a large state in the background after its start. Waits until that is over. */
async function untilIdle(node: LocalNode, from: number): Promise<void> {
  for (let height = from + LOOK_BLOCKS; ; height += LOOK_BLOCKS) {
    const [cpuMs, atMs] = [node.cpuMs(), performance.now()];
    await node.waitForHeight(height, WAIT_MS);
    if (node.cpuMs() - cpuMs < IDLE_SHARE * (performance.now() - atMs)) return;
  }
}

async function measureMemory(say: Say, scale: number): Promise<Measurement> {
  const outputs = Math.round(OUTPUTS * scale);
  const blocks = Math.ceil(outputs / OUTPUTS_A_BLOCK);
  return await withNetwork(
    { validators: 1, emptyBlockIntervalMs: 1_000, entry: compiledDaemon() },
    async (network) => {
      say(`making ${outputs} outputs`);
      const amounts = ["--blocks", `${blocks}`, "--outputs", `${outputs}`, "--nodes", "1"];
      await writeChain(network.directory, amounts, say);
      const node = network.node(0);
      // Its key is in the certificates, of which its sign state knows nothing.
      node.start("--keys-sign-above-height", `${blocks}`);
      await node.waitForHeight(blocks + 1, WAIT_MS);
      await untilIdle(node, blocks);
      const peakMb = Math.round(node.peakResidentMiB() * MB_PER_MIB);
      return {
        figure: `${peakMb} MB at most, with ${outputs} outputs`,
        pass: scale === 1 && peakMb > 0,
        detail: `one validator starts, reads all outputs and makes blocks, in ${seconds(node.cpuMs())} of CPU time; ${Math.round(node.residentMiB() * MB_PER_MIB)} MB at the end`,
      };
    },
  );
}

export const LEDGER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "ledger.apply",
    target: NO_TARGET,
    what: "payments with two inputs and two outputs in a full block, on one core",
    measure: measureApply,
  },
  {
    name: "ledger.memory",
    target: NO_TARGET,
    what: "resident memory of a daemon with a million unspent outputs",
    measure: measureMemory,
  },
];
