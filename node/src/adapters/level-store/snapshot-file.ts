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

type OutputRecord = readonly [key: Uint8Array, value: Uint8Array];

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
  async append(records: readonly OutputRecord[]): Promise<void> {
    await this.#file.appendFile(Buffer.concat(records.flat()));
    this.#count += records.length;
  }

  /** Reads the records from position `first` on, as an iterator of the database does. */
  from(first: number): { nextv(count: number): Promise<OutputRecord[]> } {
    let next = first;
    const nextv = async (most: number): Promise<OutputRecord[]> => {
      const count = Math.min(most, this.#count - next);
      const bytes = new Uint8Array(count * RECORD_BYTES);
      await this.#file.read(bytes, 0, bytes.length, next * RECORD_BYTES);
      next += count;
      return Array.from({ length: count }, (_, at) => {
        const record = bytes.subarray(at * RECORD_BYTES, (at + 1) * RECORD_BYTES);
        return [record.subarray(0, KEY_BYTES), record.subarray(KEY_BYTES)];
      });
    };
    return { nextv };
  }

  /** At most `count` outputs from position `first` on, as the records of a chunk. @throws if one is unreadable. */
  async chunk(first: number, count: number): Promise<Uint8Array> {
    const outputs = Math.min(count, this.#count - first);
    const [chunk, records] = [new Uint8Array(outputs * OUTPUT_RECORD_BYTES), this.from(first)];
    for (let at = 0; at < outputs;) {
      for (const [key, value] of await records.nextv(Math.min(SLICE_RECORDS, outputs - at))) {
        // The key's outpoint and the payload are the record, byte for byte.
        chunk.set(key.subarray(1), at * OUTPUT_RECORD_BYTES);
        chunk.set(unseal(key, value), at * OUTPUT_RECORD_BYTES + KEY_BYTES - 1);
        at++;
      }
    }
    return chunk;
  }

  /** A read in progress fails at its next slice. */
  close(): Promise<void> {
    return this.#file.close();
  }
}
