// Validators come and go while the chain goes on: 4, 5, 6, 5, 4 of them, over the end of an epoch, with one silent
// for good (f of each of these sets) and others that die and come back. Every node is the production one. Somebody
// sends the requests, one after the other, as the chain shows that the last one is done. A run ends well where the
// last set has decided some blocks; it is stuck where that takes longer than DEADLINE_MS. The checks are those of
// every other run. Same options, same report.

import { exitPayload, readyPayload, registerPayload } from "../../src/crypto/member-request.ts";
import { keyHashOf } from "../../src/crypto/pure-keys.ts";
import type { CertifiedBlock, Transaction } from "../../src/types/chain.ts";
import type { ChainHead } from "../../src/types/ledger.ts";
import { bondOfTier, TIERS } from "../../src/types/tiers.ts";
import { type Member, NEVER } from "../../src/types/validator-state.ts";
import type { RunReport } from "../command/run-report.ts";
import { chainOf, joinersOf, keyOf, REQUESTS, requesting, WALLETS } from "../world/chain.ts";
import { historyOf } from "../world/history.ts";
import { drawLosses, type Losses, type Machine } from "../world/machine.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { CheckedRun, type End, OK, type SeedOptions } from "./checked-run.ts";

export const FOUNDERS = 4;
const JOINERS = 2;
const EVERYBODY = FOUNDERS + JOINERS;
/** A wallet can pay for Gold. */
const BOND = 50_000n;
const DEADLINE_MS = 120_000;
/** Near the end of the first epoch, or at the beginning. */
const START_HEIGHTS = [0, 50] as const;
/** Base delays of a frame, one way. */
const DELAYS_MS = [1, 5, 20] as const;
const MOST_DEATHS = 4;
/** A quick run is over soon, and a slow one takes a few seconds. */
const DEATHS_WITHIN_MS = [100, 400, 2_000] as const;
const MOST_DOWN_MS = 500;
/** Blocks of the last set. */
const LAST_BLOCKS = 5;

/** A request, and whether the chain has done it. */
interface Step {
  readonly tx: (head: ChainHead) => Transaction;
  readonly isDone: (member: Member | undefined) => boolean;
  /** Whom it is about, by index. */
  readonly index: number;
}

/** Runs a seed until everybody has come and gone. */
export const simulateMembers = (options: SeedOptions): RunReport => new MembersRun(options).run();

class MembersRun extends CheckedRun {
  readonly #rng: Rng;
  /** The founder that falls silent for good. */
  readonly #silent: number;
  readonly #delayMs: number;
  readonly #steps: Step[];
  readonly #sizes: number[] = [FOUNDERS];
  #target = Infinity;

  constructor(options: SeedOptions) {
    const rng = newRng(options.seed, "members");
    const chain = chainOf(FOUNDERS, { joiners: JOINERS, parameters: { validatorBond: BOND } });
    const history = historyOf(chain, rng.pick(START_HEIGHTS), EPOCH_MS);
    super({ ...options, chain, culprits: new Set(), second: true, history });
    this.#rng = rng;
    this.#silent = rng.int(FOUNDERS);
    this.#delayMs = rng.pick(DELAYS_MS);
    for (const index of chain.set.keys()) this.addMachine(index);
    this.#steps = this.#plannedSteps();
  }

  run(): RunReport {
    for (const machine of this.machines) machine.start();
    this.#planDeaths();
    const end = this.play();
    return this.report(end, `silent at ${this.#silent}; sets of ${this.#sizes.join(", ")}`);
  }

  protected delayMs(): number {
    return this.#delayMs + this.#rng.int(this.#delayMs + 1);
  }

  protected end(): End | undefined {
    if (this.time.monotonicMs() > DEADLINE_MS) {
      const reason = `${this.#steps.length} requests are left at ${this.standing}`;
      return { outcome: "stuck", reason };
    }
    return this.#live.every(({ height }) => height >= this.#target) ? OK : undefined;
  }

  override losses(): Losses {
    return drawLosses(this.#rng);
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (machine !== this.#live[0]) return;
    this.counts.transactions += certified.block.transactions.length;
    const size = head.validatorState.validators.length;
    if (size !== this.#sizes.at(-1)) this.#sizes.push(size);
    // Not inside the commit: the request goes in as one from outside does.
    this.time.startTimer(1, () => this.#goOn(head));
  }

  override stopped(machine: Machine, error: unknown): void {
    super.stopped(machine, error);
    if (machine.options.index === this.#silent) return;
    this.time.startTimer(1 + this.#rng.int(MOST_DOWN_MS), () => this.start(machine));
  }

  get #live(): readonly Machine[] {
    return this.machines.filter(({ options }) => options.index !== this.#silent);
  }

  /** One dies for good, at any time; others come back. */
  #planDeaths(): void {
    const die = (index: number) => {
      this.counts.deaths++;
      this.machines[index]?.crash();
    };
    const withinMs = this.#rng.pick(DEATHS_WITHIN_MS);
    this.time.startTimer(this.#rng.int(withinMs), () => die(this.#silent));
    for (let left = this.#rng.int(MOST_DEATHS + 1); left > 0; left--) {
      const victim = this.#rng.int(EVERYBODY);
      if (victim !== this.#silent) this.time.startTimer(this.#rng.int(withinMs), () => die(victim));
    }
  }

  /** Sends the next request, again with each block until it is done. */
  #goOn(head: ChainHead): void {
    const [step] = this.#steps;
    if (step === undefined) return;
    const { publicKey } = keyOf(this.chain, step.index);
    const { members } = head.validatorState;
    const member = members.find(({ validator }) => validator.publicKey.join() === publicKey.join());
    if (step.isDone(member)) {
      this.#steps.shift();
      if (this.#steps.length === 0) this.#target = head.height + 2 + LAST_BLOCKS;
      return this.#goOn(head);
    }
    const sender = this.#rng.pick(this.#live.filter(({ isUp }) => isUp));
    sender?.node?.driver.submit(step.tx(head));
  }

  /** Two join, one after the other; then two of the six leave, whoever they are. */
  #plannedSteps(): Step[] {
    const { genesisHash } = this.chain;
    const joins = joinersOf(JOINERS).flatMap(({ vote, node }, i): Step[] => {
      const index = FOUNDERS + i;
      const wallet = WALLETS + REQUESTS * i;
      const owner = keyHashOf(vote.publicKey);
      const tier = this.#rng.pick(TIERS);
      const register = (firstInput: Transaction["body"]["inputs"][number]) =>
        registerPayload(vote, node, { genesisHash, firstInput, owner, tier });
      return [
        {
          index,
          isDone: (member) => member !== undefined,
          tx: () => requesting(this.chain, wallet, register, bondOfTier(tier, BOND)),
        },
        {
          index,
          isDone: (member) => member?.from !== NEVER,
          tx: ({ blockHash }) =>
            requesting(this.chain, wallet + 1, (firstInput) =>
              readyPayload(vote, { genesisHash, firstInput, blockHash }),
            ),
        },
      ];
    });
    const everybody = Array.from({ length: EVERYBODY }, (_, index) => index);
    const leaving = everybody
      .map((index) => ({ index, place: this.#rng.int(1_000) }))
      .sort((a, b) => a.place - b.place || a.index - b.index)
      .slice(0, JOINERS);
    const exits = leaving.map(({ index }, i): Step => {
      const key = keyOf(this.chain, index);
      const wallet = WALLETS + REQUESTS * i + 2;
      return {
        index,
        isDone: (member) => member?.until !== NEVER,
        tx: () => requesting(this.chain, wallet, (input) => exitPayload(key, genesisHash, input)),
      };
    });
    return [...joins, ...exits];
  }
}
