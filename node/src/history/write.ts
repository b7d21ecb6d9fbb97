// One atomic write to the history's database. The records of addresses are derived from the encoded payments, so
// indexing and pruning name the same records.

import type { LevelDatabase } from "../adapters/level-store/reads.ts";
import { RecordBatch } from "../adapters/level-store/record-batch.ts";
import { seal } from "../adapters/level-store/records.ts";
import { addressRecord, forEachAddress, type Group, KEYS } from "./records.ts";

export interface Write {
  /** Each comes and goes with the records of its addresses. Added groups are those of whole blocks. */
  readonly groups: readonly Group[];
  readonly action: "add" | "delete";
  /** The other records, in order. One without a payload is deleted. */
  readonly records: readonly (readonly [key: Uint8Array, payload?: Uint8Array])[];
}

/** The ascending positions of each address, by its name. */
function positionsByAddress(groups: readonly Group[]): Map<string, number[]> {
  const found = new Map<string, number[]>();
  const add = (name: string, position: number): void => {
    const positions = found.get(name);
    if (positions === undefined) found.set(name, [position]);
    else if (positions.at(-1) !== position) positions.push(position);
  };
  for (const group of groups) forEachAddress(group, add);
  return found;
}

/** Returns the names of the addresses in its groups. */
export async function applyWrite(db: LevelDatabase, write: Write): Promise<ReadonlySet<string>> {
  const batch = new RecordBatch(db);
  const set = (key: Uint8Array, payload?: Uint8Array): void =>
    payload === undefined ? batch.del(key) : batch.put(key, seal(key, payload));
  const isAdded = write.action === "add";
  const names = new Set<string>();
  for (const [height, groups] of Map.groupBy(write.groups, (group) => group.height)) {
    for (const { position, payload } of groups)
      set(KEYS.group(height, position), isAdded ? payload : undefined);
    for (const [name, positions] of positionsByAddress(groups)) {
      const { key, value } = addressRecord(name, height, positions);
      if (isAdded) batch.put(key, value);
      else batch.del(key);
      names.add(name);
    }
  }
  for (const [key, payload] of write.records) set(key, payload);
  await batch.write({ sync: false });
  return names;
}
