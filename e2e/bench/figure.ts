// A figure is one measured value with its target. Every benchmark is judged here, so a value that is reported is also
// judged, and a value that was not measured (NaN) never meets a target.

export interface Figure {
  /** What was measured, as a row of a table. It is unique in its benchmark, and the same in every run. */
  readonly name: string;
  /** With its unit, as people read it. */
  readonly value: string;
  /** Empty if the figure is only reported. */
  readonly target: string;
  readonly isMeasured: boolean;
  readonly isMet: boolean;
  /** It depends on the machine's speed, memory or load. */
  readonly isTimed: boolean;
}

export interface Target {
  readonly relation: string;
  readonly limit: number;
  readonly holds: (value: number) => boolean;
}

export const atMost = (limit: number): Target => ({
  relation: "at most ",
  limit,
  holds: (value) => value <= limit,
});
export const below = (limit: number): Target => ({
  relation: "under ",
  limit,
  holds: (value) => value < limit,
});
export const atLeast = (limit: number): Target => ({
  relation: "at least ",
  limit,
  holds: (value) => value >= limit,
});
export const exactly = (limit: number): Target => ({
  relation: "",
  limit,
  holds: (value) => value === limit,
});

/** Whole numbers from 100 on, and three significant digits below. */
function withUnit(value: number, unit: string): string {
  const digits =
    Math.abs(value) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 };
  return `${value.toLocaleString("en-US", digits)} ${unit}`.trim();
}

/** A value that is the same on any machine, such as a count of lost payments. */
export function figure(name: string, value: number, target?: Target, unit = ""): Figure {
  const isMeasured = !Number.isNaN(value);
  const rounded = withUnit(value, unit);
  // A miss must not look like its limit.
  const isHidden = target?.holds(value) === false && rounded === withUnit(target.limit, unit);
  const text = isHidden ? `${Number(value.toPrecision(7))} ${unit}`.trim() : rounded;
  return {
    name,
    value: isMeasured ? text : "not measured",
    target: target === undefined ? "" : `${target.relation}${withUnit(target.limit, unit)}`,
    isMeasured,
    isMet: isMeasured && (target?.holds(value) ?? true),
    isTimed: false,
  };
}

/** A duration, a rate, or an amount of CPU time or memory. */
export const timed = (name: string, value: number, target?: Target, unit = ""): Figure => ({
  ...figure(name, value, target, unit),
  isTimed: true,
});

/** A statement that must be true. */
export const check = (name: string, holds: boolean): Figure => ({
  ...figure(name, Number(holds), exactly(1)),
  value: holds ? "yes" : "no",
  target: "yes",
});

export const describeFigure = ({ name, value, target, isMet }: Figure): string =>
  `${name}: ${value}${isMet ? "" : ` (MISSED${target === "" ? "" : `, target: ${target}`})`}`;

/** Reads a value such as "1,054 ms". The amount is NaN if the value does not begin with a number. */
export function quantityOf({ value }: Pick<Figure, "value">): { amount: number; unit: string } {
  const [digits = "", ...unit] = value.split(" ");
  return { amount: Number.parseFloat(digits.replaceAll(",", "")), unit: unit.join(" ") };
}

/**
 * The worst value of each figure among several runs. An unmeasured value is worse than a miss, and a miss is worse than
 * any other value.
 * @param higherIsBetter the names of the figures whose lowest value is the worst.
 */
export function worstOf(figures: readonly Figure[], higherIsBetter: readonly string[]): Figure[] {
  return [...Map.groupBy(figures, ({ name }) => name)].flatMap(([name, values]) => {
    const sign = higherIsBetter.includes(name) ? 1 : -1;
    const worstFirst = (a: Figure, b: Figure): number =>
      Number(a.isMeasured) - Number(b.isMeasured) ||
      Number(a.isMet) - Number(b.isMet) ||
      sign * (quantityOf(a).amount - quantityOf(b).amount);
    return values.toSorted(worstFirst).slice(0, 1);
  });
}
