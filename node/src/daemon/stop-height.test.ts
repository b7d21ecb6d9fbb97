// `consensus.stopHeight`, and versions side by side, on whole nodes in memory.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";
import { PROTOCOL_VERSION } from "../adapters/ws-transport/handshake/hello.ts";
import type { Transport } from "../ports.ts";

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

it("decides blocks while versions N and N + 1 of the peer protocol are mixed, through a rollout", () => {
  const network = new DriverNetwork();
  const old = new Set(network.nodes.map(({ options }) => options.id));
  for (const node of network.nodes) {
    const isOld = (id: string) => old.has(id) || old.has(node.options.id);
    node.around = (ports) => {
      const start: Transport["start"] = (events) =>
        ports.transport.start({
          ...events,
          connected: (peer) => {
            if (isOld(peer.id)) Object.assign(peer, { version: PROTOCOL_VERSION - 1 });
            events.connected(peer);
          },
        });
      const transport = new Proxy(ports.transport, {
        get: (target, name) => (name === "start" ? start : Reflect.get(target, name)),
      });
      return { ...ports, transport };
    };
  }
  network.start();
  network.untilHeight(3);
  for (const node of network.nodes) {
    node.crash();
    old.delete(node.options.id);
    node.start();
    const { height } = node;
    network.untilHeight(height + 8);
    expect(signedAbove(network, height + 4).some((at) => at.startsWith(`${node.name}/`))).toBe(
      true,
    );
    const versions = node.node.driver.peers.all().map(({ peer }) => peer.version);
    expect(versions.filter((version) => version < PROTOCOL_VERSION)).toHaveLength(old.size);
  }
  network.checkSafety();
});
