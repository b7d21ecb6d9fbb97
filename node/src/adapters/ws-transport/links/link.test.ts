// One link without sockets: what arrives, on a virtual clock that a frame's work moves on.

import { EventEmitter } from "node:events";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../../test/memory/virtual-clock.ts";
import { helloOf } from "../../../../test/raw-peer.ts";
import { pingIntervalMs } from "../../../driver/peers/heartbeat.ts";
import { ipGrouping } from "../ip-groups.ts";
import { DEFAULT_PEER_LIMITS } from "../limits.ts";
import { type Channel, Link } from "./link.ts";
import { UntrustedBuffer, UntrustedWork } from "./untrusted-budget.ts";

class FakeWs extends EventEmitter {
  isPaused = false;
  pause = (): void => {
    this.isPaused = true;
  };
  resume = (): void => {
    this.isPaused = false;
  };
  send = (): void => {};
  close = (): void => {};
  terminate = (): void => {};
}

/** A link whose frames take `workMs` each. */
function openLink(
  workMs: number,
  shared?: { clock: VirtualClock; work: UntrustedWork; buffer?: UntrustedBuffer },
) {
  const clock = shared?.clock ?? new VirtualClock();
  const work = shared?.work ?? new UntrustedWork(DEFAULT_PEER_LIMITS, clock.monotonicMs());
  const ws = new FakeWs();
  const peer = { isProtected: false };
  const handed: number[] = [];
  const charged: string[] = [];
  const socket = new EventEmitter();
  const channel = {
    ws,
    socket,
    peerId: "ab".repeat(20),
    nodeKey: new Uint8Array(32),
    outbound: false,
    ip: ipGrouping()("127.1.0.1"),
    remoteAddress: "",
    dialledAddress: undefined,
    hello: helloOf(),
  } as unknown as Channel;
  const link = new Link(channel, {
    clock,
    limits: DEFAULT_PEER_LIMITS,
    work: work.newShare(clock.monotonicMs()),
    buffer: shared?.buffer ?? new UntrustedBuffer(),
    isProtected: () => peer.isProtected,
    events: {
      frame: (_, frame) => {
        handed.push(frame[1] ?? 0);
        clock.advance(workMs);
      },
      ended: () => {},
      misbehaved: (_, __, reason) => charged.push(reason),
    },
  });
  const receive = (number: number, type = 0x21): void => {
    ws.emit("message", Buffer.of(type, number), true);
  };
  /** Bytes of a frame that is not whole. */
  const receivePart = (sizeBytes: number): void => {
    socket.emit("data", { length: sizeBytes });
  };
  return { clock, work, ws, link, peer, handed, charged, receive, receivePart };
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

describe("an untrusted peer's frames", () => {
  it("are held once they took their share of work, in order, and the socket waits", () => {
    const { clock, ws, handed, charged, receive } = openLink(50);
    for (let i = 0; i < 40; i++) receive(i);
    // Turn by turn: what may come at once is 200 ms.
    clock.advance(100);
    expect(handed.length).toBeLessThanOrEqual(7);
    expect(ws.isPaused).toBe(true);
    const before = handed.length;
    clock.advance(2_000);
    expect(handed.length - before).toBeGreaterThanOrEqual(2);
    expect(handed.length - before).toBeLessThanOrEqual(6);
    clock.advance(60_000);
    expect(handed).toEqual(upTo(40));
    expect(ws.isPaused).toBe(false);
    expect(charged).toEqual([]);
  });

  it("never take more than a fifth of the time together, whatever each of them costs", async () => {
    const costs = fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 2, maxLength: 12 });
    await fc.assert(
      fc.property(costs, (workMs) => {
        const clock = new VirtualClock();
        const work = new UntrustedWork(DEFAULT_PEER_LIMITS, 0);
        const links = workMs.map((ms) => openLink(ms, { clock, work }));
        for (const { receive } of links) for (let i = 0; i < 200; i++) receive(i);
        clock.advance(30_000);
        let spentMs = 0;
        for (const [i, { handed }] of links.entries()) spentMs += handed.length * (workMs[i] ?? 0);
        // A burst of two seconds' worth, and a frame of each that was let in just before.
        const mostMs = 0.2 * clock.monotonicMs() + 400 + workMs.reduce((sum, ms) => sum + ms, 0);
        expect(spentMs).toBeLessThanOrEqual(mostMs);
      }),
      { numRuns: 30 },
    );
  });

  it("leave others their turn after ten milliseconds", () => {
    const { clock, handed, receive } = openLink(4);
    for (let i = 0; i < 10; i++) receive(i);
    expect(handed.length).toBe(3);
    clock.advance(1_000);
    expect(handed).toEqual(upTo(10));
  });

  it("that are blocks are never held", () => {
    const { handed, receive } = openLink(50);
    for (let i = 0; i < 40; i++) receive(i, 0x22);
    expect(handed).toEqual(upTo(40));
  });

  it("that stay incomplete share 32 MiB, and a peer that completes its frames loses nothing", () => {
    const clock = new VirtualClock();
    const shared = {
      clock,
      work: new UntrustedWork(DEFAULT_PEER_LIMITS, 0),
      buffer: new UntrustedBuffer(),
    };
    const honest = openLink(0, shared);
    const validator = openLink(0, shared);
    validator.peer.isProtected = true;
    for (const { receivePart } of [honest, validator]) receivePart(2 ** 20);
    honest.receive(1);
    const others = Array.from({ length: 128 }, () => openLink(0, shared));
    for (const { receivePart } of others) receivePart(2 ** 20);
    const open = others.filter(({ link }) => link.open);
    expect(open).toEqual(others.slice(-31));
    expect(others[0]?.charged).toEqual(["frames that it does not end, or too many at once"]);
    expect([honest, validator].map(({ link }) => link.open)).toEqual([true, true]);
  });

  it("are charged to their sender even if they arrive byte by byte", () => {
    const { clock, ws, receivePart, receive } = openLink(0);
    let pieces = 0;
    for (; clock.monotonicMs() < 10_000; clock.advance(1)) {
      for (let i = 0; i < 50 && !ws.isPaused; i++, pieces++) receivePart(1);
      if (!ws.isPaused) receive(0);
    }
    // A tenth of ten seconds and a burst of 200 ms, at a hundredth of a millisecond each.
    expect(pieces).toBeLessThanOrEqual(121_000);
    expect(pieces).toBeGreaterThan(1_000);
  });

  it("end the link if thousands of tiny ones are held", () => {
    const { handed, charged, link, receive } = openLink(500);
    for (let i = 0; i < 2_000; i++) receive(i & 255);
    expect(charged.at(-1)).toBe("a flood of tiny frames");
    expect(charged).toHaveLength(1 + (1_000 - 64 - 6) / 10);
    expect(link.open).toBe(false);
    expect(handed.length).toBeLessThan(5);
  });
});

it("never holds a frame of a validator, and hands on what was held when a peer becomes one", () => {
  const { clock, peer, handed, receive } = openLink(50);
  for (let i = 0; i < 20; i++) receive(i);
  expect(handed.length).toBeLessThan(20);
  peer.isProtected = true;
  clock.advance(10_000);
  expect(handed).toEqual(upTo(20));
  for (let i = 20; i < 200; i++) receive(i);
  expect(handed).toEqual(upTo(200));
});

describe("a silent link", () => {
  const PING = 0x40;
  const { idleTimeoutMs } = DEFAULT_PEER_LIMITS;

  function sweep(link: Link, forMs: number): void {
    for (let ms = 0; ms < forMs; ms += 1_000) link.checkSilent(1_000);
  }

  it("ends without a penalty, and any byte starts the wait again", () => {
    const { link, charged, receive, receivePart } = openLink(0);
    receive(0, PING);
    sweep(link, idleTimeoutMs - 1_000);
    receivePart(1);
    sweep(link, idleTimeoutMs - 1_000);
    expect(link.open).toBe(true);
    sweep(link, 1_000);
    expect([link.open, charged]).toEqual([false, []]);
  });

  it("ends if the peer has never pinged", () => {
    const { link } = openLink(0);
    sweep(link, idleTimeoutMs);
    expect(link.open).toBe(false);
  });

  it("stays if this node was stalled, or does not read", () => {
    const { link, clock, ws, receive } = openLink(0);
    receive(0, PING);
    clock.advance(2 * idleTimeoutMs);
    sweep(link, 1_000);
    ws.pause();
    sweep(link, 2 * idleTimeoutMs);
    expect(link.open).toBe(true);
  });

  it("outlasts two pings of the largest set", () => {
    expect(idleTimeoutMs).toBeGreaterThanOrEqual(2 * pingIntervalMs(10_000));
  });
});
