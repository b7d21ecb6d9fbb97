// A real store with its history, whose blocks the ledger builds: transfers, rewards that merge, and a bond.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import {
  checkedOf,
  commitOf,
  GENESIS_HASH,
  ledgerWorld,
  outputOf,
  payAll,
  sampleGenesis,
  transfer,
  VALIDATORS,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import { expect, onTestFinished } from "vitest";
import { openLevelStore } from "../src/adapters/level-store/open.ts";
import { finished } from "../src/daemon/open-chain.ts";
import { type AddressPayment, type ChainPosition } from "../src/history/api.ts";
import { HistoryIndex } from "../src/history/history-index.ts";
import { RecordedMetrics } from "./recorded-metrics.ts";
import { close, commit, utxosOf } from "./store-commits.ts";

export const FEE = 100_000n;
export const BOND = 1_000_000n;
export const SOON = { interval: 5 };
export const addressOf = (wallet: number): Uint8Array => walletOf(wallet).address;
const OWNERS = VALIDATORS.map(({ publicKey }) => keyHashOf(publicKey));
export const ADDRESSES = [...[0, 1, 2, 3, 4, 5].map(addressOf), ...OWNERS];

export async function chainOf(rulesVersion = 2) {
  const root = mkdtempSync(join(tmpdir(), "timecoin-history-"));
  const ages = { maxEvidenceAgeBlocks: 2, maxEvidenceAgeMs: 1_000 };
  const genesis = sampleGenesis(6, {
    rulesVersion,
    slotReward: 10n ** 7n,
    rewardSlotMs: 2_000,
    ...ages,
  });
  const world = ledgerWorld(genesis);
  const rules = { ...world.rules, verify: () => true };
  const store = await openLevelStore({ directory: join(root, "chain") });
  await finished((done) => store.initialise(GENESIS_HASH, world.utxos, world.head, done));
  const metrics = new RecordedMetrics();
  const opened: HistoryIndex[] = [];
  store.onCommitted((blocks) => opened.forEach((index) => index.committed(blocks)));
  onTestFinished(async () => {
    await Promise.all(opened.map((one) => one.close()));
    await close(store);
    rmSync(root, { recursive: true });
  });
  const add = async (...transactions: Transaction[]): Promise<void> => {
    const head = store.head() ?? world.head;
    const draft = {
      view: store,
      head,
      round: 0,
      evidence: [],
      timestampMs: head.timestampMs + 1_000,
    };
    const lastCommit = store.block(head.height)?.certificate;
    const proposer = VALIDATORS[0]?.publicKey ?? GENESIS_HASH;
    const candidates = checkedOf(transactions, store, rules);
    const { block, applied } = buildBlock({ ...draft, lastCommit, proposer, candidates }, rules);
    expect(block.transactions).toHaveLength(transactions.length);
    const certificate = commitOf(applied.head.height, applied.blockHash);
    await commit(store, { certified: { block, certificate }, ...applied });
  };
  const caughtUp = (index: HistoryIndex) =>
    expect.poll(() => index.range?.to, SOON).toBe(store.head()?.height);
  const open = async (directory = join(root, "history")): Promise<HistoryIndex> => {
    const ignore = (): void => {};
    const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
    const index = new HistoryIndex({
      directory,
      genesis,
      genesisHash: GENESIS_HASH,
      store,
      log,
      metrics,
    });
    opened.push(index);
    await caughtUp(index);
    return index;
  };
  const coinsOf = (address: Uint8Array) => utxosOf(store, address);
  const rebuilds = () => metrics.value("history_failures_total", { action: "rebuild" });
  return { root, store, add, open, caughtUp, coinsOf, rebuilds };
}
type Chain = Awaited<ReturnType<typeof chainOf>>;

/** Wallet 3 locks a bond for wallet 4, which gets it back. */
export async function play({ add, coinsOf }: Chain): Promise<void> {
  const request = async (fields: MemberRequest, bond: bigint): Promise<Transaction> => {
    const coins = await coinsOf(addressOf(3));
    const outputs = [{ address: addressOf(3), value: (coins[0]?.value ?? 0n) - bond - FEE }];
    return transfer(coins, outputs, { payload: encodeMemberRequest(fields) });
  };
  const chained = [
    payAll([...(await coinsOf(addressOf(0))), ...(await coinsOf(addressOf(1)))], 2, FEE),
  ];
  for (let i = 0; i < 20; i++)
    chained.push(payAll([outputOf(chained[i] as Transaction, 0)], i % 2, FEE));
  await add(...chained);
  const signature = new Uint8Array(64);
  const { publicKey } = walletOf(10).key;
  const keys = {
    publicKey,
    signature,
    nodeKey: walletOf(11).key.publicKey,
    nodeSignature: signature,
  };
  const terms = { owner: addressOf(4), tier: "Bronze", admission: signature } as const;
  await add(await request({ kind: "register", ...keys, ...terms }, BOND));
  await add(await request({ kind: "exit", publicKey, signature }, 0n));
  for (let i = 0; i < 6; i++) await add();
  // In a block that pays rewards, and in one that does not.
  for (const owner of OWNERS.slice(0, 2)) await add(payAll(await coinsOf(owner), 5, FEE));
  await add(
    payAll(await coinsOf(addressOf(4)), 5, FEE),
    payAll(await coinsOf(addressOf(1)), 5, FEE),
  );
  for (let i = 0; i < 3; i++) await add();
}

export async function listOf(
  index: HistoryIndex,
  address: Uint8Array,
  isDescending = false,
  limit = 100,
) {
  const all: AddressPayment[] = [];
  for (let start: ChainPosition | undefined; ;) {
    const { payments, hasMore } = await index.read({ address, start, isDescending, limit });
    all.push(...payments);
    const last = payments.at(-1);
    if (!hasMore || last === undefined) return all;
    start = { height: last.height, position: last.position + (isDescending ? -1 : 1) };
  }
}

export const everything = (index: HistoryIndex) =>
  Promise.all(ADDRESSES.map((one) => listOf(index, one)));
