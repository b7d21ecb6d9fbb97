// The feed of a list of addresses on a real history. What each address gets alone is the reference.

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { payAll } from "@timecoin/protocol/test/ledger-fixtures";
import { compareCursors, ListedPaymentSchema } from "@timecoin/sdk/node/payment-schema";
import { ClassicLevel } from "classic-level";
import { expect, it, vi } from "vitest";
import { FakeNode } from "../../../test/fake-node.ts";
import { ADDRESSES, addressOf, chainOf, FEE, listOf, play } from "../../../test/history-chain.ts";
import { finished } from "../../daemon/open-chain.ts";
import type { HistoryIndex } from "../../history/history-index.ts";
import { KEYS } from "../../history/records.ts";
import { paymentView, startOf } from "../payment-view.ts";
import { addressText } from "../views.ts";
import { AddressSetFeed } from "./address-set-feed.ts";
import { AddressWatch } from "./address-watch.ts";

const { api } = new FakeNode();
const textsOf = (addresses: readonly Uint8Array[]) => addresses.map((one) => addressText(api, one));

const within = ({ cursor }: { readonly cursor: string }): unknown =>
  expect.stringMatching(`^${cursor}:`);
const idleAddresses = (length: number) => Array.from({ length }, () => randomBytes(20));

function follow(
  history: HistoryIndex,
  addresses: readonly Uint8Array[],
  after?: string,
  watch = new AddressWatch(9_999),
) {
  history.onChange((paid) => watch.notify(paid));
  const start = startOf(api, after === undefined ? { fromHeight: 0 } : { after });
  const feed = new AddressSetFeed({ api, history, watch, start });
  feed.add(textsOf(addresses), false);
  return feed;
}

/** The events up to this height. */
async function drain(feed: AddressSetFeed, history: HistoryIndex, height: number) {
  const events = [];
  for (;;) {
    const next = feed.pull();
    if (typeof next === "object") events.push(ListedPaymentSchema.parse(JSON.parse(next.data)));
    else if (next === "load") await feed.load();
    else if (history.range?.to === height) return events;
    else await nextTurn();
  }
}

it("gives each address its payments in one order, live, from any cursor and across a rebuild", async () => {
  const chain = await chainOf();
  const history = await chain.open();
  const height = (): number => chain.store.head()?.height ?? 0;
  const live = follow(history, ADDRESSES);
  const all = await drain(live, history, 0);
  const add: typeof chain.add = async (...transactions) => {
    await chain.add(...transactions);
    if (height() % 3 !== 0) all.push(...(await drain(live, history, height())));
  };
  await play({ ...chain, add });
  all.push(...(await drain(live, history, height())));

  const cursors = all.map(({ cursor }) => cursor);
  expect([...new Set(cursors)].toSorted(compareCursors)).toEqual(cursors);
  for (const address of ADDRESSES) {
    const alone = (await listOf(history, address)).map((one) => paymentView(api, one));
    const own = all.filter((one) => one.address === addressText(api, address));
    expect(own).toMatchObject(
      alone.map(({ blockCursor: _blockCursor, ...one }) => ({
        ...one,
        // The list has every sender.
        receivedFromOthers: "0",
        cursor: within(one),
        networkCursor: within(one),
      })),
    );
  }
  const some = ADDRESSES.slice(1, 6).toReversed();
  const texts = textsOf(some);
  // A long list scans the gap, and a short one does not.
  for (const list of [some, [...some, ...idleAddresses(60)]])
    for (const [index, after] of cursors.entries())
      expect(await drain(follow(history, list, after), history, height())).toEqual(
        all
          .slice(index + 1)
          .filter(({ address }) => texts.includes(address))
          .map((one) => ({ ...one, receivedFromOthers: expect.any(String) })),
      );

  await history.close();
  const db = new ClassicLevel<Uint8Array>(join(chain.root, "history"), { keyEncoding: "view" });
  await db.del(KEYS.group(1, 16));
  await db.close();
  const damaged = await chain.open();
  expect(await drain(follow(damaged, ADDRESSES), damaged, height())).toEqual(all);
  expect(chain.rebuilds()).toBe(1);

  const overtaken = follow(damaged, ADDRESSES);
  await finished((done) => chain.store.prune(5, done));
  await chain.add();
  await expect.poll(() => damaged.range?.from).toBe(5);
  expect(() => overtaken.pull()).toThrow("begins at height 5");
});

it("catches up in bounded loads, and then reads only the addresses that a block touches", async () => {
  const chain = await chainOf();
  const history = await chain.open();
  const watch = new AddressWatch(1_002);
  const idle = idleAddresses(1_000);
  const feed = follow(history, [...idle, addressOf(1)], undefined, watch);
  const [reads, lookups] = [vi.spyOn(history, "positions"), vi.spyOn(history, "isQuiet")];
  await drain(follow(history, [...idle, addressOf(1)]), history, 0);
  expect(reads).toHaveBeenCalledTimes(1);
  // A gap that is too long to scan.
  const names = Array.from({ length: 20_000 }, () => "");
  vi.spyOn(history, "scan").mockResolvedValue({ names, next: { height: 0, position: 0 } });
  for (const count of [1, 1 + 64]) {
    expect(feed.pull()).toBe("load");
    await feed.load();
    expect(reads).toHaveBeenCalledTimes(count);
  }
  expect(await drain(feed, history, 0)).toMatchObject([{ kind: "genesis" }]);

  feed.add(textsOf([addressOf(7)]), false);
  expect(() => feed.add(textsOf([addressOf(8)]), false)).toThrow("at most 1002");
  lookups.mockClear();
  await chain.add(payAll(await chain.coinsOf(addressOf(0)), 7, FEE));
  await chain.add(payAll(await chain.coinsOf(addressOf(2)), 8, FEE));
  expect(await drain(feed, history, 2)).toMatchObject([
    { address: addressText(api, addressOf(7)) },
  ]);
  expect(lookups).toHaveBeenCalledTimes(1);
  feed.close();
  expect(() => follow(history, idle, undefined, watch)).not.toThrow();
});

it("lets the client that follows by far the most addresses give way to another", () => {
  const watch = new AddressWatch(10);
  const evicted: string[] = [];
  const followAs = (client: string, count: number): void => {
    const names = Array.from({ length: count }, (_, i) => `${client}${i}`);
    const watcher = { paid: () => undefined };
    const evict = (): void => {
      evicted.push(client);
      watch.remove(watcher, new Set(names));
    };
    watch.add(watcher, names, { client, evict });
  };
  for (const count of [4, 6]) followAs("greedy", count);
  expect(() => followAs("greedy", 1)).toThrow("at most 10");
  expect(() => followAs("rival", 5)).toThrow("at most 10");
  followAs("modest", 4);
  expect(evicted).toEqual(["greedy"]);
});
