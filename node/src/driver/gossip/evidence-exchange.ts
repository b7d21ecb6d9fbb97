// Gets evidence into a block (docs/design/ledger.md#evidence). A double signature, seen by the core or among late
// votes, becomes evidence that anyone can verify. It is sent to the other validators and offered to the next block that
// this node builds. An ejected validator stops being a peer. A node never reports its own key: it leaves that to the
// others.

import { newEvidence } from "@timecoin/protocol/codec/evidence";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type CertifiedBlock, type Height, PREVOTE } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Evidence, SignedStatement } from "@timecoin/protocol/types/evidence";
import type { Effect } from "../../consensus/api.ts";
import type { CountedVotes } from "../../consensus/core-view.ts";
import type { EvidencePool } from "../../mempool/evidence-pool.ts";
import type { Log, Metrics, Peer, Transport } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Refusal } from "../chain/verify-message.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { Warnings } from "../peers/warnings.ts";
import { DecidedVotes, type DoubleVote } from "./decided-votes.ts";

/** How long the transport itself refuses an ejected validator; each new attempt renews it. */
const EJECTED_BAN_MS = 3_600_000;

export interface EvidenceExchangeOptions {
  readonly chain: ChainState;
  readonly evidence: EvidencePool;
  readonly peers: PeerBook;
  readonly outbound: Outbound;
  readonly transport: Transport;
  readonly metrics: Metrics;
  readonly log: Log;
  readonly warnings: Warnings;
}

/** Two conflicting messages of one validator. */
type Equivocation = Omit<Extract<Effect, { type: "evidence" }>, "type">;

export class EvidenceExchange {
  readonly #options: EvidenceExchangeOptions;
  readonly #votes: DecidedVotes;
  /** Node keys of validators that have been ejected and vote no more. */
  #ejected: ReadonlySet<string>;
  /** The head that committed() saw last. */
  #height: Height;

  constructor(options: EvidenceExchangeOptions) {
    this.#options = options;
    this.#votes = new DecidedVotes(options.chain.lastCommit);
    this.#ejected = this.#ejectedNodeKeys();
    this.#height = options.chain.head.height;
    this.#countEjected();
  }

  /** For the block to be built now. */
  candidates(): readonly Evidence[] {
    return this.#options.evidence.all();
  }

  /** Turns two verified, conflicting messages into evidence. */
  reportEquivocation({ validatorIndex, kind, first, second }: Equivocation): void {
    const { chain, warnings, metrics } = this.#options;
    const { height, round } = slotOf(first);
    metrics.count("evidence_total", { type: kind });
    const publicKey = chain.validatorsAt(height)[validatorIndex]?.publicKey;
    invariant(publicKey !== undefined, "an offender was a validator of that height");
    const validator = toHex(publicKey);
    if (chain.isSelf(publicKey)) {
      warnings.error(
        validator,
        { kind, height, round },
        "this key has signed twice: a second process holds it",
      );
      return;
    }
    const slot = { kind, publicKey, height, round };
    const evidence = newEvidence(slot, statementOf(first), statementOf(second));
    warnings.error(
      validator,
      { kind, validator, height, round },
      "a validator signed two messages that exclude each other",
    );
    this.#admit(evidence);
  }

  /** A block is decided and about to be committed; `counted` is what the core knows of its height. */
  decided(certified: CertifiedBlock, counted: readonly CountedVotes[]): void {
    for (const double of this.#votes.decided(certified, counted)) this.#reportDoubleVote(double);
  }

  /** Whether a vote of the height decided last is worth verifying: known ones and far rounds are not. */
  isNewLateVote(vote: Vote): boolean {
    return this.#votes.isNew(vote);
  }

  /** A verified vote; one that is not of the height decided last changes nothing. */
  noteLate(vote: Vote): void {
    const double = this.#votes.take(vote);
    if (double !== undefined) this.#reportDoubleVote(double);
  }

  /** Adds a peer's evidence. Returns a refusal if it proves nothing. */
  received(evidence: Evidence): Refusal {
    const admitted = this.#admit(evidence);
    return admitted === "EVIDENCE_FALSE" ? "evidence that proves nothing" : undefined;
  }

  /** False, after closing the link, if the peer is an ejected validator. */
  admits(peer: Peer): boolean {
    if (!this.#ejected.has(toHex(peer.nodeKey))) return true;
    this.#options.log.info({ peer: peer.id }, "link of an ejected validator closed");
    this.#options.transport.disconnect(peer.id, "its validator was ejected", EJECTED_BAN_MS);
    return false;
  }

  /** Sends the pending evidence to a newly connected validator. */
  greet(peer: Peer): void {
    const { peers, outbound, evidence } = this.#options;
    if (peers.get(peer.id)?.validatorIndex === undefined) return;
    for (const piece of evidence.all()) outbound.to(peer.id, { type: "evidence", evidence: piece });
  }

  /** The head moved, by one block or several: the pool and the links follow it. */
  committed(): void {
    const { chain, evidence, peers, log } = this.#options;
    const { head } = chain;
    evidence.committed(head);
    peers.follow(chain.validators, chain.validatorsAt(head.height + 2));
    this.#countEjected();
    for (const { validator, height } of chain.ejected) {
      if (height <= this.#height) continue;
      const isSelf = chain.isSelf(validator.publicKey);
      log.error(
        { validator: toHex(validator.publicKey), height, isSelf },
        "a validator is ejected for signing two messages that exclude each other",
      );
    }
    this.#height = head.height;
    const before = this.#ejected;
    this.#ejected = this.#ejectedNodeKeys();
    // Compared by key, not by count: validators are forgotten once their bond is paid back.
    if ([...this.#ejected].every((key) => before.has(key))) return;
    for (const { peer } of peers.all()) this.admits(peer);
  }

  #countEjected(): void {
    const { chain, metrics } = this.#options;
    metrics.gauge("jailed_validators", chain.ejected.length);
  }

  #reportDoubleVote({ first, second }: DoubleVote): void {
    const { type, validatorIndex } = second;
    const kind = type === PREVOTE ? "doublePrevote" : "doublePrecommit";
    this.reportEquivocation({ validatorIndex, kind, first, second });
  }

  #admit(evidence: Evidence): "new" | "known" | "EVIDENCE_FALSE" | "EVIDENCE_UNFIT" {
    const { chain, evidence: pool, outbound } = this.#options;
    const admitted = pool.admit(evidence, chain.head);
    if (!admitted.ok) return admitted.code;
    if (!admitted.value) return "known";
    outbound.toValidators({ type: "evidence", evidence });
    return "new";
  }

  /** While a convicted validator is still in the set of the current height, its votes count. */
  #ejectedNodeKeys(): ReadonlySet<string> {
    const { head, ejected } = this.#options.chain;
    const gone = ejected.filter(({ height }) => height < head.height);
    return new Set(gone.map(({ validator }) => toHex(validator.nodeKey)));
  }
}

const isVote = (message: Vote | ProposalMessage): message is Vote => "validatorIndex" in message;

const slotOf = (message: Vote | ProposalMessage): { height: number; round: number } =>
  isVote(message) ? message : message.proposal;

function statementOf(message: Vote | ProposalMessage): SignedStatement {
  const { blockHash, signature } = isVote(message) ? message : message.proposal;
  const validRound = isVote(message) ? -1 : message.proposal.validRound;
  return { validRound, blockHash, signature };
}
