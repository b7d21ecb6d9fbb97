// A Byzantine validator, for experiments. The node itself stays honest: its outgoing messages are
// altered and signed again with its own key, bypassing the double-sign guard. An honest network
// must detect this, so the validator may permanently lose its vote and part of its bond.

import type { SpecOf } from "@timecoin/chaos/plan/fault-spec";
import { equalBytes, isZero, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { Proposal, ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import type { Clock } from "../ports.ts";
import type { Hits } from "./hits.ts";
import { withheldBlock } from "./withheld-block.ts";

type Behaviour = SpecOf<"byzantine">["behaviour"];

/** Peers are split into two halves, which can be sent different messages. */
export type Half = 0 | 1;

export interface ByzantineOptions {
  readonly genesisHash: Uint8Array;
  readonly key: Pick<SigningKey, "sign">;
  readonly clock: Clock;
  readonly hits: Hits;
}

/** The messages that replace an honest one, and the behaviour responsible. */
interface Forgery {
  readonly messages: readonly Message[];
  readonly by: Behaviour;
}

interface Rewritten {
  readonly frames: readonly Uint8Array[];
  /** Undefined if the frame is unchanged. */
  readonly by: Behaviour | undefined;
}

/** Longer than any timeout of an idle network, but well below the maximum. */
const LATE_MS = 1_000;
/** How far ahead it claims to be. */
const FALSE_BLOCKS = 1_000;
/** How many of its altered blocks it remembers, in order to alter the votes for them too. */
const MAX_SHOWN = 64;
const ONES_HASH = new Uint8Array(32).fill(1);

/** Proposals, votes and certificates. */
const isConsensus = (frame: Uint8Array): boolean => ((frame[0] ?? 0) & 0xf0) === 0x10;
const isStatus = (frame: Uint8Array): boolean => frame[0] === 0x20;

export class Byzantine {
  readonly #options: ByzantineOptions;
  readonly #specs: readonly SpecOf<"byzantine">[];
  /** By own block and half of the peers: the hash of the block that they were sent instead. */
  readonly #shown = new BoundedMap<string, Uint8Array>(MAX_SHOWN);
  /** Cached, because one frame goes to many peers. */
  readonly #rewritten = new WeakMap<Uint8Array, Partial<Record<Half, Rewritten>>>();

  constructor(options: ByzantineOptions, specs: readonly SpecOf<"byzantine">[]) {
    this.#options = options;
    this.#specs = specs;
  }

  /** Alters, delays or drops the frame. Returns false if the caller should send it unchanged. */
  intercept(frame: Uint8Array, half: () => Half, send: (frame: Uint8Array) => void): boolean {
    if (!isConsensus(frame) && !isStatus(frame)) return false;
    if (isConsensus(frame) && this.#does("Silent")) {
      this.#acted("Silent");
      return true;
    }
    const { frames, by } = this.#instead(frame, half());
    if (by !== undefined) this.#acted(by);
    const isLate = isConsensus(frame) && this.#does("Delay");
    if (isLate) this.#acted("Delay");
    for (const one of frames) {
      if (isLate) this.#options.clock.startTimer(LATE_MS, () => send(one));
      else send(one);
    }
    return true;
  }

  #does(behaviour: Behaviour): boolean {
    return this.#specs.some((spec) => spec.behaviour === behaviour);
  }

  #acted(behaviour: Behaviour): void {
    this.#options.hits.add(this.#specs.filter((spec) => spec.behaviour === behaviour));
  }

  #instead(frame: Uint8Array, half: Half): Rewritten {
    const ofFrame = this.#rewritten.get(frame) ?? {};
    const known = ofFrame[half];
    if (known !== undefined) return known;
    const forgery = this.#forgeryFor(decodeFrame(frame), half);
    const frames = forgery?.messages.map(encodeFrame) ?? [frame];
    const rewritten = { frames, by: forgery?.by };
    this.#rewritten.set(frame, { ...ofFrame, [half]: rewritten });
    return rewritten;
  }

  /** Undefined if the message is sent unchanged. */
  #forgeryFor(message: Message, half: Half): Forgery | undefined {
    switch (message.type) {
      case "status": {
        if (!this.#does("FalseHeight")) return undefined;
        const height = message.status.height + FALSE_BLOCKS;
        const status = { ...message.status, height, blockHash: ONES_HASH };
        return { by: "FalseHeight", messages: [{ ...message, status }] };
      }
      case "vote":
        return this.#isOwnVote(message.vote) ? this.#vote(message.vote, half) : undefined;
      case "proposal":
      case "compactProposal": {
        if (this.#does("Withhold") && this.#isOwnProposal(message.proposal)) {
          const messages = withheldBlock(message.proposal, (one) => this.#signProposal(one));
          return { by: "Withhold", messages };
        }
        const by = this.#showsAnother(half);
        if (by === undefined || !this.#isOwnProposal(message.proposal)) return undefined;
        const proposal = this.#another(message.proposal, half, by);
        return { by, messages: [{ ...message, proposal }] };
      }
      default:
        return undefined;
    }
  }

  #vote(vote: Vote, half: Half): Forgery | undefined {
    const forgery = (by: Behaviour, ...votes: readonly Vote[]): Forgery => ({
      by,
      messages: votes.map((one) => ({ type: "vote", vote: one })),
    });
    if (this.#does("Nil")) return forgery("Nil", this.#signed(vote, ZERO_HASH));
    if (this.#does("DoubleVote")) {
      const other = isZero(vote.blockHash) ? ONES_HASH : ZERO_HASH;
      return forgery("DoubleVote", vote, this.#signed(vote, other));
    }
    const shown = this.#shown.get(toHex(vote.blockHash) + half);
    const by = this.#showsAnother(half);
    return shown && by && forgery(by, this.#signed(vote, shown));
  }

  /** Whether these peers get a different block: an invalid one for all, or a valid one for half. */
  #showsAnother(half: Half): "InvalidProposal" | "Equivocate" | undefined {
    if (this.#does("InvalidProposal")) return "InvalidProposal";
    return half === 1 && this.#does("Equivocate") ? "Equivocate" : undefined;
  }

  #another(
    { proposal, block, polc }: ProposalMessage,
    half: Half,
    by: "InvalidProposal" | "Equivocate",
  ): ProposalMessage {
    const { timestampMs } = block.header;
    const change =
      by === "Equivocate" ? { timestampMs: timestampMs + 1 } : { stateRoot: ONES_HASH };
    const header = { ...block.header, ...change };
    const blockHash = blockHashOf(header);
    this.#shown.set(toHex(proposal.blockHash) + half, blockHash);
    const body = { ...proposal, blockHash };
    const signature = this.#signProposal(body);
    return { proposal: { ...body, signature }, block: { ...block, header }, polc };
  }

  #signed(vote: Vote, blockHash: Uint8Array): Vote {
    const body = { ...vote, blockHash };
    return { ...body, signature: this.#sign(voteSignBytes(this.#options.genesisHash, body)) };
  }

  #signProposal(proposal: Proposal): Uint8Array {
    return this.#sign(proposalSignBytes(this.#options.genesisHash, proposal));
  }

  #sign(message: Uint8Array): Uint8Array {
    return this.#options.key.sign(message);
  }

  /**
   * Other validators' messages pass through here too. Signatures are deterministic, so sign and
   * compare.
   */
  #isOwnVote(vote: Vote): boolean {
    const own = this.#sign(voteSignBytes(this.#options.genesisHash, vote));
    return equalBytes(own, vote.signature);
  }

  #isOwnProposal({ proposal }: ProposalMessage): boolean {
    const own = this.#signProposal(proposal);
    return equalBytes(own, proposal.signature);
  }
}
