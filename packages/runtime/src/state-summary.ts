// Reads the summary of an inherited state (docs/reference/inherited-state.md#the-files), which is all that a genesis
// needs of it.

import { join } from "node:path";
import type { InheritedState } from "@timecoin/protocol/genesis";
import {
  STATE_FORMATS,
  type StateSummary,
  StateSummarySchema,
  stateOf,
} from "@timecoin/protocol/genesis/inherited-state";
import { CodedError, faultsOf, reasonOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { refuseOtherVersion, typeInJson } from "@timecoin/protocol/types/stored-formats";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "./bounded-read.ts";

const MAX_SUMMARY_BYTES = 1024 * 1024;

export const summaryPath = (directory: string): string => join(directory, "state.json");

export const invalidStateFile = (path: string, cause: unknown): CodedError =>
  new CodedError("GENESIS_STATE_INVALID", `${path}: ${reasonOf(cause)}`, { cause });

export interface StateDirectory {
  readonly directory: string;
  readonly summary: StateSummary;
  readonly state: InheritedState;
}

/** Reads the summary only. @throws CodedError GENESIS_STATE_INVALID, FORMAT_VERSION. */
export function openState(directory: string): StateDirectory {
  const path = summaryPath(directory);
  try {
    const text = decodeText(readPlainFile(path, MAX_SUMMARY_BYTES));
    refuseOtherVersion(path, STATE_FORMATS, typeInJson(text));
    const parsed = StateSummarySchema.safeParse(JSON.parse(plainJson(text)));
    if (!parsed.success) throw new Error(faultsOf(parsed.error));
    const faults: string[] = [];
    const state = stateOf(parsed.data.state, faults);
    if (state === undefined || faults.length > 0) throw new Error(faults.join("; "));
    return { directory, summary: parsed.data, state };
  } catch (cause) {
    throw cause instanceof CodedError && cause.code === "FORMAT_VERSION"
      ? cause
      : invalidStateFile(path, cause);
  }
}
