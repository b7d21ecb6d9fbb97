// Validators come and go by seed: 4, 5, 6, 5, 4 of them, of any tier, also over the end of an epoch. One or two change
// their key. One founder falls silent for good, which is f of each of these sets, and others die and come back. Where the
// silent one has left, evidence convicts it afterwards. Same options, same report.

import type { CertifiedBlock } from "../../src/types/chain.ts";
import type { ChainHead } from "../../src/types/ledger.ts";
import { TIERS } from "../../src/types/tiers.ts";
import type { RunReport } from "../command/run-report.ts";
import { type Chain, chainOf } from "../world/chain.ts";
import { historyOf } from "../world/history.ts";
import { drawLosses, type Losses, type Machine } from "../world/machine.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import { newRng, type Rng } from "../world/rng.ts";
import type { SeedOptions } from "./checked-run.ts";
import {
  convictStep,
  exitStep,
  joinSteps,
  memberAt,
  rotateStep,
  type Step,
} from "./member-steps.ts";
import { MembersRun } from "./members-run.ts";

const FOUNDERS = 4;
const JOINERS = [4, 5] as const;
const EVERYBODY = FOUNDERS + JOINERS.length;
/** A wallet can pay for Gold. */
const BOND = 50_000n;
const DEADLINE_MS = 60_000;
/** Near the end of the first epoch, or at the beginning. A joiner has to fetch all blocks, which costs. */
const START_HEIGHTS = [0, 0, 0, 50] as const;
/** Base delays of a frame, one way. */
const DELAYS_MS = [1, 5, 20] as const;
const MOST_DEATHS = 4;
/** A quick run is over soon, and a slow one takes a few seconds. */
const DEATHS_WITHIN_MS = [100, 400, 2_000] as const;
const MOST_DOWN_MS = 500;
/** One run in so many has the second ledger; one in so many the file formats of log and sign state. */
const SECOND_EVERY = 4;
const WHOLE_EVERY = 8;
/** In one run of so many a key changes without overlap. */
const GAP_EVERY = 5;

/** Runs a seed until everybody has come and gone. */
export const simulateMembers = (options: SeedOptions): RunReport => new SeededRun(options).run();

class SeededRun extends MembersRun {
  /** Dies as soon as it has the block with its `ready`. A founder never does. */
  readonly #fickle = this.rng.int(EVERYBODY);

  constructor(options: SeedOptions) {
    const rng = newRng(options.seed, "members");
    const parameters = { validatorBond: BOND };
    const chain = chainOf(FOUNDERS, { joiners: JOINERS.length, parameters });
    const silent = rng.int(FOUNDERS);
    super({
      ...options,
      chain,
      silent,
      history: historyOf(chain, rng.pick(START_HEIGHTS), EPOCH_MS),
      steps: drawSteps(chain, silent, rng),
      second: rng.int(SECOND_EVERY) === 0,
      disks: rng.int(WHOLE_EVERY) === 0 ? "whole" : "fast",
      delayMs: rng.pick(DELAYS_MS),
      isWithoutOverlap: rng.int(GAP_EVERY) === 0,
      deadlineMs: DEADLINE_MS,
    });
    this.machines[silent]?.start();
    const withinMs = rng.pick(DEATHS_WITHIN_MS);
    const others = Array.from({ length: rng.int(MOST_DEATHS + 1) }, () => rng.int(EVERYBODY));
    for (const index of [silent, ...others])
      this.time.startTimer(rng.int(withinMs), () => this.#kill(index));
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    const { index } = machine.options;
    if (index === this.#fickle && memberAt(this.chain, head, index)?.from === head.height + 2)
      this.time.startTimer(1, () => this.#kill(index));
  }

  protected downMs(): number {
    return 1 + this.rng.int(MOST_DOWN_MS);
  }

  override losses(): Losses {
    return drawLosses(this.rng);
  }

  #kill(index: number): void {
    const machine = this.machines[index];
    if (machine?.isUp === true) this.counts.deaths++;
    machine?.crash();
  }
}

/** Two join, one after the other; then two of the six leave, whoever they are. Keys change in between. */
function drawSteps(chain: Chain, silent: number, rng: Rng): Step[] {
  const drawTwo = (): readonly [number, number] => {
    const first = rng.int(EVERYBODY);
    return [first, (first + 1 + rng.int(EVERYBODY - 1)) % EVERYBODY];
  };
  const leaving = drawTwo();
  const steps = [
    ...JOINERS.flatMap((index) => joinSteps(chain, index, rng.pick(TIERS))),
    ...leaving.map((index, i) => exitStep(chain, index, FOUNDERS + i)),
  ];
  for (const index of drawTwo().slice(rng.int(2))) {
    const placeOf = (kind: Step["kind"]) =>
      steps.findIndex((step) => step.index === index && step.kind === kind);
    const first = placeOf("ready") + 1;
    const last = leaving.includes(index) ? placeOf("exit") : steps.length;
    steps.splice(first + rng.int(last - first + 1), 0, rotateStep(chain, index));
  }
  return leaving.includes(silent) ? [...steps, convictStep(chain, silent)] : steps;
}
