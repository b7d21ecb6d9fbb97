// Checks what honest validators do in their own name. A decided block of theirs is one that they proposed, no honest
// validator refuses it, and it carries the evidence that its proposer had. At a finished height it only precommits
// that block. Nothing is signed soon after a height that a lost disk may have signed, nor soon after the blocks that the node then had to catch
// up on. Bound: one entry per proposal and evidence report of honest validators.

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
const WAITS_AFTER_LEARNED = 10;
/** An honest proposer's timestamp may be too far from another validator's clock. */
const UNTIMELY = "stamped ";

export interface OwnMessagesOptions {
  readonly chain: Chain;
  readonly culprits: ReadonlySet<number>;
  readonly laws: Pick<Laws, "at">;
  readonly report: (what: string) => void;
}

/** The part of a machine that this check reads. */
interface Judged {
  readonly options: { readonly index: number };
  /** Of its last durable block. */
  readonly height: Height;
}

/** What a machine caught up on since its disk was lost. */
interface Learning {
  /** The last block of those that came several in one write. */
  height: Height;
  /** The last write: when it was durable, and its blocks. */
  atMs: number;
  blocks: number;
  /** It may have followed a block's votes, so later blocks may not count as catching up. */
  isOver: boolean;
}

interface Accused {
  readonly publicKey: string;
  /** The height of the evidence; Infinity if it is not known. */
  height: Height;
}

export class OwnMessages {
  readonly #options: OwnMessagesOptions;
  /** By height and round: the block that an honest leader proposed. */
  readonly #proposed = new Map<string, Uint8Array>();
  /** The highest height that a machine signed at before its disk was lost, and now. */
  readonly #lostAt = new Map<Judged, Height>();
  readonly #signedAt = new Map<Judged, Height>();
  /** Of machines that have not signed since their disk was lost. */
  readonly #learning = new Map<Judged, Learning>();
  /** The validators that a process accuses. */
  readonly #accused = new Map<Judged, Accused[]>();
  /** The validators that it could convict in the round that it is in, by machine. */
  readonly #known = new Map<
    Judged,
    { readonly place: string; readonly accused: readonly Accused[] }
  >();
  readonly #convicted = new Set<string>();

  constructor(options: OwnMessagesOptions) {
    this.#options = options;
  }

  /** An honest validator signs. `commit` is the one that it has stored for that height. */
  signs(
    machine: Judged,
    { height, round, step }: SignRequest,
    hash: Uint8Array,
    commit?: Pick<Certificate, "round" | "blockHash">,
  ): void {
    const { report } = this.#options;
    const place = `validator ${machine.options.index} signs at ${height}/${round}`;
    const isOfCommit =
      step === 3 &&
      commit !== undefined &&
      round >= commit.round &&
      equalBytes(hash, commit.blockHash);
    if (height <= machine.height && !isOfCommit)
      report(`signs: ${place}, and ${machine.height} is decided`);
    const lostAt = this.#lostAt.get(machine) ?? -Infinity;
    if (height <= lostAt + WAITS_HEIGHTS)
      report(`signs: ${place}, as it may have before its disk was lost`);
    const learned = this.#learning.get(machine)?.height ?? -Infinity;
    this.#learning.delete(machine);
    if (height <= learned + WAITS_AFTER_LEARNED)
      report(`signs: ${place}, and had to learn ${learned} after its disk was lost`);
    this.#signedAt.set(machine, Math.max(height, this.#signedAt.get(machine) ?? 0));
    if (step === 1) this.#proposed.set(placeOf(height, round), hash);
  }

  wiped(machine: Judged): void {
    this.#lostAt.set(machine, this.#signedAt.get(machine) ?? -Infinity);
    this.#learning.set(machine, { height: -Infinity, atMs: -1, blocks: 0, isOver: false });
    this.#accused.delete(machine);
  }

  /** A block of it is durable. */
  writes(machine: Judged, height: Height, nowMs: number): void {
    const learning = this.#learning.get(machine);
    if (learning === undefined) return;
    if (nowMs !== learning.atMs) {
      learning.isOver ||= learning.blocks === 1;
      learning.blocks = 0;
    }
    learning.atMs = nowMs;
    learning.blocks++;
    if (learning.blocks > 1 && !learning.isOver) learning.height = height;
  }

  /** A process starts: evidence that it held is lost. */
  starts(machine: Judged): void {
    this.#accused.delete(machine);
    this.#known.delete(machine);
  }

  /** An honest validator has seen two messages of one validator that exclude each other. */
  detectsOffense(machine: Judged, publicKey: string, height: Height): void {
    this.#keeps(machine, { publicKey, height });
  }

  /** The node receives evidence that may be invalid, so what it keeps against this validator is unknown. */
  receives(machine: Judged, publicKey: string): void {
    this.#keeps(machine, { publicKey, height: Infinity });
  }

  /**
   * A node keeps one piece against each validator: the first, until half of its lifetime has passed. A later piece may
   * then replace it, and may not fit the next block yet.
   */
  #keeps(machine: Judged, piece: Accused): void {
    const accused = this.#accused.get(machine) ?? [];
    const held = accused.find(({ publicKey }) => publicKey === piece.publicKey);
    if (held === undefined) return void this.#accused.set(machine, [...accused, piece]);
    const { maxEvidenceAgeBlocks } = this.#options.chain.genesis.parameters;
    // The node's head may be one above its last durable block.
    if (2 * (machine.height + 2 - held.height) >= maxEvidenceAgeBlocks)
      held.height = Math.max(held.height, piece.height);
  }

  /** The node enters a round. Its block for that round may carry the evidence that it has by now. */
  enters(machine: Judged, { height, round }: { height: Height; round: Round }): void {
    const accused = this.#accused.get(machine) ?? [];
    if (accused.length > 0) this.#known.set(machine, { place: placeOf(height, round), accused });
  }

  /** An honest validator rejects the proposal of a round. */
  refuses(machine: Judged, fault: { height: Height; round: Round; reason: string }): void {
    const { height, round, reason } = fault;
    if (reason.startsWith(UNTIMELY) || !this.#proposed.has(placeOf(height, round))) return;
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
    const place = placeOf(header.height, header.round);
    const known = this.#proposed.get(place);
    if (!culprits.has(proposer) && (known === undefined || !equalBytes(known, hash)))
      report(`proposed: validator ${proposer} never proposed what is decided of ${place}`);
    for (const machine of this.#known.keys()) {
      if (machine.options.index === proposer) this.#carries(machine, block);
    }
    for (const { publicKey } of evidence) this.#convicted.add(toHex(publicKey));
  }

  /** A block must carry the evidence that its proposer had when it entered the round. */
  #carries(machine: Judged, { header, evidence }: Block): void {
    const known = this.#known.get(machine);
    if (known?.place !== placeOf(header.height, header.round)) return;
    const { oldest } = this.#options.laws.at(header.height);
    for (const { publicKey, height } of known.accused) {
      const isFit = height >= oldest && height < header.height && !this.#convicted.has(publicKey);
      if (!isFit || evidence.some((piece) => toHex(piece.publicKey) === publicKey)) continue;
      const { index } = machine.options;
      this.#options.report(
        `evidence: validator ${index} has some and leaves it out of ${header.height}`,
      );
    }
  }
}

const placeOf = (height: Height, round: Round): string => `${height}/${round}`;
