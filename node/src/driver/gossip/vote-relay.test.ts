// Votes by way of the leader, through whole nodes: with honest leaders, and with one that proposes and
// then says nothing, or only half.

import { decodeFrame, frameTypeOf, type Message } from "@timecoin/protocol/codec/frames";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { type Block, PREVOTE, type VoteType } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type LoosePeer } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { leaderAt } from "../../../test/faulty-validators.ts";
import { certificateOf, isNil } from "../../consensus/tally.ts";

type Mode = "mesh" | "leader" | "auto";

function started(mode: Mode, validators = 4): DriverNetwork {
  const network = new DriverNetwork({ validators, consensus: { voteRelay: mode } });
  network.start();
  return network;
}

/** Proposals, votes and certificates that were sent, by all, for each block up to `height`. */
function messagesPerBlock(mode: Mode, height: number): number {
  const network = started(mode, 7);
  network.untilHeight(height);
  network.checkSafety();
  const types = ["proposal", "vote", "certificate", "roundCertificate"];
  const counts = network.nodes.flatMap(({ metrics }) =>
    types.map((type) => metrics.value("p2p_messages_total", { direction: "out", type })),
  );
  return counts.reduce((sum, count) => sum + count, 0) / height;
}

describe("relayed votes", () => {
  it("decide every height in round 0, with all precommits in the next block", () => {
    const network = started("leader");
    network.untilHeight(20);
    network.checkSafety();
    for (const { commits, metrics } of network.nodes) {
      expect(commits.filter(({ certificate }) => certificate.round > 0)).toEqual([]);
      expect(metrics.value("consensus_vote_relay")).toBe(1);
    }
    const certificates = network.at(0).commits.map(({ block }) => block.lastCommit);
    const signers = certificates.slice(3).map((certificate) => certificate?.signatures.length);
    expect(signers).toEqual(Array<number>(signers.length).fill(4));
  });

  it("are a few messages for each validator, not one for each pair", () => {
    const relayed = messagesPerBlock("leader", 20);
    const mesh = messagesPerBlock("mesh", 20);
    // 6 of the proposal, 6 prevotes, 12 precommits, 6 of the polka, up to 12 of the commit.
    expect(relayed).toBeLessThanOrEqual(44);
    // 6 of the proposal, 84 votes, and one certificate for the next leader. All others decide by the votes.
    expect(mesh).toBeCloseTo(91, 0);
  });

  it("are for large sets only, unless configured", () => {
    const network = started("auto");
    network.untilHeight(5);
    expect(network.at(0).metrics.value("consensus_vote_relay")).toBe(0);
  });

  it("rest on pings that validators do not send together, although they started together", () => {
    const network = started("auto", 10);
    network.clock.advance(1_250);
    const pings = () =>
      network.nodes.map(({ metrics }) =>
        metrics.value("p2p_messages_total", { direction: "out", type: "ping" }),
      );
    for (let tick = 0; tick < 10; tick++) {
      const before = pings();
      network.clock.advance(500);
      expect(pings().filter((count, index) => count !== before[index])).toHaveLength(1);
    }
  });

  it("pass leaders that are down", () => {
    const network = started("leader");
    network.untilHeight(3);
    network.at(2).crash();
    const others = network.nodes.filter(({ isRunning }) => isRunning);
    network.untilHeight(15, ...others);
    network.at(2).start();
    network.untilHeight(18);
    network.checkSafety();
  });
});

describe("a commit certificate in a mesh", () => {
  /**
   * Certificates that one of seven nodes sends per block, while this many others are linked and silent. With
   * `strayHash` they prevote that hash in each height.
   */
  function shownBeside(silent: number, strayHash?: Uint8Array): number {
    const network = started("mesh", 7);
    network.untilHeight(2);
    const peers = [5, 6].slice(0, silent).map((index) => {
      network.at(index).crash();
      return { index, peer: network.loosePeer(index) };
    });
    network.untilHeight(30);
    const shown = () =>
      network.at(0).metrics.value("p2p_messages_total", { direction: "out", type: "certificate" });
    const before = shown();
    for (let height = 31; height <= 40; height++) {
      for (const { index, peer } of peers) {
        if (strayHash === undefined) continue;
        const stray = { type: PREVOTE, height, round: 0, blockHash: strayHash } as const;
        const vote = network.voteOf(index, stray);
        for (const node of network.nodes.toSpliced(index, 1))
          peer.send(node, { type: "vote", vote });
      }
      network.untilHeight(height);
    }
    // A round that fails now and then adds a few.
    return Math.floor((shown() - before) / 10);
  }

  it("goes only to the silent one while a vote can be spared", () => {
    expect(shownBeside(1)).toBe(1);
  });

  it("does not go to a validator that has voted in the next height, although its status is lost", () => {
    const network = new DriverNetwork({
      validators: 7,
      parameters: { emptyBlockIntervalMs: 100 },
      delayMs: (_from, _to, frame) => {
        const message = frame === undefined ? undefined : decodeFrame(frame);
        return message?.type === "status" && message.status.height > 2 ? undefined : 2;
      },
    });
    network.start();
    network.untilHeight(10);
    const shown = () =>
      network.at(0).metrics.value("p2p_messages_total", { direction: "out", type: "certificate" });
    const before = shown();
    network.untilHeight(17);
    // It leads one of these heights, and shows that one to the next leader.
    expect(shown() - before).toBe(1);
  });

  it("waits in a large set, even if a validator is down", () => {
    const network = started("mesh", 32);
    network.untilHeight(1);
    network.at(31).crash();
    const running = network.nodes.slice(0, 31);
    network.untilHeight(4, ...running);
    const shown = running.map(({ metrics }) =>
      metrics.value("p2p_messages_total", { direction: "out", type: "certificate" }),
    );
    // Only the four leaders send theirs to all, for any validator that relays its votes.
    expect(shown.filter((count) => count >= 30).length).toBeLessThanOrEqual(4);
  });

  it("goes to everybody at once if every vote is needed", () => {
    expect(shownBeside(2)).toBe(6);
  });

  it("does not wait if a second block was prevoted, and does after a nil prevote", () => {
    // Any prevote that differs makes a node show its polka to the six others, too.
    expect(shownBeside(1, new Uint8Array(32))).toBe(6);
    expect(shownBeside(1, new Uint8Array(32).fill(1))).toBeGreaterThanOrEqual(6 + 5);
  });
});

describe("two of seven validators are missing, and a third does not get the proposal", () => {
  const PROPOSE_MS = 300;
  const VOTE_MS = 2_000;

  /** The rebroadcast is due only after 2 T_vote, so the leader's message ends the round. */
  it.each([
    { fault: "down", voteTimeouts: 0 },
    { fault: "frozen", voteTimeouts: 1 },
    { fault: "lagging", voteTimeouts: 1 },
  ])("the leader publishes the prevotes and gets no debt: $fault", ({ fault, voteTimeouts }) => {
    const missing = new Set<string>();
    let lostLink = "";
    const network = new DriverNetwork({
      validators: 7,
      consensus: { voteRelay: "leader", timeoutVoteMs: VOTE_MS },
      delayMs: (from, to, frame) => {
        if (missing.has(to) || (fault === "frozen" && missing.has(from))) return undefined;
        return frame && frameTypeOf(frame) === "proposal" && from + to === lostLink ? undefined : 2;
      },
    });
    network.start();
    network.untilHeight(1);
    const ofRound = (round: number) => leaderAt(network, network.at(0), 3, round);
    const [leader, voter, late] = [ofRound(0), ofRound(2), ofRound(3)];
    lostLink = leader.options.id + late.options.id;
    for (const node of [ofRound(4), ofRound(5)])
      if (fault === "down") node.crash();
      else missing.add(node.options.id);
    network.untilHeight(2, voter);
    const { core } = voter.node.driver;
    network.until("it has prevoted", () => core.step === "prevote");
    const startedAtMs = network.clock.monotonicMs();
    network.until("it has the prevotes of four others", () => core.othersPower === 4);
    const tookMs = network.clock.monotonicMs() - startedAtMs;
    expect(tookMs).toBeCloseTo(PROPOSE_MS + voteTimeouts * VOTE_MS, -2);
    network.untilHeight(3, voter);
    expect(voter.commits[2]?.certificate.round).toBe(1);

    // A leader in debt would not collect the votes of its next turn.
    lostLink = "";
    const index = network.setIndexOf(network.nodes.indexOf(leader));
    const leads = () => core.step === "prevote" && leaderOf(core.context, core.round) === index;
    network.until("it leads again", leads, 60_000);
    network.run(3);
    expect(core.hasVoted(network.setIndexOf(network.nodes.indexOf(late)), PREVOTE)).toBe(false);
    network.checkSafety();
  });
});

interface Scene {
  readonly network: DriverNetwork;
  readonly peer: LoosePeer;
  readonly others: readonly TestNode[];
  readonly leaderIndex: number;
  readonly startedAtMs: number;
  readonly height: number;
}

/** The leader of the next height is a puppet that has sent a good proposal to all, or to the last one with another time. */
function proposed(lastInMs?: number): Scene {
  const network = new DriverNetwork({
    consensus: { voteRelay: "leader" },
    parameters: { emptyBlockIntervalMs: 20_000 },
  });
  network.start();
  network.untilHeight(2);
  network.run(1_000);
  const index = leaderOf(network.at(0).node.driver.core.context, 0);
  const leaderIndex = network.nodes.findIndex((_, i) => network.setIndexOf(i) === index);
  const leader = network.at(leaderIndex);
  const built = (inMs: number) =>
    leader.node.chain.build(0, network.clock.nowMs() + inMs, {
      candidates: network.checked(leader, [network.payment(0, 5)]),
      evidence: [],
    }).block;
  const block = built(50);
  const other = lastInMs === undefined ? block : built(lastInMs);
  leader.crash();
  const peer = network.loosePeer(leaderIndex);
  network.until("the peer is linked", () => peer.links.length === 3, 5_000);
  const others = network.nodes.filter((node) => node !== leader);
  const message = network.proposalOf(block, 0);
  for (const [place, node] of others.entries()) {
    const proposal = place === 2 ? network.proposalOf(other, 0) : message;
    peer.send(node, { type: "proposal", proposal });
  }
  const startedAtMs = network.clock.monotonicMs();
  return { network, peer, others, leaderIndex, startedAtMs, height: block.header.height };
}

/** The height is decided by the others, at the latest `limitMs` after the proposal. */
function expectDecided({ network, others, startedAtMs, height }: Scene, limitMs: number): void {
  network.untilHeight(height, ...others);
  expect(network.clock.monotonicMs() - startedAtMs).toBeLessThan(limitMs);
  network.untilHeight(height + 2, ...others);
  network.checkSafety();
}

const prevotesHeard = ({ heard }: LoosePeer): readonly Vote[] =>
  heard.flatMap((message) =>
    message.type === "vote" && message.vote.type === PREVOTE ? [message.vote] : [],
  );

describe("a relaying leader that", () => {
  it("says nothing after its proposal costs one rebroadcast timeout", () => {
    const scene = proposed();
    scene.network.until("it has the votes", () => prevotesHeard(scene.peer).length === 3);
    // T_propose = 300 ms, then a round of the mesh.
    expectDecided(scene, 450);
  });

  it("shows one another block, and votes nil, costs no more", () => {
    const scene = proposed(60_000);
    const { network, peer, leaderIndex, height, others } = scene;
    const nil = { type: PREVOTE, height, round: 0, blockHash: new Uint8Array(32) } as const;
    const vote = network.voteOf(leaderIndex, nil);
    for (const node of others) peer.send(node, { type: "vote", vote });
    expectDecided(scene, 450);
  });

  it("proposes two good blocks, and never votes, is convicted", () => {
    const { network, others, height } = proposed(51);
    network.untilHeight(height + 2, ...others);
    const blocks = others[0]?.commits.map(({ block }) => block) ?? [];
    expect(blocks.flatMap(({ evidence }) => evidence)).toHaveLength(1);
  });

  it("shows the polka to one only, or the commit to none, costs no more", () => {
    const scene = proposed();
    const { network, peer, leaderIndex } = scene;
    network.until("it has the votes", () => prevotesHeard(peer).length === 3);
    const [first] = scene.others;
    const [sample] = prevotesHeard(peer);
    invariant(first !== undefined && sample !== undefined, "there are others, who voted");
    const { height, round, blockHash } = sample;
    const own = network.voteOf(leaderIndex, { type: PREVOTE, height, round, blockHash });
    const votes: Vote[] = [];
    for (const vote of [...prevotesHeard(peer), own]) votes[vote.validatorIndex] = vote;
    const certificate = certificateOf(Array.from(votes), blockHash);
    peer.send(first, { type: "certificate", certificate });
    expectDecided(scene, 450);
    const block = first.store.block(scene.height)?.block;
    expect(block === undefined ? undefined : blockHashOf(block.header)).toEqual(blockHash);
  });
});

describe("a node that leaves round 0", () => {
  /** One real node of four. Two others are puppets, of which the first leads the height that has just begun. */
  function alone(compactFromBytes: number) {
    const network = new DriverNetwork({
      consensus: {
        voteRelay: "leader",
        compactFromBytes,
      },
      parameters: { emptyBlockIntervalMs: 20_000 },
    });
    network.start();
    network.untilHeight(2);
    network.run(1_000);
    const index = leaderOf(network.at(0).node.driver.core.context, 0);
    const first = network.nodes.findIndex((_, i) => network.setIndexOf(i) === index);
    const node = network.at((first + 2) % 4);
    const candidates = network.checked(network.at(first), [network.payment(0, 5)]);
    for (const other of network.nodes) if (other !== node) other.crash();
    const indices = [first, (first + 1) % 4];
    const puppets = indices.map((one) => network.loosePeer(one));
    network.until("the height begins", () => node.node.driver.core.step === "propose", 30_000);
    const { block } = node.node.chain.build(0, network.clock.nowMs(), { candidates, evidence: [] });
    const header = { ...block.header, proposer: network.leaderKey(node, 0) };
    const { height } = header;
    const send = (place: number, message: Message): void => {
      puppets[place]?.send(node, message);
      network.run(20);
    };
    return {
      block: { ...block, header },
      propose: (proposed: Block) =>
        send(0, { type: "proposal", proposal: network.proposalOf(proposed, 0) }),
      vote: (place: number, type: VoteType, blockHash: Uint8Array) => {
        const vote = network.voteOf(indices[place] ?? 0, { type, height, round: 0, blockHash });
        send(place, { type: "vote", vote });
      },
      /** What the puppet that does not lead has got of this height. */
      heard: (): readonly string[] =>
        (puppets[1]?.heard ?? []).flatMap((message) => {
          if (message.type === "proposal" || message.type === "compactProposal")
            return [message.type];
          if (message.type !== "vote" || message.vote.height !== height) return [];
          const { type, blockHash } = message.vote;
          return [
            `${type === PREVOTE ? "prevote" : "precommit"} ${isNil(blockHash) ? "nil" : "block"}`,
          ];
        }),
    };
  }

  it.each([
    [16_384, true],
    [1, false],
  ])("passes an invalid block on to a dissenter only if it is below %i bytes", (limit, isSent) => {
    const { block, propose, vote, heard } = alone(limit);
    propose({ ...block, header: { ...block.header, stateRoot: new Uint8Array(32).fill(2) } });
    vote(1, PREVOTE, new Uint8Array(32).fill(1));
    vote(0, PREVOTE, new Uint8Array(32).fill(3));
    expect(heard()).toContain("precommit nil");
    expect(heard().includes("proposal")).toBe(isSent);
  });
});
