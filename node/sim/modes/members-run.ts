// A run in which the validator set changes while the chain advances. The run acts as a person would:
// - It sends each step again with every block until the chain shows it as done.
// - It starts a joiner's node, without a sign state, before `register`, and sends `ready` once that node has caught
//   up and may sign.
// - It restarts a node that has crashed.
// - It gives a node its next key before `rotate`, and removes the old one two blocks after the change.
// One founder is permanently silent, so all others are needed. A run passes once the last set has decided some
// blocks.

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { PeerState } from "../../src/driver/peers/peer-book.ts";
import type { MemoryTransport } from "../../test/memory/memory-transport.ts";
import type { RunReport } from "../command/run-report.ts";
import type { SignerPlan } from "../faults/plan.ts";
import { type Machine, newTransport } from "../world/machine.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { CheckedRun, type CheckedRunOptions, type End, OK } from "./checked-run.ts";
import { memberAt, type Step, signingKeyAt } from "./member-steps.ts";
import { type DisksMode, NODE_CONFIG, newDisksFor } from "./node-config.ts";

/** The blocks that the last set must decide. */
const LAST_BLOCKS = 3;
/** A joiner is ready if it is at most this many blocks behind. */
const CAUGHT_UP_BLOCKS = 2;
/** When the faults of signers end. */
export const SIGNERS_HEAL_AT_MS = 8_000;

export interface MembersRunOptions extends Omit<CheckedRunOptions, "culprits"> {
  readonly steps: readonly Step[];
  /** The founder that never starts, or is not started again. Only it may be convicted. */
  readonly silent: number;
  readonly disks: DisksMode;
  readonly signers?: readonly SignerPlan[];
  /** No node gets a next key. It is started with the new key once the chain has changed it. */
  readonly isWithoutOverlap?: boolean;
  /** `ready` is sent through a peer of the joiner, which sees its links and its height, but not its key. */
  readonly isKeyUnseen?: boolean;
  /** A frame takes between this and twice as long. */
  readonly delayMs: number;
  /** Virtual time by which all steps must be done. */
  readonly deadlineMs: number;
}

export abstract class MembersRun extends CheckedRun {
  protected readonly rng: Rng;
  /** The machines that are kept running. */
  protected readonly live = new Set<Machine>();
  /** The sizes that the set has had, and "new key" for each rotation. */
  protected readonly setHistory: (number | string)[];
  readonly #options: MembersRunOptions;
  readonly #steps: Step[];
  /** The highest block of any machine. */
  #height: Height = 0;
  #target = Infinity;
  /** The transport of the silent founder, once it is used to send evidence. */
  #evidenceTransport: MemoryTransport | undefined;
  /** The links of the present joiner to all other running machines, and the chain's height when it first had them. */
  #linked: { readonly links: readonly PeerState[]; readonly height: Height } | undefined;

  constructor(options: MembersRunOptions) {
    const { chain, steps, silent, disks, signers = [] } = options;
    const offenders = steps.filter(({ kind }) => kind === "convict").map(({ index }) => index);
    super({ ...options, culprits: new Set(offenders) });
    this.#options = options;
    this.#steps = [...steps];
    this.rng = newRng(options.seed, "members run");
    this.setHistory = [chain.founders];
    for (const index of chain.set.keys()) {
      const signer = this.startSigner(index, signers, SIGNERS_HEAL_AT_MS);
      this.addMachine(index, { newDisks: newDisksFor(disks), signer });
    }
    for (const [index, machine] of this.machines.entries()) {
      if (index >= chain.founders) machine.disks.wipe();
      else if (index !== silent) this.live.add(machine);
    }
    const signerMs = Math.max(0, ...signers.map(({ delayMs }) => delayMs));
    const delayMs = () => this.longestDelayMs + signerMs;
    this.timeHeights({ config: NODE_CONFIG, correct: () => [...this.live], delayMs });
    if (signers.length > 0) this.heightTimes?.outageUntil(SIGNERS_HEAL_AT_MS);
  }

  protected get longestDelayMs(): number {
    return 2 * this.#options.delayMs;
  }

  run(): RunReport {
    for (const machine of this.live) this.start(machine);
    const end = this.play();
    return this.report(
      end,
      `silent at ${this.#options.silent}; sets of ${this.setHistory.join(", ")}`,
    );
  }

  /** How long a machine stays down. */
  protected abstract downMs(): number;

  protected delayMs(_from: string, _to: string): number {
    return this.#options.delayMs + this.rng.int(this.#options.delayMs + 1);
  }

  protected end(): End | undefined {
    if (this.time.monotonicMs() > this.#options.deadlineMs) {
      const reason = `${this.#steps.length} steps are left at ${this.heightsText}`;
      return { outcome: "stuck", reason };
    }
    if (this.#height < this.#target) return undefined;
    return [...this.live].every(({ height }) => height >= this.#target) ? OK : undefined;
  }

  protected override start(machine: Machine, dieAt?: number): void {
    if (!machine.isUp) this.#giveKey(machine);
    super.start(machine, dieAt);
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    // Outside the commit callback, as a user's action would be.
    if (memberAt(this.chain, head, machine.options.index)?.former !== undefined)
      this.time.startTimer(1, () => this.#giveKey(machine));
    if (head.height <= this.#height) return;
    this.#height = head.height;
    this.counts.transactions += certified.block.transactions.length;
    const { validators, lastValidators, members } = head.validatorState;
    if (validators.length !== lastValidators.length) this.setHistory.push(validators.length);
    if (members.some(({ former }) => former?.until === head.height + 1))
      this.setHistory.push("new key");
    this.time.startTimer(1, () => this.onNewHeight(head));
  }

  override stopped(machine: Machine, error: unknown): void {
    super.stopped(machine, error);
    if (!this.live.has(machine)) return;
    // The chain must go on after the last death, too.
    this.#target = Math.max(this.#target, this.#height + 2);
    this.time.startTimer(this.downMs(), () => this.start(machine));
  }

  /** Called once for each height, after the first machine has its block. */
  protected onNewHeight(head: ChainHead): void {
    this.#takeStep(head);
  }

  #takeStep(head: ChainHead): void {
    const [step] = this.#steps;
    const machine = this.machines[step?.index ?? -1];
    if (step === undefined || machine === undefined) return;
    const member = memberAt(this.chain, head, step.index);
    if (step.isDone(member)) {
      this.#steps.shift();
      if (this.#steps.length === 0) this.#target = head.height + 1 + LAST_BLOCKS;
      return this.#takeStep(head);
    }
    if (step.kind === "convict")
      return member && this.#sendEvidence(machine, step.evidence(member));
    if (step.kind === "register" && !this.live.has(machine)) {
      this.live.add(machine);
      this.start(machine);
    }
    const spare = this.chain.spareKeys[step.index];
    const needsNextKey = step.kind === "rotate" && this.#options.isWithoutOverlap !== true;
    if (needsNextKey && spare !== undefined && !machine.hasNextKey)
      return machine.addNextKey(spare);
    if (step.kind === "ready" && !this.#looksReady(machine, head)) return;
    this.submit(step.tx(head));
  }

  /** Gives a transaction to any machine that runs. */
  protected submit(tx: Transaction): void {
    const senders = [...this.live].filter(({ isUp }) => isUp);
    senders[this.rng.int(senders.length)]?.submit(tx);
  }

  #looksReady(joiner: Machine, head: ChainHead): boolean {
    if (this.#options.isKeyUnseen === true) return this.#hasCaughtUp(joiner);
    const maySign = joiner.node?.driver.signing.fromHeight === 1;
    return maySign && joiner.height >= head.height - CAUGHT_UP_BLOCKS;
  }

  /** Whether the joiner is linked to all others, and has the blocks that the chain had when these links were new. */
  #hasCaughtUp(joiner: Machine): boolean {
    const others = [...this.live].filter((other) => other !== joiner);
    const links = others
      .flatMap(({ id }) => joiner.node?.driver.peers.get(id) ?? [])
      .filter(({ claimed }) => claimed);
    if (links.length < others.length) return false;
    const known = this.#linked;
    if (known !== undefined && links.every((link) => known.links.includes(link)))
      return joiner.height > known.height;
    this.#linked = { links, height: this.#height };
    return false;
  }

  /**
   * Gives the machine the key of its next height, restarting it if needed. A node with both keys switches two blocks
   * later.
   */
  #giveKey(machine: Machine): void {
    const { index } = machine.options;
    const head = machine.store.head() ?? this.chain.state.head;
    const member = memberAt(this.chain, head, index);
    const height = head.height + (machine.hasNextKey ? -1 : 1);
    machine.changeKey(signingKeyAt(this.chain, { index, member }, height));
  }

  /** Sends evidence to all nodes over the links of the silent founder. */
  #sendEvidence(silent: Machine, evidence: Evidence): void {
    if (this.#evidenceTransport === undefined) {
      silent.crash();
      this.#evidenceTransport = newTransport(silent.options);
      this.#evidenceTransport.start({ connected: nothing, disconnected: nothing, frame: nothing });
    }
    const frame = encodeFrame({ type: "evidence", evidence });
    for (const { id } of this.#evidenceTransport.peers()) this.#evidenceTransport.send(id, frame);
  }
}

const nothing = (): void => undefined;
