// Validators of any tier join and leave by seed: the set has 4, 5, 6, 5, then 4 members, also across the end of an
// epoch. One or two rotate their key. One founder falls permanently silent, which is f of each set, and others crash
// and restart. If the silent one has left, evidence convicts it afterwards.
//
// In a busy run a payment is pending for every block, and the joiners (in every second such run also a founder) are
// further away than a block takes. The silent founder stays active until the first joiner votes, so no failed round
// lets the joiner catch up. A large run has 31 founders: its set grows past the size at which votes are relayed through
// the leader.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { CertifiedBlock, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { TIERS } from "@timecoin/protocol/types/tiers";
import type { RunReport } from "../command/run-report.ts";
import { drawRulesVersion } from "../faults/draw.ts";
import { drawSigners } from "../faults/draw-signers.ts";
import type { SignerPlan } from "../faults/plan.ts";
import { type Chain, chainOf, paymentAfter, WALLETS } from "../world/chain.ts";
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
import { MembersRun, SIGNERS_HEAL_AT_MS } from "./members-run.ts";

const FOUNDERS = 4;
const MANY_FOUNDERS = 31;
const JOINERS = 2;
/** Pays in a busy run. The wallets below it pay for rotations. */
const PAYER = WALLETS - 1;
/** What a distant member adds to each frame, one way. */
const DISTANCES_MS = [30, 60, 100] as const;
/** A wallet can pay for Gold. */
const BOND = 50_000n;
const DEADLINE_MS = 60_000;
/** At the beginning, or near the end of the first epoch. The latter is rarer, because joiners must fetch all blocks. */
const START_HEIGHTS = [0, 0, 0, 50] as const;
/** Base delays of a frame, one way. */
const DELAYS_MS = [1, 5, 20] as const;
const MOST_DEATHS = 4;
/** A quick run is over soon, and a slow one takes a few seconds. */
const DEATHS_WITHIN_MS = [100, 400, 2_000] as const;
const MOST_DOWN_MS = 500;
/** One run in SECOND_EVERY has the second ledger, and one in WHOLE_EVERY the file formats of log and sign state. */
const SECOND_EVERY = 4;
const WHOLE_EVERY = 8;
/** In one run of this many, a key changes without overlap. */
const GAP_EVERY = 5;

/** By remainder and not drawn, so that a range of seeds is sure to hold each kind. */
const isBusy = (seed: number): boolean => seed % 4 === 2;
/** Such a run costs as much as dozens of others. Every second one is busy, too. */
const isLarge = (seed: number): boolean => seed % 512 === 254 || seed % 512 === 511;

export interface MembersOptions extends SeedOptions {
  /** At least one founder has a signer. */
  readonly signers?: boolean | undefined;
}

/** Runs a seed until all its validators have joined and left. */
export const simulateMembers = (options: MembersOptions): RunReport => new SeededRun(options).run();

class SeededRun extends MembersRun {
  /** A joiner with this index crashes as soon as it has the block with its `ready`. A founder's index has no effect. */
  readonly #crashesAtReady = this.rng.int(this.machines.length);
  readonly #silent: number;
  /** By node id. Empty unless the run is busy. */
  readonly #distancesMs = new Map<string, number>();
  /** The payment that waits for a block, in a busy run. */
  #payment: Transaction | undefined;

  constructor(options: MembersOptions) {
    const rng = newRng(options.seed, "members");
    const parameters = { validatorBond: BOND, rulesVersion: drawRulesVersion(options.seed) };
    const founders = isLarge(options.seed) ? MANY_FOUNDERS : FOUNDERS;
    const chain = chainOf(founders, { joiners: JOINERS, parameters });
    const silent = rng.int(founders);
    super({
      ...options,
      chain,
      silent,
      history: historyOf(chain, isLarge(options.seed) ? 0 : rng.pick(START_HEIGHTS), EPOCH_MS),
      steps: drawSteps(chain, silent, rng),
      second: rng.int(SECOND_EVERY) === 0,
      disks: rng.int(WHOLE_EVERY) === 0 ? "whole" : "fast",
      delayMs: rng.pick(DELAYS_MS),
      isWithoutOverlap: rng.int(GAP_EVERY) === 0,
      isKeyUnseen: isBusy(options.seed),
      deadlineMs: DEADLINE_MS,
      signers: options.signers === true ? signersOf(chain, silent, options.seed) : [],
    });
    this.#silent = silent;
    this.machines[silent]?.start();
    const withinMs = rng.pick(DEATHS_WITHIN_MS);
    const others = Array.from({ length: rng.int(MOST_DEATHS + 1) }, () =>
      rng.int(chain.set.length),
    );
    const dying = isBusy(options.seed)
      ? others.filter((index) => index !== silent)
      : [silent, ...others];
    for (const index of dying) this.time.startTimer(rng.int(withinMs), () => this.#kill(index));
    if (isBusy(options.seed)) this.#makeBusy(rng);
  }

  #makeBusy(rng: Rng): void {
    const { chain } = this;
    const distant = [
      ...chain.joiners.keys(),
      ...(rng.int(2) === 0 ? [rng.int(chain.founders)] : []),
    ];
    for (const index of distant)
      this.#distancesMs.set(chain.nodeIds[index] ?? "", rng.pick(DISTANCES_MS));
    this.#payment = paymentAfter(chain, PAYER);
  }

  protected override get longestDelayMs(): number {
    return super.longestDelayMs + Math.max(0, ...this.#distancesMs.values());
  }

  protected override delayMs(from: string, to: string): number {
    const distanceMs = Math.max(this.#distancesMs.get(from) ?? 0, this.#distancesMs.get(to) ?? 0);
    return super.delayMs(from, to) + distanceMs;
  }

  protected override onNewHeight(head: ChainHead): void {
    super.onNewHeight(head);
    if (this.#payment === undefined) return;
    this.submit(this.#payment);
    if (head.validatorState.validators.length > this.chain.founders) this.#kill(this.#silent);
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    const waiting = this.#payment && txidOf(this.#payment.body);
    if (
      waiting &&
      certified.block.transactions.some(({ body }) => equalBytes(txidOf(body), waiting))
    )
      this.#payment = paymentAfter(this.chain, PAYER, this.#payment);
    const { index } = machine.options;
    if (
      index === this.#crashesAtReady &&
      memberAt(this.chain, head, index)?.from === head.height + 2
    )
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

/** Signers of founders and of joiners. Some validators get to theirs only by a rotation. */
function signersOf(chain: Chain, silent: number, seed: number): readonly SignerPlan[] {
  const rng = newRng(seed, "signers");
  const founders = [...chain.set.keys()].filter(
    (index) => index < chain.founders && index !== silent,
  );
  return [founders, [...chain.joiners.keys()]]
    .flatMap((candidates) => drawSigners({ candidates, healAtMs: SIGNERS_HEAL_AT_MS }, rng))
    .map((plan, i) => ({ ...plan, hasOnlyNextKey: i > 0 && rng.chance(0.3) }));
}

/** Two validators join one after the other, and then any two leave. Keys change in between. */
function drawSteps(chain: Chain, silent: number, rng: Rng): Step[] {
  const drawTwo = (among: number): readonly [number, number] => {
    const first = rng.int(among);
    return [first, (first + 1 + rng.int(among - 1)) % among];
  };
  const leaving = drawTwo(chain.set.length);
  const steps = [
    ...[...chain.joiners.keys()].flatMap((index) => joinSteps(chain, index, rng.pick(TIERS))),
    ...leaving.map((index, i) => exitStep(chain, index, chain.founders + i)),
  ];
  for (const index of drawTwo(Math.min(chain.set.length, PAYER)).slice(rng.int(2))) {
    const indexOfStep = (kind: Step["kind"]) =>
      steps.findIndex((step) => step.index === index && step.kind === kind);
    const first = indexOfStep("ready") + 1;
    const last = leaving.includes(index) ? indexOfStep("exit") : steps.length;
    steps.splice(first + rng.int(last - first + 1), 0, rotateStep(chain, index));
  }
  return leaving.includes(silent) ? [...steps, convictStep(chain, silent)] : steps;
}
