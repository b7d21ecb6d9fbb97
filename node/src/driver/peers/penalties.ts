// The one way to penalize a peer. There are three severities:
// - "load" and "misbehavior" add points to the peer's score in the transport. Validators are exempt.
// - "violation" is a proven breach of the protocol. It closes the link and bans the peer for a minute.
//
// Only the sender's own faults count. Every validator verifies a message before it forwards it, so a wrong
// signature is the sender's fault, but an invalid block under a valid signature is not.

import { decodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Metrics, Peer, ScoredPenalty, Transport } from "../../ports.ts";
import type { Refusal } from "../chain/verify-message.ts";
import type { VoterLinks } from "./voter-links.ts";
import type { Warnings } from "./warnings.ts";

const BAN_MS = 60_000;

export type Penalty = ScoredPenalty | { readonly severity: "violation"; readonly reason: string };

export type Penalize = (peer: Peer, penalty: Penalty) => void;

export const violation = (reason: string): Penalty => ({ severity: "violation", reason });

export interface PenaltiesOptions {
  readonly transport: Pick<Transport, "disconnect" | "penalize">;
  readonly metrics: Metrics;
  readonly warnings: Warnings;
  /** The peers that get no points. */
  readonly voters?: Pick<VoterLinks, "has">;
}

export function penalties({ transport, metrics, warnings, voters }: PenaltiesOptions): Penalize {
  // Frames of a link may still be handled after it was closed, and each would extend the ban.
  const banned = new WeakSet<Peer>();
  return (peer, penalty) => {
    if (penalty.severity !== "violation") {
      if (voters?.has(peer) !== true) transport.penalize(peer.id, penalty);
      return;
    }
    if (banned.has(peer)) return;
    banned.add(peer);
    const { reason } = penalty;
    metrics.count("p2p_bans_total", { reason: "protocol" });
    warnings.warn(peer.id, { peer: peer.id, reason }, "peer broke the protocol: link closed");
    transport.disconnect(peer.id, reason, BAN_MS);
  };
}

/** Whether verification refused a message. If so, its sender is penalized for a violation. */
export function isRefused(penalize: Penalize, peer: Peer, refusal: Refusal): boolean {
  if (refusal !== undefined) penalize(peer, violation(refusal));
  return refusal !== undefined;
}

/** The message of a frame. A frame that does not decode is a violation. */
export function decodeOrPenalize(
  options: {
    readonly penalize: Penalize;
    readonly decode?: ((frame: Uint8Array) => Message) | undefined;
  },
  peer: Peer,
  frame: Uint8Array,
): Message | undefined {
  try {
    return (options.decode ?? decodeFrame)(frame);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    options.penalize(peer, violation(`${error.code}: ${error.message}`));
    return undefined;
  }
}
