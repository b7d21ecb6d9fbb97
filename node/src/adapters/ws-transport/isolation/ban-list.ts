// The node's automatic and manual bans, by node id and address range. A repeated automatic ban
// lasts four times as long as the last, up to a day, and is remembered for a day after it ends.
//
// Bounded by MAX_BANS: expired bans are evicted first, then the automatic ones that end soonest,
// but never an active manual ban. Times are wall-clock, because the list is persisted.

import {
  type Ban,
  type BanRefusal,
  MAX_BAN_MS,
  MAX_BAN_REASON_CHARS,
  MAX_BANS,
} from "@timecoin/protocol/types/bans";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { type IpRange, isInRange, parseIpRange } from "@timecoin/protocol/types/ip-range";

/** A ban with its repeat count. */
export interface KeptBan extends Ban {
  /** Automatic bans of this target so far, including this one. */
  readonly strikes: number;
}

interface Entry {
  readonly ban: KeptBan;
  /** Undefined if the target is a node id. */
  readonly range: IpRange | undefined;
}

/** Each further ban of the same target is this many times longer. */
const GROWTH = 4;
const MAX_OWN_BAN_MS = 86_400_000;
/** How long after its end a ban still lengthens the next one. */
const REMEMBERED_MS = 86_400_000;
const NODE_ID = /^[0-9a-f]{40}$/;

export class BanList {
  readonly #entries = new Map<string, Entry>();

  get size(): number {
    return this.#entries.size;
  }

  /** All entries, including expired bans that are still remembered. */
  kept(): readonly KeptBan[] {
    return Array.from(this.#entries.values(), ({ ban }) => ban);
  }

  list(nowMs: UnixMs): readonly KeptBan[] {
    return this.kept()
      .filter((ban) => ban.untilMs > nowMs)
      .toSorted((a, b) => b.untilMs - a.untilMs || (a.target < b.target ? -1 : 1));
  }

  /** The active ban of a node id. */
  ofNode(peerId: string, nowMs: UnixMs): Ban | undefined {
    const ban = this.#entries.get(peerId)?.ban;
    return ban !== undefined && ban.untilMs > nowMs ? ban : undefined;
  }

  /** The active ban that covers this address; a manual ban takes precedence. */
  ofAddress(address: readonly number[], nowMs: UnixMs): Ban | undefined {
    let own: Ban | undefined;
    for (const { ban, range } of this.#entries.values()) {
      if (range === undefined || ban.untilMs <= nowMs || !isInRange(address, range)) continue;
      if (ban.by === "operator") return ban;
      own ??= ban;
    }
    return own;
  }

  /** Sets a manual ban, replacing any existing one. */
  set(target: string, durationMs: number, details: { reason: string; nowMs: UnixMs }): BanResult {
    const { reason, nowMs } = details;
    const parsed = parseTarget(target);
    if (!parsed.ok) return parsed;
    if (!Number.isSafeInteger(durationMs) || durationMs < 1 || durationMs > MAX_BAN_MS) {
      return fail("BAN_DURATION_INVALID", `a ban lasts 1 to ${MAX_BAN_MS} ms`);
    }
    const strikes = this.#entries.get(parsed.value.target)?.ban.strikes ?? 0;
    const until = { sinceMs: nowMs, untilMs: nowMs + durationMs };
    const ban = {
      target: parsed.value.target,
      ...until,
      reason: shortened(reason),
      by: "operator",
      strikes,
    } as const;
    const isKept = this.#keep({ ban, range: parsed.value.range }, nowMs);
    return isKept ? ok(ban) : fail("BANS_FULL", `there are already ${MAX_BANS} manual bans`);
  }

  /**
   * Sets an automatic ban: `baseMs` the first time, and longer on each repeat unless `grows` is
   * false. It never shortens a ban or replaces a manual one.
   */
  strike(
    target: string,
    baseMs: number,
    details: { reason: string; nowMs: UnixMs; grows: boolean },
  ): Ban | undefined {
    const { reason, nowMs, grows } = details;
    const parsed = parseTarget(target);
    if (!parsed.ok) return undefined;
    this.#forgetOld(nowMs);
    const before = this.#entries.get(parsed.value.target)?.ban;
    const held = before !== undefined && before.untilMs > nowMs ? before : undefined;
    if (held?.by === "operator") return held;
    const strikes = Math.min((before?.strikes ?? 0) + 1, 20);
    const grownMs = Math.min(baseMs * GROWTH ** (strikes - 1), MAX_OWN_BAN_MS);
    const lastsMs = grows ? Math.max(baseMs, grownMs) : baseMs;
    const untilMs = Math.max(nowMs + lastsMs, held?.untilMs ?? 0);
    const ban: KeptBan = {
      target: parsed.value.target,
      sinceMs: nowMs,
      untilMs,
      reason: shortened(reason),
      by: "node",
      strikes,
    };
    return this.#keep({ ban, range: parsed.value.range }, nowMs) ? ban : undefined;
  }

  /** Restores a saved ban. It ends at most MAX_BAN_MS from now, whatever the clock did. */
  restore(kept: KeptBan, nowMs: UnixMs): void {
    const parsed = parseTarget(kept.target);
    // A wall clock set back while the node was stopped must not lengthen a ban.
    const aheadMs = Math.max(0, kept.sinceMs - nowMs);
    const untilMs = Math.min(kept.untilMs - aheadMs, nowMs + MAX_BAN_MS);
    const ban = { ...kept, sinceMs: kept.sinceMs - aheadMs, untilMs };
    if (parsed.ok) this.#keep({ ban, range: parsed.value.range }, nowMs);
  }

  lift(target: string): Result<boolean, "BAN_TARGET_INVALID"> {
    const parsed = parseTarget(target);
    return parsed.ok ? ok(this.#entries.delete(parsed.value.target)) : parsed;
  }

  clear(nowMs: UnixMs): number {
    const count = this.list(nowMs).length;
    this.#entries.clear();
    return count;
  }

  #keep(entry: Entry, nowMs: UnixMs): boolean {
    const { target } = entry.ban;
    this.#forgetOld(nowMs);
    if (!this.#entries.has(target) && this.#entries.size >= MAX_BANS) {
      const first = this.#firstToGo(nowMs);
      if (first === undefined) return false;
      this.#entries.delete(first);
    }
    this.#entries.set(target, entry);
    return true;
  }

  #forgetOld(nowMs: UnixMs): void {
    for (const [target, { ban }] of this.#entries) {
      if (ban.untilMs + REMEMBERED_MS <= nowMs) this.#entries.delete(target);
    }
  }

  #firstToGo(nowMs: UnixMs): string | undefined {
    let first: KeptBan | undefined;
    for (const { ban } of this.#entries.values()) {
      if (ban.by === "operator" && ban.untilMs > nowMs) continue;
      if (first === undefined || ban.untilMs < first.untilMs) first = ban;
    }
    return first?.target;
  }
}

type BanResult = Result<Ban, BanRefusal>;

function parseTarget(
  text: string,
): Result<{ target: string; range: IpRange | undefined }, "BAN_TARGET_INVALID"> {
  const id = text.toLowerCase();
  if (NODE_ID.test(id)) return ok({ target: id, range: undefined });
  const range = parseIpRange(text);
  if (range !== undefined) return ok({ target: range.text, range });
  return fail("BAN_TARGET_INVALID", "neither a node id (40 hex digits) nor an address or range");
}

/** Reasons appear in logs and responses, so they must be printable and short. */
const shortened = (reason: string): string =>
  reason.replaceAll(/[^\x20-\x7e]/g, "?").slice(0, MAX_BAN_REASON_CHARS);
