// Encodes consensus inputs as WAL records: a kind byte, the wall clock, then the message as a frame. A replay feeds
// the core exactly what it saw, in order. If an earlier record holds a proposal's block, only the header is written;
// the driver has checked that the body matches it.

import {
  decodeBlock,
  decodeCertifiedBlock,
  encodeBlock,
  encodeCertifiedBlock,
} from "@timecoin/protocol/codec/chain";
import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import type { Block, HashHex } from "@timecoin/protocol/types/chain";
import { InvariantError } from "@timecoin/protocol/types/errors";
import type { Input, Step, TimedInput } from "../../consensus/api.ts";

const KIND = {
  message: 1,
  invalidProposal: 2,
  timeout: 3,
  blockBuilt: 4,
  certifiedBlock: 5,
  proposalAgain: 6,
  invalidProposalAgain: 7,
} as const;
const STEPS: readonly Step[] = ["newHeight", "propose", "prevote", "precommit", "rebroadcast"];
const HEADER_BYTES = 9;
const NO_BODY = new Uint8Array(0);

/** Blocks of earlier records of one log, by hash. */
export type LoggedBlocks = ReadonlyMap<HashHex, Block>;
const NO_BLOCKS: LoggedBlocks = new Map();

/** Undefined for enterHeight, which the driver recreates at startup. */
export function encodeWalRecord(
  { nowMs, input }: TimedInput,
  blocks: LoggedBlocks = NO_BLOCKS,
): Uint8Array | undefined {
  switch (input.type) {
    case "enterHeight":
      return undefined;
    case "vote":
      return record(KIND.message, nowMs, encodeFrame({ type: "vote", vote: input.vote }));
    case "certificate":
    case "roundCertificate":
      return record(KIND.message, nowMs, encodeFrame(input));
    case "proposal": {
      const { message, valid } = input;
      const isAgain = blocks.has(toHex(message.proposal.blockHash));
      const proposal = isAgain ? { ...message, block: headerOnly(message.block) } : message;
      const kind = isAgain
        ? [KIND.invalidProposalAgain, KIND.proposalAgain]
        : [KIND.invalidProposal, KIND.message];
      return record(kind[valid ? 1 : 0] ?? 0, nowMs, encodeFrame({ type: "proposal", proposal }));
    }
    case "certifiedBlock":
      return record(KIND.certifiedBlock, nowMs, encodeCertifiedBlock(input.certified));
    case "blockBuilt":
      return record(KIND.blockBuilt, nowMs, encodeBlock(input.block), [input.round]);
    case "timeout":
      return record(KIND.timeout, nowMs, NO_BODY, [
        input.height,
        input.round,
        STEPS.indexOf(input.step),
      ]);
  }
}

/** Decodes a record that the WAL's checksum has vouched for. A block missing from `blocks` keeps only its header. */
export function decodeWalRecord(bytes: Uint8Array, blocks: LoggedBlocks = NO_BLOCKS): TimedInput {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const nowMs = view.getFloat64(1);
  const kind = view.getUint8(0);
  const input = decodeBody(kind, bytes.subarray(HEADER_BYTES));
  const isAgain = kind === KIND.proposalAgain || kind === KIND.invalidProposalAgain;
  return { nowMs, input: isAgain ? withBlock(input, blocks) : input };
}

const headerOnly = ({ header }: Block): Block => ({
  header,
  lastCommit: undefined,
  transactions: [],
  evidence: [],
});

function withBlock(input: Input, blocks: LoggedBlocks): Input {
  if (input.type !== "proposal") return input;
  const block = blocks.get(toHex(input.message.proposal.blockHash)) ?? input.message.block;
  return { ...input, message: { ...input.message, block } };
}

function decodeBody(kind: number, body: Uint8Array): Input {
  switch (kind) {
    case KIND.message:
    case KIND.proposalAgain:
      return messageInput(decodeFrame(body), true);
    case KIND.invalidProposal:
    case KIND.invalidProposalAgain:
      return messageInput(decodeFrame(body), false);
    case KIND.certifiedBlock: {
      const certified = decodeCertifiedBlock(body);
      return {
        type: "certifiedBlock",
        certified,
        blockHash: blockHashOf(certified.block.header),
      };
    }
    case KIND.blockBuilt: {
      const block = decodeBlock(body.subarray(8));
      return {
        type: "blockBuilt",
        round: numberAt(body, 0),
        block,
        blockHash: blockHashOf(block.header),
      };
    }
    case KIND.timeout: {
      const step = STEPS[numberAt(body, 2)];
      if (step === undefined) throw new InvariantError("WAL record names no step");
      return { type: "timeout", height: numberAt(body, 0), round: numberAt(body, 1), step };
    }
    default:
      throw new InvariantError(`WAL record of unknown kind ${kind}`);
  }
}

function messageInput(message: Message, valid: boolean): Input {
  switch (message.type) {
    case "vote":
      return { type: "vote", vote: message.vote };
    case "certificate":
    case "roundCertificate":
      return message;
    case "proposal":
      return { type: "proposal", message: message.proposal, valid };
    default:
      throw new InvariantError(`WAL record holds a ${message.type} message`);
  }
}

/** The numbers come before the body, with 8 bytes each. */
function record(
  kind: number,
  nowMs: number,
  body: Uint8Array,
  numbers: readonly number[] = [],
): Uint8Array {
  const bodyAt = HEADER_BYTES + numbers.length * 8;
  const bytes = new Uint8Array(bodyAt + body.length);
  bytes[0] = kind;
  putNumber(bytes, 1, nowMs);
  numbers.forEach((value, i) => putNumber(bytes, HEADER_BYTES + i * 8, value));
  bytes.set(body, bodyAt);
  return bytes;
}

function putNumber(bytes: Uint8Array, at: number, value: number): void {
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).setFloat64(at, value);
}

function numberAt(body: Uint8Array, index: number): number {
  return new DataView(body.buffer, body.byteOffset, body.byteLength).getFloat64(index * 8);
}
