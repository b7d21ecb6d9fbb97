// Checks what an honest node reports when it halts on a fork: two valid certificates, and who signed both. No honest
// validator may be named a culprit.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Conflict, ForkFound } from "@timecoin/protocol/types/fork";
import type { HaltMarker } from "../../src/adapters/halt-marker.ts";
import { isConflict } from "../../src/consensus/conflict.ts";
import type { Chain } from "../world/chain.ts";
import { commitFault } from "./commit-proof.ts";

export interface ForkSetting {
  readonly chain: Chain;
  readonly culprits: ReadonlySet<number>;
  readonly marker: HaltMarker | undefined;
}

/** The defects of a fork report. */
export function forkFaults(
  { height, ours, theirs, conflict, validators }: ForkFound,
  { chain, culprits, marker }: ForkSetting,
): readonly string[] {
  const faults: string[] = [];
  const { genesisHash, set } = chain;
  const claim = { genesisHash, validators, height };
  const isProved = [ours, theirs].every(
    (side) => commitFault(side, { ...claim, blockHash: side.blockHash }) === undefined,
  );
  if (!isProved || !isConflict(ours, theirs)) faults.push("has no proof of it");
  const both = validators.filter((_, i) => ours.signers[i] === true && theirs.signers[i] === true);
  const halted = marker?.kind === "diverged" ? undefined : marker;
  const named = (conflict.kind === "sameRound" ? halted?.culprits : halted?.suspects) ?? [];
  const keys = both.map(({ publicKey }) => toHex(publicKey));
  if (named.map(({ publicKey }) => publicKey).join() !== keys.join()) {
    faults.push("does not name those who signed both");
  }
  const isGuilty = (publicKey: Uint8Array) =>
    culprits.has(set.findIndex((known) => equalBytes(known.publicKey, publicKey)));
  if (conflict.kind === "sameRound" && !both.every(({ publicKey }) => isGuilty(publicKey))) {
    faults.push("names an honest validator a culprit");
  }
  return faults;
}

/** Names the validators responsible for a fork. */
export const conflictLine = (conflict: Conflict): string =>
  conflict.kind === "sameRound"
    ? `same round; culprits ${conflict.culprits.join(", ")}`
    : `two rounds; suspects ${conflict.suspects.join(", ")}`;
