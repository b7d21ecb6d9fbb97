// Checks what honest validators sign and propose:
// - A decided block of theirs is one that they proposed, and it carries the evidence that its proposer had.
// - No honest validator rejects the proposal of another.
// - At a decided height, a validator signs only a precommit of the decided block.
// - After a disk loss, it signs nothing soon after its last signed height or the blocks that it caught up on.
// Bound: one entry per proposal and evidence report of honest validators.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Block, Certificate, Height, Round } from "@timecoin/protocol/types/chain";
import type { SignRequest } from "../../src/ports.ts";
import { type Chain, indexOfKey } from "../world/chain.ts";
import type { Laws } from "./laws.ts";

/**
 * A key whose sign state was lost waits ten heights from the last block that it caught up on. That block is one or
 * two below the height that it last signed.
 */
const WAITS_HEIGHTS = 8;
/** Blocks written in one batch were certainly obtained by catching up. */
const WAITS_AFTER_CATCH_UP = 10;
/** An honest proposer's timestamp may be too far from another validator's clock. */
const UNTIMELY = "stamped ";

export interface OwnMessagesOptions {
  readonly chain: Chain;
  readonly culprits: ReadonlySet<number>;
  readonly laws: Pick<Laws, "at">;
  readonly report: (what: string) => void;
}

/** The part of a machine that this check reads. */
interface ObservedMachine {
  readonly options: { readonly index: number };
  /** The height of its last durable block. */
  readonly height: Height;
}

/** What a machine caught up on since its disk was lost. */
interface CatchUp {
  /** The highest block that was written in a batch of several. */
  height: Height;
  /** When the last write became durable, and the number of its blocks. */
  atMs: number;
  blocks: number;
  /** The node may have decided a block from live votes, so later blocks may not count as catching up. */
  isOver: boolean;
}

interface HeldEvidence {
  readonly publicKey: string;
  /** The height of the evidence; Infinity if it is not known. */
  height: Height;
}

export class OwnMessages {
  readonly #options: OwnMessagesOptions;
  /** By height and round: the block that an honest leader proposed, and its node. */
  readonly #proposed = new Map<
    string,
    { readonly hash: Uint8Array; readonly machine: ObservedMachine }
  >();
  /** The highest height that a machine signed at before its disk was lost, and now. */
  readonly #lostAt = new Map<ObservedMachine, Height>();
  readonly #signedAt = new Map<ObservedMachine, Height>();
  /** For machines that have not signed since their disk was lost. */
  readonly #catchUp = new Map<ObservedMachine, CatchUp>();
  /** The validators against which a process holds evidence. */
  readonly #pieces = new Map<ObservedMachine, HeldEvidence[]>();
  /** By machine: the evidence that it held when it entered its current round. */
  readonly #evidenceAtEntry = new Map<
    ObservedMachine,
    { readonly position: string; readonly pieces: readonly HeldEvidence[] }
  >();
  readonly #convicted = new Set<string>();

  constructor(options: OwnMessagesOptions) {
    this.#options = options;
  }

  /** An honest validator requests a signature. `commit` is the one that it has stored for that height. */
  signs(
    machine: ObservedMachine,
    { height, round, step }: SignRequest,
    hash: Uint8Array,
    commit?: Pick<Certificate, "round" | "blockHash">,
  ): void {
    const { report } = this.#options;
    const position = `validator ${machine.options.index} signs at ${height}/${round}`;
    const isOfCommit =
      step === 3 &&
      commit !== undefined &&
      round >= commit.round &&
      equalBytes(hash, commit.blockHash);
    if (height <= machine.height && !isOfCommit)
      report(`signs: ${position}, and ${machine.height} is decided`);
    const lostAt = this.#lostAt.get(machine) ?? -Infinity;
    if (height <= lostAt + WAITS_HEIGHTS)
      report(`signs: ${position}, as it may have before its disk was lost`);
    const caughtUpTo = this.#catchUp.get(machine)?.height ?? -Infinity;
    this.#catchUp.delete(machine);
    if (height <= caughtUpTo + WAITS_AFTER_CATCH_UP)
      report(`signs: ${position}, and had to learn ${caughtUpTo} after its disk was lost`);
    this.#signedAt.set(machine, Math.max(height, this.#signedAt.get(machine) ?? 0));
  }

  /** An honest leader's proposal is signed. */
  proposes(machine: ObservedMachine, { height, round }: SignRequest, hash: Uint8Array): void {
    this.#proposed.set(positionOf(height, round), { hash, machine });
  }

  /** The honest node that first proposed the block with this header. */
  builderOf({ height, round }: Block["header"]): ObservedMachine | undefined {
    return this.#proposed.get(positionOf(height, round))?.machine;
  }

  wiped(machine: ObservedMachine): void {
    this.#lostAt.set(machine, this.#signedAt.get(machine) ?? -Infinity);
    this.#catchUp.set(machine, { height: -Infinity, atMs: -1, blocks: 0, isOver: false });
    this.#pieces.delete(machine);
  }

  /** A block of the machine has become durable. */
  writes(machine: ObservedMachine, height: Height, nowMs: number): void {
    const catchUp = this.#catchUp.get(machine);
    if (catchUp === undefined) return;
    if (nowMs !== catchUp.atMs) {
      catchUp.isOver ||= catchUp.blocks === 1;
      catchUp.blocks = 0;
    }
    catchUp.atMs = nowMs;
    catchUp.blocks++;
    if (catchUp.blocks > 1 && !catchUp.isOver) catchUp.height = height;
  }

  /** A process starts: evidence that it held is lost. */
  starts(machine: ObservedMachine): void {
    this.#pieces.delete(machine);
    this.#evidenceAtEntry.delete(machine);
  }

  /** An honest validator has seen two conflicting messages of one validator. */
  detectsOffense(machine: ObservedMachine, publicKey: string, height: Height): void {
    this.#keeps(machine, { publicKey, height });
  }

  /** The node receives evidence that may be invalid, so what it keeps against this validator is unknown. */
  receives(machine: ObservedMachine, publicKey: string): void {
    this.#keeps(machine, { publicKey, height: Infinity });
  }

  /**
   * A node keeps one piece against each validator: the first, until half of its lifetime has passed. A later piece may
   * then replace it, and may not fit the next block yet.
   */
  #keeps(machine: ObservedMachine, piece: HeldEvidence): void {
    const pieces = this.#pieces.get(machine) ?? [];
    const held = pieces.find(({ publicKey }) => publicKey === piece.publicKey);
    if (held === undefined) return void this.#pieces.set(machine, [...pieces, piece]);
    const { maxEvidenceAgeBlocks } = this.#options.chain.genesis.parameters;
    // The node's head may be one above its last durable block.
    if (2 * (machine.height + 2 - held.height) >= maxEvidenceAgeBlocks)
      held.height = Math.max(held.height, piece.height);
  }

  /** The node enters a round. Its block for that round may carry the evidence that it has by now. */
  enters(machine: ObservedMachine, { height, round }: { height: Height; round: Round }): void {
    const pieces = this.#pieces.get(machine) ?? [];
    if (pieces.length > 0)
      this.#evidenceAtEntry.set(machine, { position: positionOf(height, round), pieces });
  }

  /** An honest validator rejects the proposal of a round. */
  refuses(machine: ObservedMachine, fault: { height: Height; round: Round; reason: string }): void {
    const { height, round, reason } = fault;
    if (reason.startsWith(UNTIMELY) || !this.#proposed.has(positionOf(height, round))) return;
    const { index } = machine.options;
    this.#options.report(
      `refused: validator ${index} at ${height}/${round}, an honest one's: ${reason}`,
    );
  }

  /** A block is decided, for the first time. */
  decided(block: Block, hash: Uint8Array): void {
    const { header, evidence } = block;
    const { chain, culprits, report } = this.#options;
    const proposer = indexOfKey(chain, header.proposer);
    const position = positionOf(header.height, header.round);
    const known = this.#proposed.get(position);
    if (!culprits.has(proposer) && (known === undefined || !equalBytes(known.hash, hash)))
      report(`proposed: validator ${proposer} never proposed what is decided of ${position}`);
    if (known?.machine.options.index === proposer) this.#carries(known.machine, block);
    for (const { publicKey } of evidence) this.#convicted.add(toHex(publicKey));
  }

  /** A block must carry the evidence that its proposer had when it entered the round. */
  #carries(machine: ObservedMachine, { header, evidence }: Block): void {
    const known = this.#evidenceAtEntry.get(machine);
    if (known?.position !== positionOf(header.height, header.round)) return;
    const { oldest } = this.#options.laws.at(header.height);
    for (const { publicKey, height } of known.pieces) {
      const isFit = height >= oldest && height < header.height && !this.#convicted.has(publicKey);
      if (!isFit || evidence.some((piece) => toHex(piece.publicKey) === publicKey)) continue;
      const { index } = machine.options;
      this.#options.report(
        `evidence: validator ${index} has some and leaves it out of ${header.height}`,
      );
    }
  }
}

const positionOf = (height: Height, round: Round): string => `${height}/${round}`;
