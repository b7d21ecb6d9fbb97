// A Byzantine validator: an adapter at the transport port of an unmodified node. It intercepts each frame for each
// peer and sends what it likes instead (behaviours.ts), signed with the node's key. The node does not notice.

import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import type { Block } from "@timecoin/protocol/types/chain";
import type { Proposal, ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { around } from "../../src/faults/around.ts";
import type { Store, Transport, TransportEvents } from "../../src/ports.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { type Chain, keyOf } from "../world/chain.ts";
import type { FrameReader } from "../world/frame-reader.ts";
import { fakeVerify } from "../world/keyring.ts";
import type { Rng } from "../world/rng.ts";
import type { Insight } from "./insight.ts";
import { Seen } from "./seen.ts";

/** The receiver of a frame. */
export interface Receiver {
  readonly id: string;
  /** Its validator index, or -1 if it is not a validator. */
  readonly index: number;
}

/** What to send to one peer instead of a frame; undefined sends it unchanged. */
export type Send = (message: Message, to: Receiver) => readonly Outgoing[] | undefined;

/** One kind of misbehaviour, for one culprit. */
export type Behaviour = (culprit: CulpritAdapter) => Send;

/** What a culprit sends on one link instead of a frame. */
export interface Outgoing {
  /** A function builds the frame after the delay, from what is known then. Undefined sends nothing. */
  readonly frame: Uint8Array | (() => Uint8Array | undefined);
  readonly delayMs: number;
  /** If the frame cannot be built yet, retry on each of this many incoming frames. */
  readonly tries?: number;
}

export interface CulpritWorld {
  readonly chain: Chain;
  readonly index: number;
  readonly time: VirtualClock;
  readonly reader: FrameReader;
  readonly rng: Rng;
  /** The store of the culprit's node. */
  readonly store: () => Pick<Store, "head" | "utxo">;
  /** The behaviours that all plotters of a run share, and all colluders. */
  readonly plot: Behaviour;
  readonly collusion: Behaviour;
  /** In how many ms the last timer that the validator started will fire. */
  readonly dueMs: (index: number) => number;
  /** Receives every vote signed here, because the checks count it towards polkas. */
  readonly voted: (vote: Vote) => void;
  /** Set only in a fair run. */
  readonly insight?: Insight | undefined;
}

export class CulpritAdapter {
  readonly world: CulpritWorld;
  readonly rng: Rng;
  readonly seen = new Seen();
  /** Incoming frames of these types do not reach the node. */
  readonly ignored = new Set<Message["type"]>();
  /** Messages that match one of these filters do not reach the node either. */
  readonly filters: ((message: Message) => boolean)[] = [];
  /** Validators at genesis. */
  readonly count: number;
  readonly quorum: number;
  readonly #send: Send;
  /** Frames that could not be built yet. */
  #waiting: { readonly trySend: () => boolean; triesLeft: number }[] = [];
  #transport: Transport | undefined;

  /** @param behaviours the first one that changes a message wins. */
  constructor(behaviours: readonly Behaviour[], world: CulpritWorld) {
    this.world = world;
    this.rng = world.rng;
    this.count = world.chain.set.length;
    this.quorum = quorumPower(this.count);
    const sends = behaviours.map((behaviour) => behaviour(this));
    this.#send = (message, to) => {
      for (const send of sends) {
        const outgoing = send(message, to);
        if (outgoing !== undefined) return outgoing;
      }
      return undefined;
    };
  }

  get index(): number {
    return this.world.index;
  }

  get publicKey(): Uint8Array {
    return keyOf(this.world.chain, this.index).publicKey;
  }

  /** Wraps the node's transport. */
  corrupt(transport: Transport): Transport {
    this.#transport = transport;
    return around(transport, {
      start: (events) => transport.start(this.#listening(events)),
      send: (peerId, frame) => {
        for (const { frame: other, delayMs, tries = 0 } of this.#outgoing(peerId, frame)) {
          const trySend = (): boolean => {
            const bytes = typeof other === "function" ? other() : other;
            if (bytes !== undefined) transport.send(peerId, bytes);
            return bytes !== undefined;
          };
          if (delayMs > 0) this.world.time.startTimer(delayMs, trySend);
          else if (!trySend() && tries > 0) this.#waiting.push({ trySend, triesLeft: tries });
        }
        return true;
      },
    });
  }

  /** Sends a message at once, bypassing all behaviours. */
  sendTo(index: number, message: Message): void {
    this.#transport?.send(this.world.chain.nodeIds[index] ?? "", encodeFrame(message));
  }

  /** The vote, if it is one that the node itself has signed. */
  ownVote(message: Message): Vote | undefined {
    if (message.type !== "vote") return undefined;
    const { vote } = message;
    const bytes = voteSignBytes(this.world.chain.genesisHash, vote);
    return fakeVerify(vote.signature, bytes, this.publicKey) ? vote : undefined;
  }

  /** The proposal, whole or compact, if it is one that the node itself has signed. */
  ownProposal(message: Message): ProposalMessage | undefined {
    if (message.type !== "proposal" && message.type !== "compactProposal") return undefined;
    const { proposal } = message.proposal;
    const bytes = proposalSignBytes(this.world.chain.genesisHash, proposal);
    return fakeVerify(proposal.signature, bytes, this.publicKey) ? message.proposal : undefined;
  }

  /** The vote with other contents, signed. */
  vote(vote: Vote, change: Partial<Vote>): Vote {
    const changed = { ...vote, ...change };
    const signature = this.sign(voteSignBytes(this.world.chain.genesisHash, changed));
    const signed = { ...changed, signature };
    // The checks identify validators by their index at genesis, even after others have left.
    this.world.voted({ ...signed, validatorIndex: this.index });
    return signed;
  }

  /** The proposal with another block or other contents, signed again. It keeps its PoLC. */
  propose(message: ProposalMessage, block: Block, change: Partial<Proposal> = {}): ProposalMessage {
    const proposal = {
      ...message.proposal,
      blockHash: blockHashOf(block.header),
      ...change,
    };
    const signature = this.sign(proposalSignBytes(this.world.chain.genesisHash, proposal));
    return { ...message, block, proposal: { ...proposal, signature } };
  }

  /** A copy of a proposed block, as the culprit's own block for `round`. */
  freshBlock({ block }: ProposalMessage, round: number): Block {
    const { header } = block;
    const timestampMs = header.timestampMs + 1;
    return { ...block, header: { ...header, round, proposer: this.publicKey, timestampMs } };
  }

  sign(bytes: Uint8Array): Uint8Array {
    return keyOf(this.world.chain, this.index).sign(bytes);
  }

  #listening(events: TransportEvents): TransportEvents {
    return {
      ...events,
      frame: (peer, frame) => {
        const message = this.world.reader.tryRead(frame);
        if (message !== undefined) this.#observe(message);
        if (message === undefined || !this.#ignores(message)) events.frame(peer, frame);
      },
    };
  }

  #ignores(message: Message): boolean {
    return this.ignored.has(message.type) || this.filters.some((isIgnored) => isIgnored(message));
  }

  #observe(message: Message): void {
    this.seen.observe(message);
    if (this.#waiting.length === 0) return;
    this.#waiting = this.#waiting.filter((one) => !one.trySend() && --one.triesLeft > 0);
  }

  #outgoing(peerId: string, frame: Uint8Array): readonly Outgoing[] {
    // The same frame goes to many peers: it is read once.
    const message = this.world.reader.read(frame);
    this.seen.observe(message);
    const index = this.world.chain.nodeIds.indexOf(peerId);
    return this.#send(message, { id: peerId, index }) ?? [{ frame, delayMs: 0 }];
  }
}

/** Sends `messages` without a delay. */
export const sent = (...messages: readonly Message[]): readonly Outgoing[] =>
  messages.map((message) => ({ frame: encodeFrame(message), delayMs: 0 }));

/** A message that is built after a delay, from what is known then. */
export const later = (delayMs: number, make: () => Message | undefined): Outgoing => ({
  delayMs,
  frame: () => {
    const message = make();
    return message === undefined ? undefined : encodeFrame(message);
  },
});

/** About the number of frames in a round or two. */
const TRIES = 30;

/** A message that goes out as soon as what it needs is known. */
export const onceKnown = (make: () => Message | undefined): Outgoing => ({
  ...later(0, make),
  tries: TRIES,
});
