// The unspent outputs of one snapshot, in a file without a name. It ends with the process, and needs no cleanup. Each
// record is the key and the value of the database, so it keeps its checksum.

import { type FileHandle, open, unlink } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { OUTPUT_RECORD_BYTES } from "@timecoin/protocol/types/limits";
import { diskSpaceAt } from "../disk-reserve.ts";
import { OUTPUT } from "./fixed-records.ts";
import { CRC_BYTES, unseal } from "./records.ts";

const KEY_BYTES = OUTPUT.key.length;
const RECORD_BYTES = OUTPUT.bytes.length + CRC_BYTES;
/** Records that are read and checked at once. */
const SLICE_RECORDS = 1_000;

export class SnapshotFile {
  readonly #file: FileHandle;
  #count = 0;

  private constructor(file: FileHandle) {
    this.#file = file;
  }

  /** @throws CodedError STORE_DISK_FULL if `outputs` records would take more than half of the free space. */
  static async create(directory: string, outputs: number): Promise<SnapshotFile> {
    const [sizeBytes, { freeBytes }] = [outputs * RECORD_BYTES, diskSpaceAt(directory)];
    if (sizeBytes > freeBytes / 2)
      throw new CodedError(
        "STORE_DISK_FULL",
        `no snapshot is made: it takes ${sizeBytes} bytes, and only ${freeBytes} are free`,
      );
    const path = join(directory, "snapshot.tmp");
    const file = await open(path, "w+");
    try {
      await unlink(path);
    } catch (error) {
      await file.close();
      throw error;
    }
    return new SnapshotFile(file);
  }

  /** One call at a time. */
  async append(records: readonly (readonly [Uint8Array, Uint8Array])[]): Promise<void> {
    await this.#file.appendFile(Buffer.concat(records.flat()));
    this.#count += records.length;
  }

  /** At most `count` outputs from position `first` on, as the records of a chunk. @throws if one is unreadable. */
  async read(first: number, count: number): Promise<Uint8Array> {
    const outputs = Math.min(count, this.#count - first);
    const chunk = new Uint8Array(outputs * OUTPUT_RECORD_BYTES);
    for (let start = 0; start < outputs; start += SLICE_RECORDS) {
      const slice = new Uint8Array(Math.min(SLICE_RECORDS, outputs - start) * RECORD_BYTES);
      await this.#file.read(slice, 0, slice.length, (first + start) * RECORD_BYTES);
      for (let at = 0; at * RECORD_BYTES < slice.length; at++) {
        const record = slice.subarray(at * RECORD_BYTES, (at + 1) * RECORD_BYTES);
        const [key, to] = [record.subarray(0, KEY_BYTES), (start + at) * OUTPUT_RECORD_BYTES];
        // The key's outpoint and the payload are the record, byte for byte.
        chunk.set(key.subarray(1), to);
        chunk.set(unseal(key, record.subarray(KEY_BYTES)), to + KEY_BYTES - 1);
      }
    }
    return chunk;
  }

  /** A read in progress fails at its next slice. */
  close(): Promise<void> {
    return this.#file.close();
  }
}
