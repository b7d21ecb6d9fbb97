// The lag of a shipper whose nodes make no new block. The stored chain's blocks are old.

import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { memoryBucket } from "../../../test/memory-bucket.ts";
import { type GrowingChain, serveChain, serveGrowing } from "../../../test/served-chain.ts";
import { Repository } from "../repository.ts";
import { Shipper } from "./shipper.ts";

const whole = await serveChain("fixtures/rules-2-backup.tar.gz");
afterAll(() => whole[Symbol.asyncDispose]());

const { self, sync } = fakeStatus();
const linkedTo = (validators: number, validator = true) =>
  fakeStatus({
    self: { ...self, validator },
    peers: { connected: validators, inbound: 0, validators },
  });

/** Ships up to block 2. Each later step comes 100 s after the one before, and `ageMs` after the nodes' last block. */
async function startShipping(sources: readonly GrowingChain[], objects = new Map()) {
  vi.useFakeTimers({ toFake: ["performance", "Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const repository = new Repository(memoryBucket(objects), "", whole.genesisHash);
  const quiet = { note: () => undefined, log: () => undefined };
  const { signal } = new AbortController();
  const shipper = new Shipper({ ...quiet, repository, sources, signal, intervalMs: 0 });
  const stepAt = async (height: number, ageMs = 100_000) => {
    for (const node of sources) await node.growTo(height);
    vi.advanceTimersByTime(100_000);
    vi.setSystemTime((whole.store.block(height)?.block.header.timestampMs ?? 0) + ageMs);
    await shipper.step();
    await shipper.fullBackupEnded();
    const { shipped, lagSeconds, failure } = shipper.status();
    return [shipped?.height, lagSeconds, failure?.message];
  };
  await stepAt(2);
  expect(await stepAt(2)).toEqual([2, 0, undefined]);
  return stepAt;
}

it.each([
  ["is cut off", linkedTo(0), "no link to 3 of 4"],
  ["is a full node with one link", linkedTo(1, false), "no link to 3 of 4"],
  ["is starting", fakeStatus({ sync: { ...sync, state: "starting" } }), "not caught up"],
  ["is catching up", fakeStatus({ sync: { ...sync, state: "catchingUp" } }), "not caught up"],
])("grows while the node %s, whose blocks are still shipped", async (_, status, text) => {
  await using node = await serveGrowing(whole);
  const stepAt = await startShipping([node]);
  node.reported.status = status;
  const reason = expect.stringContaining(text);
  expect(await stepAt(2)).toEqual([2, 100, reason]);
  expect(await stepAt(3)).toEqual([3, 200, reason]);
  expect(await stepAt(4, 1_000)).toEqual([4, 0, undefined]);
});

it("reports no block as shipped once the bucket was emptied, and makes a new backup", async () => {
  await using node = await serveGrowing(whole);
  const objects = new Map();
  const stepAt = await startShipping([node], objects);
  objects.clear();
  expect(await stepAt(3)).toEqual([undefined, 100, undefined]);
  expect(await stepAt(4, 1_000)).toEqual([4, 0, undefined]);
});

it("stays small if one node shows that the chain is halted, or that no block is due", async () => {
  await using cutOff = await serveGrowing(whole);
  await using node = await serveGrowing(whole);
  const stepAt = await startShipping([cutOff, node]);
  cutOff.reported.status = linkedTo(0);
  node.reported.status = linkedTo(1);
  expect(await stepAt(2)).toEqual([2, 0, undefined]);
  node.reported.status = { ...linkedTo(0, false), emptyBlockIntervalMs: 120_000 };
  expect(await stepAt(2)).toEqual([2, 0, undefined]);
});
