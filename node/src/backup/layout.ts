// The names and the two JSON objects of a backup in a bucket (docs/reference/bucket-backups.md#the-format).

import { createHash, randomBytes } from "node:crypto";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { BACKUP_ID, type Backup, MAX_NOTE_BYTES } from "@timecoin/sdk/node/backup";
import * as z from "zod";
import { About } from "../daemon/backup/chain-stream.ts";

export const GENESIS = "genesis.json";
export const MANIFEST = "manifest.json";
export const VERIFIED = "verified.json";
export const PROOF = "proof.gz";

/** Of the chain in one part, before compression. */
export const PART_BYTES = 4 * 1024 * 1024;
/** gzip makes random bytes slightly larger. */
export const MAX_PART_BYTES = PART_BYTES + 64 * 1024;
/** A note, if JSON escapes each of its bytes, and the rest. */
export const MAX_MANIFEST_BYTES = 8 * MAX_NOTE_BYTES;

export const partName = (index: number): string => `part-${String(index).padStart(8, "0")}.gz`;
export const isPartName = (name: string): boolean => /^part-\d{8}\.gz$/.test(name);
export const isOwnName = (name: string): boolean =>
  isPartName(name) || [GENESIS, MANIFEST, PROOF, VERIFIED].includes(name);

export const Manifest = About.extend({
  id: z.string().regex(BACKUP_ID),
  createdAt: z.iso.datetime(),
  /** The size and hash are those of all parts, one after the other. */
  parts: z.object({
    count: z.int().min(1),
    sizeBytes: z.int().min(1),
    sha256: z.string().length(64),
  }),
  note: z.string().max(MAX_NOTE_BYTES).optional(),
  /** Absent up to format 3, whose parts have all blocks from `firstHeight` on. Since then, the log has those blocks. */
  proofSha256: z.string().length(64).optional(),
  /** The size of the ranges with those blocks. */
  rangeBytes: z.int().min(0).optional(),
  /** Set if earlier backups began lower, and nobody has given those blocks up: the lowest `firstHeight`. */
  lostFrom: z.int().min(1).optional(),
  /** The names of ranges that could not be read. The next backup checks them again. */
  suspects: z.array(z.string()).optional(),
});
export type Manifest = z.infer<typeof Manifest>;

export const Mark = z.object({ manifestSha256: z.string(), verifiedAt: z.iso.datetime() });

export const sha256Of = (bytes: Uint8Array): string =>
  createHash("sha256").update(bytes).digest("hex");

/** The lowest block in the backup's own parts. */
export const baseOf = ({ proofSha256, firstHeight, height }: Manifest): number =>
  proofSha256 === undefined ? firstHeight : height;

export const jsonBytes = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);

/** Ids sort by the chain's own time, so no machine's clock decides which backup is the newest. */
export const idPrefixOf = ({ blockTime, height }: Pick<About, "blockTime" | "height">): string =>
  `${blockTime.replace(/[:-]|\.\d+/g, "")}-${String(height).padStart(12, "0")}-`;

export function newId(about: About, series: string | undefined, nowMs: number): string {
  const unique = nowMs.toString(16).padStart(11, "0") + randomBytes(5).toString("hex").slice(1);
  return `${idPrefixOf(about)}${unique}${series === undefined ? "" : `-${series}`}`;
}

/** A block's time as precise as an id has it. */
export const toTheSecond = (time: string): string => time.replace(/\.\d+/, ".000");

export type IdFacts = Pick<Backup, "id" | "series" | "height" | "blockTime">;

/** Undefined for any other name. */
export function parseId(id: string): IdFacts | undefined {
  const [, time = "", height = "", series] = BACKUP_ID.exec(id) ?? [];
  const blockTime = time.replace(/^(.{4})(..)(..)T(..)(..)(..)Z$/, "$1-$2-$3T$4:$5:$6.000Z");
  if (!z.iso.datetime().safeParse(blockTime).success || Number(height) === 0) return undefined;
  return { id, ...(series === undefined ? {} : { series }), height: Number(height), blockTime };
}

export function backupOf(manifest: Manifest): Backup {
  const { id, genesisHash, firstHeight, height, blockHash, blockTime, createdAt } = manifest;
  const series = parseId(id)?.series;
  return {
    id,
    ...(series === undefined ? {} : { series }),
    genesisHash,
    firstHeight,
    height,
    blockHash,
    blockTime,
    createdAt,
    sizeBytes: manifest.parts.sizeBytes + (manifest.rangeBytes ?? 0),
    signer: nodeIdOf(fromHex(manifest.nodeKey, 32)),
  };
}
