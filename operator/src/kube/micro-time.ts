/** MicroTime, which Lease and Event require: six fractional digits. The API server rejects the three of a JSON date. */

/** `epochMs` as RFC 3339 in UTC with six digits, e.g. 2026-11-22T10:00:00.123000Z. */
export function microTime(epochMs: number): string {
  return new Date(Math.floor(epochMs)).toISOString().replace(/Z$/, "000Z");
}
