// What the commands that found a chain share: `assemble` of time-cli and of the plugin, and the checks of
// `kubectl timecoin consortium accept` and `timed init --founding`.

import {
  admissionFault,
  entryFault,
  entryIn,
  entryWarnings,
  stateFault,
} from "@timecoin/protocol/consortium/acceptance";
import {
  admissionKeyNamed,
  assemble,
  FIRST_RULES,
  type Founding,
  formatFounding,
  parseFounding,
} from "@timecoin/protocol/consortium/founding";
import {
  BY_VOTE,
  type PartyEntry,
  parsePartyEntry,
  VOTE,
} from "@timecoin/protocol/consortium/party-entry";
import { termsOf, warningsOf } from "@timecoin/protocol/consortium/terms";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { FAST_VALIDATORS, MAX_GENESIS_DURATION_MS } from "@timecoin/protocol/types/limits";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { type Command, Option } from "commander";
import { millisecondsOption } from "./duration-option.ts";
import { readText, writeNewFile } from "./local-files.ts";
import { formatForPeople } from "./pure/print.ts";
import { openState } from "./state-summary.ts";
import { wholeNumber } from "./whole-number.ts";

export const PUBLIC_FILE_MODE = 0o644;

export const admittedByOption = (): Option =>
  new Option(
    "--admitted-by <who>",
    "who admits later validators: vote for a quorum of the validators, the name of a party, a public key, or anyone",
  );

export const stateOption = (): Option =>
  new Option(
    "--state <directory>",
    "the coins and markers that the chain inherits, as this party has written them with `timed state create`",
  );

export interface AssembleOptions {
  readonly admittedBy: string;
  /** A directory. */
  readonly state?: string;
  readonly rulesVersion?: number;
  readonly maxSilentBlocks?: number;
  /** In milliseconds, as is the next. */
  readonly blockInterval?: number;
  readonly emptyBlockInterval?: number;
  readonly out: string;
}

export const addAssemble = (parent: Command): Command =>
  parent
    .command("assemble <entries...>")
    .description("write founding.json, the genesis of a chain with the entries of its parties")
    .addOption(admittedByOption().makeOptionMandatory())
    .addOption(stateOption())
    .option(
      "--rules-version <number>",
      "version of the chain's rules; defaults to the newest",
      wholeNumber(FIRST_RULES, NEWEST_RULES),
    )
    .option(
      "--max-silent-blocks <count>",
      "remove a validator that signs none of this many blocks, and is silent for as many empty-block intervals: at least 100, or 0 for never; defaults to the empty blocks of a day",
      wholeNumber(0, 100_000_000),
    )
    .option(
      "--block-interval <duration>",
      `minimum time between blocks; defaults to 50ms for up to ${FAST_VALIDATORS} validators, and 1s for more`,
      millisecondsOption(1, MAX_GENESIS_DURATION_MS),
    )
    .option(
      "--empty-block-interval <duration>",
      "time between blocks while no transaction is pending; defaults to 1s",
      millisecondsOption(100, MAX_GENESIS_DURATION_MS),
    )
    .option("--out <file>", "a new file", "founding.json");

/** @throws CodedError CLI_FILE, PARTY_INVALID. */
export const readPartyEntry = (path: string): PartyEntry =>
  orThrow(parsePartyEntry(readText(path)), `${path}: `);

/** @throws CodedError CLI_FILE, FOUNDING_REFUSED. */
export const readFounding = (path: string): Founding =>
  orThrow(parseFounding(readText(path)), `${path}: `);

/** The terms of a founding, for programs and for people. */
export interface FoundingReport {
  readonly value: ReturnType<typeof termsOf> & { readonly warnings: readonly string[] };
  readonly lines: readonly string[];
}

function reportOf(founding: Founding, warnings: readonly string[]): FoundingReport {
  const { genesisHash, ...terms } = termsOf(founding);
  const lines = [
    ...formatForPeople(terms).trimEnd().split("\n"),
    ...warnings.map((warning) => `warning: ${warning}`),
    `genesis hash ${genesisHash}`,
  ];
  return { value: { ...terms, genesisHash, warnings }, lines };
}

/** Writes the file of `--out`. @throws CodedError FOUNDING_REFUSED, CLI_FILE, CLI_FILE_EXISTS, and as openState. */
export function writeFounding(
  entries: readonly PartyEntry[],
  { out, blockInterval, emptyBlockInterval, ...choices }: AssembleOptions,
  nowMs: number,
): FoundingReport {
  const intervals = { minBlockMs: blockInterval, emptyBlockIntervalMs: emptyBlockInterval };
  const state = choices.state === undefined ? undefined : openState(choices.state).summary.state;
  const founding = orThrow(assemble(entries, { ...choices, ...intervals, state, timeMs: nowMs }));
  writeNewFile(out, formatFounding(founding), PUBLIC_FILE_MODE);
  const { value, lines } = reportOf(founding, warningsOf(founding, nowMs));
  return { value, lines: [...lines, `wrote ${out}: send it to every party`] };
}

/** A founder could call itself "vote", so that the others accept its key as the admission key. */
function ambiguityOf(founding: Founding, admittedBy: string): string | undefined {
  const namesake = admittedBy.trim().toLowerCase() === VOTE ? entryIn(founding, VOTE) : undefined;
  if (namesake === undefined) return undefined;
  return `a party is named ${VOTE}, so --admitted-by ${VOTE} is ambiguous. Write "${BY_VOTE}" to accept a vote of the validators, or ${namesake.admissionKey} to accept that party's key`;
}

/** What a party agrees to. */
export interface PartyChoices {
  readonly entry: PartyEntry;
  readonly admittedBy: string;
  /** From stateHashOf; absent if the chain is to inherit nothing. */
  readonly stateHash?: string | undefined;
}

/** @throws CodedError FOUNDING_REFUSED unless the founding has the party's choices. */
export function checkFounding(
  founding: Founding,
  { entry, admittedBy, stateHash }: PartyChoices,
  nowMs: number,
): FoundingReport {
  const fault =
    entryFault(founding, entry) ??
    stateFault(founding, stateHash) ??
    ambiguityOf(founding, admittedBy) ??
    admissionFault(founding, orThrow(admissionKeyNamed(founding.parties, admittedBy)));
  if (fault !== undefined) throw new CodedError("FOUNDING_REFUSED", fault);
  const warnings = [...warningsOf(founding, nowMs), ...entryWarnings(founding, entry)];
  const { value, lines } = reportOf(founding, warnings);
  return { value, lines: [...lines, "Compare this hash with every other party."] };
}
