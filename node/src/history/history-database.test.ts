import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ledgerWorld } from "@timecoin/protocol/test/ledger-fixtures";
import { expect, it, onTestFinished, vi } from "vitest";
import { measureDirectory } from "../daemon/disk/directory-size.ts";
import { HistoryDatabase } from "./history-database.ts";

it("deletes the spent payouts in rounds, and no other", async () => {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-history-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const db = await HistoryDatabase.open(directory, false);
  const payouts = Array.from({ length: 300 }, (_, index) => ({
    outPoint: { txid: new Uint8Array(32).fill(index), index },
    value: 1n,
    address: new Uint8Array(20),
    height: 1,
  }));
  const block = { groups: [], payouts, spentRewards: [] };
  await db.add([block], { from: 0, head: ledgerWorld().head });
  const left = () => payouts.filter(({ outPoint }) => db.payout(outPoint) !== undefined);
  for (const step of [2, 4]) {
    for (let call = 0; call < 2; call++)
      await db.sweepPayouts(({ txid, index }) => txid[31] === index % 256 && index % step !== 0);
    expect(left()).toEqual(payouts.filter((_, index) => index % step === 0));
  }
  await db.close();
});

it("gives back the space of its checkpoints while it prunes blocks without payments", async () => {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-history-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const db = await HistoryDatabase.open(directory, false);
  const { head } = ledgerWorld();
  for (let from = 1; from <= 500; from++) await db.add([], { from, head });
  const sizeBytes = async () => (await measureDirectory(directory)).usedBytes;
  const before = await sizeBytes();
  await db.prune(0, { from: 500, head });
  await vi.waitFor(async () => expect(await sizeBytes()).toBeLessThan(before / 10), 60_000);
  await db.close();
});
