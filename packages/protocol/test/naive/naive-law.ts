// The rules in force in the naive ledger (naive-ledger.ts): approvals, activations and the horizons of time limits.
// Written from docs/reference/protocol.md#rule-versions. Shares only types with src/ledger.

import type { LedgerParams } from "../../src/ledger/params.ts";
import { container, hexOf, little, optional, sha } from "./naive-bytes.ts";
import { type Change, changeBytes, isSameChange, NO_KEY, PARAMETERS } from "./naive-changes.ts";
import type { Wish } from "./naive-wishes.ts";

export const WEEK_MS = 7 * 24 * 60 * 60 * 1_000;
const READY_MS = 30_000;
/** The admission key that selects admission by vote. */
export const BY_VOTE = hexOf(sha(Buffer.from("TIME/admission-by-vote/2")));

/** All that judges one block. */
export interface Law extends LedgerParams {
  readonly rulesVersion: number;
  readonly admitsByVote: boolean;
  /** This is the first block after a change. */
  readonly isNew: boolean;
  /** The oldest evidence height. */
  readonly oldest: number;
  /** A last signature must be below this height for its validator to count as silent. */
  readonly silentBelow: number;
  /** Hashes that a ready request may name, beside those of the last blocks. */
  readonly checkpoints: readonly string[];
}

export interface Stamp {
  readonly height: number;
  readonly timeMs: number;
  readonly hash: string;
}

interface Horizon {
  readonly height: number;
  readonly stamps: readonly Stamp[];
}

interface Approval {
  readonly key: string;
  readonly endMs: number;
  readonly change: Change;
}

export interface BlockEnd {
  readonly parent: Stamp;
  readonly timeMs: number;
  readonly wishes: readonly Wish[];
  /** The keys of the next height's set. */
  readonly voters: readonly string[];
}

const EMPTY: Horizon = { height: 0, stamps: [] };

function moved(horizon: Horizon, limitMs: number, { parent, timeMs }: BlockEnd): Horizon {
  if (limitMs === 0) return EMPTY;
  const last = horizon.stamps.at(-1);
  const isDue = last === undefined || 8 * (parent.timeMs - last.timeMs) >= limitMs;
  const stamps = isDue ? [...horizon.stamps, parent] : horizon.stamps;
  const isOld = (stamp: Stamp): boolean => stamp.timeMs + limitMs <= timeMs;
  const { height } = stamps.findLast(isOld) ?? horizon;
  return { height, stamps: stamps.filter((stamp) => !isOld(stamp)) };
}

const horizonBytes = ({ height, stamps }: Horizon): Buffer =>
  container(little(height, 8), [
    Buffer.concat(
      stamps.flatMap((one) => [
        little(one.height, 8),
        little(one.timeMs, 8),
        Buffer.from(one.hash, "hex"),
      ]),
    ),
  ]);

export class NaiveLaw {
  active: Change;
  scheduled: Change | undefined;
  approvals: readonly Approval[] = [];
  /** Whether the validators' state has its optional last field. */
  hasState: boolean;
  /** Of the last block. */
  height = 0;
  horizons = { evidence: EMPTY, silence: EMPTY, ready: EMPTY };
  readonly #genesis: LedgerParams;

  constructor(genesis: LedgerParams) {
    this.#genesis = genesis;
    this.active = { version: genesis.rulesVersion ?? 1, height: 0, values: new Map() };
    this.hasState = this.active.version > 1;
  }

  copy(): NaiveLaw {
    return Object.assign(new NaiveLaw(this.#genesis), this);
  }

  /** The law of the next block. */
  next(): Law {
    const { version, height, values, key } = this.active;
    const changed = PARAMETERS.map(([name], number) => {
      const value = values.get(number) ?? this.#genesis[name];
      return [name, typeof this.#genesis[name] === "bigint" ? value : Number(value)];
    });
    const admitting = key ?? hexOf(this.#genesis.admissionKey ?? Buffer.alloc(32));
    const byBlocks = this.height + 1 - this.#genesis.maxEvidenceAgeBlocks;
    const { evidence, silence, ready } = this.horizons;
    return {
      ...this.#genesis,
      ...Object.fromEntries(changed),
      admissionKey: admitting === NO_KEY ? undefined : Buffer.from(admitting, "hex"),
      rulesVersion: version,
      admitsByVote: version >= 3 && admitting === BY_VOTE,
      isNew: height === this.height + 1,
      oldest: version < 2 ? byBlocks : Math.min(byBlocks, evidence.height),
      silentBelow: version < 2 ? Infinity : silence.height,
      checkpoints: ready.stamps.map(({ hash }) => hash),
    };
  }

  /** Why the next block may not carry this approval. */
  fault(key: string, change: Change, voters: readonly string[]): string | undefined {
    const law = this.next();
    const height = this.height + 1;
    if (!voters.includes(key)) return "approval of no validator";
    if (change.version < law.rulesVersion) return "approval of an older version";
    if (change.height !== 0 && change.height < height + 2) return "approval too late";
    const differs = PARAMETERS.some(([name], number) => {
      const value = change.values.get(number);
      return value !== undefined && value !== BigInt(law[name]);
    });
    const admitting = hexOf(law.admissionKey ?? Buffer.alloc(32));
    const isSame =
      change.version === law.rulesVersion && !differs && (change.key ?? admitting) === admitting;
    if (isSame && this.scheduled === undefined) return "approval of no change";
    if (isSameChange(change, this.scheduled)) return "approval of the scheduled change";
    const own = this.approvals.find((one) => one.key === key);
    return isSameChange(change, own?.change) ? "approval again" : undefined;
  }

  end(block: BlockEnd): void {
    const law = this.next();
    this.height++;
    if (law.rulesVersion >= 2) {
      const { evidence, silence, ready } = this.horizons;
      this.horizons = {
        evidence: moved(evidence, law.maxEvidenceAgeMs ?? WEEK_MS, block),
        silence: moved(silence, law.maxSilentBlocks * law.emptyBlockIntervalMs, block),
        ready: moved(ready, READY_MS, block),
      };
    }
    this.#count(block);
    if (this.scheduled?.height === this.height + 1) this.#activate(this.scheduled);
  }

  /** The parameters once the scheduled change is active. */
  coming(): Law {
    const later = this.copy();
    if (this.scheduled !== undefined) later.#activate(this.scheduled);
    return later.next();
  }

  #count({ timeMs, wishes, voters }: BlockEnd): void {
    const added = wishes.flatMap(({ key, change }) =>
      change === undefined ? [] : [{ key, change, endMs: timeMs + WEEK_MS }],
    );
    const earliest = this.height + 2;
    const kept = this.approvals
      .filter(({ key }) => voters.includes(key) && added.every((other) => other.key !== key))
      .filter(({ endMs }) => timeMs < endMs)
      .filter(({ change }) => change.height === 0 || change.height >= earliest);
    this.approvals = [...kept, ...added].sort((a, b) => (a.key < b.key ? -1 : 1));
    this.hasState ||= added.length > 0;
    const votesFor = (change: Change): number =>
      this.approvals.filter((other) => isSameChange(change, other.change)).length;
    const won = this.approvals.find(({ change }) => 3 * votesFor(change) > 2 * voters.length);
    if (won === undefined) return;
    this.scheduled = { ...won.change, height: won.change.height || earliest };
    this.approvals = [];
  }

  #activate({ version, height, values, key }: Change): void {
    const { active, horizons } = this;
    const oldest = Math.max(0, height - this.#genesis.maxEvidenceAgeBlocks);
    const rises = active.version < 2 && version >= 2;
    const evidence = rises ? { ...horizons.evidence, height: oldest } : horizons.evidence;
    this.horizons = { ...horizons, evidence, silence: EMPTY };
    const all = new Map([...active.values, ...values]);
    this.active = { version, height, values: all, key: key ?? active.key };
    this.scheduled = undefined;
    this.approvals = [];
  }

  /** The rule state, with its last three fields given. Undefined if the chain has none. */
  bytes(uncounted: Buffer, rewardOutputs: Buffer, votes: Buffer | undefined): Buffer | undefined {
    if (!this.hasState) return undefined;
    const approvals = this.approvals.map(({ key, endMs, change }) =>
      container(Buffer.from(key, "hex"), little(endMs, 8), [changeBytes(change)]),
    );
    const { evidence, silence, ready } = this.horizons;
    const fields = [
      changeBytes(this.active),
      optional(this.scheduled && changeBytes(this.scheduled)),
      container(...approvals.map((one) => [one] as const)),
      ...[evidence, silence, ready].map(horizonBytes),
      uncounted,
      rewardOutputs,
      ...(votes === undefined ? [] : [votes]),
    ];
    return container(...fields.map((one) => [one] as const));
  }
}
