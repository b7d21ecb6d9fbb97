// The bytes of everything that is sent, hashed or signed, whole and in hex. A difference here is a new
// protocol version: other nodes, stored blocks and made signatures do not change with the code.

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  BLOCK,
  bytes,
  CERTIFICATE,
  DOUBLE_PRECOMMIT,
  EVERY_TYPE_IS_SAMPLED,
  EXIT,
  FIRST_INPUT,
  GENESIS_HASH,
  HEADER,
  MESSAGES,
  PROPOSAL,
  READY,
  REGISTER,
  ROTATE,
  TRANSACTION,
  VALIDATOR_STATE,
  VALIDATORS,
  VOTE,
} from "../../test/sample-messages.ts";
import {
  blockHashOf,
  certificateHashOf,
  evidenceIdOf,
  txidOf,
  validatorStateHashOf,
  validatorsHashOf,
  witnessIdOf,
} from "../crypto/ids.ts";
import { markerOutPointOf, orderHashOf, paymentIdOf } from "../crypto/payment-id.ts";
import { utxoElement } from "../ledger/state-root.ts";
import { firstRuleState, type RuleState } from "../types/rules.ts";
import {
  decodeBlock,
  decodeTransaction,
  encodeBlock,
  encodeCertificate,
  encodeHeader,
  encodeTransaction,
  encodeValidatorSet,
} from "./chain.ts";
import { DOMAINS } from "./domains.ts";
import { encodeTransactionBody } from "./encode-transaction.ts";
import { EVIDENCE_BYTES, encodeEvidence } from "./evidence.ts";
import { decodeFrame, encodeFrame, type Message } from "./frames.ts";
import { fromHex, toHex } from "./hex.ts";
import { decodeMemberRequest, encodeMemberRequest } from "./member-request.ts";
import {
  admissionSignBytes,
  exitSignBytes,
  memberVoteSignBytes,
  proposalSignBytes,
  readySignBytes,
  registerSignBytes,
  rotateSignBytes,
  statementSignBytes,
  txSignBytes,
  voteSignBytes,
  withdrawSignBytes,
} from "./sign-bytes.ts";
import { encodeValidatorState } from "./validator-state.ts";

type Golden = Readonly<Record<string, string>>;
const golden = (name: string): Golden =>
  JSON.parse(readFileSync(new URL(`golden/${name}.json`, import.meta.url), "utf8")) as Golden;

const hexAll = (values: Readonly<Record<string, Uint8Array>>): Golden =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, toHex(value)]));

describe("golden frames", () => {
  const expected = golden("frames");
  const frames = Object.entries(MESSAGES as Readonly<Record<string, Message>>);

  it("exist for every message and no other", () => {
    expect(EVERY_TYPE_IS_SAMPLED).toBe(true);
    expect(Object.keys(expected)).toEqual(frames.map(([name]) => name));
  });

  it.each(frames)("%s", (name, message) => {
    expect(toHex(encodeFrame(message))).toBe(expected[name]);
    expect(decodeFrame(fromHex(expected[name] ?? ""))).toEqual(message);
  });
});

describe("golden encodings", () => {
  const expected = golden("encodings");

  it("are what is hashed, stored and signed", () => {
    const actual = hexAll({
      transactionBody: encodeTransactionBody(TRANSACTION.body),
      transaction: encodeTransaction(TRANSACTION),
      header: encodeHeader(HEADER),
      certificate: encodeCertificate(CERTIFICATE),
      block: encodeBlock(BLOCK),
      validatorSet: encodeValidatorSet(VALIDATORS),
      evidence: encodeEvidence(DOUBLE_PRECOMMIT),
      validatorState: encodeValidatorState(VALIDATOR_STATE),
      voteSignBytes: voteSignBytes(GENESIS_HASH, VOTE),
      proposalSignBytes: proposalSignBytes(GENESIS_HASH, PROPOSAL),
      firstProposalSignBytes: proposalSignBytes(GENESIS_HASH, { ...PROPOSAL, validRound: -1 }),
      txSignBytes: txSignBytes(GENESIS_HASH, txidOf(TRANSACTION.body)),
      register: encodeMemberRequest(REGISTER),
      registerSignBytes: registerSignBytes(GENESIS_HASH, FIRST_INPUT, REGISTER),
      admissionSignBytes: admissionSignBytes(GENESIS_HASH, REGISTER),
      ready: encodeMemberRequest(READY),
      readySignBytes: readySignBytes(GENESIS_HASH, FIRST_INPUT, READY.blockHash),
      exit: encodeMemberRequest(EXIT),
      exitSignBytes: exitSignBytes(GENESIS_HASH, FIRST_INPUT),
      rotate: encodeMemberRequest(ROTATE),
      rotateSignBytes: rotateSignBytes(GENESIS_HASH, FIRST_INPUT, ROTATE),
      utxoElement: utxoElement({
        outPoint: { txid: txidOf(TRANSACTION.body), index: 1 },
        value: 123_456_789n,
        address: bytes(20, 3),
        height: 1843,
      }),
    });
    expect(actual).toEqual(expected);
  });

  it.each([
    ["Silver", "05", "0a"],
    ["Gold", "06", "64"],
  ] as const)("of a %s registration differ from Bronze in one byte", (tier, kind, bonds) => {
    const request = { ...REGISTER, tier };
    const payload = encodeMemberRequest(request);
    expect(toHex(payload)).toBe(kind + toHex(encodeMemberRequest(REGISTER)).slice(2));
    expect(decodeMemberRequest(payload)).toEqual(request);
    expect(toHex(registerSignBytes(GENESIS_HASH, FIRST_INPUT, request))).toBe(
      toHex(registerSignBytes(GENESIS_HASH, FIRST_INPUT, REGISTER)) + bonds,
    );
  });

  it("of evidence has one size, and is over the bytes that its votes signed", () => {
    expect(encodeEvidence(DOUBLE_PRECOMMIT)).toHaveLength(EVIDENCE_BYTES);
    const { height, round, second } = DOUBLE_PRECOMMIT;
    expect(statementSignBytes(GENESIS_HASH, DOUBLE_PRECOMMIT, second)).toEqual(
      voteSignBytes(GENESIS_HASH, { type: 2, height, round, blockHash: second.blockHash }),
    );
    const proposal = { height, round, validRound: 1, blockHash: second.blockHash };
    expect(
      statementSignBytes(GENESIS_HASH, { ...DOUBLE_PRECOMMIT, kind: "doubleProposal" }, proposal),
    ).toEqual(proposalSignBytes(GENESIS_HASH, proposal));
  });

  it("decode to what they came from", () => {
    expect(decodeTransaction(fromHex(expected["transaction"] ?? ""))).toEqual(TRANSACTION);
    expect(decodeBlock(fromHex(expected["block"] ?? ""))).toEqual(BLOCK);
  });
});

describe("golden payments", () => {
  const expected = golden("payments");
  const payer = bytes(20, 9);
  const [line, other] = [
    { value: 123_456_789n, address: bytes(20, 3), reference: bytes(16, 0x20) },
    { value: 7n, address: bytes(20, 2) },
  ];
  const terms = {
    payer,
    paymentId: paymentIdOf(payer, "invoice 17 · März"),
    expiresAtMs: 1_800_000_000_123,
    fee: 1_000n,
    orderHash: orderHashOf([line, other]),
    references: [{ index: 0, reference: line.reference }],
  };
  const tx = { ...TRANSACTION, body: { ...TRANSACTION.body, version: 2, terms } };

  it("are encoded and named as they were", () => {
    const actual = hexAll({
      transaction: encodeTransaction(tx),
      txid: txidOf(tx.body),
      witnessId: witnessIdOf(tx),
      paymentId: terms.paymentId,
      orderHash: orderHashOf([other, line]),
      cancellationHash: orderHashOf([]),
      markerTxid: markerOutPointOf(terms).txid,
    });
    expect(actual).toEqual(expected);
    expect(decodeTransaction(fromHex(expected["transaction"] ?? ""))).toEqual(tx);
  });
});

describe("golden votes on members", () => {
  const expected = golden("member-votes");
  const [publicKey, nodeKey] = [bytes(32, 0x80), bytes(32, 0x81)];
  const admit = { kind: "admit", nodeKey, publicKey: bytes(32, 0x89) } as const;
  const remove = { kind: "remove", nodeKey } as const;
  const vote = { kind: "memberVote", publicKey, signature: bytes(64, 0x8c) } as const;
  const owner = { publicKey: bytes(32, 0x8d), signature: bytes(64, 0x8e) };
  const requests = {
    approveAdmission: { ...vote, change: admit, approves: true },
    revokeRemoval: { ...vote, change: remove, approves: false },
    withdraw: { kind: "withdraw", ...owner, nodeKey },
  } as const;

  it.each(Object.entries(requests))("%s", (name, request) => {
    expect(toHex(encodeMemberRequest(request))).toBe(expected[name]);
    expect(decodeMemberRequest(fromHex(expected[name] ?? ""))).toEqual(request);
    const signBytes =
      request.kind === "withdraw"
        ? withdrawSignBytes(GENESIS_HASH, FIRST_INPUT, nodeKey)
        : memberVoteSignBytes(GENESIS_HASH, FIRST_INPUT, request);
    expect(toHex(signBytes)).toBe(expected[`${name}SignBytes`]);
  });

  it("end the validators' state, and take no space if there are none", () => {
    const memberApprovals = [admit, remove].map((change, i) => ({
      publicKey,
      change,
      expiresAtMs: 1_800_000_000_000 + i,
    }));
    // The rule state follows the other fields, which need one more offset for it.
    const start = encodeValidatorState(VALIDATOR_STATE).length + 4;
    const tailOf = (rules: RuleState): string =>
      toHex(encodeValidatorState({ ...VALIDATOR_STATE, rules }).subarray(start));
    expect(tailOf(firstRuleState(3))).toBe(expected["ruleState"]);
    expect(tailOf({ ...firstRuleState(3), memberApprovals })).toBe(expected["ruleStateWithVotes"]);
  });
});

describe("golden hashes", () => {
  it("name transactions, blocks, certificates and sets", () => {
    const actual = hexAll({
      txid: txidOf(TRANSACTION.body),
      witnessId: witnessIdOf(TRANSACTION),
      blockHash: blockHashOf(HEADER),
      certificateHash: certificateHashOf(CERTIFICATE),
      validatorsHash: validatorsHashOf(VALIDATORS),
      evidenceId: evidenceIdOf(DOUBLE_PRECOMMIT),
      validatorStateHash: validatorStateHashOf(VALIDATOR_STATE),
    });
    expect(actual).toEqual(golden("hashes"));
  });
});

describe("domains", () => {
  it("are all different, 16 bytes each, and as they were", () => {
    const values = Object.values(DOMAINS).map(toHex);
    expect(new Set(values).size).toBe(values.length);
    expect(values.every((value) => value.length === 32)).toBe(true);
    expect(hexAll(DOMAINS)).toEqual(golden("domains"));
  });
});

it("gives each caller its own encoding of a validator state", () => {
  const expected = encodeValidatorState(VALIDATOR_STATE).slice();
  encodeValidatorState(VALIDATOR_STATE).fill(0);
  expect(encodeValidatorState(VALIDATOR_STATE)).toEqual(expected);
});
