// Rewrites the values of a result that people cannot read. `--json` prints them unchanged.

import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";

/** These fields hold milliseconds since the Unix epoch. */
const TIMES: ReadonlySet<string> = new Set([
  "bondFreeAfterMs",
  "conntimeMs",
  "expiresAtMs",
  "freeAfterMs",
  "sinceMs",
  "timeMs",
  "untilMs",
]);

function fieldInWords(name: string, value: unknown): unknown {
  if (name === "admissionKey" && value === ADMISSION_BY_VOTE) return "by vote";
  if (!TIMES.has(name) || typeof value !== "number") return inWords(value);
  const date = new Date(value);
  return Number.isNaN(date.getTime()) ? value : `${value} (${date.toISOString()})`;
}

/** Adds the date to each time, and names the admission key that selects admission by vote. */
export function inWords(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(inWords);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => [name, fieldInWords(name, one)]),
  );
}
