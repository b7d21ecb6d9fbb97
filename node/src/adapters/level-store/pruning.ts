// Prunes the oldest blocks in small batches, in two stages. A block first loses its transactions and its index
// entries. Its header and certificate go later, once evidence and light clients no longer need them.

import { blockHashOf, idsOf } from "@timecoin/protocol/crypto/ids";
import type { Height } from "@timecoin/protocol/types/chain";
import { decodeBlockRecord } from "./block-records.ts";
import { type LevelDatabase, readPayload, unlessDamaged } from "./reads.ts";
import { KEYS } from "./records.ts";
import { Batch, putBase } from "./writes.ts";

/** The lowest heights that a database keeps. */
export interface Bases {
  /** Of whole blocks. */
  readonly base: Height;
  /** Of headers and certificates. At most `base`. */
  readonly headerBase: Height;
}

/** Per batch, so that pruning does not delay the next commit. */
export const MAX_BLOCKS = 32;
const MAX_TXS = 500;
/** Deleting a header reads nothing. */
const MAX_HEADERS = 256;

export const isBelow = (kept: Bases, wanted: Bases): boolean =>
  kept.base < wanted.base || kept.headerBase < wanted.headerBase;

/** One batch that moves the bases from `kept` towards `wanted`, and the bases after it. */
export function dropLowest(
  db: LevelDatabase,
  kept: Bases,
  wanted: Bases,
  scale = 1,
): { readonly bases: Bases; readonly batch: Batch } {
  const batch = new Batch(db);
  let { base, headerBase } = kept;
  const top = Math.min(wanted.base, kept.base + scale * MAX_BLOCKS);
  for (let txs = 0; base < top && txs < scale * MAX_TXS; base++)
    txs += dropBody(db, batch, base, base >= wanted.headerBase);
  const end = Math.min(wanted.headerBase, base, headerBase + scale * MAX_HEADERS);
  for (; headerBase < end; headerBase++) batch.del(KEYS.block(headerBase));
  batch.add(putBase(base));
  return { bases: { base, headerBase }, batch };
}

/** Returns the number of the block's transactions. */
function dropBody(db: LevelDatabase, batch: Batch, height: Height, keepsHeader: boolean): number {
  const record = unlessDamaged(db, () => {
    const payload = readPayload(db, KEYS.block(height));
    return payload && decodeBlockRecord(payload);
  });
  // A hole: its index entries stay, and point below the base.
  if (record === undefined) return 0;
  const { header, transactions } = record.block;
  batch.del(KEYS.hash(blockHashOf(header)));
  for (const tx of transactions) batch.del(KEYS.tx(idsOf(tx).txid));
  if (keepsHeader && transactions.length > 0)
    batch.putBlockRecord({ ...record, block: { ...record.block, transactions: [] } });
  return transactions.length;
}

/** The first record of a block shows it, so no record stores it. */
export async function readHeaderBase(db: LevelDatabase, base: Height): Promise<Height> {
  if (base === 1) return base;
  // Without it, only the headers of pruned blocks are lost.
  const [key] = await db
    .keys({ gte: KEYS.block(1), lt: KEYS.block(base), limit: 1 })
    .all()
    .catch(() => []);
  return key?.length === KEYS.block(1).length ? Number(Buffer.from(key).readBigUInt64BE(1)) : base;
}
