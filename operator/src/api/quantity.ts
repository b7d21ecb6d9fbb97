/** Parses non-negative Kubernetes quantities, and the durations of this API. */
import { parseDuration } from "@timecoin/runtime/pure/duration";

/** resource.Quantity: a decimal with a decimal unit, a binary unit or an exponent, e.g. 2, 0.5Gi, 1e9. */
export const QUANTITY_PATTERN =
  /^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$/;

const FACTORS: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Rounds up, as Kubernetes does. Throws RangeError if `text` is not a quantity. */
export const quantityBytes = (text: string): number => Math.ceil(quantityValue(text));

/** For example 0.1 for "100m". Throws RangeError if `text` is not a quantity. */
export function quantityValue(text: string): number {
  const match = QUANTITY_PATTERN.exec(text);
  if (match === null) throw new RangeError("not a quantity");
  const [, digits, unit = ""] = match;
  const factor = FACTORS[unit] ?? Number(`1${unit}`);
  return Number(digits) * factor;
}

/** For a duration that a schema has validated. Throws RangeError for any other text. */
export function durationMs(text: string): number {
  const milliseconds = parseDuration(text);
  if (milliseconds === undefined) throw new RangeError("not a duration");
  return milliseconds;
}
