import type { BlocksRequest } from "@timecoin/protocol/codec/frames";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { exitPayload } from "@timecoin/protocol/crypto/member-request";
import { type CertifiedBlock, PRECOMMIT } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type LoosePeer } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { spend } from "../../../test/faulty-validators.ts";

/** A network at height 8 whose first node has lost these blocks and has not looked yet. */
function damaged(...heights: readonly number[]): { network: DriverNetwork; node: TestNode } {
  const network = new DriverNetwork();
  network.start();
  network.untilHeight(8);
  const node = network.at(0);
  for (const height of heights) node.store.damage(height);
  return { network, node };
}

/** The block as the second node has it, with the certificate that the next block carries. */
const provenAt = ({ nodes: [, other] }: DriverNetwork, height: number) => ({
  block: other?.store.block(height)?.block,
  certificate: other?.store.block(height + 1)?.block.lastCommit,
});

const isWhole = (node: TestNode): boolean => node.store.holes().size === 0;
const requestsOf = (peer: LoosePeer): BlocksRequest[] =>
  peer.heard.flatMap((message) => (message.type === "getBlocks" ? [message.request] : []));

describe("blocks that a disk has lost", () => {
  it("come again from peers, and the node goes on meanwhile", () => {
    const { network, node } = damaged(3, 4, 5, 7);
    const wanted = [3, 4, 5, 7].map((height) => provenAt(network, height));
    network.until("the node has all blocks again", () => isWhole(node));
    expect([3, 4, 5, 7].map((height) => node.store.block(height))).toEqual(wanted);
    expect(node.metrics.value("store_restored_blocks_total")).toBe(4);
    network.untilHeight(node.height + 2);
    network.checkSafety();
  });

  it("come from a peer that takes 15 s for each response", () => {
    const { network, node } = damaged(5);
    network.partition([node], network.nodes.slice(1));
    const slow = network.loosePeer();
    network.until("the peer is linked", () => slow.links.some(({ id }) => id === node.options.id));
    const { height, blockHash } = node.node.chain.head;
    slow.send(node, { type: "status", status: { height, baseHeight: 1, blockHash } });
    const blocks = [network.at(1).store.block(5) as CertifiedBlock];
    for (const count of [0, 1]) {
      network.until("the peer is asked", () => requestsOf(slow).length > count);
      const { requestId } = requestsOf(slow).at(-1) as BlocksRequest;
      network.run(15_000);
      slow.send(node, { type: "blocks", requestId, blocks });
    }
    network.run(1_000);
    expect(isWhole(node)).toBe(true);
  });

  it("are not here for a peer that asks for them, and cost nobody the link", () => {
    const { network, node } = damaged(4);
    network.partition([node], network.nodes.slice(1));
    const peer = network.loosePeer();
    network.until("the peer is linked", () => peer.links.some(({ id }) => id === node.options.id));
    peer.send(node, { type: "getBlocks", request: { requestId: 1, fromHeight: 4, count: 2 } });
    const responses = () => peer.heard.filter(({ type }) => type === "blocks");
    network.until("it answers", () => responses().length > 0);
    expect(responses()).toMatchObject([{ requestId: 1, blocks: [] }]);
    expect([node.fatal, peer.links.some(({ id }) => id === node.options.id)]).toEqual([[], true]);
  });

  it("are taken as the chain has them, and from the next peer if one shows others", () => {
    const { network, node } = damaged(5);
    network.partition([node], network.nodes.slice(1));
    const byzantine = network.loosePeer();
    network.until("the peer is linked", () =>
      byzantine.links.some(({ id }) => id === node.options.id),
    );
    const sound = network.at(1).store.block(5) as CertifiedBlock;
    const { head } = node.node.chain;
    const claim = { height: head.height, baseHeight: 1, blockHash: head.blockHash };
    byzantine.send(node, { type: "status", status: claim });
    for (const [count, wrong] of wrongBlocks(network, sound).entries()) {
      network.until("the dishonest peer is asked", () => requestsOf(byzantine).length > count);
      const { requestId } = requestsOf(byzantine).at(-1) as BlocksRequest;
      byzantine.send(node, { type: "blocks", requestId, blocks: wrong });
    }
    network.until("it is asked again", () => requestsOf(byzantine).length > 3);
    expect([...node.store.holes()]).toEqual([5]);
    const { requestId } = requestsOf(byzantine).at(-1) as BlocksRequest;
    byzantine.send(node, {
      type: "blocks",
      requestId,
      blocks: [withForgedCertificate(network, sound)],
    });
    network.until("the node has all blocks again", () => isWhole(node));
    expect(node.store.block(5)).toEqual(provenAt(network, 5));
    expect(node.fatal).toEqual([]);
  });

  it("come again below one that no peer has", () => {
    const { network, node } = damaged(2, 3, 6);
    for (const other of network.nodes.slice(1)) other.store.damage(6);
    network.until("only that one is lost", () => node.store.holes().size === 1);
    expect([...node.store.holes()]).toEqual([6]);
  });

  it("come again after the state has forgotten their validators", () => {
    const parameters = { minValidators: 3, maxEvidenceAgeBlocks: 10 };
    const network = new DriverNetwork({ parameters });
    const node = network.at(0);
    network.start();
    network.untilHeight(3);
    const coin = network.coinOf(0);
    const payload = exitPayload(network.keyOf(3), network.genesisHash, coin.outPoint);
    node.node.driver.submit(spend(network, 0, [coin], { fee: 20_000n, payload }));
    network.until(
      "it is forgotten",
      () => node.node.chain.head.validatorState.members.length === 3,
    );
    node.store.damage(2);
    network.until("the node has all blocks again", () => isWhole(node));
    expect(node.store.block(2)).toEqual(provenAt(network, 2));
  });
});

it("finds a payment again whose index the disk has lost, and logs the damage once", () => {
  const { network, node } = damaged();
  const payment = network.payment(0, 1);
  const find = () => node.store.transaction(txidOf(payment.body));
  node.node.driver.submit(payment);
  network.until("the payment is final", () => find() !== undefined);
  const height = find()?.height ?? 0;
  network.untilHeight(height + 100);
  node.crash();
  node.store.damageIndex(height);
  expect(find()).toBeUndefined();
  node.start();
  network.until("the payment is found again", () => find()?.height === height);
  network.untilHeight(node.height + 2);
  expect(node.log.filter(({ message }) => message.includes("index is damaged"))).toMatchObject([
    { level: "warn", fields: { height } },
  ]);
});

/** Responses that must not be written: none, another height, another body. */
function wrongBlocks(network: DriverNetwork, sound: CertifiedBlock): CertifiedBlock[][] {
  const { block, certificate } = sound;
  const other = network.at(1).store.block(6) as CertifiedBlock;
  const body = { ...block, transactions: [network.payment(0, 1)] };
  return [[], [other], [{ block: body, certificate }]];
}

function withForgedCertificate(network: DriverNetwork, { block, certificate }: CertifiedBlock) {
  const vote = {
    type: PRECOMMIT,
    height: 5,
    round: 1,
    blockHash: blockHashOf(block.header),
  } as const;
  const forged = {
    ...certificate,
    round: 1,
    signatures: certificate.signatures.map(() =>
      network.keyOf(0).sign(voteSignBytes(network.genesisHash, vote)),
    ),
  };
  return { block, certificate: forged };
}
