// Two of four validators lose their disks in the middle of a height. An administrator lets one of them sign again.

import { decodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { PRECOMMIT, PREVOTE, type VoteType } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { MemorySigner } from "../../../test/memory/memory-signer.ts";
import { seenSigning } from "../../daemon/keys/seen-signing.ts";

/** Stops the node, does what `timed init --signed-up-to` does with the height of its last block, and starts it. */
function release(network: DriverNetwork, node: TestNode): void {
  node.crash();
  const { store, wal, height: signedUpTo } = node;
  const key = network.keyOf(network.nodes.indexOf(node));
  const { publicKey } = key;
  const { genesisHash } = network;
  const seen = seenSigning({ publicKey, genesisHash, store, wal, lastBlocks: 10, signedUpTo });
  expect(seen).toBeLessThanOrEqual(signedUpTo);
  const sign = (bytes: Uint8Array) => key.sign(bytes);
  node.signer = new MemorySigner({ publicKey, sign, minHeight: signedUpTo });
  node.start();
}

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
  release(network, released);
  network.untilHeight(released.height + 5);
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

describe("a precommit that peers have returned", () => {
  const HEIGHT = 5;
  const isVote = (message: Message, type: VoteType): boolean =>
    message.type === "vote" && message.vote.type === type;

  /** A and B lose their disks once `isOver` holds at HEIGHT. Until then, only the messages that pass are delivered. */
  function wipedAfter(
    passes: (from: string, to: string, message: Message) => boolean,
    isOver: (network: DriverNetwork) => boolean,
  ) {
    const names = new Map<string, string>();
    const network = new DriverNetwork({
      delayMs: (from, to, frame) => {
        const [sender, receiver] = [names.get(from), names.get(to)];
        if (frame === undefined || sender === undefined || receiver === undefined) return 2;
        return passes(sender, receiver, decodeFrame(frame)) ? 2 : undefined;
      },
    });
    network.start();
    network.untilHeight(HEIGHT - 1);
    const nodes = { a: network.at(0), b: network.at(1), c: network.at(2), d: network.at(3) };
    for (const [name, node] of Object.entries(nodes)) names.set(node.options.id, name);
    network.until("the loss", () => isOver(network));
    for (const node of [nodes.a, nodes.b, nodes.c]) node.crash();
    network.run(10);
    names.clear();
    for (const node of [nodes.a, nodes.b]) node.wipe();
    return { network, ...nodes };
  }

  /** A, B and C precommit a block that D never gets. Only C commits it, and stays down. A and B are released. */
  function committedByOne() {
    const scene = wipedAfter(
      (from, to, message) => {
        if (to === "d") return from !== "c" && message.type === "vote";
        return from !== "c" || message.type === "proposal" || isVote(message, PREVOTE);
      },
      (network) => network.at(2).height === HEIGHT,
    );
    const { network, a, b, c } = scene;
    network.start(a, b);
    network.run(60_000);
    for (const node of [a, b]) release(network, node);
    network.run(20_000);
    return { ...scene, hash: network.hashAt(c, HEIGHT) };
  }

  it("keeps the chain halted, with the block in the status, until a node with that block returns", () => {
    const { network, a, b, c, d, hash } = committedByOne();
    expect(d.height).toBe(HEIGHT - 1);
    for (const { node } of [a, b]) expect(node.driver.signing.refusal).toContain(hash);
    expect(a.node.driver.signing.lockedBlock).toBe(hash);
    c.start();
    network.untilHeight(HEIGHT + 3);
    network.checkSafety();
    for (const { node } of [a, b]) expect(node.driver.signing.refusal).toBeUndefined();
  });

  it("fails few rounds while the chain is halted, so that no log fills up", () => {
    const { network, d } = committedByOne();
    network.run(100_000);
    expect(d.node.driver.core.round).toBeGreaterThan(3);
    expect(d.node.driver.core.round).toBeLessThan(20);
  });

  it("is given up only by the hash of its block", () => {
    const { network, a, b, d, hash } = committedByOne();
    const restartWith = (abandonBlock: string | undefined): void => {
      for (const node of [a, b]) {
        node.crash();
        Object.assign(node.options.config.consensus, { abandonBlock });
        node.start();
      }
    };
    restartWith("ab".repeat(32));
    network.run(5_000);
    expect(d.height).toBe(HEIGHT - 1);
    // A's last vote is a prevote for nil that its log lacks, so the next start requests it again.
    const { core } = a.node.driver;
    const hasPrevoted = () =>
      core.step === "prevote" &&
      core.proposalIn(core.round) !== undefined &&
      core.hasVoted(network.setIndexOf(0), PREVOTE);
    network.until("A prevotes on a proposal", hasPrevoted);
    restartWith(hash);
    network.untilHeight(HEIGHT + 3);
    expect(network.doubleSigned).toEqual([]);
    expect(a.log.filter(({ message }) => message.includes("signature refused"))).toEqual([]);
  });

  it("holds up no recovery if the surviving validators precommit nil in its round", () => {
    // A's polka needs B's prevote, which reaches nobody else. D never gets the proposal.
    const { network, a, b, c, d } = wipedAfter(
      (from, to, message) =>
        (from !== "b" || to === "a" || message.type === "proposal") &&
        (message.type === "vote" || (message.type === "proposal" && to !== "d")),
      ({ signed }) => signed.includes(`v0/${HEIGHT}/0/3`) && signed.includes(`v3/${HEIGHT}/0/2`),
    );
    network.start(a, b, c);
    network.run(60_000);
    release(network, a);
    expect(a.node.driver.core.hasReturnedLock).toBe(true);
    network.untilHeight(HEIGHT + 15);
    network.checkSafety();
    expect(d.node.chain.validators).toHaveLength(4);
    expect(b.node.driver.signing.refusal).toBeUndefined();
  });
});
