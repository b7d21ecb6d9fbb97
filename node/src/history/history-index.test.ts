// The history of a real store, whose blocks the ledger builds: transfers, rewards that merge, and a bond.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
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
import { ClassicLevel } from "classic-level";
import { expect, it, onTestFinished } from "vitest";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { close, commit, utxosOf } from "../../test/store-commits.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { seal } from "../adapters/level-store/records.ts";
import { finished } from "../daemon/open-chain.ts";
import type { AddressPayment, ChainPosition } from "./api.ts";
import { HistoryIndex } from "./history-index.ts";
import { addressName, encodeGroup, KEYS } from "./records.ts";

const FEE = 100_000n;
const BOND = 1_000_000n;
const SOON = { interval: 5 };
const addressOf = (wallet: number): Uint8Array => walletOf(wallet).address;
const OWNERS = VALIDATORS.map(({ publicKey }) => keyHashOf(publicKey));
const ADDRESSES = [...[0, 1, 2, 3, 4, 5].map(addressOf), ...OWNERS];

async function chainOf(rulesVersion = 2) {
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
    store.onCommitted((blocks) => index.committed(blocks));
    await caughtUp(index);
    return index;
  };
  const coinsOf = (address: Uint8Array) => utxosOf(store, address);
  const rebuilds = () => metrics.value("history_failures_total", { action: "rebuild" });
  return { root, store, add, open, caughtUp, coinsOf, rebuilds };
}
type Chain = Awaited<ReturnType<typeof chainOf>>;

/** Wallet 3 locks a bond for wallet 4, which gets it back. */
async function play({ add, coinsOf }: Chain): Promise<void> {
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

async function listOf(index: HistoryIndex, address: Uint8Array, isDescending = false, limit = 100) {
  const all: AddressPayment[] = [];
  for (let start: ChainPosition | undefined; ; ) {
    const { payments, hasMore } = await index.read({ address, start, isDescending, limit });
    all.push(...payments);
    const last = payments.at(-1);
    if (!hasMore || last === undefined) return all;
    start = { height: last.height, position: last.position + (isDescending ? -1 : 1) };
  }
}

const everything = (index: HistoryIndex) => Promise.all(ADDRESSES.map((one) => listOf(index, one)));

it.each([1, 2])(
  "sums to every balance under rules %i, whether built live or later",
  async (version) => {
    const chain = await chainOf(version);
    const live = await chain.open();
    await play(chain);
    await chain.caughtUp(live);
    const lists = await everything(live);
    const sums = lists.map((list) => list.reduce((sum, { change }) => sum + change, 0n));
    expect(sums).toEqual(ADDRESSES.map((address) => chain.store.balanceOf(address)));
    for (const { kind, fee } of lists.flat()) expect(fee).toBe(kind === "transaction" ? FEE : 0n);
    expect(lists[2]?.[1]).toMatchObject({ from: [addressOf(0), addressOf(1)], to: [addressOf(2)] });
    expect(lists[3]?.[1]).toMatchObject({ change: -BOND - FEE, to: [] });
    expect(lists[4]?.slice(0, 2)).toMatchObject([
      { kind: "genesis" },
      { kind: "payout", change: BOND },
    ]);
    expect(await everything(await chain.open(join(chain.root, "later")))).toEqual(lists);
    for (const limit of [1, 7]) {
      expect(await listOf(live, addressOf(1), false, limit)).toEqual(lists[1]);
      expect(await listOf(live, addressOf(1), true, limit)).toEqual(lists[1]?.toReversed());
    }
    for (const [i, address] of ADDRESSES.entries())
      expect(live.isQuiet(address, lists[i]?.at(-1)?.height ?? 0)).toBe(false);
    expect(chain.rebuilds()).toBe(0);
  },
);

const FIRST = KEYS.checkpoint(0);
it.each<[string, (db: ClassicLevel<Uint8Array, Uint8Array>) => Promise<void>]>([
  ["a write was lost", (db) => db.put(FIRST, seal(FIRST, new Uint8Array(8)))],
  ["a payment is lost", (db) => db.del(KEYS.group(1, 0))],
  ["a record is damaged", (db) => db.put(KEYS.address(addressName(addressOf(1)), 1), FIRST)],
  [
    "it has another version",
    (db) => db.clear().then(() => db.put(FIRST, seal(FIRST, Uint8Array.of(0, 2)))),
  ],
])("resumes after a pause, and is built again if %s", async (_what, harm) => {
  const chain = await chainOf();
  await (await chain.open()).close();
  await play(chain);
  const resumed = await chain.open();
  const lists = await everything(resumed);
  await resumed.close();
  expect(chain.rebuilds()).toBe(0);
  const encodings = { keyEncoding: "view", valueEncoding: "view" };
  const db = new ClassicLevel<Uint8Array, Uint8Array>(join(chain.root, "history"), encodings);
  await harm(db);
  await db.close();
  const index = await chain.open();
  await expect.poll(() => everything(index), SOON).toEqual(lists);
  expect(chain.rebuilds()).toBe(1);
});

it("is built again beside a chain that lacks its last block", async () => {
  const [longer, restored] = [await chainOf(), await chainOf()];
  await play(longer);
  await (await longer.open()).close();
  const index = await restored.open(join(longer.root, "history"));
  expect(await listOf(index, addressOf(1))).toMatchObject([{ kind: "genesis" }]);
});

it("drops what the chain prunes, and begins after the head if it cannot execute old blocks", async () => {
  const chain = await chainOf();
  const index = await chain.open();
  await play(chain);
  await finished((done) => chain.store.prune(5, done));
  await chain.add();
  await expect.poll(() => index.range?.from, SOON).toBe(5);
  expect((await listOf(index, addressOf(1))).map(({ height }) => height)).toEqual([12]);
  const request = {
    address: addressOf(1),
    start: { height: 4, position: 0 },
    isDescending: false,
    limit: 1,
  };
  await expect(index.read(request)).rejects.toMatchObject({ code: "HISTORY_INCOMPLETE" });
  await index.close();
  const db = new ClassicLevel<Uint8Array>(join(chain.root, "history"), {
    keyEncoding: "view",
  });
  expect(await db.hasMany([KEYS.group(1, 0), KEYS.address(addressName(addressOf(1)), 1)])).toEqual([
    false,
    false,
  ]);
  await db.close();

  await chain.add(payAll(await chain.coinsOf(addressOf(3)), 5, FEE));
  expect((await chain.open()).range).toEqual({ from: 18, to: 17 });
});

it("writes payments in format 1", () => {
  const coin = (byte: number) => ({ address: new Uint8Array(20).fill(byte), value: BigInt(byte) });
  const entry = { txid: GENESIS_HASH, fee: 1n, inputs: [coin(3)], outputs: [coin(2)] };
  const head = `0000000000000009 00 ${"67".repeat(32)} 0000000000000001 0001 0001`;
  const coins = `${"03".repeat(20)} 0000000000000003 ${"02".repeat(20)} 0000000000000002`;
  expect(toHex(encodeGroup(9, [{ kind: "transaction", ...entry }]))).toBe(
    (head + coins).replaceAll(" ", ""),
  );
  expect(toHex(KEYS.group(258, 17))).toBe("650000000001020001");
});
