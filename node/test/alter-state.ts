// Damages the chain database of a stopped node. An altered state has a matching checksum, as a restored copy, faulty
// memory or another version of the rules would leave it.

import { ClassicLevel } from "classic-level";
import {
  HeadRecord,
  KEYS,
  seal,
  unseal,
  VersionRecord,
} from "../src/adapters/level-store/records.ts";

const ENCODINGS = { keyEncoding: "view", valueEncoding: "view" } as const;

/** Overwrites a block's record, as a bad sector would. */
export async function destroyBlock(directory: string, height: number): Promise<void> {
  const database = new ClassicLevel<Uint8Array, Uint8Array>(directory, ENCODINGS);
  await database.put(KEYS.block(height), new Uint8Array(64), { sync: true });
  await database.close();
}

/** One satoshi more in the fee pot than the blocks have put there. */
export async function alterState(directory: string): Promise<void> {
  const database = new ClassicLevel<Uint8Array, Uint8Array>(directory, ENCODINGS);
  const stored = await database.get(KEYS.head);
  if (stored === undefined) throw new Error("the store has a head");
  const head = HeadRecord.deserialize(unseal(KEYS.head, stored));
  const altered = HeadRecord.serialize({ ...head, feePot: head.feePot + 1n });
  await database.put(KEYS.head, seal(KEYS.head, altered), { sync: true });
  await database.close();
}

/** Changes the format version that the database states, and nothing else. */
export async function shiftFormat(directory: string, by: number): Promise<void> {
  const database = new ClassicLevel<Uint8Array, Uint8Array>(directory, ENCODINGS);
  const stored = await database.get(KEYS.version);
  if (stored === undefined) throw new Error("the store has a version");
  const { version } = VersionRecord.deserialize(unseal(KEYS.version, stored));
  const shifted = VersionRecord.serialize({ version: version + by });
  await database.put(KEYS.version, seal(KEYS.version, shifted), { sync: true });
  await database.close();
}
