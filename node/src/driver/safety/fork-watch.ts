// Detects a fork: two commit certificates for different blocks at one height. A fork means that more than f
// validators broke the protocol. The node cannot choose between the blocks, so it must stop
// (docs/design/signing.md#forks). Called with each certificate that arrives, each status and each decision.
//
// Keys that have left or were replaced can sign another past at no cost, so they must not be able to stop a node. It
// stops only if more than f of the present set have signed the other block. Otherwise it logs an error, counts it and
// goes on. Heights below `oldestEvidenceHeight` are ignored: the state has forgotten their validators.
//
// A peer's status may name a block that differs from ours. This is only a claim, and that peer is the claimer. The
// node asks the claimer, and some other peers, for the block with its certificate. A claimer that does not show the
// certificate, or does not respond, is penalized for breaking the protocol.
//
// If the claimer's block names other validators than ours, its certificate cannot be verified, and the node searches
// for an earlier block that can (fork-search.ts). That block may be pruned or too old. The node then stops only if more
// than f of its present validators have sent a block with other validators on their own links, because one of them is
// honest.
//
// Bounds:
// - Each claimer has at most one open request about its own claim. Its further claims are ignored meanwhile.
// - At most ASKED peers are asked per claim, including the claimer.
// - At most MAX_OPEN requests to the other peers are open in total, and at most one per peer and height.
// - A request ends when it is answered, when its link closes, or after RESPONSE_MS.
//
// Example, with ASKED = 3 and MAX_OPEN = 16: peer A claims a different block at height 90. The node asks A, B and C
// for block 90. Only the requests to B and C count towards the 16. If 16 were already open, only A would be asked. If
// A claims height 91 before it responds, that claim is ignored. If nobody responds in time, only A is penalized.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import type { Certificate, CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Conflict, ForkFound } from "@timecoin/protocol/types/fork";
import { analyseConflict, isCommit, isConflict } from "../../consensus/conflict.ts";
import type { Metrics, Peer, Store } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { refuseCertificate } from "../chain/verify-message.ts";
import type { BlockRequest, BlockRequester } from "../peers/block-requester.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";
import { type Penalize, violation } from "../peers/penalties.ts";
import type { Warnings } from "../peers/warnings.ts";
import { ForkSearch, type ForkSearchOptions } from "./fork-search.ts";
import { stopOnOtherBranch } from "./halt.ts";

const MAX_OPEN = 16;
/** The claimer and two more. */
const ASKED = 3;
/** Twice what catch-up gives a peer by default. */
const RESPONSE_MS = 10_000;

export interface ForkWatchOptions extends Pick<ForkSearchOptions, "clock" | "isHeadRecent"> {
  readonly chain: ChainState;
  readonly store: Pick<Store, "block" | "header" | "headerBase" | "heightOf">;
  readonly peers: PeerBook;
  readonly requester: BlockRequester;
  readonly metrics: Metrics;
  readonly penalize: Penalize;
  readonly warnings: Pick<Warnings, "error">;
  /** Does not return: the node stops. */
  readonly onFork: (found: ForkFound) => never;
}

export class ForkWatch {
  readonly #options: ForkWatchOptions;

  /** The first verified commit certificate of the current height that came. */
  #current: Certificate | undefined;
  readonly #search: ForkSearch;
  /** The node keys of the validators whose search has ended without a halt since the head last moved. */
  readonly #onOtherBranch = new Set<string>();

  constructor(options: ForkWatchOptions) {
    this.#options = options;
    const ask = (peer: Peer, height: Height): boolean => this.#ask(peer, height, "forkClaim");
    this.#search = new ForkSearch({ ...options, ask });
  }

  /** Checks an unverified certificate of a decided height against our block. */
  past(peer: Peer, certificate: Certificate): void {
    const { chain, penalize } = this.#options;
    if (this.#isTooOld(certificate.height)) return;
    const ours = this.#oursAgainst(certificate);
    if (ours.length === 0) return;
    const refusal = refuseCertificate(chain.contextAt(certificate.height), certificate);
    if (refusal === undefined) this.#certified(peer, ours, certificate);
    else
      penalize(
        peer,
        violation(`certificate of another block at ${certificate.height}: ${refusal}`),
      );
  }

  /**
   * Checks the parent of a block that a peer has served. True if the parent is not our block and its certificate does
   * not verify. That is no fault yet, because its branch may have other validators: the peer must prove it as a claim.
   */
  questionsParent(peer: Peer, lastCommit: Certificate): boolean {
    const { chain } = this.#options;
    const { height } = lastCommit;
    if (this.#isTooOld(height)) return false;
    const ours = this.#oursAgainst(lastCommit);
    if (ours.length === 0) return false;
    if (this.#hasOpenClaim(peer)) return true;
    if (refuseCertificate(chain.contextAt(height), lastCommit) === undefined) {
      this.#certified(peer, ours, lastCommit);
      return false;
    }
    this.#askClaimer(peer, height);
    return true;
  }

  /** A valid certificate contradicts a decided block. The peer may be an honest node that was shown it. */
  #certified(peer: Peer, ours: readonly Certificate[], theirs: Certificate): void {
    const { chain, metrics, warnings } = this.#options;
    const { height, round } = theirs;
    const signers = chain
      .validatorsAt(height)
      .flatMap(({ publicKey }, index) =>
        theirs.signers[index] === true ? [toHex(publicKey)] : [],
      );
    const present = chain.validators.filter(({ publicKey }) => signers.includes(toHex(publicKey)));
    if (totalPowerOf(present) > faultyPower(totalPowerOf(chain.validators)))
      this.#stop(ours, theirs);
    metrics.count("fork_claims_total", { result: "departed" });
    warnings.error(
      peer.id,
      { peer: peer.id, height, round, blockHash: toHex(theirs.blockHash), signers },
      "former validator keys have certified another block at a decided height: they can mislead light clients and new nodes",
    );
  }

  /** A verified certificate of the current height; those that commit no block prove nothing here. */
  current(certificate: Certificate): void {
    if (!isCommit(certificate)) return;
    const held = this.#current;
    if (held !== undefined && isConflict(held, certificate)) this.#stop([held], certificate);
    if (held?.height !== certificate.height) this.#current = certificate;
  }

  /**
   * The current height is decided. What the core knows of it may commit another block: votes that it counted one by
   * one, certificates that came inside round certificates or before a restart.
   */
  decided(certificate: Certificate, known: readonly Certificate[]): void {
    this.current(certificate);
    for (const found of known) this.current(found);
  }

  /** Checks the last block that a peer claims in its status. */
  claimed(state: PeerState): void {
    if (state.namedBlock === undefined) return;
    const { height, blockHash } = state.namedBlock;
    const { head } = this.#options.chain;
    if (height < 1 || height > head.height) return;
    if (this.#isTooOld(height) || this.#isOurs(height, blockHash)) return;
    if (this.#hasOpenClaim(state.peer) || !this.#askClaimer(state.peer, height)) return;
    const others = this.#options.peers.having(height).filter((other) => other !== state);
    for (const { peer } of others.slice(0, ASKED - 1)) this.#askWitness(peer, height);
  }

  /** The head has moved: a peer may have claimed another block at this height before. */
  headMoved(): void {
    const { chain, peers } = this.#options;
    this.#onOtherBranch.clear();
    for (const state of peers.all())
      if (state.namedBlock?.height === chain.head.height) this.claimed(state);
  }

  onBlocks(peer: Peer, request: BlockRequest, blocks: readonly CertifiedBlock[]): void {
    const [first] = blocks;
    const isOther =
      first?.certificate.height === request.fromHeight &&
      this.#oursAgainst(first.certificate).length > 0;
    const isVerifiable = isOther && this.#hasOurValidators(first);
    if (isVerifiable) this.past(peer, first.certificate);
    if (request.purpose !== "forkClaim") return;
    if (isVerifiable) this.#endSearch(peer);
    else if (!this.#searchFurther(peer, request.fromHeight, isOther))
      this.#disprove(request, "unproved");
  }

  #hasOurValidators({ block, certificate }: CertifiedBlock): boolean {
    const ours = this.#options.chain.validatorsAt(certificate.height);
    return equalBytes(block.header.validatorsHash, validatorsHashOf(ours));
  }

  /**
   * False if no block is left that could prove the claim.
   * @param hasOtherValidators whether the claimer has sent another block than ours, which names other validators.
   */
  #searchFurther(peer: Peer, height: Height, hasOtherValidators: boolean): boolean {
    const { chain, store, peers } = this.#options;
    if (this.#search.isOpen(peer)) {
      if (this.#search.narrow(peer, hasOtherValidators ? "below" : "above")) return true;
      this.#endSearch(peer);
    } else if (hasOtherValidators) {
      const theirBase = peers.get(peer.id)?.baseHeight ?? 1;
      const low = Math.max(1, chain.oldestEvidenceHeight, store.headerBase(), theirBase);
      if (this.#search.begin(peer, { low, high: height - 1 })) return true;
      this.#countOnOtherBranch(peer);
    }
    return false;
  }

  #endSearch(peer: Peer): void {
    if (!this.#search.isOpen(peer)) return;
    this.#search.end(peer);
    this.#countOnOtherBranch(peer);
  }

  /** The peer has sent a block with other validators, and no certificate of it has halted the node. */
  #countOnOtherBranch(peer: Peer): void {
    const { chain, warnings } = this.#options;
    const { validators, head } = chain;
    warnings.error(
      peer.id,
      { peer: peer.id, height: head.height },
      "a peer has another branch, with other validators, and cannot prove it. If the chain was restored without this node, stop the node and run `timed chain drop --keep-old`",
    );
    if (!validators.some(({ nodeKey }) => equalBytes(nodeKey, peer.nodeKey))) return;
    this.#onOtherBranch.add(toHex(peer.nodeKey));
    const others = validators.filter(({ nodeKey }) => this.#onOtherBranch.has(toHex(nodeKey)));
    if (totalPowerOf(others) > faultyPower(totalPowerOf(validators)))
      stopOnOtherBranch(head.height, others);
  }

  /** A peer must prove one claim before it may make another. */
  #hasOpenClaim(peer: Peer): boolean {
    const open = this.#options.requester.open("forkClaim");
    return this.#search.isOpen(peer) || open.some(({ peerId }) => peerId === peer.id);
  }

  #askClaimer(peer: Peer, height: Height): boolean {
    if (!this.#ask(peer, height, "forkClaim")) return false;
    this.#options.metrics.count("fork_claims_total", { result: "asked" });
    return true;
  }

  /** Closes overdue requests, and penalizes each claimer that did not respond. */
  check(): void {
    const { requester } = this.#options;
    requester.expire("forkWitness");
    for (const request of requester.expire("forkClaim")) this.#disprove(request, "unanswered");
    this.#search.check();
  }

  #disprove({ peerId, fromHeight }: BlockRequest, result: "unproved" | "unanswered"): void {
    const { metrics, peers, penalize } = this.#options;
    metrics.count("fork_claims_total", { result });
    const fault = result === "unproved" ? "has no certificate of it" : "does not answer for it";
    const peer = peers.get(peerId)?.peer;
    if (peer !== undefined)
      penalize(peer, violation(`claims another block at height ${fromHeight} and ${fault}`));
  }

  #askWitness(peer: Peer, height: Height): void {
    const { requester } = this.#options;
    const witnesses = requester.open("forkWitness");
    const isAsked = [...requester.open("forkClaim"), ...witnesses].some(
      ({ peerId, fromHeight }) => peerId === peer.id && fromHeight === height,
    );
    if (!isAsked && witnesses.length < MAX_OPEN) this.#ask(peer, height, "forkWitness");
  }

  /** False if the link does not accept the request. */
  #ask({ id: peerId }: Peer, fromHeight: Height, purpose: "forkClaim" | "forkWitness"): boolean {
    const request = { purpose, peerId, fromHeight, count: 1, timeoutMs: RESPONSE_MS };
    return this.#options.requester.send(request);
  }

  /** Our certificates that contradict it: the one it was decided by, and the one of the next block. */
  #oursAgainst(certificate: Certificate): readonly Certificate[] {
    const { store, chain } = this.#options;
    const { height, blockHash } = certificate;
    if (!isCommit(certificate)) return [];
    if (height < 1 || height > chain.head.height || this.#isOurs(height, blockHash)) return [];
    const next =
      height === chain.head.height ? chain.lastCommit : store.block(height + 1)?.block.lastCommit;
    return [store.header(height)?.certificate, next].flatMap((ours) =>
      ours !== undefined && isConflict(ours, certificate) ? [ours] : [],
    );
  }

  /** Evidence of this height convicts nobody any more: its validators may have nothing left to lose. */
  #isTooOld(height: Height): boolean {
    return height < this.#options.chain.oldestEvidenceHeight;
  }

  /** Avoids reading a block if it can, because this runs for every status. */
  #isOurs(height: Height, blockHash: Uint8Array): boolean {
    const { chain, store } = this.#options;
    const { head } = chain;
    if (height === head.height) return equalBytes(blockHash, head.blockHash);
    if (store.heightOf(blockHash) === height) return true;
    // The index or the block may be damaged here, which is not a peer's fault.
    const own = store.header(height);
    return own === undefined || equalBytes(blockHash, blockHashOf(own.header));
  }

  /** Halts with the strongest proof: a pair from one round before a pair from two, then the most names. */
  #stop(ours: readonly Certificate[], theirs: Certificate): never {
    const { onFork, metrics, chain } = this.#options;
    const pairs = ours
      .map((own) => ({ ours: own, conflict: analyseConflict(own, theirs) }))
      .sort((a, b) => weightOf(b.conflict) - weightOf(a.conflict));
    const [strongest] = pairs;
    invariant(strongest !== undefined, "a fork has two sides");
    metrics.count("fork_claims_total", { result: "certified" });
    const validators = chain.validatorsAt(theirs.height);
    return onFork({ ...strongest, height: theirs.height, theirs, validators });
  }
}

const weightOf = (conflict: Conflict): number =>
  conflict.kind === "sameRound" ? 1_000 + conflict.culprits.length : conflict.suspects.length;
