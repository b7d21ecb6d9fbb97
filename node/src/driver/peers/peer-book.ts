// What the driver knows of each connected peer: its claimed height, whether its node key belongs to a
// validator, its round-trip time. Grows only with the transport's links, which are bounded there.

import type { StatusMessage } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Peer } from "../../ports.ts";
import { deviationMs, median, withSample } from "./median.ts";

export class PeerState {
  readonly peer: Peer;
  /** Index, in the set of the current height, of the validator whose node key this is, if any. */
  validatorIndex: number | undefined;
  /** Whether it votes at the current height or at the next one. */
  isVoter = false;
  /** The height of its last block, as its status or a later consensus message shows. */
  height = 0;
  /** The last block that it has named in a status. */
  namedBlock: Pick<StatusMessage, "height" | "blockHash"> | undefined;
  /** Whether it has sent a status yet. */
  claimed = false;
  /** The first height that it claimed on this link. */
  firstHeight: Height | undefined;
  baseHeight = 1;
  /** The highest height that it has claimed or proved to have decided. */
  decidedHeight = 0;
  /** The median of the recent round trips; undefined before the first pong. */
  rttMs: number | undefined;
  /** Their median absolute deviation from it. */
  rttDeviationMs = 0;
  /** Pongs that counted. */
  rttSamples = 0;
  /** The last round trips (median.ts), the newest last. */
  rttRecentMs: readonly number[] = [];
  /** The shortest round trip since the link opened. */
  leastRttMs = Infinity;
  /** How many addresses it was last sent. */
  addressesSent = 0;
  beatsSent = 0;
  pingSent: { readonly nonce: number; readonly atMs: number } | undefined;
  /** Monotonic time of the first ping since the last pong, even if the link was too full to take it. */
  pongDueSinceMs: number | undefined;

  constructor(peer: Peer, validatorIndex: number | undefined) {
    this.peer = peer;
    this.validatorIndex = validatorIndex;
  }

  /** The shortest recent round trip. It shows the distance, because a busy peer responds late on a fast link too. */
  get bestRttMs(): number | undefined {
    return this.rttRecentMs.length === 0 ? undefined : Math.min(...this.rttRecentMs);
  }
}

export class PeerBook {
  readonly #peers = new Map<string, PeerState>();
  #validatorOf: ReadonlyMap<string, number>;
  #nextOf: ReadonlyMap<string, number>;
  #validators: ValidatorSet;
  #next: ValidatorSet;
  /** Nearly every message reads these lists, so they are kept until a link or a set changes. */
  #all: readonly PeerState[] | undefined;
  #validatorLinks: readonly PeerState[] | undefined;

  constructor(validators: ValidatorSet, next: ValidatorSet = validators) {
    this.#validators = validators;
    this.#next = next;
    this.#validatorOf = indexByNodeKey(validators);
    this.#nextOf = indexByNodeKey(next);
  }

  /** Updates which peers are validators, from the sets of the height that begins and of the next one. */
  follow(validators: ValidatorSet, next: ValidatorSet = validators): void {
    if (validators === this.#validators && next === this.#next) return;
    this.#validators = validators;
    this.#next = next;
    this.#validatorOf = indexByNodeKey(validators);
    this.#nextOf = indexByNodeKey(next);
    for (const state of this.#peers.values()) this.#classify(state);
    this.#changed();
  }

  connected(peer: Peer): void {
    const state = new PeerState(peer, undefined);
    this.#classify(state);
    this.#peers.set(peer.id, state);
    this.#changed();
  }

  #changed(): void {
    this.#all = undefined;
    this.#validatorLinks = undefined;
  }

  #classify(state: PeerState): void {
    const nodeKey = toHex(state.peer.nodeKey);
    state.validatorIndex = this.#validatorOf.get(nodeKey);
    state.isVoter = state.validatorIndex !== undefined || this.#nextOf.has(nodeKey);
  }

  disconnected(peerId: string): void {
    this.#peers.delete(peerId);
    this.#changed();
  }

  get(peerId: string): PeerState | undefined {
    return this.#peers.get(peerId);
  }

  all(): readonly PeerState[] {
    this.#all ??= [...this.#peers.values()];
    return this.#all;
  }

  validators(): readonly PeerState[] {
    this.#validatorLinks ??= this.all().filter((state) => state.validatorIndex !== undefined);
    return this.#validatorLinks;
  }

  /** The median round trip of the links to validators, each at its recent best; 0 if none is measured. */
  usualRoundTripMs(): number {
    return median(this.validators().flatMap((link) => link.bestRttMs ?? []));
  }

  /** The peers that claim to have the block of `height`, validators first. */
  having(height: Height): readonly PeerState[] {
    return this.all()
      .filter((state) => state.height >= height && state.baseHeight <= height)
      .sort(
        (a, b) => Number(b.validatorIndex !== undefined) - Number(a.validatorIndex !== undefined),
      );
  }

  /** The highest height that any peer claims. */
  highest(): Height {
    let highest = 0;
    for (const { height } of this.#peers.values()) if (height > highest) highest = height;
    return highest;
  }

  claim(peerId: string, status: StatusMessage): void {
    const state = this.#peers.get(peerId);
    if (state === undefined) return;
    state.height = status.height;
    state.namedBlock = status;
    state.claimed = true;
    state.firstHeight ??= status.height;
    state.baseHeight = status.baseHeight;
    this.decided(peerId, status.height);
  }

  /**
   * A validator has sent a consensus message of the height after `height`, so it has that block. True if that raises
   * its height. By lying it gains no more than by a false status.
   */
  reached(peerId: string, height: Height): boolean {
    this.decided(peerId, height);
    const state = this.#peers.get(peerId);
    if (state?.validatorIndex === undefined || height <= state.height) return false;
    state.height = height;
    return true;
  }

  decided(peerId: string, height: Height): void {
    const state = this.#peers.get(peerId);
    if (state !== undefined) state.decidedHeight = Math.max(state.decidedHeight, height);
  }

  /** The heights that linked validators claim, by validator index. */
  claimedHeights(): Map<number, Height> {
    const heights = new Map<number, Height>();
    for (const { validatorIndex, claimed, height } of this.#peers.values()) {
      if (validatorIndex !== undefined && claimed) heights.set(validatorIndex, height);
    }
    return heights;
  }

  /** The members of `set` that are linked, and whose first claim on that link was `height` or below. */
  firstClaimedUpTo(set: ValidatorSet, height: Height): ValidatorSet {
    const nodeKeys = new Set(
      this.all()
        .filter(({ firstHeight }) => firstHeight !== undefined && firstHeight <= height)
        .map(({ peer }) => toHex(peer.nodeKey)),
    );
    return set.filter(({ nodeKey }) => nodeKeys.has(toHex(nodeKey)));
  }

  pinged(peerId: string, nonce: number, atMs: number): void {
    const state = this.#peers.get(peerId);
    if (state !== undefined) state.pingSent = { nonce, atMs };
  }

  /** Takes a pong: only the response to the last ping counts. Its round trip in ms, if it counts. */
  ponged(peerId: string, nonce: number, atMs: number): number | undefined {
    const state = this.#peers.get(peerId);
    if (state?.pingSent?.nonce !== nonce) return undefined;
    const sampleMs = atMs - state.pingSent.atMs;
    smooth(state, sampleMs);
    state.pingSent = undefined;
    state.pongDueSinceMs = undefined;
    return sampleMs;
  }
}

/** The first sample counts for its own deviation too. */
function smooth(state: PeerState, sampleMs: number): void {
  const recentMs = withSample(state.rttRecentMs, sampleMs);
  const rttMs = median(recentMs);
  state.rttSamples++;
  state.rttRecentMs = recentMs;
  state.leastRttMs = Math.min(state.leastRttMs, sampleMs);
  state.rttMs = rttMs;
  state.rttDeviationMs = recentMs.length === 1 ? rttMs / 2 : deviationMs(recentMs, rttMs);
}

const indexByNodeKey = (validators: ValidatorSet): ReadonlyMap<string, number> =>
  new Map(validators.map(({ nodeKey }, index) => [toHex(nodeKey), index]));
