// An honest validator sends nothing invalid, whether its own message or a forwarded one. It prevotes only a block for
// which it received a valid proposal in that round. So a node that accepts a forged message is detected as soon as it
// uses it, long before a block results. Each message is checked once, when it is read. Bound: one entry per proposal
// of a run.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import { bodyMatchesHeader } from "../../src/driver/chain/verify-message.ts";
import type { Genuine } from "./genuine.ts";
import type { SignedVote } from "./round-reasons.ts";

/** The part of a machine that this check reads. */
interface ObservedMachine {
  readonly options: { readonly index: number };
}

export class SentMessages {
  readonly #genuine: Genuine;
  readonly #report: (what: string) => void;
  /** The defect of each checked message, if it has one. */
  readonly #faults = new WeakMap<Message, string | undefined>();
  /** By machine: the valid proposals that it has received or signed. */
  readonly #proposals = new Map<ObservedMachine, Set<string>>();
  /** False in scripts that report no received messages. They skip this check. */
  #seesMessages = false;

  constructor(genuine: Genuine, report: (what: string) => void) {
    this.#genuine = genuine;
    this.#report = report;
  }

  /** Honest validator `index` has sent a message. */
  sends(index: number, message: Message): void {
    const fault = this.#faultOf(message);
    if (fault === undefined) return;
    this.#report(`said: honest validator ${index} shows a ${message.type} with ${fault}`);
  }

  /** An honest validator reads a message. */
  receives(machine: ObservedMachine, message: Message): void {
    this.#seesMessages = true;
    if (message.type !== "proposal" && message.type !== "compactProposal") return;
    if (this.#faultOf(message) === undefined) this.proposes(machine, message.proposal.proposal);
  }

  /** The machine has a valid proposal, either its own or a received one. */
  proposes(machine: ObservedMachine, proposal: Omit<SignedVote, "type">): void {
    const proposals = this.#proposals.get(machine) ?? new Set();
    this.#proposals.set(machine, proposals.add(keyOf(proposal)));
  }

  /** The machine signs a prevote. */
  prevotes(machine: ObservedMachine, vote: SignedVote): void {
    const isNil = vote.blockHash.every((byte) => byte === 0);
    if (isNil || !this.#seesMessages || this.#proposals.get(machine)?.has(keyOf(vote)) === true)
      return;
    const position = `${vote.height}/${vote.round}`;
    const { index } = machine.options;
    this.#report(`taken: validator ${index} prevotes in ${position} what nobody proposed well`);
  }

  #faultOf(message: Message): string | undefined {
    if (!this.#faults.has(message)) this.#faults.set(message, this.#judge(message));
    return this.#faults.get(message);
  }

  #judge(message: Message): string | undefined {
    switch (message.type) {
      case "vote":
        return this.#genuine.vote(message.vote) ? undefined : "a wrong signature";
      case "certificate":
        return this.#genuine.certificateFault(message.certificate);
      case "roundCertificate":
        return this.#genuine.roundCertificateFault(message.certificate);
      case "proposal":
        return bodyMatchesHeader(message.proposal.block)
          ? this.#proposalFault(message.proposal)
          : "a body that is not its header's";
      case "compactProposal":
        return this.#proposalFault(message.proposal);
      default:
        return undefined;
    }
  }

  #proposalFault({ proposal, polc }: ProposalMessage): string | undefined {
    if (!this.#genuine.proposal(proposal)) return "a wrong signature";
    const { validRound, round, height, blockHash } = proposal;
    if (polc === undefined) return validRound === -1 ? undefined : "no PoLC";
    const isFit =
      polc.type === PREVOTE &&
      polc.height === height &&
      polc.round === validRound &&
      validRound < round &&
      equalBytes(polc.blockHash, blockHash);
    return isFit ? this.#genuine.certificateFault(polc) : "a PoLC of something else";
  }
}

const keyOf = ({ height, round, blockHash }: Omit<SignedVote, "type">): string =>
  `${height}/${round}/${toHex(blockHash)}`;
