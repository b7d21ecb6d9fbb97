// Wipes or damages a node's data (docs/design/experiments.md#disks). The running node only writes
// an order file into its data directory. If it is killed while the fault is active, its next start
// carries out the order before opening any file. Only a running node can cancel the order: when the
// fault ends, or on a clean shutdown.

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import * as z from "zod";
import { replaceDurably, systemDisk } from "../adapters/disk.ts";
import { openDatabase, readRecord } from "../adapters/level-store/reads.ts";
import { HeadRecord, KEYS } from "../adapters/level-store/records.ts";
import { readSignState, writeSignState } from "../adapters/signer/sign-state-file.ts";
import { WAL_HEADER_BYTES } from "../adapters/wal-format.ts";

/** Paths in a node's data directory. */
export interface DataFiles {
  readonly order: string;
  readonly chain: string;
  readonly wal: string;
  readonly signState: string;
}

const Order = z.object({ action: z.enum(["Wipe", "Damage"]), endsAtMs: z.number() });
type Order = z.output<typeof Order>;

/** Writes the order, or cancels it if `order` is undefined. */
export function orderHarm(files: DataFiles, order: Order | undefined): void {
  if (order === undefined) rmSync(files.order, { force: true });
  else replaceDurably(systemDisk, files.order, Buffer.from(JSON.stringify(order)));
}

/** Carries out the order once, unless it has expired. The caller holds the data directory lock. */
export async function harmDisk(
  files: DataFiles,
  nowMs: number,
): Promise<Order["action"] | undefined> {
  const text = readFileSync(files.order, "utf8");
  rmSync(files.order);
  const { action, endsAtMs } = Order.parse(JSON.parse(text));
  const state = readSignState(files.signState, systemDisk);
  // A validator that has not signed since its last wipe may still lack blocks that only the
  // set-aside copy has.
  if (nowMs > endsAtMs || state?.last === "unknown") return undefined;
  if (action === "Damage") {
    await damageBlock(files.chain);
    damageLog(files.wal);
    return action;
  }
  setAside(files.chain);
  setAside(files.wal);
  // Rewritten last, and never removed: a start with `--init` would treat a missing state as a new
  // key.
  if (state !== undefined) {
    // A node without blocks may consider its key new, so the floor must protect it.
    const minHeight = Math.max(state.minHeight, state.last === "none" ? 0 : state.last.height);
    writeSignState(files.signState, { ...state, minHeight, last: "unknown" }, systemDisk);
  }
  return action;
}

function setAside(path: string): void {
  if (!existsSync(path)) return;
  rmSync(`${path}.wiped`, { recursive: true, force: true });
  renameSync(path, `${path}.wiped`);
}

/**
 * Damages the block below the newest. A node can repair that, whereas damaged state would prevent
 * every start.
 */
async function damageBlock(directory: string): Promise<void> {
  const db = await openDatabase(directory);
  try {
    const key = KEYS.block(Math.max(0, (readRecord(db, KEYS.head, HeadRecord)?.height ?? 0) - 1));
    const value = db.getSync(key);
    if (value !== undefined) await db.put(key, flipped(value, value.length >> 1), { sync: true });
  } finally {
    await db.close();
  }
}

function damageLog(path: string): void {
  if (existsSync(path)) writeFileSync(path, flipped(readFileSync(path), WAL_HEADER_BYTES - 1));
}

const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, index) => (index === at ? byte ^ 0xff : byte));
