import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { expect, it } from "vitest";
import { VirtualClock } from "../../test/virtual-clock.ts";
import type { Payment } from "../verdict/observations.ts";
import { Accounts, LIFETIME_MS, type OwnedCoin } from "./accounts.ts";
import type { FinalSince, LoadNetwork, Submission } from "./load-network.ts";
import { OpenLoop } from "./open-loop.ts";

const GENESIS_HASH = new Uint8Array(32).fill(3);
const RULES = { rulesVersion: 4, minFee: 1_000n, feePermille: 1, dust: 546n };
const BLOCK_MS = 1_000;

/** Two members with one pool. What the second one takes in its first seconds, it forgets. */
class Ledger implements LoadNetwork {
  readonly memberCount = 2;
  readonly clock = new VirtualClock();
  readonly refusals: string[] = [];
  /** Added to the clock, for the time of blocks and of the load. */
  skippedMs = 0;
  readonly #forgetsUntilMs: number;
  readonly #spent = new Set<string>();
  readonly #pool: string[] = [];

  constructor(forgetsUntilMs = 0) {
    this.#forgetsUntilMs = forgetsUntilMs;
  }

  submit(member: number, transactions: readonly string[]): Promise<readonly Submission[]> {
    return Promise.resolve(transactions.map((hex) => this.#admit(member, hex)));
  }

  unixMs(): number {
    return Math.floor(this.clock.nowMs()) + this.skippedMs;
  }

  /** All that waits becomes final with the next block. */
  finalSince(height: number): Promise<FinalSince> {
    const now = Math.floor(this.clock.nowMs() / BLOCK_MS);
    const txids = now > height ? this.#pool.splice(0) : [];
    return Promise.resolve({ height: now, txids });
  }

  #admit(member: number, hex: string): Submission {
    const { body, witnesses } = decodeTransaction(fromHex(hex));
    const [input] = body.inputs;
    const [witness] = witnesses;
    if (input === undefined || witness === undefined) return { refusal: "TX_STRUCTURE" };
    if ((body.terms?.expiresAtMs ?? 0) <= this.unixMs()) return { refusal: "TX_EXPIRED" };
    const { signature, publicKey } = witness;
    const isSigned = verifySignature(signature, txSignBytes(GENESIS_HASH, txidOf(body)), publicKey);
    const refusal = this.#spent.has(outPointKey(input)) ? "TX_CONFLICT" : "TX_SIGNATURE";
    if (refusal === "TX_CONFLICT" || !isSigned) {
      this.refusals.push(refusal);
      return { refusal };
    }
    if (member === 1 && this.clock.nowMs() < this.#forgetsUntilMs) return { isAccepted: true };
    this.#spent.add(outPointKey(input));
    this.#pool.push(toHex(txidOf(body)));
    return { isAccepted: true };
  }
}

async function run(ledger: Ledger, coinCount: number, kinds = {}, laterRate?: number) {
  const { clock } = ledger;
  const accounts = new Accounts({
    count: 3,
    secret: new Uint8Array(32).fill(1),
    label: "1",
    genesisHash: GENESIS_HASH,
    rules: RULES,
    unixMs: () => ledger.unixMs(),
  });
  const coins = Array.from(
    { length: coinCount },
    (_, index): OwnedCoin => ({
      value: 1_000_000_000n,
      outPoint: { txid: new Uint8Array(32), index },
      owner: index % 3,
    }),
  );
  const load = { ratePerSecond: 50, accounts: 3, conflictingPermille: 0, invalidPermille: 0 };
  const loop = new OpenLoop({
    load: { ...load, ...kinds },
    accounts,
    coins,
    network: ledger,
    clock,
    fromHeight: 0,
    nowMs: () => clock.nowMs(),
  });
  await clock.sleep(10_000, new AbortController().signal);
  if (laterRate !== undefined) {
    loop.setRate(laterRate);
    await clock.sleep(2_005, new AbortController().signal);
  }
  return await loop.stop(30_000);
}

const count = (payments: readonly Payment[], kind: Payment["kind"]): number =>
  payments.filter((payment) => payment.kind === kind).length;

it("offers at its rate, and spends a coin again only when it is final", async () => {
  const ledger = new Ledger();
  const { payments, withheld } = await run(ledger, 200);
  expect(payments.length + withheld).toBeGreaterThanOrEqual(499);
  expect(withheld).toBe(0);
  expect(payments.every(({ isAccepted }) => isAccepted)).toBe(true);
  expect(ledger.refusals).toEqual([]);
  const due = payments.map(({ dueAtMs }) => dueAtMs);
  expect(due.slice(0, 3)).toEqual([0, 20, 40]);
});

it("changes its rate without a gap or a burst", async () => {
  const { payments } = await run(new Ledger(), 200, {}, 4);
  const due = payments.map(({ dueAtMs }) => dueAtMs);
  expect(due.slice(498, 503)).toEqual([9_960, 9_980, 10_000, 10_250, 10_500]);
  expect(due).toHaveLength(508);
});

it("returns to a busy network after its time, and counts what never got in as busy", async () => {
  const sentAtMs = new Map<string, number[]>();
  class BusyLedger extends Ledger {
    override submit(member: number, hexes: readonly string[]): Promise<readonly Submission[]> {
      const nowMs = this.clock.nowMs();
      for (const hex of hexes) sentAtMs.set(hex, [...(sentAtMs.get(hex) ?? []), nowMs]);
      if (nowMs >= 3_000 && nowMs < 6_000) return super.submit(member, hexes);
      return Promise.resolve(hexes.map(() => ({ retryAfterMs: 1_000 })));
    }
  }
  const { payments, busyResponses } = await run(new BusyLedger(), 20);
  const [first = 0, second = 0] = [...sentAtMs.values()][0] ?? [];
  expect(second - first).toBeGreaterThanOrEqual(1_000);
  expect(second - first).toBeLessThan(1_700);
  expect(payments[0]).toMatchObject({ dueAtMs: 0, isAccepted: true, isBusy: false });
  expect(payments.at(-1)).toMatchObject({ isAccepted: false, isBusy: true });
  expect(payments.filter(({ refusal }) => refusal !== undefined)).toEqual([]);
  expect(busyResponses).toBeGreaterThan(20);
});

it.each([
  { later: "is silent", isUp: false },
  { later: "accepts", isUp: true },
])("records a network that is busy, and $later during the drain", async ({ isUp }) => {
  class BusyLedger extends Ledger {
    override submit(member: number, hexes: readonly string[]): Promise<readonly Submission[]> {
      if (this.clock.nowMs() < 12_000)
        return Promise.resolve(hexes.map(() => ({ retryAfterMs: 1_000 })));
      return isUp ? super.submit(member, hexes) : Promise.resolve([]);
    }
  }
  const { payments, acceptedInDrain } = await run(new BusyLedger(), 5);
  expect(payments.filter(({ isBusy }) => isBusy)).toHaveLength(isUp ? 0 : 5);
  expect(acceptedInDrain).toBe(isUp ? 5 : 0);
});

it("withholds what no coin is left for, and says so", async () => {
  const { payments, withheld } = await run(new Ledger(), 10);
  expect(payments.length).toBeLessThan(150);
  expect(withheld).toBeGreaterThan(300);
});

it("sends pairs to different members, of which one wins, and false ones, which are refused", async () => {
  const ledger = new Ledger();
  const { payments } = await run(ledger, 200, { conflictingPermille: 100, invalidPermille: 100 });
  const pairs = payments.filter(({ kind }) => kind === "Conflicting");
  expect(pairs.length).toBeGreaterThan(60);
  expect(pairs.filter(({ isAccepted }) => isAccepted)).toHaveLength(pairs.length / 2);
  expect(count(payments, "Invalid")).toBeGreaterThan(40);
  expect(payments.some(({ kind, isAccepted }) => kind === "Invalid" && isAccepted)).toBe(false);
  expect(ledger.refusals).toContain("TX_SIGNATURE");
});

it("hands out again what a member took and lost", async () => {
  const ledger = new Ledger(3_000);
  const { payments } = await run(ledger, 500);
  const { txids } = await ledger.finalSince(0);
  // Nothing is left in the pool, and nothing was given up: the drain ended by itself.
  expect(txids).toEqual([]);
  expect(payments.every(({ isAccepted }) => isAccepted)).toBe(true);
  expect(ledger.clock.nowMs()).toBeLessThan(30_000);
});

it("signs again what has expired during a halt, and reports the transaction that is final", async () => {
  const final = new Set<string>();
  class HaltedLedger extends Ledger {
    override submit(member: number, transactions: readonly string[]) {
      if (this.clock.nowMs() < 3_000)
        return Promise.resolve(transactions.map(() => ({ isAccepted: true })));
      this.skippedMs = LIFETIME_MS;
      return super.submit(member, transactions);
    }

    override async finalSince(height: number) {
      const blocks = await super.finalSince(height);
      for (const txid of blocks.txids) final.add(txid);
      return blocks;
    }
  }
  const { payments } = await run(new HaltedLedger(), 500, { conflictingPermille: 100 });
  expect(payments[0]).toMatchObject({ dueAtMs: 0, refusal: "TX_EXPIRED" });
  expect(payments.filter(({ txid, rival = "" }) => final.has(txid) === final.has(rival))).toEqual(
    [],
  );
});

it("never hands a payment to the same member twice in a row", async () => {
  const takers = new Map<string, number[]>();
  class NotingLedger extends Ledger {
    override submit(member: number, transactions: readonly string[]) {
      for (const hex of transactions) takers.set(hex, [...(takers.get(hex) ?? []), member]);
      return super.submit(member, transactions);
    }
  }
  await run(new NotingLedger(Number.POSITIVE_INFINITY), 500);
  expect(new Set(Array.from(takers.values(), String))).toEqual(new Set(["0", "1,0"]));
});

it("offers bursts besides its rate", async () => {
  const { payments } = await run(new Ledger(), 400, { burst: { every: 4_010, payments: 100 } });
  const atOnce = [...Map.groupBy(payments, ({ dueAtMs }) => dueAtMs)].filter(
    ([, due]) => due.length > 1,
  );
  expect(atOnce.map(([atMs, due]) => [atMs, due.length])).toEqual([
    [4_010, 100],
    [8_020, 101],
  ]);
});

it("keeps few requests open at slow members, and still gets every payment there", async () => {
  let [open, most] = [0, 0];
  class SlowLedger extends Ledger {
    override async submit(member: number, transactions: readonly string[]) {
      most = Math.max(most, ++open);
      await this.clock.sleep(2_000, new AbortController().signal);
      open--;
      return await super.submit(member, transactions);
    }
  }
  const { payments, withheld } = await run(new SlowLedger(), 500);
  expect([most, withheld]).toEqual([16, 0]);
  expect(payments.every(({ isAccepted }) => isAccepted)).toBe(true);
});

it("backs off while no member answers, and gets every payment there afterwards", async () => {
  let handedOut = 0;
  class DownLedger extends Ledger {
    override submit(member: number, transactions: readonly string[]) {
      handedOut += transactions.length;
      return this.clock.nowMs() < 25_000 ? Promise.resolve([]) : super.submit(member, transactions);
    }
  }
  const { payments } = await run(new DownLedger(), 500);
  expect(payments.every(({ isAccepted }) => isAccepted)).toBe(true);
  // One try every half second would make about 35 of each.
  expect(handedOut / payments.length).toBeLessThan(10);
});
