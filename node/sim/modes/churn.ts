// A chain at its limit of set changes: one block per second, and alternately one join or one exit per epoch. The oldest
// validator leaves, and its node is stopped. Bonds are released after 100 blocks. One founder is always silent. Each
// request is sent as early as possible, so the chain must reject it until the next epoch.

import { EPOCH_BLOCKS } from "@timecoin/protocol/ledger/epochs";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { RunReport } from "../command/run-report.ts";
import { chainOf } from "../world/chain.ts";
import { exitStep, joinSteps, memberAt } from "./member-steps.ts";
import { MembersRun } from "./members-run.ts";

const FOUNDERS = 4;
const SILENT = 0;
const BLOCK_MS = 1_000;
const PARAMETERS = {
  minBlockMs: BLOCK_MS,
  emptyBlockIntervalMs: BLOCK_MS,
  setChangesPerEpoch: 1,
  maxEvidenceAgeBlocks: 100,
  maxEvidenceAgeMs: 80 * BLOCK_MS,
  rewardSlotMs: 600_000,
};

export interface ChurnReport extends RunReport {
  /** By epoch: joins and exits. */
  readonly changes: readonly number[];
  /** The most members that the state held at once. */
  readonly mostMembers: number;
}

/** `epochs`: an even number; 60 are an hour. */
export const simulateChurn = (epochs: number): ChurnReport => new ChurnRun(epochs).run();

class ChurnRun extends MembersRun {
  readonly #changes: number[] = [];
  #mostMembers = 0;

  constructor(epochs: number) {
    const chain = chainOf(FOUNDERS, { joiners: epochs / 2, parameters: PARAMETERS });
    const steps = [...chain.joiners.keys()].flatMap((index) => [
      ...joinSteps(chain, index, "Bronze"),
      exitStep(chain, index - (FOUNDERS - 1), index),
    ]);
    const deadlineMs = 2 * epochs * EPOCH_BLOCKS * BLOCK_MS;
    // The second ledger reads the whole chain again for each block.
    super({ seed: 0, chain, steps, silent: SILENT, disks: "fast", delayMs: 5, deadlineMs });
  }

  override run(): ChurnReport {
    return { ...super.run(), changes: this.#changes, mostMembers: this.#mostMembers };
  }

  protected downMs(): number {
    return BLOCK_MS;
  }

  protected override onNewHeight(head: ChainHead): void {
    const { members, validators, nextValidators } = head.validatorState;
    const epoch = Math.floor((head.height - 1) / EPOCH_BLOCKS);
    const changed = Math.abs(nextValidators.length - validators.length);
    this.#changes[epoch] = (this.#changes[epoch] ?? 0) + changed;
    this.#mostMembers = Math.max(this.#mostMembers, members.length);
    for (const machine of this.live) {
      if (memberAt(this.chain, head, machine.options.index)?.until !== head.height) continue;
      this.live.delete(machine);
      machine.crash();
    }
    super.onNewHeight(head);
  }
}
