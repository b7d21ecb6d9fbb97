// Chains of in-memory nodes, and tampered backups of them.

import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, txidOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { rotatePayload } from "@timecoin/protocol/crypto/member-request";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { beforeAll, describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { proveChain } from "./prove-chain.ts";

// Its only validator changes its key, so no key of the genesis signs the later blocks.
const network = new DriverNetwork({ validators: 1, parameters: { maxEvidenceAgeBlocks: 100 } });
const next = openSigningKey(new Uint8Array(32).fill(80));
const node = network.at(0);
let head: ChainHead;

beforeAll(() => {
  network.start();
  network.untilHeight(5);
  const { genesisHash } = network;
  const { key, address } = walletOf(0);
  const { outPoint, value } = network.coinOf(0);
  const payload = rotatePayload(network.keyOf(0), next, { genesisHash, firstInput: outPoint });
  const outputs = [{ value: value - 20_000n, address }];
  const body = { version: 1, inputs: [outPoint], outputs, payload };
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  node.node.driver.submit({ body, witnesses: [{ publicKey: key.publicKey, signature }] });
  network.run(2_000);
  const copy = node.copyDisks();
  node.crash();
  Object.assign(node.options, { key: next });
  node.wipe("new");
  node.putDisks({ blocks: copy.blocks });
  node.start();
  network.untilHeight(15);
  head = node.node.chain.head;
});

type Edit = (certified: CertifiedBlock) => CertifiedBlock;

const backupOf = (base: Height, edited = 0, edit: Edit = (same) => same) => ({
  base: () => base,
  block: (height: Height) => {
    const certified = node.store.block(height);
    return certified && height === edited ? edit(certified) : certified;
  },
});

const unsigned: Edit = ({ block, certificate }) => ({
  block,
  certificate: { ...certificate, signatures: [new Uint8Array(64)] },
});
const withPayment: Edit = ({ block, certificate }) => ({
  block: { ...block, transactions: [network.payment(1, 2)] },
  certificate,
});

describe.each([
  ["all blocks", 1],
  ["dropped blocks", 3],
])("a backup with %s", (_, base) => {
  it("is proven over a change of the validators", () => {
    expect(proveChain(backupOf(base), head, network.genesis)).toBe(true);
  });

  it.each([
    ["a false signature", 4, unsigned],
    ["a false signature in its last block", 15, unsigned],
    ["a payment that was put in", 12, withPayment],
  ])("is refused with %s", (_what, height, edit) => {
    expect(() => proveChain(backupOf(base, height, edit), head, network.genesis)).toThrow(
      `block ${height}: `,
    );
  });

  it("is refused with another state", () => {
    const richer = { ...head, feePot: head.feePot + 1n };
    expect(() => proveChain(backupOf(base), richer, network.genesis)).toThrow("its state root");
  });
});

it("proves nothing if the blocks with the change are pruned", () => {
  expect(proveChain(backupOf(12), head, network.genesis)).toBe(false);
});

it("is proven over a change whose old key the head has forgotten", () => {
  network.untilHeight(120);
  const later = node.node.chain.head;
  expect(later.validatorState.members.map(({ former }) => former)).toEqual([undefined]);
  expect(proveChain(backupOf(3), later, network.genesis)).toBe(true);
});

describe("some of four founders sign a last block alone", () => {
  const four = new DriverNetwork();
  beforeAll(() => {
    four.start();
    four.untilHeight(6);
  });

  /** The block before the last names validators that nobody knows, so it is not judged. */
  function isProven(forgers: readonly number[], base: Height): boolean {
    const { store, node: real } = four.at(0);
    const { height, validatorState } = real.chain.head;
    const [before, last] = [store.block(height - 1), store.block(height)];
    invariant(before !== undefined && last !== undefined, "the blocks are there");
    const lastValidators = forgers.flatMap((index) => four.set[four.setIndexOf(index)] ?? []);
    const parent = { ...before.block.header, validatorsHash: new Uint8Array(32) };
    const validatorsHash = validatorsHashOf(lastValidators);
    const header = { ...last.block.header, parentHash: blockHashOf(parent), validatorsHash };
    const vote = { ...last.certificate, blockHash: blockHashOf(header) };
    const signed = voteSignBytes(four.genesisHash, vote);
    const signatures = forgers.map((index) => four.keyOf(index).sign(signed));
    const certificate = { ...vote, signers: forgers.map(() => true), signatures };
    const forged = new Map([
      [height - 1, { ...before, block: { ...before.block, header: parent } }],
      [height, { block: { ...last.block, header }, certificate }],
    ]);
    const backup = {
      base: () => Math.min(base, height),
      block: (at: Height) => forged.get(at) ?? store.block(at),
    };
    const forgedHead = {
      ...real.chain.head,
      validatorState: { ...validatorState, lastValidators },
    };
    return proveChain(backup, forgedHead, four.genesis);
  }

  it.each([
    ["the genesis", Number.POSITIVE_INFINITY],
    ["a true block", 2],
  ])("the jump from %s needs three of them", (_, base) => {
    expect([isProven([0, 1], base), isProven([0, 1, 2], base)]).toEqual([false, true]);
  });
});
