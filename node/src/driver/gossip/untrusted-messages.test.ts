// What peers that are not validators say in validators' names: forgers lose the link, followers never do.

import type { Message } from "@timecoin/protocol/codec/frames";
import { type Certificate, PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type LoosePeer } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { groupVotes } from "../../consensus/round-certificate.ts";
import { EVERY_MS } from "./untrusted-messages.ts";

const ZEROS = new Uint8Array(32);

function withUntrustedPeer() {
  const network = new DriverNetwork();
  network.start();
  network.untilHeight(5);
  const untrusted = network.loosePeer();
  network.until("it is linked", () => untrusted.links.length >= 4);
  return { network, untrusted, node: network.at(0) };
}

const isLinked = (peer: LoosePeer, { options }: TestNode): boolean =>
  peer.links.some(({ id }) => id === options.id);

function certificateOf(node: TestNode, height: number): Certificate {
  const certified = node.store.block(height);
  if (certified === undefined) throw new Error(`no block ${height}`);
  return certified.certificate;
}

const forged = (certificate: Certificate, changed: Partial<Certificate>): Message => ({
  type: "certificate",
  certificate: { ...certificate, ...changed },
});

const FORGERIES: readonly (readonly [
  string,
  (network: DriverNetwork, height: number) => Message,
])[] = [
  [
    "a certificate of another block",
    (network) => forged(certificateOf(network.at(0), 3), { blockHash: new Uint8Array(32).fill(9) }),
  ],
  [
    "a certificate of the block with other signatures",
    (network) => {
      const certificate = certificateOf(network.at(0), 3);
      const signatures = certificate.signatures.map(() => new Uint8Array(64).fill(1));
      return forged(certificate, { signatures });
    },
  ],
  [
    "a certificate of the height in progress",
    (network, height) => forged(certificateOf(network.at(0), 3), { height }),
  ],
  [
    "a vote",
    (network, height) => {
      const vote = network.voteOf(1, { type: PREVOTE, height, round: 0, blockHash: ZEROS });
      return { type: "vote", vote: { ...vote, signature: new Uint8Array(64).fill(1) } };
    },
  ],
  [
    "a round certificate",
    (network, height) => {
      const votes = [0, 1, 2].map((index) => ({
        ...network.voteOf(index, { type: PRECOMMIT, height, round: 0, blockHash: ZEROS }),
        signature: new Uint8Array(64).fill(1),
      }));
      const groups = groupVotes(votes, 4);
      const certificate = { kind: "precommits", height, round: 1, groups } as const;
      return { type: "roundCertificate", certificate };
    },
  ],
];

describe("an untrusted peer", () => {
  it.each(FORGERIES)("that forges %s is banned", (_, forge) => {
    const { network, untrusted, node } = withUntrustedPeer();
    untrusted.send(node, forge(network, node.height + 1));
    network.run(EVERY_MS);
    expect(isLinked(untrusted, node)).toBe(true);
    untrusted.send(node, forge(network, node.height + 1));
    network.run(50);
    expect(isLinked(untrusted, node)).toBe(false);
    expect(node.metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(1);
    network.untilHeight(node.height + 3);
    network.checkSafety();
  });

  it("that floods forged certificates has one verified", () => {
    const { network, untrusted, node } = withUntrustedPeer();
    const certificate = certificateOf(node, 3);
    const flood = (): void => {
      for (let round = 1; round <= 500; round++)
        untrusted.send(node, forged(certificate, { round }));
    };
    flood();
    network.run(EVERY_MS);
    flood();
    network.run(50);
    expect(isLinked(untrusted, node)).toBe(false);
    expect(node.metrics.value("p2p_dropped_total", { reason: "notValidator" })).toBe(999);
  });

  it("that shows the certificate of each height keeps its link, also of heights that have not come here", () => {
    const { network, untrusted, node } = withUntrustedPeer();
    network.untilHeight(100);
    for (const height of [1, 5, node.height, node.height - 20]) {
      untrusted.send(node, { type: "certificate", certificate: certificateOf(node, height) });
      network.run(6_000);
    }
    const ahead = forged(certificateOf(node, 9), { height: node.height + 1_000 });
    untrusted.send(node, ahead);
    network.run(6_000);
    expect(isLinked(untrusted, node)).toBe(true);
    expect(node.metrics.value("p2p_bans_total", { reason: "protocol" })).toBe(0);
    network.checkSafety();
  });
});
