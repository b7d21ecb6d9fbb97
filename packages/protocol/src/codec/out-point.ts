// An outpoint as a map key and as text for messages, and which outpoints are no coins.

import type { OutPoint } from "../types/chain.ts";
import { toHex } from "./hex.ts";

/** Outpoints from this index on hold the rows of markers (ledger/markers.ts). */
export const MARKER_INDEX = 2 ** 31;

/** Such a row is no coin: nobody can spend it, and its `address` is no owner. */
export const isMarkerRow = ({ index }: Pick<OutPoint, "index">): boolean => index >= MARKER_INDEX;

const pair = (bytes: Uint8Array, at: number): number =>
  (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);

/**
 * The outpoint's 36 bytes as 18 UTF-16 code units: not printable. Building and looking up this key takes less than half
 * the time of outPointText.
 */
export const outPointKey = ({ txid, index }: OutPoint): string =>
  String.fromCharCode(
    pair(txid, 0),
    pair(txid, 2),
    pair(txid, 4),
    pair(txid, 6),
    pair(txid, 8),
    pair(txid, 10),
    pair(txid, 12),
    pair(txid, 14),
    pair(txid, 16),
    pair(txid, 18),
    pair(txid, 20),
    pair(txid, 22),
    pair(txid, 24),
    pair(txid, 26),
    pair(txid, 28),
    pair(txid, 30),
    index & 0xffff,
    index >>> 16,
  );

export const outPointText = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;
