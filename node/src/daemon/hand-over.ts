// Keeps accepted transactions across a shutdown. A client does not resend an accepted transaction,
// and the mempool is in memory only. So a stopping node first waits for its pending transactions to
// become final. It saves the rest to a file for the next start, because all nodes may be stopping
// at once.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { replaceDurably, systemDisk } from "../adapters/disk.ts";
import type { Driver } from "../driver/driver.ts";
import type { Mempool } from "../mempool/mempool.ts";
import type { Clock, Log } from "../ports.ts";
import type { NodeApi } from "../rpc/node-api.ts";

/** Longer than gossip takes to spread a transaction. */
const HAND_OVER_MS = 3_000;

export interface HandOverOptions {
  readonly config: { readonly dataDir: string; readonly shutdownTimeoutMs: number };
  readonly mempool: Pick<Mempool, "entries" | "has" | "get">;
  readonly driver: Pick<Driver, "submit">;
  readonly api: Pick<NodeApi, "onCommit">;
  readonly clock: Pick<Clock, "startTimer">;
  readonly log: Pick<Log, "info" | "warn">;
}

/**
 * One transaction per line, as hex, parents first. The first line ends with a space and the format:
 * older nodes ignore what follows the hex, but would drop the whole file for a line without a
 * transaction.
 */
export const WAITING_FILE = "waiting-transactions";

export const formatOfWaiting = (text: string): unknown => /^\S* (\S+)/.exec(text)?.[1];

const fileOf = ({ config }: HandOverOptions): string => join(config.dataDir, WAITING_FILE);

/**
 * Call once clients can no longer submit. Transactions that peers gossip meanwhile are theirs to
 * keep.
 */
export async function handOver(options: HandOverOptions): Promise<void> {
  const { mempool, log } = options;
  const ids = Array.from(mempool.entries(), ({ id }) => id);
  if (ids.length === 0) return;
  await untilFinal(ids, options);
  const left = ids.flatMap((id) => mempool.get(id)?.tx ?? []);
  if (left.length === 0) return;
  const [first, ...rest] = left.map((tx) => toHex(encodeTransaction(tx)));
  const text = [`${first} ${STORED_FORMATS.waitingTransactions}`, ...rest, ""].join("\n");
  const path = fileOf(options);
  replaceDurably(systemDisk, path, Buffer.from(text));
  log.info({ transactions: left.length, path }, "not final yet: kept for the next start");
}

function untilFinal(ids: readonly HashHex[], options: HandOverOptions): Promise<void> {
  const { config, mempool, api, clock, log } = options;
  const timeoutMs = Math.min(HAND_OVER_MS, config.shutdownTimeoutMs / 2);
  log.info({ transactions: ids.length, timeoutMs }, "waiting until transactions are final");
  return new Promise((resolve) => {
    const stopListening = api.onCommit(() => {
      if (!ids.some((id) => mempool.has(id))) end();
    });
    const timer = clock.startTimer(timeoutMs, end);
    function end(): void {
      stopListening();
      timer.cancel();
      resolve();
    }
  });
}

/**
 * Resubmits, and so revalidates, what the last shutdown saved. A damaged file does not prevent the
 * start.
 */
export function takeOver(options: HandOverOptions): void {
  const kept = takeFile(options);
  if (kept.length === 0) return;
  const taken = kept.filter((tx) => options.driver.submit(tx).ok).length;
  options.log.info({ kept: kept.length, taken }, "resubmitted the transactions saved at shutdown");
}

function takeFile(options: HandOverOptions): readonly Transaction[] {
  const path = fileOf(options);
  try {
    const lines = Buffer.from(systemDisk.read(path) ?? []).toString();
    rmSync(path, { force: true });
    return (lines.match(/^\S+/gm) ?? []).map((hex) => decodeTransaction(fromHex(hex)));
  } catch (cause) {
    const message =
      "the transactions saved at shutdown cannot be read: clients must send them again";
    options.log.warn({ path, reason: reasonOf(cause) }, message);
    return [];
  }
}
