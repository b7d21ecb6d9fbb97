// `consensus.stopHeight` on whole nodes in memory.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";

/** From its next start on. */
const stopAfter = (node: TestNode, stopHeight: number | undefined) =>
  Object.assign(node.options.config.consensus, { stopHeight });

const heightsOf = (network: DriverNetwork) => network.nodes.map(({ height }) => height);
const signedAbove = (network: DriverNetwork, height: number) =>
  network.signed.filter((place) => Number(place.split("/")[1]) > height);

it("stops all after one height, also across a restart, and they continue without the setting", () => {
  const network = new DriverNetwork({ fullNodes: 1, consensus: { stopHeight: 5 } });
  network.start();
  network.run(10_000);
  network.at(0).crash();
  network.at(0).start();
  network.run(10_000);
  expect(heightsOf(network)).toEqual([5, 5, 5, 5, 5]);
  expect(signedAbove(network, 5)).toEqual([]);
  expect(network.at(0).node.driver.signing.refusal).toContain("stopped after height 5");
  for (const node of network.nodes) {
    node.crash();
    stopAfter(node, undefined);
    node.start();
  }
  network.untilHeight(10);
  network.checkSafety();
});

it("does not follow a quorum past it, and catches up only to that height", () => {
  const network = new DriverNetwork({ fullNodes: 1 });
  const [stopped, late] = [network.at(3), network.at(4)];
  for (const node of [stopped, late]) stopAfter(node, 5);
  network.start(...network.validators);
  network.untilHeight(30, network.at(0));
  late.start();
  network.run(10_000);
  expect([stopped.height, late.height]).toEqual([5, 5]);
  expect(signedAbove(network, 5).filter((place) => place.startsWith("v3/"))).toEqual([]);
  network.checkSafety();
});
