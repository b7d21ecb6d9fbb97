// How often a peer is notified of others: whenever there is new while its link is new, and seldom from then on.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

it("sends a new link addresses when it has more, and then every minute", () => {
  const network = new DriverNetwork({ validators: 1 });
  network.start();
  network.untilHeight(2);
  const peer = network.loosePeer();
  network.until("the peer is linked", () => peer.links.length === 1);
  const reported = (): number => peer.heard.filter(({ type }) => type === "peers").length;
  network.run(12_000);
  expect(reported()).toBe(1);
  const other = network.loosePeer();
  network.until("another peer is linked", () => other.links.length === 1);
  network.run(18_000);
  const atFirst = reported();
  expect(atFirst).toBe(2);
  network.run(180_000);
  const later = reported() - atFirst;
  expect(later).toBeGreaterThanOrEqual(2);
  expect(later).toBeLessThanOrEqual(5);
});
