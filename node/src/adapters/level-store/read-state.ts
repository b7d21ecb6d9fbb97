// Reads the coins and the markers of a closed database. The same state always gives the same order.

import type { InheritedMarker } from "@timecoin/protocol/ledger/inherited-markers";
import { findMarker, lastingMarkersFrom } from "@timecoin/protocol/ledger/markers";
import type { OutPoint, TxOutput, UnixMs } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { eachBatch } from "./audit.ts";
import { openDatabase, readRecord } from "./reads.ts";
import {
  isMarkerKey,
  KEYS,
  MARKER_RANGE,
  outPointOfKey,
  UTXO_RANGE,
  UtxoRecord,
  unseal,
} from "./records.ts";

export async function eachCoin(directory: string, take: (coin: TxOutput) => void): Promise<void> {
  await using db = await openDatabase(directory);
  await eachBatch(db, UTXO_RANGE, (records) => {
    for (const [key, value] of records)
      if (!isMarkerKey(key)) take(UtxoRecord.deserialize(unseal(key, value)));
  });
}

/** Those that have not ended at `timeMs`, the earliest end first. Returns their number. */
export async function eachNamedMarker(
  directory: string,
  timeMs: UnixMs,
  take: (marker: InheritedMarker) => void,
): Promise<number> {
  await using db = await openDatabase(directory);
  const utxo = (outPoint: OutPoint): Utxo | undefined => {
    const record = readRecord(db, KEYS.utxo(outPoint), UtxoRecord);
    return record && { outPoint, ...record };
  };
  let count = 0;
  await eachBatch(db, MARKER_RANGE, (records) => {
    for (const [key] of records)
      for (const at of lastingMarkersFrom({ utxo }, outPointOfKey(key), timeMs)) {
        const named = findMarker({ utxo }, at)?.named;
        if (named === undefined) continue;
        take({ at, named });
        count++;
      }
  });
  return count;
}
