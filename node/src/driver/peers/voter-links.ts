// Which peers may send consensus messages: the validators of the previous, the current and the next height. So a
// validator that has just left can still complete the last certificate, and one that is about to enter is heard. A
// validator may forward what any other has signed.

import type { Message, MessageType } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { MessageOf } from "../feature.ts";

const OF_VOTERS = [
  "vote",
  "proposal",
  "compactProposal",
  "blockPart",
  "certificate",
  "roundCertificate",
] as const satisfies readonly MessageType[];

/** The message types that are accepted from validators only. */
export type OfVoters = (typeof OF_VOTERS)[number];
export const IS_OF_VOTERS: ReadonlySet<MessageType | undefined> = new Set(OF_VOTERS);

export const isOfVoters = (message: Message): message is MessageOf<OfVoters> =>
  IS_OF_VOTERS.has(message.type);

export function heightOf(message: MessageOf<OfVoters>): Height {
  switch (message.type) {
    case "vote":
      return message.vote.height;
    case "proposal":
    case "compactProposal":
      return message.proposal.proposal.height;
    case "blockPart":
      return message.height;
    case "certificate":
    case "roundCertificate":
      return message.certificate.height;
  }
}

export class VoterLinks {
  readonly #chain: Pick<ChainState, "head" | "validators" | "validatorsAt">;
  /** The three sets for which the cache is valid. */
  #last: ValidatorSet = [];
  #current: ValidatorSet = [];
  #next: ValidatorSet = [];
  #nodeKeys: ReadonlySet<HashHex> = new Set();
  /** One result per link, until a set changes. */
  #cache = new WeakMap<Peer, boolean>();

  constructor(chain: Pick<ChainState, "head" | "validators" | "validatorsAt">) {
    this.#chain = chain;
  }

  has(peer: Peer): boolean {
    this.#follow();
    const known = this.#cache.get(peer);
    if (known !== undefined) return known;
    const isVoter = this.#nodeKeys.has(toHex(peer.nodeKey));
    this.#cache.set(peer, isVoter);
    return isVoter;
  }

  #follow(): void {
    const { validators, head } = this.#chain;
    const last = this.#chain.validatorsAt(head.height);
    const next = this.#chain.validatorsAt(head.height + 2);
    if (last === this.#last && validators === this.#current && next === this.#next) return;
    this.#last = last;
    this.#current = validators;
    this.#next = next;
    this.#nodeKeys = new Set(
      [...last, ...validators, ...next].map(({ nodeKey }) => toHex(nodeKey)),
    );
    this.#cache = new WeakMap();
  }
}
