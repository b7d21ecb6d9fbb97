// A node must act on the proofs that it has received. An honest node
// - with a commit and its block enters no further round;
// - with a polka and its block proposes no older value later, and does not vote nil in the polka's round;
// - with a quorum for nil has left that round.
// This detects missing rules that only save a round, which other nodes would otherwise compensate for.
//
// Proofs are derived from the frames that a node reads: whole certificates, and single votes only of honest validators,
// because those of others may conflict. What it received before its last start is ignored. Bound: the current height of
// each machine.

import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type Certificate, type Height, PREVOTE, type Round } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { bodyMatchesHeader } from "../../src/driver/chain/verify-message.ts";
import type { Decisions } from "./decisions.ts";
import type { Genuine } from "./genuine.ts";
import type { SignedVote } from "./round-reasons.ts";

const NIL = "00".repeat(32);
/** A node need not keep votes of rounds further ahead, nor blocks of rounds further back. */
const ROUNDS_AHEAD = 2;
const KEPT_ROUNDS = 60;

/** The part of a machine that this check reads. */
interface ObservedMachine {
  readonly options: { readonly index: number };
}

/** What one machine has received for its current height. */
interface Shown {
  readonly height: Height;
  round: Round;
  /** The last round that it prevoted in; -1: none. */
  prevoted: Round;
  /** By type, round and value: the honest validators that voted for it, by index at genesis. */
  readonly voters: Map<string, Set<number>>;
  /**
   * Own votes that count from the next frame on. Votes that a hold delayed are signed together, and reach the node's
   * core only after its current step.
   */
  readonly own: Value[];
  /** By block hash: the round of its commit. */
  readonly commits: Map<string, Round>;
  /** By hash: the round of each block that an honest leader proposed in the node's current round. */
  readonly blocks: Map<string, Round>;
  /** By round: the block of its polka. */
  readonly polkas: Map<Round, string>;
  /** The highest round that a quorum for nil has ended. */
  ended: Round;
  /** The latest polka for a block that it had when it entered its round; -1: none. */
  polkaAtEntry: Round;
}

export interface ShownProofsOptions {
  readonly culprits: ReadonlySet<number>;
  readonly decisions: Pick<Decisions, "votersAt">;
  readonly genuine: Genuine;
  readonly report: (what: string) => void;
}

export class ShownProofs {
  readonly #options: ShownProofsOptions;
  readonly #shown = new Map<ObservedMachine, Shown>();
  /** By machine: the blocks that it has voted for at a height, and therefore holds, with the round of the vote. */
  readonly #held = new Map<
    ObservedMachine,
    { readonly height: Height; readonly at: Map<string, Round> }
  >();
  /** The last height at which delayed signatures were released. */
  readonly #waitedAt = new Map<ObservedMachine, Height>();

  constructor(options: ShownProofsOptions) {
    this.#options = options;
  }

  /** A process starts, with what its log kept. */
  starts(machine: ObservedMachine): void {
    this.#shown.delete(machine);
  }

  wiped(machine: ObservedMachine): void {
    this.#held.delete(machine);
  }

  /** The machine receives a message. */
  receives(machine: ObservedMachine, message: Message): void {
    const shown = this.#shown.get(machine);
    if (shown === undefined) return;
    for (const value of shown.own.splice(0)) this.#count(shown, machine.options.index, value);
    if (message.type === "vote") this.#vote(shown, message.vote);
    else if (message.type === "certificate") this.#certificate(shown, message.certificate);
    else if (message.type === "proposal") this.#proposal(shown, message.proposal);
  }

  /** The hold has ended. The next signatures were requested earlier, whatever the node has received since. */
  waited(machine: ObservedMachine, height: Height): void {
    this.#waitedAt.set(machine, height);
  }

  /** The machine requests a block. */
  requestsBlock(machine: ObservedMachine, height: Height, hex: string): void {
    const shown = this.#shown.get(machine);
    const held = this.#held.get(machine);
    const round = held?.height === height ? held.at.get(hex) : undefined;
    if (shown?.height !== height || round === undefined || round < shown.round - KEPT_ROUNDS)
      return;
    this.#options.report(
      `shown: validator ${machine.options.index} asks for a block that it prevoted in ${height}/${round}`,
    );
  }

  /** The machine chooses a vote, which proves that it holds the block. */
  votes(machine: ObservedMachine, { type, height, round, blockHash }: SignedVote): void {
    const known = this.#held.get(machine);
    const held = known?.height === height ? known : { height, at: new Map<string, Round>() };
    this.#held.set(machine, held);
    const hex = toHex(blockHash);
    const shown = this.#shown.get(machine);
    if (hex !== NIL) held.at.set(hex, round);
    if (shown?.height !== height) return;
    const polka = shown.polkas.get(round);
    const hasPolka = polka !== undefined && (held.at.has(polka) || shown.blocks.has(polka));
    if (type === PREVOTE) shown.prevoted = round;
    // A node that has not prevoted in the round may leave it with nil.
    else if (hex === NIL && hasPolka && shown.prevoted === round)
      if (this.#waitedAt.get(machine) !== height)
        this.#options.report(
          `shown: validator ${machine.options.index} precommits nil in ${height}/${round} with a polka`,
        );
  }

  /** The machine has the signature of its vote. */
  holdsOwn(machine: ObservedMachine, { type, height, round, blockHash }: SignedVote): void {
    const shown = this.#shown.get(machine);
    if (shown?.height === height) shown.own.push({ type, round, hex: toHex(blockHash) });
  }

  /** The machine signs a proposal. `validRound` is the round of its polka, or -1 for a new block. */
  proposes(
    machine: ObservedMachine,
    { height, round }: { height: Height; round: Round },
    validRound: Round,
  ) {
    const shown = this.#shown.get(machine);
    if (shown?.height !== height || shown.round !== round || validRound >= shown.polkaAtEntry)
      return;
    const { index } = machine.options;
    this.#options.report(
      `shown: validator ${index} proposes ${height}/${round} without the polka of ${shown.polkaAtEntry}`,
    );
  }

  /** The machine enters a round. */
  enters(machine: ObservedMachine, { height, round }: { height: Height; round: Round }): void {
    const known = this.#shown.get(machine);
    const shown = known?.height === height && round > 0 ? known : newShown(height);
    this.#shown.set(machine, shown);
    shown.round = round;
    const held = this.#held.get(machine);
    const heldAt = (hex: string): Round | undefined =>
      held?.height === height ? held.at.get(hex) : undefined;
    const has = (hex: string): boolean =>
      (heldAt(hex) ?? shown.blocks.get(hex) ?? -Infinity) >= round - KEPT_ROUNDS;
    const position = `validator ${machine.options.index} enters ${height}/${round}`;
    for (const [hex, at] of shown.commits) {
      if (has(hex) && at >= round - KEPT_ROUNDS)
        this.#options.report(`shown: ${position} with a commit of ${at}`);
    }
    if (shown.ended >= round)
      this.#options.report(`shown: ${position}, and round ${shown.ended} is over`);
    shown.polkaAtEntry = Math.max(
      -1,
      ...[...shown.polkas].filter(([at, hex]) => at < round && has(hex)).map(([at]) => at),
    );
  }

  /** Records an honest leader's proposal: a new full block, or the block that a polka is waiting for. */
  #proposal(shown: Shown, { proposal, block }: ProposalMessage): void {
    const { height, round, validRound, proposerIndex, blockHash } = proposal;
    if (height !== shown.height) return;
    const latest = Math.max(-1, ...shown.polkas.keys());
    const isAwaited = latest !== -1 && shown.polkas.get(latest) === toHex(blockHash);
    if (!isAwaited && (round !== shown.round || validRound !== -1)) return;
    const index = this.#options.decisions.votersAt(height)[proposerIndex];
    if (index === undefined || this.#options.culprits.has(index)) return;
    // Another validator may have attached a different body to the leader's header.
    if (this.#options.genuine.proposal(proposal) && bodyMatchesHeader(block))
      shown.blocks.set(toHex(blockHash), Math.max(round, latest));
  }

  #certificate(shown: Shown, certificate: Certificate): void {
    const { type, height, round, blockHash } = certificate;
    if (height !== shown.height) return;
    if (this.#options.genuine.certificateFault(certificate) !== undefined) return;
    this.#proves(shown, { type, round, hex: toHex(blockHash) });
  }

  #vote(shown: Shown, vote: Vote): void {
    const { type, height, round, blockHash, validatorIndex } = vote;
    if (height !== shown.height || round > shown.round + ROUNDS_AHEAD) return;
    const index = this.#options.decisions.votersAt(height)[validatorIndex];
    if (index === undefined || this.#options.culprits.has(index)) return;
    if (this.#options.genuine.vote(vote))
      this.#count(shown, index, { type, round, hex: toHex(blockHash) });
  }

  #count(shown: Shown, index: number, value: Value): void {
    const key = `${value.type}/${value.round}/${value.hex}`;
    const voters = shown.voters.get(key) ?? new Set();
    shown.voters.set(key, voters.add(index));
    const members = this.#options.decisions.votersAt(shown.height).length;
    if (3 * voters.size > 2 * members) this.#proves(shown, value);
  }

  #proves(shown: Shown, { type, round, hex }: Value): void {
    if (hex === NIL) shown.ended = Math.max(shown.ended, round);
    else if (type === PREVOTE) shown.polkas.set(round, hex);
    else shown.commits.set(hex, round);
  }
}

interface Value {
  readonly type: number;
  readonly round: Round;
  readonly hex: string;
}

const newShown = (height: Height): Shown => ({
  height,
  round: 0,
  prevoted: -1,
  voters: new Map(),
  own: [],
  commits: new Map(),
  blocks: new Map(),
  polkas: new Map(),
  ended: -1,
  polkaAtEntry: -1,
});
