// A full block of payments with two inputs and two outputs, and a store on disk that holds their coins.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { openLevelStore } from "@timecoin/node/internal/adapters/level-store/open";
import type { Store } from "@timecoin/node/internal/ports";
import { close, commit } from "@timecoin/node/test/store-commits";
import {
  GENESIS_HASH,
  ledgerWorld,
  sampleGenesis,
  transfer,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import { cpuUsOf } from "./costs/stopwatch.ts";

/** As many as fit into 1 MiB. */
export const PAYMENTS = 2_900;
const FEE = 50_000n;

export const world = ledgerWorld(sampleGenesis(2 * PAYMENTS));

export function payments(): readonly Transaction[] {
  const coins = world.utxos;
  return Array.from({ length: PAYMENTS }, (_, i) => {
    const inputs = coins.slice(2 * i, 2 * i + 2);
    const value = (inputs.reduce((sum, coin) => sum + coin.value, 0n) - FEE) / 2n;
    const outputs = [1, 2].map((next) => ({ value, address: walletOf((i + next) % 200).address }));
    return transfer(inputs, outputs);
  });
}

/** A store of its own that holds the genesis. */
export async function withStore<T>(use: (store: Store) => Promise<T>): Promise<T> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "timecoin-parts-"));
  const store = await openLevelStore({ directory: directory.path });
  await promisify(store.initialise.bind(store))(GENESIS_HASH, world.utxos, world.head);
  const result = await use(store);
  await close(store);
  return result;
}

/** CPU time of writing the block to a new store, in microseconds: the least of some rounds. */
export async function writeUsOf(full: BlockCommit, rounds: number): Promise<number> {
  const written: number[] = [];
  for (let round = 0; round < rounds; round++)
    written.push(await withStore((store) => cpuUsOf(1, () => commit(store, full), 1)));
  return Math.min(...written);
}
