// A Byzantine validator, for experiments: the node itself stays honest, and what it says is changed on its way out
// and signed anew with the node's own key, past the guard against double signing. So an honest network must find it
// out, and it may lose its vote and a part of its bond for good. Loaded only where the genesis allows faults; used by
// faulty-transport.ts.

import { equalBytes, isZero, ZERO_HASH } from "../codec/bytes.ts";
import { decodeFrame, encodeFrame, type Message } from "../codec/frames.ts";
import { toHex } from "../codec/hex.ts";
import { proposalSignBytes, voteSignBytes } from "../codec/sign-bytes.ts";
import { blockHashOf } from "../crypto/ids.ts";
import type { SigningKey } from "../crypto/keys.ts";
import type { Clock } from "../ports.ts";
import { BoundedMap } from "../types/bounded-map.ts";
import type { ProposalMessage, Vote } from "../types/consensus.ts";
import type { SpecOf } from "./fault-spec.ts";
import type { Hits } from "./hits.ts";

type Behaviour = SpecOf<"byzantine">["behaviour"];

/** Its peers fall into two halves, which can be told different things. */
export type Half = 0 | 1;

export interface LiarOptions {
  readonly genesisHash: Uint8Array;
  readonly key: Pick<SigningKey, "sign">;
  readonly clock: Clock;
  readonly hits: Hits;
}

/** What is said in the place of a message, and which behaviour wants it. */
interface Lie {
  readonly messages: readonly Message[];
  readonly by: Behaviour;
}

interface Said {
  readonly frames: readonly Uint8Array[];
  /** Undefined where it is the truth. */
  readonly by: Behaviour | undefined;
}

/** Later than any timeout of a network at rest, and a part of the longest. */
const LATE_MS = 1_000;
/** So far ahead it claims to be. */
const FALSE_BLOCKS = 1_000;
/** Blocks of its own that it has shown differently, and whose votes are changed as well. */
const MAX_SHOWN = 64;
const ONES_HASH = new Uint8Array(32).fill(1);

/** Proposals, votes and certificates. */
const isConsensus = (frame: Uint8Array): boolean => ((frame[0] ?? 0) & 0xf0) === 0x10;
const isStatus = (frame: Uint8Array): boolean => frame[0] === 0x20;

export class Liar {
  readonly #options: LiarOptions;
  readonly #specs: readonly SpecOf<"byzantine">[];
  /** By own block and half of the peers: the hash of the block that they were shown in its place. */
  readonly #shown = new BoundedMap<string, Uint8Array>(MAX_SHOWN);
  /** One frame goes to many peers. */
  readonly #said = new WeakMap<Uint8Array, Partial<Record<Half, Said>>>();

  constructor(options: LiarOptions, specs: readonly SpecOf<"byzantine">[]) {
    this.#options = options;
    this.#specs = specs;
  }

  /** Sends something else than this frame, later, or nothing. False: the frame is to go out as it is. */
  says(frame: Uint8Array, half: () => Half, send: (frame: Uint8Array) => void): boolean {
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

  #instead(frame: Uint8Array, half: Half): Said {
    const ofFrame = this.#said.get(frame) ?? {};
    const known = ofFrame[half];
    if (known !== undefined) return known;
    const lie = this.#lieFor(decodeFrame(frame), half);
    const frames = lie?.messages.map(encodeFrame) ?? [frame];
    const said = { frames, by: lie?.by };
    this.#said.set(frame, { ...ofFrame, [half]: said });
    return said;
  }

  /** Undefined where it says the truth. */
  #lieFor(message: Message, half: Half): Lie | undefined {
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
        const by = this.#showsAnother(half);
        if (by === undefined || !this.#isOwnProposal(message.proposal)) return undefined;
        const proposal = this.#another(message.proposal, half, by);
        return { by, messages: [{ ...message, proposal }] };
      }
      default:
        return undefined;
    }
  }

  #vote(vote: Vote, half: Half): Lie | undefined {
    const say = (by: Behaviour, ...votes: readonly Vote[]): Lie => ({
      by,
      messages: votes.map((one) => ({ type: "vote", vote: one })),
    });
    if (this.#does("Nil")) return say("Nil", this.#signed(vote, ZERO_HASH));
    if (this.#does("DoubleVote")) {
      const other = isZero(vote.blockHash) ? ONES_HASH : ZERO_HASH;
      return say("DoubleVote", vote, this.#signed(vote, other));
    }
    const shown = this.#shown.get(toHex(vote.blockHash) + half);
    const by = this.#showsAnother(half);
    return shown && by && say(by, this.#signed(vote, shown));
  }

  /** Whether these peers see another block in the place of its own: an invalid one for all, or a valid one for half. */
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
    const signature = this.#sign(proposalSignBytes(this.#options.genesisHash, body));
    return { proposal: { ...body, signature }, block: { ...block, header }, polc };
  }

  #signed(vote: Vote, blockHash: Uint8Array): Vote {
    const body = { ...vote, blockHash };
    return { ...body, signature: this.#sign(voteSignBytes(this.#options.genesisHash, body)) };
  }

  #sign(message: Uint8Array): Uint8Array {
    return this.#options.key.sign(message);
  }

  /** Signatures are deterministic, and messages of others pass here, too. */
  #isOwnVote(vote: Vote): boolean {
    const own = this.#sign(voteSignBytes(this.#options.genesisHash, vote));
    return equalBytes(own, vote.signature);
  }

  #isOwnProposal({ proposal }: ProposalMessage): boolean {
    const own = this.#sign(proposalSignBytes(this.#options.genesisHash, proposal));
    return equalBytes(own, proposal.signature);
  }
}
