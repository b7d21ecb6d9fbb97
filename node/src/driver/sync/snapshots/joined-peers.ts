// The peers of a joining node: their claims, and the one request that each may have open. After each failure a peer
// is left alone a little longer.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeManifest } from "@timecoin/protocol/codec/snapshot-frames";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import type { BlockHeader, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import type { Clock, Peer, Transport } from "../../../ports.ts";

/** After this long, a request is also sent to another peer. */
export const RACE_MS = 2_000;
const REST_MS = 500;
const MAX_REST_MS = 10_000;
/** Peers that are remembered because their snapshot did not come. */
const MAX_SET_ASIDE = 1_000;

export interface Offer {
  readonly manifest: SnapshotManifest;
  /** The same for the same manifest. */
  readonly key: string;
}

export type PeerRequest =
  | { readonly kind: "snapshot"; readonly maxHeight: Height }
  | { readonly kind: "blocks"; readonly fromHeight: Height; readonly count: number }
  /** `height` of the snapshot, `key` of the offer whose chunk it is. */
  | {
      readonly kind: "chunk";
      readonly height: Height;
      readonly key: string;
      readonly index: number;
    };

interface OpenRequest {
  readonly request: PeerRequest;
  readonly requestId: number;
  readonly askedAtMs: number;
  readonly untilMs: number;
}

export class JoinedPeer {
  readonly peer: Peer;
  /** Undefined before its first status. */
  claim: { readonly height: Height; readonly baseHeight: Height } | undefined;
  /** "none": it has no snapshot that serves; undefined: it has not responded. */
  offer: Offer | "none" | undefined;
  /** It has another block at the trusted height. */
  disagrees = false;
  open: OpenRequest | undefined;
  failures = 0;
  /** Its last response was late. */
  isSlow = false;
  restsUntilMs = 0;

  constructor(peer: Peer) {
    this.peer = peer;
  }
}

export class JoinedPeers {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #transport: Pick<Transport, "send">;
  readonly #isOfGenesis: (peer: Peer) => boolean;
  /** The validators of the trusted block, once they are known. */
  #validators: ValidatorSet | undefined;
  /** Ids of the validators whose late offer has changed the choice. Each may do that once. */
  readonly #overbidders = new Set<string>();
  readonly #peers = new Map<string, JoinedPeer>();
  /** Ids of peers whose snapshot did not come, also of those that have left. */
  readonly #setAside = new Set<string>();
  #nextId = 1;

  constructor(options: {
    readonly clock: Pick<Clock, "monotonicMs">;
    readonly transport: Pick<Transport, "send">;
    readonly isValidator: (peer: Peer) => boolean;
  }) {
    this.#clock = options.clock;
    this.#transport = options.transport;
    this.#isOfGenesis = options.isValidator;
  }

  all(): readonly JoinedPeer[] {
    return [...this.#peers.values()];
  }

  get(peerId: string): JoinedPeer | undefined {
    return this.#peers.get(peerId);
  }

  connected(peer: Peer): void {
    this.#peers.set(peer.id, new JoinedPeer(peer));
  }

  /** Returns its open request, if any. */
  disconnected(peerId: string): PeerRequest | undefined {
    const open = this.#peers.get(peerId)?.open;
    this.#peers.delete(peerId);
    return open?.request;
  }

  /** Those that may be asked now: validators first, then the most reliable. */
  free(): readonly JoinedPeer[] {
    const nowMs = this.#clock.monotonicMs();
    return this.all()
      .filter(({ open, restsUntilMs }) => open === undefined && restsUntilMs <= nowMs)
      .sort((a, b) => this.#rankOf(a) - this.#rankOf(b));
  }

  /** By the set of the trusted block. Until that is known, by the genesis, although the peer may have left since. */
  isValidator(peer: Peer): boolean {
    const isIt = ({ nodeKey }: ValidatorSet[number]) => equalBytes(nodeKey, peer.nodeKey);
    return this.#validators?.some(isIt) ?? this.#isOfGenesis(peer);
  }

  /** An offered manifest is unproven, but a set in it that has the hash of the trusted header is that block's set. */
  learnValidators({ validatorsHash }: BlockHeader): void {
    for (const { offer } of this.all()) {
      if (this.#validators !== undefined) return;
      if (typeof offer !== "object") continue;
      const { nextValidators } = offer.manifest.validatorState;
      if (equalBytes(validatorsHashOf(nextValidators), validatorsHash))
        this.#validators = nextValidators;
    }
  }

  /** The height of a snapshot above `height` that a validator offers, if it has not changed the choice before. */
  overbid(height: Height): Height | undefined {
    for (const one of this.all()) {
      const { peer, offer, disagrees } = one;
      if (typeof offer !== "object" || offer.manifest.height <= height || disagrees) continue;
      if (!this.isValidator(peer) || this.isSetAside(one) || this.#overbidders.has(peer.id))
        continue;
      this.#overbidders.add(peer.id);
      return offer.manifest.height;
    }
    return undefined;
  }

  #rankOf({ peer, failures, isSlow }: JoinedPeer): number {
    return failures + (isSlow ? 1 : 0) + (this.isValidator(peer) ? 0 : 1);
  }

  /**
   * The peers whose offers count. Peers that were set aside count only if there are no others, and validators take
   * precedence. So no number of untrusted peers outvotes a validator.
   */
  preferred(offering: readonly JoinedPeer[]): readonly JoinedPeer[] {
    const others = someOrAll(offering, (peer) => !this.isSetAside(peer));
    return someOrAll(others, ({ peer }) => this.isValidator(peer));
  }

  /** False if the link does not take the request. */
  ask(to: JoinedPeer, request: PeerRequest, timeoutMs: number): boolean {
    const requestId = this.#nextId++;
    const frame = encodeFrame(messageOf(request, requestId));
    if (!this.#transport.send(to.peer.id, frame)) return false;
    const askedAtMs = this.#clock.monotonicMs();
    to.open = { request, requestId, askedAtMs, untilMs: askedAtMs + timeoutMs };
    return true;
  }

  /** Closes and returns the request that a response belongs to; undefined if it is unsolicited or too late. */
  takeRequest(
    from: JoinedPeer,
    kind: PeerRequest["kind"],
    requestId: number,
  ): PeerRequest | undefined {
    const { open } = from;
    if (open?.requestId !== requestId || open.request.kind !== kind) return undefined;
    from.open = undefined;
    from.isSlow = this.#clock.monotonicMs() - open.askedAtMs >= RACE_MS;
    return open.request;
  }

  /** Requests that have waited too long; each counts as a failure. */
  overdue(): readonly PeerRequest[] {
    const nowMs = this.#clock.monotonicMs();
    return this.all().flatMap((from) => {
      const { open } = from;
      if (open === undefined || open.untilMs > nowMs) return [];
      from.open = undefined;
      this.failed(from);
      return [open.request];
    });
  }

  /** Every peer will be asked for its offer again. */
  forgetOffers(): void {
    for (const one of this.all()) one.offer = undefined;
  }

  isSetAside({ peer }: JoinedPeer): boolean {
    return this.#setAside.has(peer.id);
  }

  /** These peers did not deliver their snapshot, so others are preferred from now on. */
  setAside(ids: Iterable<string>): void {
    for (const id of ids) this.#setAside.add(id);
    for (const oldest of this.#setAside) {
      if (this.#setAside.size <= MAX_SET_ASIDE) break;
      this.#setAside.delete(oldest);
    }
  }

  failed(from: JoinedPeer): void {
    from.failures++;
    const restMs = Math.min(MAX_REST_MS, REST_MS * from.failures);
    from.restsUntilMs = this.#clock.monotonicMs() + restMs;
  }
}

function messageOf(request: PeerRequest, requestId: number): Message {
  switch (request.kind) {
    case "snapshot":
      return { type: "getSnapshot", requestId, maxHeight: request.maxHeight };
    case "blocks":
      return { type: "getBlocks", request: { requestId, ...request } };
    case "chunk":
      return { type: "getSnapshotChunk", request: { requestId, ...request } };
  }
}

function someOrAll(
  peers: readonly JoinedPeer[],
  isWanted: (peer: JoinedPeer) => boolean,
): readonly JoinedPeer[] {
  const some = peers.filter(isWanted);
  return some.length > 0 ? some : peers;
}

export const offerOf = (manifest: SnapshotManifest): Offer => ({
  manifest,
  key: toHex(sha256(encodeManifest(manifest))),
});
