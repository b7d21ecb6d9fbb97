// All clocks are set at once: those of a network on one machine are, whenever that machine's clock is.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

const HOUR_MS = 3_600_000;
/** The next pings show that the others' clocks were set, too. */
const PINGS_MS = 6_000;
const INTERVAL_MS = 200;

it.each([
  ["back", -HOUR_MS],
  ["forward", HOUR_MS],
])("goes on in seconds if all clocks are set %s by an hour, and returns", (_, byMs) => {
  const network = new DriverNetwork({ fullNodes: 1 });
  network.start();
  network.untilHeight(5);
  for (const stepMs of [byMs, -byMs]) {
    network.clock.skew(stepMs);
    network.run(PINGS_MS);
    const before = network.at(0).height;
    network.run(50 * INTERVAL_MS);
    for (const { height } of network.nodes) expect(height).toBeGreaterThan(before + 45);
    for (const { certificate } of network.at(0).commits.slice(before + 1))
      expect(certificate.round).toBe(0);
  }
  for (const { node } of network.nodes) expect(node.transport.peers()).toHaveLength(4);
  network.checkSafety();
});
