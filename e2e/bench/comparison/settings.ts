// The settings with which each program is swept. Each has one for quick blocks and one for large blocks. Pure.

import type { Conditions, Contender } from "./chain.ts";

export interface Setting {
  readonly program: Contender["name"];
  readonly label: string;
  readonly conditions: Pick<Conditions, "hasHistory" | "budgetMs" | "pauseMs">;
  firstWindow(validators: number): number;
  /** The sweep ends at the window in which a payment waits about this long. That also bounds its duration. */
  longestWaitSeconds(validators: number): number;
}

/** Our least time between two heights with payments, up to `FAST_VALIDATORS`; above them it is a second. */
export const SHORT_PAUSE_MS = 50;

/** Our node admits two blocks of about a second, so larger windows only add refusals. */
const QUICK = {
  firstWindow: () => 64,
  longestWaitSeconds: (validators: number) => 6 + validators / 10,
};

/** CometBFT gains from windows that take far longer than that. */
export const longestWaitSecondsOf = (validators: number): number => 10 + validators;

const TABLE = {
  defaults: { program: "ours", label: "defaults", conditions: {}, ...QUICK },
  "short-pause": {
    program: "cometbft",
    label: "pause of 50 ms",
    conditions: { pauseMs: SHORT_PAUSE_MS },
    ...QUICK,
  },
  "no-history": {
    program: "ours",
    label: "no history",
    conditions: { hasHistory: false },
    ...QUICK,
  },
  "long-pause": {
    program: "cometbft",
    label: "pause of 1 s",
    conditions: { pauseMs: 1_000 },
    firstWindow: (validators) => 2 ** Math.round(Math.log2(4_000 / Math.max(4, validators))),
    longestWaitSeconds: longestWaitSecondsOf,
  },
  "long-blocks": {
    program: "ours",
    label: "no history, block budget of 3 s",
    // The default genesis allows no longer budget.
    conditions: { hasHistory: false, budgetMs: 3_000 },
    // One window, which holds more than two such blocks.
    firstWindow: (validators) => Math.min(12_000, Math.ceil(64_000 / validators)),
    longestWaitSeconds: () => 0,
  },
} satisfies Record<string, Setting>;

export type SettingName = keyof typeof TABLE;

export const SETTINGS: Readonly<Record<SettingName, Setting>> = TABLE;

/** The programs alternate in this order, so that a machine's drift favours neither. */
export const SETTING_NAMES = Object.keys(TABLE) as readonly SettingName[];

/** CometBFT's ledger keeps no history. The best of a program's settings gives its peak. */
export const EQUAL_WORK: Readonly<Record<Contender["name"], readonly SettingName[]>> = {
  ours: ["no-history", "long-blocks"],
  cometbft: ["short-pause", "long-pause"],
};
