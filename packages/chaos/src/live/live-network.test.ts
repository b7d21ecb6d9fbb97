import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { afterEach, expect, it, vi } from "vitest";
import { LiveNetwork, type LiveOptions } from "./live-network.ts";
import { TTL_MARGIN_MS } from "./member-host.ts";

afterEach(() => vi.unstubAllGlobals());

it("gives a restarted member its fault again, for the rest of the step only", async () => {
  const status = fakeStatus();
  vi.stubGlobal("fetch", () => Promise.resolve(Response.json(status)));
  const members = [{ name: "a", publicKey: "", nodeId: status.self.nodeId, power: 1 }];
  const toldMs: number[] = [];
  const network = new LiveNetwork({
    members,
    urlOf: () => "http://a",
    host: { guests: [], beginChange: () => ({ restarted: () => ["a"] }) },
    faults: { begin: (_name: string, _id: string, { ttlMs = 0 }) => toldMs.push(ttlMs) },
  } as unknown as LiveOptions);
  const hit = { members, fault: { target: { role: "Validator" }, clock: { skew: 1 } } } as const;
  await network.inject(hit, 60_000);
  await (await network.beginChange("Rollout", [hit])).advance(false, 5_000);
  expect(toldMs).toEqual([60_000 + TTL_MARGIN_MS, 5_000 + TTL_MARGIN_MS]);
});

it("keeps the counters of a fault across a restart, until the fault is cleared", async () => {
  const members = [{ name: "a", publicKey: "", nodeId: "a", power: 1 }];
  const listed: object[] = [];
  const network = new LiveNetwork({
    members,
    urlOf: () => undefined,
    host: { guests: [] },
    faults: {
      begin: (_name: string, id: string) => listed.push({ id, hits: 9, counts: { delayMs: 9 } }),
      end: () => undefined,
      list: () => listed,
      links: () => [],
    },
  } as unknown as LiveOptions);
  const fault = {
    target: { role: "Validator" },
    network: { delay: 150, direction: "Both" },
  } as const;
  const hit = { members, fault };
  await network.inject(hit, 60_000);
  await network.keepCounters(hit);
  listed.length = 0;
  expect(await network.measure(hit)).toMatchObject({
    acting: 1,
    tallies: [[{ counts: { delayMs: 9 } }]],
  });
  await network.clear(hit);
  expect(await network.measure(hit)).toMatchObject({ acting: 0, tallies: [[]] });
});
