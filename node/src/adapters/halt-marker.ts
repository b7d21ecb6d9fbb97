// The halt marker: a human-readable JSON file in the data directory. It is written when the node
// sees two certified blocks at one height (docs/design/signing.md#forks), or a certified block that
// its ledger rejects (docs/design/signing.md#divergence). While the file exists, whatever it holds,
// the node does not start. Clearing renames it, because it is the proof.

import { dirname, join } from "node:path";
import { encodeCertificate } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Certificate, UnixMs, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import { CodedError } from "@timecoin/protocol/types/errors";
import { type ForkFound, namedIn } from "@timecoin/protocol/types/fork";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import { type Disk, isDiskFull, replaceDurably, systemDisk } from "./disk.ts";
import { releaseReserve } from "./disk-reserve.ts";

const MARKER_TYPE = STORED_FORMATS.halt;
const FILE = "halted.json";

const hex = (sizeBytes: number) => z.string().regex(new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`));
const whole = z.int().min(0);
const Named = z.object({ index: whole, publicKey: hex(32) });
const Side = z.object({
  round: whole,
  blockHash: hex(32),
  signers: z.array(hex(32)),
  /** The certificate in SSZ: anybody with the validator set can check it. */
  certificate: z.string().regex(/^[0-9a-f]*$/),
});
const Common = z.object({
  type: z.literal(MARKER_TYPE),
  at: z.string(),
  genesisHash: hex(32),
  height: whole,
  theirs: Side,
  meaning: z.string(),
});
const ForkSchema = Common.extend({
  kind: z.enum(["sameRound", "crossRound"]),
  culprits: z.array(Named),
  suspects: z.array(Named),
  ours: Side,
});
const DivergenceSchema = Common.extend({
  kind: z.literal("diverged"),
  stateRoot: hex(32),
  reason: z.string(),
});
const MarkerSchema = z.discriminatedUnion("kind", [ForkSchema, DivergenceSchema]);

export type ForkMarker = z.output<typeof ForkSchema>;
export type HaltMarker = z.output<typeof MarkerSchema>;

const MEANING = {
  sameRound:
    "More than f validators broke the protocol. Each culprit signed both blocks in one round, which is proof against it.",
  crossRound:
    "More than f validators broke the protocol. The two blocks were certified in different rounds: each suspect signed both and is to be asked for the prevotes that let it change its lock.",
  diverged:
    "Where the other nodes go on, this one's state is wrong: check its version, its disk and its memory. `timed halt clear` then sets its chain aside, and the next start fetches it anew. Where all stop at this block, more than f validators broke the protocol, or all run a version that is wrong.",
} as const;

export const haltMarkerPath = (dataDir: string): string => join(dataDir, FILE);

interface MarkerContext {
  readonly genesisHash: Uint8Array;
  readonly nowMs: UnixMs;
}

/** The marker for a fork. */
export function haltMarkerOf(found: ForkFound, { genesisHash, nowMs }: MarkerContext): ForkMarker {
  const { height, conflict, validators } = found;
  const named = namedIn(conflict).map((index) => ({ index, publicKey: keyAt(validators, index) }));
  const { kind } = conflict;
  return {
    type: MARKER_TYPE,
    at: new Date(nowMs).toISOString(),
    genesisHash: toHex(genesisHash),
    height,
    kind,
    culprits: kind === "sameRound" ? named : [],
    suspects: kind === "crossRound" ? named : [],
    ours: sideOf(found.ours, validators),
    theirs: sideOf(found.theirs, validators),
    meaning: MEANING[kind],
  };
}

/** The marker for a certified block that the ledger rejects. */
export function divergenceMarkerOf(
  { certified, reason, validators }: Divergence,
  { genesisHash, nowMs }: MarkerContext,
): HaltMarker {
  const { height, stateRoot } = certified.block.header;
  return {
    type: MARKER_TYPE,
    at: new Date(nowMs).toISOString(),
    genesisHash: toHex(genesisHash),
    height,
    kind: "diverged",
    stateRoot: toHex(stateRoot),
    reason,
    theirs: sideOf(certified.certificate, validators),
    meaning: MEANING.diverged,
  };
}

const keyAt = (validators: ValidatorSet, index: number): string =>
  toHex(validators[index]?.publicKey ?? new Uint8Array(32));

function sideOf(certificate: Certificate, validators: ValidatorSet): z.output<typeof Side> {
  const { round, blockHash, signers } = certificate;
  return {
    round,
    blockHash: toHex(blockHash),
    signers: signers.flatMap((signed, index) => (signed ? [keyAt(validators, index)] : [])),
    certificate: toHex(encodeCertificate(certificate)),
  };
}

/** Writes the marker, durably. A second one replaces the first. @throws the disk's error. */
export function writeHaltMarker(dataDir: string, marker: HaltMarker, disk = systemDisk): void {
  const text = `${JSON.stringify(marker, null, 2)}\n`;
  const write = (): void =>
    replaceDurably(disk, haltMarkerPath(dataDir), new TextEncoder().encode(text));
  try {
    write();
  } catch (error) {
    // Without the marker, the node would sign again once its disk has space.
    if (!isDiskFull(error) || releaseReserve(dataDir) === 0) throw error;
    write();
  }
}

/** "damaged" if the file cannot be parsed; the node still counts as halted. */
export function readHaltMarker(
  dataDir: string,
  disk: Disk = systemDisk,
): HaltMarker | "damaged" | undefined {
  const bytes = disk.read(haltMarkerPath(dataDir));
  if (bytes === undefined) return undefined;
  try {
    return MarkerSchema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return "damaged";
  }
}

/** @throws CodedError NODE_HALTED with the marker's summary, if there is a marker. */
export function refuseIfHalted(dataDir: string, disk: Disk = systemDisk): void {
  const marker = readHaltMarker(dataDir, disk);
  if (marker === undefined) return;
  const path = haltMarkerPath(dataDir);
  throw new CodedError("NODE_HALTED", `${path}: ${summaryOf(marker)}`, { details: { path } });
}

/** One line: the fork and the validators responsible, or the rejected block. */
export function summaryOf(marker: HaltMarker | "damaged"): string {
  if (marker === "damaged") return "a halt marker that cannot be read";
  const { height, theirs } = marker;
  if (marker.kind === "diverged")
    return `block ${theirs.blockHash} of height ${height} is certified, and the ledger here refuses it: ${marker.reason}`;
  const { ours, culprits, suspects } = marker;
  const keys = [...culprits, ...suspects].map(({ publicKey }) => publicKey).join(", ");
  return (
    `height ${height} has two certified blocks, ${ours.blockHash} (round ${ours.round}) here and ` +
    `${theirs.blockHash} (round ${theirs.round}); ${culprits.length > 0 ? "culprits" : "suspects"}: ${keys}`
  );
}

/** Renames the marker so that the node can start, and returns its new path. */
export function clearHaltMarker(dataDir: string, nowMs: UnixMs, disk: Disk = systemDisk): string {
  const path = haltMarkerPath(dataDir);
  const kept = `${path}.cleared-${new Date(nowMs).toISOString().replaceAll(":", "")}`;
  disk.rename(path, kept);
  disk.syncDirectory(dirname(path));
  return kept;
}
