// Two of four validators lose their disks in the middle of a height. An administrator lets one of them sign again.

import { PRECOMMIT, PREVOTE, type VoteType } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { MemorySigner } from "../../../test/memory/memory-signer.ts";
import { seenSigning } from "../../daemon/keys/seen-signing.ts";

// A height has nine signatures. The released validator leads the first of these two heights.
const MOMENTS = Array.from({ length: 18 }, (_, i) => 10 + i);

it.each(MOMENTS)("ejects nobody if the disks are lost after %i signatures", (count) => {
  const network = new DriverNetwork();
  network.start();
  network.untilHeight(2);
  const total = network.signed.length + count;
  network.until("the loss", () => network.signed.length >= total);
  const [released, waiting, survivor] = [network.at(0), network.at(1), network.at(2)];
  for (const node of [released, waiting]) node.crash();
  for (const node of [released, waiting]) node.wipe();
  network.run(2_000);
  network.start(released, waiting);
  network.run(5_000);
  released.crash();

  // These are the check and the result of `timed init --signed-up-to`.
  const { store, wal, height: signedUpTo } = released;
  const key = network.keyOf(0);
  const { publicKey } = key;
  const { genesisHash } = network;
  const seen = seenSigning({ publicKey, genesisHash, store, wal, lastBlocks: 10, signedUpTo });
  expect(seen).toBeLessThanOrEqual(signedUpTo);
  const sign = (bytes: Uint8Array) => key.sign(bytes);
  released.signer = new MemorySigner({ publicKey, sign, minHeight: signedUpTo });

  released.start();
  network.untilHeight(signedUpTo + 5);
  expect(survivor.node.chain.validators).toHaveLength(4);
});

/** Six of seven validators have decided height 1. The test plays the seventh, which returns a vote to validator 0. */
function withReturnedVotes() {
  const network = new DriverNetwork({ validators: 7 });
  network.start(...network.nodes.slice(0, 6));
  network.untilHeight(1);
  const peer = network.loosePeer(6);
  const giveBack = (type: VoteType, height: number) => {
    const vote = network.voteOf(0, {
      type,
      height,
      round: 0,
      blockHash: new Uint8Array(32).fill(1),
    });
    peer.send(network.at(0), { type: "vote", vote });
  };
  return { network, giveBack };
}

it("precommits no decided block in the round of a returned precommit", () => {
  const { network, giveBack } = withReturnedVotes();
  network.run(20);
  giveBack(PRECOMMIT, 3);
  network.untilHeight(5);
  expect(network.at(0).store.block(3)?.certificate.round).toBe(0);
  expect(network.signed).not.toContain("v0/3/0/3");
  expect(network.signed).toContain("v0/4/0/3");
});

it("drops a waiting request if the vote of its step is returned meanwhile", () => {
  const { network, giveBack } = withReturnedVotes();
  const running = network.nodes.slice(0, 6);
  for (const node of running) node.crash();
  // Without the others' heights, the validator may not sign the prevote that its timeout requests.
  network.start(network.at(0));
  network.run(10_000);
  giveBack(PREVOTE, 2);
  network.run(100);
  network.start(...running.slice(1));
  network.untilHeight(4);
  expect(network.signed).not.toContain("v0/2/0/2");
  expect(network.signed).toContain("v0/3/0/2");
});
