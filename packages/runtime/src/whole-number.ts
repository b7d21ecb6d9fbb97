// A commander parser for a whole number within bounds.

import { InvalidArgumentError } from "commander";

export const wholeNumber =
  (least: number, most: number) =>
  (typed: string): number => {
    const text = typed.trim();
    const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= least && value <= most) return value;
    throw new InvalidArgumentError(`expected a whole number from ${least} to ${most}.`);
  };
