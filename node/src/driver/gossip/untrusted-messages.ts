// Spot-checks votes and certificates from peers that are not validators. Consensus uses none of them
// (peers/voter-links.ts). An honest follower sends only what it has verified, so an invalid message was forged by its
// sender, which loses its link.
//
// One frame per link is checked every EVERY_MS, within the untrusted peers' share of work. The others are dropped by
// their first byte. Only small signed messages are checked, and only for heights whose validators are known.
//
// Checks begin EVERY_MS after a link's first such frame. A forger that was banned at once would return at once with
// another key, and that handshake would cost more than all the frames that it sends meanwhile.

import type { Message, MessageType } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import type { Clock, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import {
  type Refusal,
  refuseCertificate,
  refuseRoundCertificate,
  refuseVote,
  type VerifyContext,
} from "../chain/verify-message.ts";
import { isRefused, type Penalize } from "../peers/penalties.ts";
import type { ForkWatch } from "../safety/fork-watch.ts";

export const EVERY_MS = 5_000;

const SAMPLED = [
  "vote",
  "certificate",
  "roundCertificate",
] as const satisfies readonly MessageType[];
const IS_SAMPLED: ReadonlySet<MessageType | undefined> = new Set(SAMPLED);

type SampledMessage = Extract<Message, { readonly type: (typeof SAMPLED)[number] }>;

export const isSampled = (message: Message): message is SampledMessage =>
  IS_SAMPLED.has(message.type);

/** Picks the frames to check. */
export class UntrustedSampler {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #lastAtMs = new Map<string, number>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  takes(peerId: string, type: MessageType | undefined): boolean {
    if (!IS_SAMPLED.has(type)) return false;
    const nowMs = this.#clock.monotonicMs();
    const lastAtMs = this.#lastAtMs.get(peerId);
    if (lastAtMs !== undefined && nowMs - lastAtMs < EVERY_MS) return false;
    this.#lastAtMs.set(peerId, nowMs);
    return lastAtMs !== undefined;
  }

  disconnected(peerId: string): void {
    this.#lastAtMs.delete(peerId);
  }
}

export interface UntrustedMessageOptions {
  readonly chain: ChainState;
  readonly forks: Pick<ForkWatch, "past">;
  readonly penalize: Penalize;
}

/** Penalizes the sender of a forged message. A valid one is used only to detect a fork. */
export function checkUntrusted(
  options: UntrustedMessageOptions,
  peer: Peer,
  message: SampledMessage,
): void {
  const { chain, forks, penalize } = options;
  const { height } = message.type === "vote" ? message.vote : message.certificate;
  const context = contextOf(chain, height);
  if (context === undefined || isRefused(penalize, peer, refusalOf(context, message))) return;
  if (message.type === "certificate" && height <= chain.head.height)
    forks.past(peer, message.certificate);
}

function refusalOf(context: VerifyContext, message: SampledMessage): Refusal {
  if (message.type === "vote") return refuseVote(context, message.vote);
  if (message.type === "certificate") return refuseCertificate(context, message.certificate);
  return refuseRoundCertificate(context, message.certificate);
}

/** Undefined if the height is too old, or not reached yet. */
function contextOf(chain: ChainState, height: Height): VerifyContext | undefined {
  const { head, oldestEvidenceHeight } = chain;
  if (height < 1 || height < oldestEvidenceHeight) return undefined;
  if (height === head.height + 1) return chain.verifyContext;
  return height <= head.height ? chain.contextAt(height) : undefined;
}
