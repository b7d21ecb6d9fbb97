import { setImmediate as turn } from "node:timers/promises";
import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { expect, it } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { LinkProbe } from "./link-probe.ts";

/** Measures this many links on virtual time, which goes on in steps of `stepMs`. */
async function measure(links: number, tookMs: (ping: number) => number, stepMs = 1) {
  const clock = new VirtualClock();
  const sentAtMs: number[] = [];
  const probe: LinkProbe = new LinkProbe({
    clock,
    send(peerId, frame) {
      const ping = decodeFrame(frame);
      if (ping.type !== "ping") return false;
      const pong = encodeFrame({ type: "pong", nonce: ping.nonce, nowMs: 0 });
      clock.startTimer(tookMs(sentAtMs.length), () => void probe.takes(peerId, pong));
      sentAtMs.push(clock.monotonicMs());
      return true;
    },
  });
  const measured = probe.measure(Array.from({ length: links }, (_, n) => `peer-${n}`));
  while ((await Promise.race([measured, turn()])) === undefined) clock.advance(stepMs);
  return { links: await measured, sentAtMs };
}

it("takes the fastest ping, even if a busy machine delays all others", async () => {
  const { links } = await measure(1, (ping) => (ping === 3 ? 100 : 330));
  expect(links).toMatchObject([{ rttMs: 100, slowestMs: 330, pings: 5 }]);
});

it("counts a ping without a pong as the slowest", async () => {
  const { links } = await measure(1, (ping) => (ping === 4 ? 60_000 : 2), 7);
  expect(links).toMatchObject([
    { rttMs: 2, slowestMs: expect.toSatisfy((ms: number) => ms >= 3_000) as number, pings: 5 },
  ]);
});

it("pings the 49 links of a large set one by one, within two seconds", async () => {
  const { links, sentAtMs } = await measure(49, () => 100);
  expect(links.map(({ rttMs, pings }) => [rttMs, pings])).toEqual(links.map(() => [100, 2]));
  const gapsMs = sentAtMs.slice(1).map((atMs, n) => atMs - (sentAtMs[n] ?? 0));
  expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(18);
  expect(sentAtMs.at(-1)).toBeLessThanOrEqual(2_000);
});

it("takes no longer if its timers are late", async () => {
  const { sentAtMs } = await measure(49, () => 100, 200);
  expect(sentAtMs.at(-1)).toBeLessThanOrEqual(2_200);
});
