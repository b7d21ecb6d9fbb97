// npm run bench:parts: what the parts of a node take for a full block of payments with two inputs and two outputs,
// and what the driver takes for a height. CPU time, the least of some rounds: other work on the machine makes it
// longer, never shorter. Whole networks are measured by `npm run bench`.

import type { Store } from "@timecoin/node/internal/ports";
import { assertOk } from "@timecoin/node/sim/command/run-report";
import { Simulation } from "@timecoin/node/sim/modes/simulation";
import { devnetRun } from "@timecoin/node/sim/timed/devnet";
import { nextCommit } from "@timecoin/node/test/store-commits";
import { decodeBlock, encodeBlock } from "@timecoin/protocol/codec/chain";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import { cpuUsOf } from "./costs/stopwatch.ts";
import { PAYMENTS, payments, withStore, world, writeUsOf } from "./full-block.ts";

const ROUNDS = 3;
/** In the first ones code is compiled. */
const WARM_HEIGHT = 10;
const LAST_HEIGHT = 30;
const SIZES = [4, 16, 50];

function say(part: string, us: number, each = ""): void {
  const ms = us / 1_000;
  console.log(`${part.padEnd(48)} ${ms.toFixed(ms < 10 ? 2 : 0).padStart(6)} ms${each}`);
}

const eachPayment = (us: number): string => `, ${(us / PAYMENTS).toFixed(1)} µs a payment`;

async function measureBlock(store: Store): Promise<BlockCommit> {
  const full = nextCommit(store, payments());
  const { block } = full.certified;
  const bytes = encodeBlock(block);
  const onHead = { view: store, head: world.head, block };
  const known = { ...world.rules, verify: () => true };
  const parts: readonly (readonly [string, () => unknown])[] = [
    ["encode a full block", () => encodeBlock(block)],
    ["decode it", () => decodeBlock(bytes)],
    ["apply it, signatures known", () => applyBlock(onHead, known)],
    ["apply it and verify its signatures", () => applyBlock(onHead, world.rules)],
  ];
  for (const [part, work] of parts) {
    const us = await cpuUsOf(1, work, ROUNDS);
    say(part, us, eachPayment(us));
  }
  return full;
}

/** A run that notes the CPU time at which all nodes are warm. */
class WarmedRun extends Simulation {
  warmAt: NodeJS.CpuUsage | undefined;

  protected override isDone(): boolean {
    const isWarm = this.machines.every(({ height }) => height >= WARM_HEIGHT);
    if (isWarm) this.warmAt ??= process.cpuUsage();
    return super.isDone();
  }
}

/** The driver of each node with the consensus core in it, on memory alone. */
function measureHeights(nodes: number): number {
  const devnet = devnetRun({ nodes, delayMs: 2 });
  const run = new WarmedRun({ ...devnet, heights: LAST_HEIGHT, mode: "whole", judges: "nothing" });
  assertOk(run.run());
  const { user, system } = process.cpuUsage(run.warmAt);
  return (user + system) / nodes / (LAST_HEIGHT - WARM_HEIGHT);
}

const full = await withStore(measureBlock);
const writeUs = await writeUsOf(full, ROUNDS);
say("write it to the store", writeUs, eachPayment(writeUs));
for (const nodes of SIZES) {
  say(`a height in the driver of one of ${nodes} nodes`, measureHeights(nodes));
}
console.log("\nFor signatures, hashes, frames and peer links, see e2e/bench/parts/README.md.");
