// Numbers, times and hashes as people read them.

import type { NetworkSummary } from "../api.ts";

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const TIME = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "long" });
const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "long" });

export const whole = (value: number): string => WHOLE.format(value);

export const plural = (count: number, noun: string): string =>
  `${whole(count)} ${noun}${count === 1 ? "" : "s"}`;

export function duration(ms: number): string {
  if (ms < 10) return `${Number(ms.toFixed(1))} ms`;
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < 60_000) return `${(ms / 1_000).toFixed(ms < 10_000 ? 1 : 0)} s`;
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 60) return `${minutes} min ${Math.floor(ms / 1_000) % 60} s`;
  return minutes < 2_880
    ? `${Math.floor(minutes / 60)} h ${minutes % 60} min`
    : `${Math.floor(minutes / 1_440)} days`;
}

/** In the reader's time zone, which it names. */
export function dateTime(at: number | string): string {
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? String(at) : TIME.format(date);
}

export const clockTime = (atMs: number): string => CLOCK.format(atMs);

export function age(ageMs: number): string {
  const seconds = Math.max(0, Math.floor(ageMs / 1_000));
  return `${seconds < 60 ? `${seconds} s` : duration(1_000 * seconds)} ago`;
}

/** By the reader's clock, which may be behind the chain's. */
export const ago = (atMs: number): string => age(Date.now() - atMs);

/** The age of what the operator has written. */
export const reported = ({ reportAgeMs }: Pick<NetworkSummary, "reportAgeMs">): string =>
  reportAgeMs === undefined ? "not reported yet" : `reported ${age(reportAgeMs)}`;

export const shortened = (hash: string): string =>
  hash.length <= 16 ? hash : `${hash.slice(0, 9)}…${hash.slice(-6)}`;

/** Groups the digits of a decimal string, which may be too long for a number. */
export const coins = (amount: string): string =>
  `${amount.replace(/^-?\d+/, (digits) => digits.replaceAll(/\B(?=(\d{3})+$)/g, ","))} TIME`;

/** The first few, and how many more. */
export const some = (names: readonly string[], most = 4): string =>
  names.length <= most
    ? names.join(", ")
    : `${names.slice(0, most).join(", ")} and ${names.length - most} more`;

/** "NoRecentCommit" becomes "No recent commit". */
export const spaced = (name: string): string =>
  name.replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`);
