// A node returns with blocks that a restore has given up, and those blocks have changed the validators.

import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { exitPayload, rotatePayload } from "@timecoin/protocol/crypto/member-request";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { describe, expect, it, vi } from "vitest";
import { DriverNetwork, type LoosePeer } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { spend } from "../../../test/faulty-validators.ts";

const OTHER = new Uint8Array(32).fill(0xee);
const RESTORED_HEIGHT = 3;
const ABANDONED_HEIGHT = 14;

type Change = (network: DriverNetwork, firstInput: OutPoint) => Uint8Array;

const exit: Change = (network, firstInput) =>
  exitPayload(network.keyOf(4), network.genesisHash, firstInput);

const rotation: Change = (network, firstInput) => {
  const next = openSigningKey(new Uint8Array(32).fill(77));
  return rotatePayload(network.keyOf(4), next, { genesisHash: network.genesisHash, firstInput });
};

/** Every such network has the same first blocks. */
function startFive(): DriverNetwork {
  const network = new DriverNetwork({ validators: 5, parameters: { emptyBlockIntervalMs: 2_000 } });
  network.start();
  network.untilHeight(RESTORED_HEIGHT);
  return network;
}

/** The disks of a node on a branch that has the change. */
function abandonBranch(change: Change) {
  const network = startFive();
  const coin = network.coinOf(0);
  const payload = change(network, coin.outPoint);
  const node = network.at(0);
  node.node.driver.submit(spend(network, 0, [coin], { fee: 20_000n, payload }));
  network.untilHeight(ABANDONED_HEIGHT, node);
  expect(node.node.chain.validatorsAt(ABANDONED_HEIGHT - 3)).not.toEqual(network.set);
  return node.copyDisks();
}

/** The chain continues without the change, and a node that is down has the other branch. */
function restoreWithout(change: Change, role: "validator" | "full node", leadBlocks = 10) {
  const network = startFive();
  const stale = role === "validator" ? network.at(3) : network.addFullNode();
  const live = network.nodes.filter((node) => node !== stale);
  for (const node of network.validators) node.crash();
  stale.putDisks(abandonBranch(change));
  // The restore comes after the last abandoned block.
  network.run(60_000);
  network.start(...live);
  network.untilHeight(ABANDONED_HEIGHT + leadBlocks);
  return { network, stale, live };
}

function expectOnlyStaleHalts({ network, stale, live }: ReturnType<typeof restoreWithout>): void {
  stale.start();
  network.until("it halts", () => stale.fatal.length > 0, 5_000);
  expect(stale.fatal).toMatchObject([{ code: "CHAIN_FORKED" }]);
  network.run(12_000);
  expect(live.flatMap(({ fatal }) => fatal)).toEqual([]);
}

describe.each([
  ["an exit", exit],
  ["a rotation", rotation],
])("a node whose abandoned branch has %s", (_, change) => {
  it.each(["validator", "full node"] as const)("halts with both certificates: %s", (role) => {
    const world = restoreWithout(change, role);
    expectOnlyStaleHalts(world);
    expect(world.stale.forks).toMatchObject([{ validators: world.network.set }]);
    expect(world.stale.metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(0);
  });

  it("stops if it has pruned the proof, because more than f validators have the other branch", () => {
    const world = restoreWithout(change, "validator");
    vi.spyOn(world.stale.store, "headerBase").mockReturnValue(ABANDONED_HEIGHT - 3);
    expectOnlyStaleHalts(world);
    expect(world.stale.fatal).toMatchObject([{ action: expect.stringContaining("chain drop") }]);
    expect(world.stale.forks).toEqual([]);
  });
});

it.each([-2, 0, 1])("only the returning node halts if the chain is %i blocks ahead", (lead) => {
  expectOnlyStaleHalts(restoreWithout(exit, "validator", lead));
});

describe("peers that invent a branch with other validators", () => {
  /** Claims another block 8, and serves each requested block with other validators until the link is closed. */
  function invent(network: DriverNetwork, peer: LoosePeer, node: TestNode): number {
    const isLinked = () => peer.links.some(({ id }) => id === node.options.id);
    const requests = () =>
      peer.heard.flatMap((message) => (message.type === "getBlocks" ? [message.request] : []));
    network.until("it is linked", isLinked);
    const before = requests().length;
    peer.send(node, { type: "status", status: { height: 8, baseHeight: 1, blockHash: OTHER } });
    for (let served = before; ; served++) {
      network.until("a request or a ban", () => requests().length > served || !isLinked());
      const request = requests()[served];
      const own = request && node.store.block(request.fromHeight);
      if (request === undefined || own === undefined) return served - before;
      const header = { ...own.block.header, validatorsHash: OTHER };
      const certificate = { ...own.certificate, blockHash: blockHashOf(header) };
      const blocks = [{ block: { ...own.block, header }, certificate }];
      peer.send(node, { type: "blocks", requestId: request.requestId, blocks });
    }
  }

  it("are banned after a few requests, and halt nobody, even if f of them are validators", () => {
    const network = startFive();
    network.untilHeight(10);
    // The chain is halted, so that the node keeps counting.
    for (const index of [3, 4]) network.at(index).crash();
    network.run(20_000);
    const node = network.at(0);
    for (const index of [undefined, undefined, 4, 4]) {
      const peer = network.loosePeer(index);
      expect(invent(network, peer, node)).toBe(4);
      peer.stop();
      network.run(61_000);
    }
    expect(node.metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(4);
    network.checkSafety();
  });
});
