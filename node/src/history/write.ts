// One atomic write to the history's database. The records of addresses, references and named payments are derived from
// the encoded payments, so indexing and pruning name the same records.

import type { Height } from "@timecoin/protocol/types/chain";
import { type LevelDatabase, readPayload } from "../adapters/level-store/reads.ts";
import { RecordBatch } from "../adapters/level-store/record-batch.ts";
import { seal } from "../adapters/level-store/records.ts";
import { addressName } from "./api.ts";
import {
  addressRecord,
  decodeChainPosition,
  encodeChainPosition,
  encodePositions,
  forEachAddress,
  forEachWithExtras,
  type Group,
  KEYS,
  referencedOutputsOf,
} from "./records.ts";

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

type Records = (readonly [key: Uint8Array, payload: Uint8Array])[];

/** The records by which the payments of one block are found by their references, and by their names. */
function recordsOfExtras(
  height: Height,
  groups: readonly Group[],
): Record<"references" | "named", Records> {
  const named: Records = [];
  const references = new Map<string, { key: Uint8Array; positions: number[] }>();
  for (const group of groups)
    forEachWithExtras(group, (entry, position) => {
      const name = entry.extras?.named;
      if (name) named.push([KEYS.named(name.key), encodeChainPosition({ height, position })]);
      for (const { address, reference } of referencedOutputsOf(entry)) {
        const key = KEYS.reference(reference, address, height);
        const positions = references.get(addressName(key))?.positions;
        if (positions === undefined)
          references.set(addressName(key), { key, positions: [position] });
        else if (positions.at(-1) !== position) positions.push(position);
      }
    });
  return {
    named,
    references: Array.from(references.values(), (one) => [one.key, encodePositions(one.positions)]),
  };
}

/** After its marker has ended, a payment id can be paid again. The record then names the later payment. */
function isNamedAt(db: LevelDatabase, key: Uint8Array, height: Height): boolean {
  const payload = readPayload(db, key);
  return payload !== undefined && decodeChainPosition(payload).height === height;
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
    const { references, named } = recordsOfExtras(height, groups);
    for (const [key, payload] of references) set(key, isAdded ? payload : undefined);
    for (const [key, payload] of named)
      if (isAdded) set(key, payload);
      else if (isNamedAt(db, key, height)) set(key);
  }
  for (const [key, payload] of write.records) set(key, payload);
  await batch.write({ sync: false });
  return names;
}
