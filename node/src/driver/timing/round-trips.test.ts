import { expect, it } from "vitest";
import type { Peer } from "../../ports.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { RoundTrips, type RoundTripsOptions } from "./round-trips.ts";

it("counts the wait for a pong from the first ping without one, even if the link refused that ping", () => {
  const peer = { id: "a", nodeKey: new Uint8Array(32), role: "full" } as Peer;
  const peers = new PeerBook([]);
  peers.connected(peer);
  let nowMs = 0;
  const roundTrips = new RoundTrips({
    clock: { monotonicMs: () => nowMs },
    metrics: { observe: () => undefined },
    chain: { validators: [] },
    clocks: { heard: () => undefined },
    outbound: { to: () => nowMs > 1_000 },
    peers,
  } as unknown as RoundTripsOptions);
  for (nowMs of [1_000, 6_000]) roundTrips.ping(peer);
  expect(peers.get("a")?.pongDueSinceMs).toBe(1_000);
  peers.ponged("a", 2, 6_001);
  expect(peers.get("a")?.pongDueSinceMs).toBeUndefined();
});
