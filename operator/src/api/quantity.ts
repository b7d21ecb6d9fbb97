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

/** For a text that the schema `daysOrDuration` has validated. */
export const daysOrDurationMs = (text: string): number =>
  text.endsWith("d") ? 24 * durationMs(`${text.slice(0, -1)}h`) : durationMs(text);

const BINARY_UNITS = ["Ki", "Mi", "Gi", "Ti", "Pi"] as const;

/** For people, e.g. "8.2Gi". */
export function bytesText(bytes: number): string {
  const unit = BINARY_UNITS.findLast((each) => bytes >= quantityValue(`1${each}`)) ?? "Ki";
  return `${Math.floor((10 * bytes) / quantityValue(`1${unit}`)) / 10}${unit}`;
}

/** The size of a claim, rounded up. From 1Gi on it is in whole Gi, in which most drivers provision. */
export function quantityText(bytes: number): string {
  const unit = bytes >= quantityValue("1Gi") ? "Gi" : "Mi";
  return `${Math.ceil(bytes / quantityValue(`1${unit}`))}${unit}`;
}

/** `size`, or `bytes` as a quantity if that is more. */
export const largerOf = (size: string, bytes = 0): string =>
  bytes > quantityBytes(size) ? `${bytes}` : size;
