import { type PeerAddress, parsePeerAddress } from "@timecoin/runtime/peer-address";
import { describe, expect, it } from "vitest";
import { SeededRandom } from "../../../../test/memory/seeded-random.ts";
import { VirtualClock } from "../../../../test/memory/virtual-clock.ts";
import { DEFAULT_PEER_LIMITS, type PeerLimits } from "../limits.ts";
import { AddressBook } from "./address-book.ts";
import { Dialler } from "./dialler.ts";

const idOf = (number: number): string => number.toString(16).padStart(40, "0");
const addressOf = (number: number, host = "host"): PeerAddress => {
  const parsed = parsePeerAddress(`${idOf(number)}@${host}:${1000 + number}`);
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value;
};

/** A dialler whose dials the test ends; by default they hang. */
function openDialler(limits: Partial<PeerLimits> = {}, isValidator = false) {
  const clock = new VirtualClock();
  const validators = new Set<string>();
  const leaders: string[] = [];
  const apart = { now: false };
  const fullGroups = new Set<string>();
  const isProtected = (id: string) => validators.has(id);
  const book = new AddressBook({
    selfId: idOf(0),
    limits: DEFAULT_PEER_LIMITS,
    isProtected,
    groupOfHost: (host) => host,
  });
  const dials: { readonly id: string; readonly atMs: number }[] = [];
  const linked = new Set<string>();
  const banned = new Map<string, number>();
  const succeeds = new Map<string, boolean>();
  const dialler = new Dialler({
    book,
    clock,
    random: new SeededRandom(1),
    limits: { ...DEFAULT_PEER_LIMITS, ...limits },
    isValidator,
    outboundLinks: () => linked.size,
    isProtected,
    largeSetIntervalMs: (id) => (validators.size > 31 && validators.has(id) ? 300 : undefined),
    comingLeaders: () => leaders,
    lacksQuorum: () => apart.now,
    isGroupFull: (group) => fullGroups.has(group),
    bannedUntil: (id) => banned.get(id),
    close: (id) => {
      linked.delete(id);
      clock.startTimer(0, () => dialler.unlinked(id));
    },
    dial: ({ id }) => {
      dials.push({ id, atMs: clock.monotonicMs() });
      const result = succeeds.get(id) ?? succeeds.get("all");
      if (result === undefined) return;
      clock.startTimer(1, () => {
        if (result) {
          linked.add(id);
          dialler.linked(id, "first process");
        }
        dialler.dialled(id, result ? "proved" : undefined);
      });
    },
  });
  const lose = (id: string): void => {
    linked.delete(id);
    dialler.unlinked(id);
  };
  return {
    clock,
    book,
    validators,
    leaders,
    apart,
    fullGroups,
    dials,
    linked,
    banned,
    succeeds,
    dialler,
    lose,
  };
}

const waits = (dials: readonly { atMs: number }[]): number[] =>
  dials.slice(1).map(({ atMs }, i) => atMs - (dials[i]?.atMs ?? 0));

describe("dialler", () => {
  it("searches all known addresses with four extra links, and keeps a link that is in use", () => {
    const { clock, book, dials, dialler, succeeds, linked, fullGroups } = openDialler();
    for (let number = 1; number <= 8; number++) book.configure(addressOf(number));
    for (let number = 9; number <= 20; number++) book.learn(addressOf(number), "source");
    succeeds.set("all", true).set(idOf(9), false);
    fullGroups.add("host");
    dialler.start();
    clock.advance(1_000);
    const inUse = (): string | undefined => [...linked][8];
    const kept = new Set<string | undefined>();
    for (let step = 0; step < 200 && dialler.search((id) => id === inUse()); step++) {
      clock.advance(500);
      kept.add(inUse());
      expect(linked.size).toBeLessThanOrEqual(12);
    }
    expect([dials.length, new Set(dials.map(({ id }) => id)).size, kept.size]).toEqual([20, 20, 1]);
    expect([...book.entries()].filter(({ failures }) => failures > 0)).toHaveLength(1);
  });

  describe("after a validator has lost ten others", () => {
    function loseTen(size: number, answer: boolean | undefined) {
      const opened = openDialler({ maxDialing: 16 }, true);
      const { clock, book, validators, dials, succeeds, dialler, lose } = opened;
      for (let i = 1; i <= size; i++) {
        validators.add(idOf(i));
        book.configure(addressOf(i));
      }
      succeeds.set("all", true);
      dialler.start();
      clock.advance(20_000);
      if (answer === undefined) succeeds.clear();
      else succeeds.set("all", answer);
      dials.length = 0;
      for (let i = 1; i <= 10; i++) lose(idOf(i));
      return { ...opened, dialled: () => new Set(dials.map(({ id }) => id)).size };
    }

    it.each([
      ["fail", false],
      ["hang", undefined],
    ])("a large set dials them in turn, one every 5 s, if the dials %s", (_, answer) => {
      const { clock, dials, dialled } = loseTen(49, answer);
      clock.advance(50_000);
      expect(waits(dials).map(Math.round)).toEqual(Array.from({ length: 9 }, () => 5_000));
      expect(dialled()).toBe(10);
    });

    it("a small set dials all at once", () => {
      const { clock, dialled } = loseTen(30, false);
      clock.advance(500);
      expect(dialled()).toBe(10);
    });

    it("a large set dials all at its usual pace when it loses its quorum", () => {
      const { clock, apart, lose, dialled } = loseTen(49, false);
      clock.advance(1_000);
      apart.now = true;
      lose(idOf(11));
      clock.advance(11 * 300 + 500);
      expect(dialled()).toBe(11);
    });
  });

  it("spaces the dials within a large set, begins with the leader, and delays no other peer", () => {
    const { clock, book, validators, leaders, dials, succeeds, dialler } = openDialler({}, true);
    for (let i = 1; i <= 40; i++) {
      validators.add(idOf(i));
      book.learn(addressOf(i), `source ${i}`);
    }
    book.configure(addressOf(41));
    leaders.push(idOf(7));
    succeeds.set("all", true);
    const startMs = clock.monotonicMs();
    dialler.linked(idOf(40), "first process");
    dialler.start();
    clock.advance(20_000);
    const ofSet = dials.filter(({ id }) => validators.has(id));
    expect(ofSet[0]).toEqual({ id: idOf(7), atMs: startMs });
    expect(waits(ofSet)).toEqual(Array.from({ length: 38 }, () => 300));
    expect(dials).toContainEqual({ id: idOf(41), atMs: startMs });
  });

  it("reaches a learned validator although configured peers hang in every dial", () => {
    const { clock, book, validators, dials, dialler } = openDialler({ maxDialing: 1 }, true);
    for (const hanging of [1, 2]) book.configure(addressOf(hanging));
    validators.add(idOf(3));
    book.learn(addressOf(3), "source");
    dialler.start();
    for (let turn = 0; turn < 2; turn++) {
      clock.advance(30_000);
      dialler.dialled(dials.at(-1)?.id ?? "", undefined);
    }
    expect(dials.map(({ id }) => id)).toEqual([1, 2, 3].map(idOf));
  });

  it.each([
    { who: "a validator", isValidator: true, links: 20 },
    { who: "a full node", isValidator: false, links: 8 },
  ])(
    "of $who links with $links of 20 validators, and no untrusted peer",
    ({ isValidator, links }) => {
      const { clock, book, validators, linked, succeeds, dialler } = openDialler({}, isValidator);
      for (let i = 1; i <= 20; i++) validators.add(idOf(i));
      for (let i = 1; i <= 30; i++) book.learn(addressOf(i, `host-${i}`), `source ${i}`);
      succeeds.set("all", true);
      dialler.start();
      clock.runUntil(60_000);
      expect(linked.size).toBe(links);
      expect([...linked].filter((id) => !validators.has(id))).toEqual([]);
    },
  );

  it("retries a configured peer for ever, from 0.25 s to 10 s with jitter", () => {
    const { clock, book, dials, succeeds, dialler } = openDialler();
    book.configure(addressOf(1));
    succeeds.set("all", false);
    dialler.start();
    clock.runUntil(600_000);
    for (const [i, waitMs] of waits(dials).entries()) {
      const ceilingMs = Math.min(10_000, 250 * 2 ** i);
      expect(waitMs - 1).toBeGreaterThanOrEqual(ceilingMs / 2);
      expect(waitMs - 1).toBeLessThanOrEqual(ceilingMs);
    }
    // Half an hour later it still tries, at least every 10 s.
    expect(dials.length).toBeGreaterThan(60);
    expect(new Set(waits(dials)).size).toBeGreaterThan(20);
  });

  it("does not dial what is linked, and slows down on a link that keeps breaking", () => {
    const { clock, book, dials, linked, succeeds, dialler, lose } = openDialler();
    book.configure(addressOf(1));
    succeeds.set("all", true);
    dialler.start();
    clock.advance(100_000);
    expect(dials).toHaveLength(1);
    for (let i = 0; i < 8; i++) {
      lose(idOf(1));
      while (!linked.has(idOf(1))) clock.next();
      // It lives shortly.
      clock.advance(100);
    }
    expect(waits(dials).at(-1)).toBeGreaterThan(5_000);
    clock.advance(20_000);
    const before = clock.monotonicMs();
    lose(idOf(1));
    while (!linked.has(idOf(1))) clock.next();
    expect(clock.monotonicMs() - before).toBeLessThanOrEqual(251);
  });

  it("dials learned addresses up to the target, configured ones beyond it, up to maxOutbound", () => {
    const { clock, book, linked, succeeds, dialler } = openDialler({
      targetPeers: 4,
      maxOutbound: 10,
    });
    for (let i = 1; i <= 40; i++) book.learn(addressOf(i, `host-${i}`), "teller");
    succeeds.set("all", true);
    dialler.start();
    clock.advance(10_000);
    expect(linked.size).toBe(4);
    for (const i of [50, 51, 52]) book.configure(addressOf(i));
    dialler.wake();
    clock.advance(10_000);
    expect([50, 51, 52].every((number) => linked.has(idOf(number)))).toBe(true);
    for (let i = 53; i <= 80; i++) book.configure(addressOf(i));
    dialler.wake();
    clock.advance(10_000);
    expect(linked.size).toBe(10);
  });

  it("redials lost peers at once when the first returns, and then backs off again", () => {
    const { clock, book, dials, linked, succeeds, dialler, lose } = openDialler();
    const lost = [1, 2, 3, 4, 5, 6].map(idOf);
    for (let i = 1; i <= 7; i++) book.configure(addressOf(i));
    succeeds.set("all", true);
    succeeds.set(idOf(7), false);
    dialler.start();
    clock.advance(20_000);
    for (const id of lost) succeeds.set(id, false);
    for (const id of lost) lose(id);
    clock.advance(60_000);
    // All wait for 5 to 10 s between two dials. Number 6 stays down, number 7 never was up.
    for (const id of lost.slice(0, 5)) succeeds.set(id, true);
    const dialsOf = (number: number): number =>
      dials.filter(({ id }) => id === idOf(number)).length;
    while (linked.size === 0) clock.next();
    const before = { six: dialsOf(6), seven: dialsOf(7) };
    clock.advance(250);
    expect(linked.size).toBe(5);
    expect(dialsOf(6)).toBe(before.six + 1);
    expect(dialsOf(7)).toBe(before.seven);
    clock.advance(4_000);
    expect(dialsOf(6)).toBe(before.six + 1);
  });

  it("does not redial lost peers early when one returns from a restart", () => {
    const { clock, book, dials, succeeds, dialler, lose } = openDialler();
    for (const number of [1, 2]) book.configure(addressOf(number));
    succeeds.set("all", true);
    dialler.start();
    clock.advance(20_000);
    succeeds.set("all", false);
    for (const number of [1, 2]) lose(idOf(number));
    clock.advance(60_000);
    const dialsOfSecond = (): number => dials.filter(({ id }) => id === idOf(2)).length;
    const before = dialsOfSecond();
    while (dialsOfSecond() === before) clock.next();
    clock.advance(10);
    dialler.linked(idOf(1), "second process");
    clock.advance(4_000);
    expect(dialsOfSecond()).toBe(before + 1);
  });

  it("dials the coming leaders first, and then the rest", () => {
    const { clock, book, validators, leaders, dials, succeeds, dialler } = openDialler(
      { maxDialing: 1 },
      true,
    );
    leaders.push(...[4, 2, 3].map(idOf));
    for (const id of leaders) validators.add(id);
    for (const number of [1, 2, 3]) book.configure(addressOf(number));
    book.learn(addressOf(4), "source");
    succeeds.set("all", true);
    clock.advance(1);
    dialler.start();
    clock.advance(10);
    expect(dials.map(({ id }) => id)).toEqual([4, 2, 3, 1].map(idOf));
  });

  it("dials validators and configured peers every second while it reaches no quorum, and only these", () => {
    const { clock, book, dials, validators, apart, succeeds, dialler, lose } = openDialler();
    for (let i = 1; i <= 3; i++) book.configure(addressOf(i));
    validators.add(idOf(4));
    for (const i of [4, 5]) book.learn(addressOf(i), "teller");
    succeeds.set("all", true);
    dialler.start();
    clock.advance(20_000);
    succeeds.set("all", false);
    lose(idOf(1));
    clock.advance(60_000);
    // Its next dial is due in 5 to 10 s, and another link goes.
    apart.now = true;
    for (const i of [2, 3, 4, 5]) lose(idOf(i));
    const cutMs = clock.monotonicMs();
    clock.advance(60_000);
    for (let i = 1; i <= 4; i++) {
      const times = dials.filter(({ id, atMs }) => id === idOf(i) && atMs >= cutMs);
      expect(times[0]?.atMs).toBeLessThan(cutMs + 1_000);
      expect(Math.max(...waits(times))).toBeLessThanOrEqual(1_001);
      expect(times.length).toBeLessThan(130);
    }
    const untrusted = dials.filter(({ id, atMs }) => id === idOf(5) && atMs >= cutMs);
    expect(untrusted.length).toBeLessThan(10);
  });

  it("dials the missing validators of a large set in turn", () => {
    const { clock, book, dials, validators, apart, succeeds, dialler } = openDialler({}, true);
    for (let i = 1; i <= 49; i++) {
      validators.add(idOf(i));
      book.configure(addressOf(i));
    }
    apart.now = true;
    succeeds.set("all", false);
    dialler.start();
    clock.advance(20_000);
    const before = dials.length;
    clock.advance(60_000);
    expect(dials.length - before).toBe(60_000 / 300);
    for (const validator of validators) {
      const times = dials.filter(({ id }) => id === validator);
      expect(times.at(-1)?.atMs).toBeGreaterThanOrEqual(80_000 - 2 * 49 * 300);
      expect(Math.max(...waits(times))).toBeLessThan(2 * 49 * 300);
    }
  });

  it("is not driven by a peer whose link keeps breaking", () => {
    const { clock, book, dials, linked, succeeds, dialler, lose } = openDialler();
    for (const i of [1, 2]) book.configure(addressOf(i));
    succeeds.set("all", true);
    dialler.start();
    clock.advance(20_000);
    succeeds.set(idOf(1), false);
    lose(idOf(1));
    clock.advance(60_000);
    const before = dials.length;
    // As if it dialled this node, over and over.
    for (let i = 0; i < 100; i++) {
      lose(idOf(2));
      clock.advance(50);
      linked.add(idOf(2));
      dialler.linked(idOf(2), "first process");
      clock.advance(50);
    }
    const toFirst = dials.slice(before).filter(({ id }) => id === idOf(1));
    expect(toFirst.length).toBeLessThanOrEqual(1 + 10);
  });

  it("dials only a few at a time", () => {
    const { clock, book, dials, dialler } = openDialler({ maxDialing: 3 });
    for (let i = 1; i <= 40; i++) book.configure(addressOf(i));
    dialler.start();
    clock.advance(60_000);
    expect(dials).toHaveLength(3);
    dialler.dialled(dials[0]?.id ?? "", undefined);
    expect(dials).toHaveLength(4);
  });

  it("dials untrusted peers at a bounded rate, however many are known, and validators at once", () => {
    const { clock, book, validators, dials, succeeds, dialler } = openDialler({
      targetPeers: 64,
      maxDialing: 1_000,
      untrustedDialsPerSec: 2,
      untrustedDialsAtOnce: 10,
    });
    succeeds.set("all", false);
    dialler.start();
    for (let i = 1; i <= 600; i++) book.learn(addressOf(i, `host-${i}`), `teller-${i % 100}`);
    dialler.wake();
    clock.advance(60_000);
    expect(dials.length).toBeGreaterThan(100);
    expect(dials.length).toBeLessThanOrEqual(10 + 1 + 2 * 60);
    for (let i = 701; i <= 720; i++) {
      validators.add(idOf(i));
      book.learn(addressOf(i), "teller-1");
    }
    dialler.wake();
    const dialled = new Set(dials.map(({ id }) => id));
    expect([...validators].every((id) => dialled.has(id))).toBe(true);
  });

  it("gives a source of many addresses no more dials than a source of few", () => {
    const { clock, book, dials, succeeds, dialler } = openDialler({
      targetPeers: 64,
      maxDialing: 1,
    });
    for (let i = 1; i <= 64; i++) book.learn(addressOf(i, `host-${i}`), "loud");
    for (let i = 101; i <= 104; i++) book.learn(addressOf(i, `host-${i}`), "quiet");
    succeeds.set("all", false);
    dialler.start();
    clock.advance(4_000);
    const quiet = new Set([101, 102, 103, 104].map(idOf));
    // All four of the quiet one are among the first twenty or so, not among the last of 68.
    expect(
      new Set(
        dials
          .slice(0, 30)
          .filter(({ id }) => quiet.has(id))
          .map(({ id }) => id),
      ).size,
    ).toBe(4);
  });

  it("leaves out a group of addresses to which enough links go", () => {
    const { clock, book, fullGroups, dials, dialler } = openDialler();
    for (const number of [1, 2]) book.learn(addressOf(number, `host-${number}`), "teller");
    fullGroups.add("host-1");
    dialler.start();
    clock.advance(10_000);
    expect(dials.map(({ id }) => id)).toEqual([idOf(2)]);
  });

  it("dials anchors before other untrusted peers, without delay", () => {
    const { book, dials, dialler } = openDialler({ untrustedDialsAtOnce: 0, targetPeers: 4 });
    const about = { source: "teller", group: "g", lastLinkedMs: 5 };
    for (let i = 1; i <= 12; i++) {
      book.restore(addressOf(i), { ...about, isTried: true, isAnchor: i > 8 });
    }
    dialler.start();
    expect(dials.map(({ id }) => id)).toEqual([9, 10, 11, 12].map(idOf));
  });

  it("waits for the end of a ban", () => {
    const { clock, book, dials, banned, dialler } = openDialler();
    book.configure(addressOf(1));
    banned.set(idOf(1), 5_000);
    dialler.start();
    clock.advance(4_999);
    expect(dials).toEqual([]);
    clock.advance(2);
    expect(dials).toHaveLength(1);
  });

  it("does nothing before start and after stop", () => {
    const { clock, book, dials, succeeds, dialler } = openDialler();
    book.configure(addressOf(1));
    succeeds.set("all", false);
    dialler.wake();
    clock.advance(1_000);
    expect(dials).toEqual([]);
    dialler.start();
    clock.advance(10);
    dialler.stop();
    const count = dials.length;
    clock.advance(100_000);
    expect(dials).toHaveLength(count);
  });
});
