// The backups of one chain in a bucket, and the state of each. Everything in the bucket is untrusted:
// a name that is not ours is ignored, and every read has a size limit.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import { decodeText } from "@timecoin/protocol/types/user-text";
import type { ListedBackup } from "@timecoin/sdk/node/backup";
import type * as z from "zod";
import type { Bucket } from "../adapters/s3/bucket.ts";
import { isRefused } from "../adapters/s3/refusals.ts";
import { BACKUP_FORMATS, MAX_PAYLOAD_BYTES } from "../daemon/backup/chain-stream.ts";
import { type Reading, readingsOf } from "../daemon/genesis-file.ts";
import { type Cut, cutWith } from "./cuts.ts";
import {
  backupOf,
  GENESIS,
  type IdFacts,
  idPrefixOf,
  isOwnName,
  isPartName,
  MANIFEST,
  MAX_MANIFEST_BYTES,
  Manifest,
  Mark,
  PROOF,
  parseId,
  sha256Of,
  VERIFIED,
} from "./layout.ts";
import { putNew } from "./put-new.ts";

/** An hourly backup for ten years. */
const MAX_BACKUPS = 100_000;
const FORMATS = [...BACKUP_FORMATS, STORED_FORMATS.bucketBackupWithRanges];

/** What a listing shows of one backup. */
export interface Folder extends IdFacts {
  /** Those of its objects that are not parts. */
  readonly names: Set<string>;
  parts: number;
  partBytes: number;
}

const STATE_OF_CODE: Readonly<Partial<Record<string, ListedBackup["state"]>>> = {
  BACKUP_INCOMPLETE: "Incomplete",
  BACKUP_DAMAGED: "Damaged",
  BACKUP_FOREIGN: "Foreign",
  BACKUP_UNREADABLE: "Unreadable",
  FORMAT_VERSION: "Unsupported",
};

/** Whether the error concerns one backup, and not the bucket. */
export const isFaultOfBackup = (error: unknown): boolean =>
  error instanceof CodedError && error.code in STATE_OF_CODE;

/** Whether a restore may take it without being asked to. */
export const isCandidate = (folder: Folder, cuts: readonly Cut[]): boolean =>
  folder.names.has(VERIFIED) && cutWith(cuts, "given-up", folder) === undefined;

/** Every method throws what the bucket does. */
export class Repository {
  readonly bucket: Bucket;
  readonly genesisHash: string;
  /** `PREFIX/GENESISHASH/`. Nothing outside it is written or deleted. */
  readonly prefix: string;
  readonly #root: string;

  /** `root` is empty, or ends with a slash. */
  constructor(bucket: Bucket, root: string, genesisHash: string) {
    this.bucket = bucket;
    this.genesisHash = genesisHash;
    this.prefix = `${root}${genesisHash}/`;
    this.#root = root;
  }

  withSignal(signal: AbortSignal): Repository {
    return new Repository(this.bucket.withSignal(signal), this.#root, this.genesisHash);
  }

  keyOf(id: string, name: string): string {
    return `${this.prefix}${id}/${name}`;
  }

  /** The newest first. With `id`, only that one. */
  async folders(id?: string): Promise<Folder[]> {
    const folders = new Map<string, Folder>();
    for await (const page of this.bucket.list(
      id === undefined ? this.prefix : this.keyOf(id, ""),
    )) {
      for (const { key, sizeBytes } of page) {
        const [first = "", name = "", ...deeper] = key.slice(this.prefix.length).split("/");
        const known = folders.get(first);
        const facts = known ?? parseId(first);
        if (facts === undefined || deeper.length > 0 || !isOwnName(name)) continue;
        const folder = known ?? { ...facts, names: new Set<string>(), parts: 0, partBytes: 0 };
        folders.set(first, folder);
        if (isPartName(name)) {
          folder.parts += 1;
          folder.partBytes += sizeBytes;
        } else folder.names.add(name);
      }
      if (folders.size > MAX_BACKUPS) {
        const reason = `${this.bucket.nameOf(this.prefix)} has more than ${MAX_BACKUPS} backups`;
        throw new CodedError("BUCKET_MISCONFIGURED", reason);
      }
      // A store lists keys in order. An id begins with a digit, and the log can fill many pages.
      if ((page.at(-1)?.key ?? "") >= `${this.prefix}a`) break;
    }
    return [...folders.values()].toSorted((a, b) => (a.id < b.id ? 1 : -1));
  }

  /** A backup is Verified only while all of its objects are there. */
  async inspect(folder: Folder): Promise<ListedBackup> {
    try {
      const { manifest, isVerified } = await this.open(folder);
      return { ...backupOf(manifest), state: isVerified ? "Verified" : "Unverified" };
    } catch (error) {
      const state = error instanceof CodedError ? STATE_OF_CODE[error.code] : undefined;
      if (state === undefined) throw error;
      const { names: _, parts: __, partBytes: sizeBytes, ...facts } = folder;
      const { code, message } = error as CodedError;
      return { ...facts, sizeBytes, state, problem: { code, message } };
    }
  }

  /**
   * The backup with this id, or else the newest that was marked as verified and is not given up. If that one is
   * damaged, an older one is not chosen in its place: it would lose blocks unnoticed.
   * @throws CodedError BACKUP_NOT_FOUND, BACKUP_INCOMPLETE.
   */
  choose(folders: readonly Folder[], id: string | undefined, cuts: readonly Cut[] = []): Folder {
    const chosen = folders.find((each) =>
      id === undefined ? isCandidate(each, cuts) : each.id === id,
    );
    if (chosen !== undefined) return chosen;
    const where = this.bucket.nameOf(this.prefix);
    if (id !== undefined || folders.length === 0)
      throw new CodedError(
        "BACKUP_NOT_FOUND",
        `${where} has no backup${id === undefined ? "" : ` ${id}`}`,
      );
    if (folders.some(({ names }) => names.has(VERIFIED)))
      throw new CodedError("BACKUP_NOT_FOUND", `${where} has only backups that a restore gave up`);
    const reason = `${where} has no verified backup; the newest unfinished one is ${folders[0]?.id}`;
    throw new CodedError("BACKUP_INCOMPLETE", reason);
  }

  /**
   * The manifest, checked against the listing and the mark.
   * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNREADABLE, BACKUP_FOREIGN, FORMAT_VERSION.
   */
  async open({
    id,
    names,
    parts,
    partBytes,
  }: Folder): Promise<{ manifest: Manifest; isVerified: boolean }> {
    const bytes = await this.read(id, MANIFEST, MAX_MANIFEST_BYTES);
    const manifest = this.#manifestIn(id, bytes);
    if (!names.has(GENESIS)) throw this.#missing(id, GENESIS);
    if (manifest.proofSha256 !== undefined && !names.has(PROOF)) throw this.#missing(id, PROOF);
    const [found, wanted] = [`${parts} parts of ${partBytes} bytes`, manifest.parts];
    if (parts !== wanted.count || partBytes !== wanted.sizeBytes)
      throw new CodedError(
        parts < wanted.count ? "BACKUP_INCOMPLETE" : "BACKUP_DAMAGED",
        `${this.#nameOf(id, "")} has ${found}, but its manifest lists ${wanted.count} of ${wanted.sizeBytes}`,
      );
    if (!names.has(VERIFIED)) return { manifest, isVerified: false };
    const mark = this.#parsed(
      Mark,
      id,
      VERIFIED,
      await this.read(id, VERIFIED, MAX_MANIFEST_BYTES),
    );
    if (mark.manifestSha256 !== sha256Of(bytes))
      throw this.damaged(id, MANIFEST, "it has changed since the backup was verified");
    return { manifest, isVerified: true };
  }

  /** @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNREADABLE, BACKUP_FOREIGN. */
  async genesis(id: string): Promise<Reading & { readonly text: string }> {
    const text = decodeText(await this.read(id, GENESIS, MAX_PAYLOAD_BYTES));
    return { ...genesisWithHash(text, this.#nameOf(id, GENESIS), this.genesisHash), text };
  }

  /** @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNREADABLE. */
  async read(id: string, name: string, limit: number): Promise<Buffer> {
    const bytes = await this.bucket.get(this.keyOf(id, name), limit).catch((cause: unknown) => {
      throw isRefused(cause)
        ? new CodedError("BACKUP_UNREADABLE", cause.message, { cause })
        : cause;
    });
    if (bytes === undefined) throw this.#missing(id, name);
    return bytes;
  }

  async write(id: string, name: string, bytes: Buffer): Promise<void> {
    await putNew(this.bucket, this.keyOf(id, name), bytes);
  }

  damaged(id: string, name: string, reason: string): CodedError {
    return new CodedError("BACKUP_DAMAGED", `${this.#nameOf(id, name)}: ${reason}`);
  }

  #missing(id: string, name: string): CodedError {
    return new CodedError("BACKUP_INCOMPLETE", `${this.#nameOf(id, name)} is missing`);
  }

  #nameOf(id: string, name: string): string {
    return this.bucket.nameOf(this.keyOf(id, name));
  }

  #manifestIn(id: string, bytes: Buffer): Manifest {
    const [name, type] = [this.#nameOf(id, MANIFEST), typeInJson(bytes.toString())];
    refuseOtherVersion(name, FORMATS, type);
    const manifest = this.#parsed(Manifest, id, MANIFEST, bytes);
    if (!FORMATS.some((known) => known === type))
      throw this.damaged(id, MANIFEST, "its type is unknown");
    if (manifest.genesisHash !== this.genesisHash)
      throw new CodedError("BACKUP_FOREIGN", `${name} is of a chain with another genesis hash`);
    // The id decides which backup is the newest.
    if (manifest.id !== id || !id.startsWith(idPrefixOf(manifest)))
      throw this.damaged(id, MANIFEST, "it is the manifest of another backup");
    return manifest;
  }

  #parsed<T>(schema: z.ZodType<T>, id: string, name: string, bytes: Buffer): T {
    let value: unknown;
    try {
      value = JSON.parse(bytes.toString());
    } catch {
      throw this.damaged(id, name, "it is not JSON");
    }
    const parsed = schema.safeParse(value);
    if (parsed.success) return parsed.data;
    throw this.damaged(id, name, faultsOf(parsed.error));
  }
}

/**
 * The other hash is not reported, so that nobody copies it into the command unverified.
 * @throws CodedError BACKUP_FOREIGN, or BACKUP_DAMAGED if the text is no genesis.
 */
export function genesisWithHash(text: string, name: string, genesisHash: string): Reading {
  let readings: readonly Reading[];
  try {
    readings = readingsOf(text, name).all;
  } catch (cause) {
    if (!(cause instanceof CodedError)) throw cause;
    const isNewer = cause.message.includes("of another release");
    throw new CodedError(isNewer ? "FORMAT_VERSION" : "BACKUP_DAMAGED", cause.message, { cause });
  }
  const found = readings.find((each) => toHex(each.genesisHash) === genesisHash);
  if (found !== undefined) return found;
  throw new CodedError("BACKUP_FOREIGN", `${name} does not have the genesis hash ${genesisHash}`);
}
