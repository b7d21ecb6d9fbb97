// Forwards validators' messages to connected validators that cannot hear the signer (docs/design/peers.md#forwarding),
// so that the chain advances over any topology. Only inputs that were new to the core are forwarded, so each goes out
// once, and never back to its sender. In a full mesh nothing is sent. Receivers verify a forwarded message like any
// other.
//
// Bounds: each message that the core accepts (core/logged-inputs.ts limits the votes), once per validator that lacks
// it; the held messages of one round, at most twice per rebroadcast.

import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, Height } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { HeldMessages, Input } from "../../consensus/api.ts";
import type { Metrics, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerState } from "../peers/peer-book.ts";
import type { Reachability } from "../peers/reachability.ts";
import { proposalFrame } from "./proposal-frame.ts";

/** A validator has voted recently if it voted or proposed in the current height or in the one before. */
const RECENT_HEIGHTS = 1;

export interface ForwardingOptions {
  readonly chain: ChainState;
  readonly outbound: Pick<Outbound, "to">;
  readonly metrics: Metrics;
  readonly reach: Reachability;
  /** Proposals with at least this many bytes of transactions are sent compact. */
  readonly compactFromBytes: number;
}

export class Forwarding {
  readonly #options: ForwardingOptions;

  /** The last height that each validator voted or proposed in, by public key. */
  readonly #votedAt = new Map<HashHex, Height>();
  /** Other validators' messages of the last stalled round, and its height. */
  #held: HeldMessages | undefined;
  #heldHeight: Height = 0;
  /** Peers that have been sent these in response to a `reach` message. */
  readonly #served = new Set<string>();
  /** The proposal of the last decided block, if it came as one. */
  #decided: ProposalMessage | undefined;

  constructor(options: ForwardingOptions) {
    this.#options = options;
  }

  /** The core took this input, and it changed the core's state. */
  onNewInput(input: Input, sender: Peer | undefined): void {
    switch (input.type) {
      case "vote": {
        const { vote } = input;
        const key = this.#keyOf(vote.validatorIndex);
        if (key === undefined) return;
        this.#votedAt.set(key, vote.height);
        return this.#forward(key, sender, () => ({ type: "vote", vote }));
      }
      case "proposal": {
        const key = this.#keyOf(input.message.proposal.proposerIndex);
        if (key === undefined) return;
        // With the vote relay, a leader's votes reach this node only inside its certificates.
        this.#votedAt.set(key, input.message.proposal.height);
        return this.#forward(key, sender, () => this.#frameOf(input));
      }
      case "certificate":
      case "roundCertificate":
        return this.#forwardProof(input, sender);
      default:
        return;
    }
  }

  /** A height is decided by this proposal; undefined: its block came in another way. */
  decided(message: ProposalMessage | undefined): void {
    this.#decided = message;
  }

  /** The height is stalled, and the core holds these messages of the round. */
  onStall(held: HeldMessages): void {
    this.#held = held;
    this.#served.clear();
    this.#heldHeight = this.#options.chain.head.height + 1;
    if (!this.#options.reach.isPartial) return;
    for (const state of this.#options.reach.served()) this.#sendHeld(state);
  }

  /** The peer reports another validator that it cannot hear. It gets one response between two rebroadcasts. */
  reached(peer: Peer): void {
    if (this.#served.has(peer.id)) return;
    this.#served.add(peer.id);
    const state = this.#options.reach.served().find((served) => served.peer.id === peer.id);
    if (state !== undefined) this.#sendHeld(state);
  }

  /** The public key of a validator of the current height; undefined for the own one. */
  #keyOf(index: number): HashHex | undefined {
    const { chain } = this.#options;
    const key = index === chain.selfIndex ? undefined : chain.validators[index]?.publicKey;
    return key === undefined ? undefined : toHex(key);
  }

  #frameOf({ message }: { readonly message: NonNullable<HeldMessages["proposal"]> }): Message {
    const { chain, compactFromBytes } = this.#options;
    return proposalFrame(message, chain, compactFromBytes);
  }

  #forward(signer: HashHex, sender: Peer | undefined, message: () => Message): void {
    if (!this.#options.reach.isPartial) return;
    this.#sendToLacking(sender, (state) => this.#options.reach.lacks(state, signer), message);
  }

  /** A certificate has no sender of its own: it goes to whoever misses anybody that votes. */
  #forwardProof(
    message: Extract<Input, { type: "certificate" | "roundCertificate" }>,
    sender: Peer | undefined,
  ): void {
    if (!this.#options.reach.isPartial || sender === undefined) return;
    this.#sendToLacking(
      sender,
      (state) => this.#lacksVoter(state),
      () => message,
    );
  }

  #lacksVoter(state: PeerState): boolean {
    const lacked = this.#options.reach.lackedBy(state);
    if (lacked === "all") return true;
    const since = this.#options.chain.head.height + 1 - RECENT_HEIGHTS;
    return [...lacked].some((key) => (this.#votedAt.get(key) ?? 0) >= since);
  }

  #sendToLacking(
    sender: Peer | undefined,
    lack: (state: PeerState) => boolean,
    message: () => Message,
  ): void {
    const takers = this.#options.reach
      .served()
      .filter((state) => state.peer.id !== sender?.id && lack(state));
    if (takers.length === 0) return;
    const made = message();
    for (const { peer } of takers) this.#send(peer.id, made);
  }

  /** Sends the held messages whose signers the peer cannot hear. */
  #sendHeld(state: PeerState): void {
    const { chain, reach } = this.#options;
    const held = this.#held;
    if (held === undefined || this.#heldHeight !== chain.head.height + 1) return;
    const isLacked = (index: number): boolean => {
      const key = this.#keyOf(index);
      return key !== undefined && index !== state.validatorIndex && reach.lacks(state, key);
    };
    // A validator that nobody hears may have missed the last block, and cannot ask for it.
    if (this.#decided !== undefined && reach.lackedBy(state) === "all")
      this.#send(state.peer.id, this.#frameOf({ message: this.#decided }));
    const { proposal, votes } = held;
    if (proposal !== undefined && isLacked(proposal.proposal.proposerIndex)) {
      this.#send(state.peer.id, this.#frameOf({ message: proposal }));
    }
    for (const vote of votes) {
      if (isLacked(vote.validatorIndex)) this.#send(state.peer.id, { type: "vote", vote });
    }
  }

  #send(peerId: string, message: Message): void {
    const { outbound, metrics } = this.#options;
    if (outbound.to(peerId, message)) metrics.count("consensus_forwarded_total");
  }
}
