// The write-ahead log, in one file. append() only buffers; sync() writes the buffer with one write
// and one fdatasync. reset() takes effect at the next sync(): the new height's records follow a
// mark in the same file, because a file per height is many times slower
// (docs/design/signing.md#disk-writes). Once the file is large, a new one atomically replaces it,
// so the path always holds a complete log.
//
// A log that is damaged before its end is moved to <path>.damaged, and a new one is started. The
// driver then finds that the log does not reach the last signature, and signs only above it
// (docs/design/signing.md#checks).
//
// After a failed write or sync the disk's state is unknown, so every later call fails the same way
// until the log is reopened. The log has no size limit of its own; the driver bounds each height.

import { dirname } from "node:path";
import { concatBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, reasonOf } from "@timecoin/protocol/types/errors";
import type { Wal } from "../ports.ts";
import { type Disk, type FileNumber, isDiskFull, systemDisk } from "./disk.ts";
import {
  decodeWal,
  heightMark,
  newWalBuffer,
  sizeOfWalRecord,
  WAL_HEADER_BYTES,
  type WalBuffer,
  writeWalHeader,
  writeWalRecord,
} from "./wal-format.ts";

export interface FileWalOptions {
  readonly path: string;
  /** 32 bytes; a log of another genesis is moved aside, since it proves nothing here. */
  readonly genesisHash: Uint8Array;
  readonly disk?: Disk;
}

/** A buffer that has grown beyond this is released. */
const MAX_KEPT_BYTES = 64 * 1024;
/** Once the file is larger than this, the next height starts a new one. */
const MAX_PAST_BYTES = 1024 * 1024;
/** The initial buffer size, which usually suffices between two syncs. */
const BUFFER_BYTES = 4 * 1024;

export interface FileWalLog extends Wal {
  /** WAL_CORRUPT with the offset, if opening set a damaged log aside. */
  readonly damage: CodedError | undefined;
}

/**
 * Opens the log, or starts one at height 0. A torn tail is truncated durably; a damaged log is set
 * aside.
 * @throws CodedError WAL_VERSION, WAL_DISK_FULL, WAL_IO; WAL_CORRUPT only from a later replay().
 */
export function openFileWal(options: FileWalOptions): FileWalLog {
  return new FileWal(options);
}

class FileWal implements FileWalLog {
  readonly #path: string;
  readonly #genesisHash: Uint8Array;
  readonly #disk: Disk;
  #height: Height = 0;
  /** Undefined until the first sync() of a new log or height. */
  #file: FileNumber | undefined;
  /** The durable length of the file. */
  #durableBytes = 0;
  /** Reused buffer: space for a header, then the records that the next sync() writes. */
  #buffer = newWalBuffer(BUFFER_BYTES);
  #endBytes = WAL_HEADER_BYTES;
  #failure: CodedError | undefined;
  #closed = false;
  #damage: CodedError | undefined;

  constructor(options: FileWalOptions) {
    this.#path = options.path;
    this.#genesisHash = options.genesisHash;
    this.#disk = options.disk ?? systemDisk;
    this.#guard("open", () => this.#open());
  }

  get height(): Height {
    return this.#height;
  }

  get damage(): CodedError | undefined {
    return this.#damage;
  }

  append(record: Uint8Array): void {
    this.#assertUsable();
    this.#collect(record, false);
  }

  sync(): void {
    this.#assertUsable();
    const file = this.#file;
    if (file !== undefined && this.#endBytes === WAL_HEADER_BYTES) return;
    this.#guard("write", () => {
      if (file === undefined) this.#replaceFile();
      else this.#extendFile(file);
    });
    this.#drop();
  }

  replay(height: Height): readonly Uint8Array[] {
    this.#assertUsable();
    if (height !== this.#height) return [];
    return this.#guard("read", () => {
      const contents = decodeWal(this.#wholeLog());
      if (!contents.ok) throw this.#error(contents.code, contents.reason);
      return contents.value.records;
    });
  }

  reset(height: Height): void {
    this.#assertUsable();
    this.#drop();
    this.#height = height;
    if (this.#durableBytes > MAX_PAST_BYTES) this.#guard("close", () => this.#closeFile());
    if (this.#file !== undefined) this.#collect(heightMark(height), true);
  }

  /** Does not sync: what was not synced was not promised. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#closeFile();
  }

  #open(): void {
    const bytes = this.#disk.read(this.#path);
    if (bytes === undefined) return;
    const contents = decodeWal(bytes);
    if (!contents.ok) {
      const error = this.#error(contents.code, contents.reason);
      if (contents.code !== "WAL_CORRUPT") throw error;
      this.#damage = error;
      return this.#setAside("damaged");
    }
    const { header, endBytes } = contents.value;
    if (!equalBytes(header.genesisHash, this.#genesisHash)) {
      return this.#setAside(toHex(header.genesisHash.subarray(0, 4)));
    }
    this.#height = header.height;
    this.#file = this.#disk.open(this.#path);
    if (endBytes < bytes.length) {
      this.#disk.truncate(this.#file, endBytes);
    }
    // Sync even if nothing was truncated: the last run may have died between a write and its sync.
    this.#disk.sync(this.#file);
    this.#durableBytes = endBytes;
  }

  #setAside(suffix: string): void {
    this.#disk.rename(this.#path, `${this.#path}.${suffix}`);
    this.#disk.syncDirectory(dirname(this.#path));
  }

  #replaceFile(): void {
    const temporary = `${this.#path}.new`;
    const bytes = this.#buffer.bytes.subarray(0, this.#endBytes);
    this.#writeHeader();
    const file = this.#disk.create(temporary);
    this.#file = file;
    this.#disk.write(file, bytes, 0);
    this.#disk.sync(file);
    this.#disk.rename(temporary, this.#path);
    this.#disk.syncDirectory(dirname(this.#path));
    this.#durableBytes = bytes.length;
  }

  #extendFile(file: FileNumber): void {
    const bytes = this.#buffer.bytes.subarray(WAL_HEADER_BYTES, this.#endBytes);
    this.#disk.write(file, bytes, this.#durableBytes);
    this.#disk.sync(file);
    this.#durableBytes += bytes.length;
  }

  #collect(payload: Uint8Array, isMark: boolean): void {
    const endBytes = this.#endBytes + sizeOfWalRecord(payload);
    if (endBytes > this.#buffer.bytes.length) this.#buffer = largerBuffer(this.#buffer, endBytes);
    // The durable length cannot change before this record is written, except by reset().
    const written = { payload, durableBytes: this.#durableBytes, isMark };
    this.#endBytes = writeWalRecord(this.#buffer, this.#endBytes, written);
  }

  /** What the file would hold after the next sync(). A copy, because the buffer is reused. */
  #wholeLog(): Uint8Array {
    const collected = this.#buffer.bytes.subarray(0, this.#endBytes);
    if (this.#file === undefined) {
      this.#writeHeader();
      return collected.slice();
    }
    const bytes = this.#disk.read(this.#path);
    invariant(bytes !== undefined, "an open write-ahead log has its file");
    const durable = bytes.subarray(0, this.#durableBytes);
    if (this.#endBytes === WAL_HEADER_BYTES) return durable;
    return concatBytes(durable, collected.subarray(WAL_HEADER_BYTES));
  }

  #writeHeader(): void {
    writeWalHeader(this.#buffer, { genesisHash: this.#genesisHash, height: this.#height });
  }

  #drop(): void {
    this.#endBytes = WAL_HEADER_BYTES;
    if (this.#buffer.bytes.length > MAX_KEPT_BYTES) this.#buffer = newWalBuffer(BUFFER_BYTES);
  }

  #closeFile(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#durableBytes = 0;
    if (file !== undefined) this.#disk.close(file);
  }

  #guard<T>(what: string, action: () => T): T {
    try {
      return action();
    } catch (cause) {
      this.#failure = cause instanceof CodedError ? cause : this.#ioError(what, cause);
      throw this.#failure;
    }
  }

  #ioError(what: string, cause: unknown): CodedError {
    const code = isDiskFull(cause) ? "WAL_DISK_FULL" : "WAL_IO";
    return this.#error(code, `cannot ${what}: ${reasonOf(cause)}`, cause);
  }

  #error(code: CodedError["code"], reason: string, cause?: unknown): CodedError {
    return new CodedError(code, `write-ahead log ${this.#path}: ${reason}`, {
      cause,
      details: { path: this.#path },
    });
  }

  #assertUsable(): void {
    invariant(!this.#closed, "the write-ahead log is closed");
    if (this.#failure !== undefined) throw this.#failure;
  }
}

function largerBuffer({ bytes }: WalBuffer, sizeBytes: number): WalBuffer {
  const larger = newWalBuffer(2 * sizeBytes);
  larger.bytes.set(bytes);
  return larger;
}
