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
