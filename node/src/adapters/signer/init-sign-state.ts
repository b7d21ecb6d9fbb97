// Creates the sign state of a key that has signed nothing, once, when the key and its data
// directory are set up (docs/design/signing.md#new-keys). The caller vouches only for that: an
// existing state is never replaced, and a signature of the key in the chain data is never ignored.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import { type Disk, systemDisk } from "../disk.ts";
import {
  asidePath,
  keepAside,
  type Owner,
  readSignState,
  sameOwner,
  signStateMissing,
  writeSignState,
} from "./sign-state-file.ts";

export interface InitOptions extends Owner {
  readonly statePath: string;
  /** The highest height at which the local chain data has a signature of the key; 0 if none. */
  readonly seenHeight: Height;
  /** The caller asserts that the key signed nothing above this height; if absent, nothing ever. */
  readonly signedUpTo?: Height | undefined;
  readonly disk?: Disk;
}

/**
 * begun: the requested state now exists. kept: another one exists. lost: a lost one exists, and
 * stays.
 */
export type InitOutcome = "begun" | "kept" | "lost";

/** @throws CodedError SIGN_STATE_MISSING, SIGN_STATE_DAMAGED, SIGN_DISK. */
export function initSignState(options: InitOptions): InitOutcome {
  const { statePath, genesisHash, publicKey, seenHeight, signedUpTo, disk = systemDisk } = options;
  const own = { genesisHash, publicKey };
  const stored = readSignState(statePath, disk);
  const isOwn = stored !== undefined && sameOwner(stored, own);
  // An earlier call may have died before reporting success, so the same state is written again.
  const isRepeat =
    isOwn &&
    stored.last === "none" &&
    signedUpTo !== undefined &&
    stored.minHeight >= signedUpTo &&
    seenHeight <= signedUpTo;
  if (isOwn && stored.last !== "unknown" && !isRepeat) return "kept";
  if (isOwn && signedUpTo === undefined) return "lost";
  // The key signed for this chain before, or was a next key. Startup adopts that state.
  const earlier = readSignState(asidePath(statePath, own), disk);
  const aside = !isOwn && earlier !== undefined && sameOwner(earlier, own) ? earlier : undefined;
  if (aside !== undefined && aside.last !== "none" && aside.last !== "unknown") return "kept";
  if (aside !== undefined && signedUpTo === undefined)
    return aside.last === "none" ? "kept" : "lost";
  // Write the assertion into the main file, because startup may distrust a new state that was set
  // aside.
  const ofOtherKey = !isOwn && stored !== undefined && equalBytes(stored.genesisHash, genesisHash);
  const floor = signedUpTo ?? 0;
  if (seenHeight > floor || (ofOtherKey && signedUpTo === undefined)) {
    throw signStateMissing(statePath, ofOtherKey, seenHeight);
  }
  if (stored !== undefined && !isOwn) keepAside(statePath, stored, disk);
  const minHeight = Math.max(floor, isOwn ? stored.minHeight : (aside?.minHeight ?? 0));
  writeSignState(statePath, { ...own, minHeight, last: "none" }, disk);
  return "begun";
}
