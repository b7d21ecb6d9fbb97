import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { Peer, ScoredPenalty } from "../../ports.ts";
import { penalties, violation } from "./penalties.ts";
import { Warnings } from "./warnings.ts";

const newPeer = (): Peer => ({
  id: "p",
  nodeKey: new Uint8Array(32),
  role: "full",
  address: "p@host:1",
  outbound: false,
  connectedAtMs: 0,
});

it("a link is penalized once, whatever of it still waits to be handled", () => {
  const metrics = new RecordedMetrics();
  const bans: number[] = [];
  const none = () => undefined;
  const log = { debug: none, info: none, warn: none, error: none };
  const penalize = penalties({
    transport: { penalize: none, disconnect: (_id, _reason, banMs) => bans.push(banMs) },
    metrics,
    warnings: new Warnings({ clock: new VirtualClock(), log }),
  });
  const peer = newPeer();
  for (let i = 0; i < 10; i++) penalize(peer, violation("a frame that does not decode"));
  expect(bans).toEqual([60_000]);
  expect(metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(1);
  // It came back.
  penalize(newPeer(), violation("a frame that does not decode"));
  expect(bans.length).toBe(2);
});

it.each([
  [false, 1],
  [true, 0],
])("points go to the transport unless the peer is a validator: %s", (isVoter, count) => {
  const scored: ScoredPenalty[] = [];
  const none = () => undefined;
  const log = { debug: none, info: none, warn: none, error: none };
  const penalize = penalties({
    transport: { penalize: (_id, penalty) => scored.push(penalty), disconnect: none },
    metrics: new RecordedMetrics(),
    warnings: new Warnings({ clock: new VirtualClock(), log }),
    voters: { has: () => isVoter },
  });
  penalize(newPeer(), { severity: "misbehavior", points: 5, reason: "unsolicited responses" });
  expect(scored).toHaveLength(count);
});

it("a flood of frames that do not decode is one ban", () => {
  const network = new DriverNetwork();
  network.start();
  network.untilHeight(2);
  const untrusted = network.loosePeer();
  network.until("it is linked", () => untrusted.links.length >= 4);
  for (let i = 0; i < 200; i++) untrusted.sendBytes(network.at(0), Uint8Array.of(0x40));
  network.run(50);
  expect(network.at(0).metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(1);
});
