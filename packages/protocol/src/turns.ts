/**
 * Turns: when the validators of parties that share only a chain may be stopped (docs/design/parties.md#turns). Every
 * node derives the same turns from the block times. They are a convention between the parties, and no rule of the
 * ledger.
 *
 * Invariant: at most one validator's window is open at any block time, and two thirds of a turn lie between two windows.
 */

/** A turn lasts long enough for a stop, and for the blocks that show it. */
export const turnMsOf = (emptyBlockIntervalMs: number): number =>
  20_000 + 10 * emptyBlockIntervalMs;

/** A validator that has committed no block for this long may be stopped at any time. */
export const cutOffMsOf = (emptyBlockIntervalMs: number): number =>
  2 * turnMsOf(emptyBlockIntervalMs);

/** A validator is absent once it has missed this many heights, and this many empty-block intervals. */
const ABSENT_AFTER = 3;

/** A turn as one node sees it. Validators are named by node id, which a key rotation does not change. */
export interface Turn {
  /** Block time divided by `lengthMs`. */
  readonly number: number;
  readonly lengthMs: number;
  /** A stop may begin in this first part of the turn. */
  readonly windowMs: number;
  /** Since the start of the turn. It exceeds `lengthMs` while the node gets no blocks. */
  readonly elapsedMs: number;
  /** Null if the node has not seen the turn's first block. */
  readonly holder: string | null;
  /** The number of this node's turn that is open or comes next; null without a vote. */
  readonly own: number | null;
  /** The validators that are absent, or have signed for less than `windowMs` since they were or the chain paused. No stop may count on them. */
  readonly unsteady: readonly string[];
  /**
   * The chain has gone on without this node's votes for two thirds of a turn. No stop that counted on it is still under
   * way, so stopping it needs no turn.
   */
  readonly isSilent: boolean;
}

/** The validator whose window is still open `laterMs` after the turn was read; undefined if none is. */
export const holderOfWindow = (turn: Turn, laterMs = 0): string | undefined =>
  turn.elapsedMs + laterMs < turn.windowMs ? (turn.holder ?? undefined) : undefined;

/** How long it is from the reading of `turn` to the start of turn `number`. */
export const msUntil = (turn: Turn, number: number): number =>
  Math.max(0, (number - turn.number) * turn.lengthMs - turn.elapsedMs);

export interface TurnBlock {
  readonly height: number;
  readonly timestampMs: number;
  /** The node ids of the validators of this height. */
  readonly validators: readonly string[];
  /** Those in its certificate, and those of its late precommits that are recent. */
  readonly signers: readonly string[];
  /** Those in the parent's certificate that it carries, which may have more signers than the first quorum. */
  readonly parentSigners: readonly string[];
}

type Position = Pick<TurnBlock, "height" | "timestampMs">;

interface Presence {
  /** The last block that it signed, or the first one seen. */
  last: Position;
  /** The time of the first block that it signed after it was last absent; undefined if there is none. */
  firstMs: number | undefined;
}

/** Follows the blocks in their order. Bound: the validators of the last block. */
export class TurnTracker {
  readonly #lengthMs: number;
  readonly #windowMs: number;
  readonly #absentMs: number;
  readonly #presence = new Map<string, Presence>();
  #head: (TurnBlock & { readonly seenAtMs: number }) | undefined;
  #holder: string | null = null;

  constructor(emptyBlockIntervalMs: number) {
    this.#lengthMs = turnMsOf(emptyBlockIntervalMs);
    this.#windowMs = Math.floor(this.#lengthMs / 3);
    this.#absentMs = ABSENT_AFTER * emptyBlockIntervalMs;
  }

  /** @param nowMs the node's clock. */
  add(block: TurnBlock, nowMs: number): void {
    const { height, validators } = block;
    const parent = this.#head?.height === height - 1 ? this.#head : undefined;
    const number = this.#numberOf(block);
    if (parent === undefined) this.#holder = null;
    else if (number > this.#numberOf(parent))
      this.#holder = validators.toSorted()[number % validators.length] ?? null;
    if (parent === undefined) this.#presence.clear();
    this.#head = { ...block, seenAtMs: nowMs };
    this.#notePresence(block, parent);
  }

  /** The turn for the node with this id; undefined before the first block. */
  read(nodeId: string, nowMs: number): Turn | undefined {
    const head = this.#head;
    if (head === undefined) return undefined;
    const number = this.#numberOf(head);
    // The later of two clocks: a node that catches up has just committed an old block.
    const timeMs = Math.max(nowMs, head.timestampMs + Math.max(0, nowMs - head.seenAtMs));
    const elapsedMs = timeMs - number * this.#lengthMs;
    const isOpen = elapsedMs < this.#windowMs && this.#holder === nodeId;
    const own = this.#presence.get(nodeId);
    return {
      number,
      lengthMs: this.#lengthMs,
      windowMs: this.#windowMs,
      elapsedMs,
      holder: this.#holder,
      own: isOpen ? number : nextTurnOf(nodeId, head.validators, number),
      unsteady: [...this.#presence]
        .filter(
          ([, { last, firstMs = last.timestampMs }]) => last.timestampMs - firstMs < this.#windowMs,
        )
        .map(([id]) => id),
      isSilent: own !== undefined && isAbsent(own, head, this.#lengthMs - this.#windowMs),
    };
  }

  #numberOf({ timestampMs }: TurnBlock): number {
    return Math.floor(timestampMs / this.#lengthMs);
  }

  #notePresence(block: TurnBlock, parent: Position | undefined): void {
    const { validators } = block;
    for (const id of validators)
      if (!this.#presence.has(id)) this.#presence.set(id, { last: block, firstMs: undefined });
    if (this.#presence.size > validators.length)
      for (const id of this.#presence.keys())
        if (!validators.includes(id)) this.#presence.delete(id);
    if (parent !== undefined) this.#noteSigners(block.parentSigners, parent);
    // Any validator may have been stopped during a pause, and the last certificates would still have it.
    if (parent !== undefined && block.timestampMs - parent.timestampMs > this.#windowMs / 2)
      for (const presence of this.#presence.values()) presence.firstMs = undefined;
    this.#noteSigners(block.signers, block);
    for (const presence of this.#presence.values())
      if (isAbsent(presence, block, this.#absentMs)) presence.firstMs = undefined;
  }

  #noteSigners(signers: readonly string[], block: Position): void {
    for (const id of signers) {
      const presence = this.#presence.get(id);
      if (presence === undefined || block.height < presence.last.height) continue;
      presence.last = block;
      presence.firstMs ??= block.timestampMs;
    }
  }
}

const isAbsent = ({ last }: Presence, { height, timestampMs }: Position, forMs: number): boolean =>
  height - last.height >= ABSENT_AFTER && timestampMs - last.timestampMs >= forMs;

/** The first turn after `number` that this validator gets if the set stays as it is. */
function nextTurnOf(nodeId: string, validators: readonly string[], number: number): number | null {
  if (!validators.includes(nodeId)) return null;
  const { length } = validators;
  const position = validators.filter((id) => id < nodeId).length;
  return number + 1 + ((position - ((number + 1) % length) + length) % length);
}
