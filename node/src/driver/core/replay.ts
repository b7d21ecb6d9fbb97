// Replays the log of a height after a start. The core is fed what it saw before the crash. Effects are collected instead
// of performed, and those that the log shows as done are dropped. The rest are performed once: running timers, a vote
// not yet signed (the signer returns the stored signature if there is one), a block to build.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Block } from "@timecoin/protocol/types/chain";
import type { Effect, Input, TimedInput } from "../../consensus/api.ts";
import { comparePositions, type SignPosition } from "../../ports.ts";
import { signPositionOf } from "./sign-position.ts";
import { decodeWalRecord } from "./wal-record.ts";

/** The effects that are still due after the inputs replayed so far. */
export class Outstanding {
  readonly #due = new Map<string, Effect>();
  readonly #asked = new Set<string>();
  readonly #self: number | undefined;

  /** `self` is this node's validator index: only own messages settle what was to be signed. */
  constructor(self: number | undefined) {
    this.#self = self;
  }

  /** Remembers the effects of one replayed input, and what that input itself settles. */
  note({ input }: TimedInput, effects: readonly Effect[]): void {
    switch (input.type) {
      case "timeout":
        this.#due.delete(timeoutKey(input.height, input.round, input.step));
        break;
      case "blockBuilt":
        this.#due.delete(`buildBlock/${input.round}`);
        break;
      case "vote":
        if (input.vote.validatorIndex === this.#self) {
          this.#due.delete(voteKey(input.vote.height, input.vote.round, input.vote.type));
        }
        break;
      case "proposal":
        if (input.message.proposal.proposerIndex === this.#self) {
          const { height, round } = input.message.proposal;
          this.#due.delete(proposalKey(height, round));
        }
        break;
      case "enterHeight":
      case "certificate":
      case "roundCertificate":
      case "certifiedBlock":
        break;
    }
    for (const effect of effects) {
      if (effect.type === "signVote" || effect.type === "signProposal") {
        this.#asked.add(positionKey(signPositionOf(effect)));
      }
      const key = dueKey(effect);
      if (key !== undefined) this.#due.set(key, effect);
    }
  }

  /**
   * Whether the replay reached the position of the last signature. An intact log always does, because it is synced
   * before signing. Otherwise locks may be missing from it.
   */
  covers(last: SignPosition): boolean {
    return this.#asked.has(positionKey(last));
  }

  /**
   * In the order in which they arose, without signatures before the `last` one, which the guard would refuse. The log
   * lacks an own vote that was signed so late that the core had dropped its round.
   */
  effects(last?: SignPosition): readonly Effect[] {
    const isPassed = (effect: Effect): boolean =>
      (effect.type === "signVote" || effect.type === "signProposal") &&
      last !== undefined &&
      comparePositions(signPositionOf(effect), last) < 0;
    return [...this.#due.values()].filter((effect) => !isPassed(effect));
  }
}

/** Feeds the core the start of a height and then its log. */
export function replayLog(
  core: {
    read(record: Uint8Array): TimedInput;
    replay(timed: TimedInput): readonly Effect[];
  },
  begin: TimedInput & { readonly input: Extract<Input, { type: "enterHeight" }> },
  records: readonly Uint8Array[],
): Outstanding {
  const outstanding = new Outstanding(begin.input.context.self);
  outstanding.note(begin, core.replay(begin));
  for (const record of records) {
    const timed = core.read(record);
    outstanding.note(timed, core.replay(timed));
  }
  return outstanding;
}

/** False if the log was written on another parent. That is possible only after a fork, if the chain was then replaced. */
export function buildsOn(parentHash: Uint8Array, records: readonly Uint8Array[]): boolean {
  for (const record of records) {
    const block = validBlockIn(decodeWalRecord(record).input);
    if (block !== undefined) return equalBytes(block.header.parentHash, parentHash);
  }
  return true;
}

function validBlockIn(input: Input): Block | undefined {
  if (input.type === "blockBuilt") return input.block;
  if (input.type === "certifiedBlock") return input.certified.block;
  return input.type === "proposal" && input.valid ? input.message.block : undefined;
}

const positionKey = ({ height, round, step }: SignPosition): string => `${height}/${round}/${step}`;
const timeoutKey = (height: number, round: number, step: string): string =>
  `timeout/${height}/${round}/${step}`;
const voteKey = (height: number, round: number, type: number): string =>
  `vote/${height}/${round}/${type}`;
const proposalKey = (height: number, round: number): string => `proposal/${height}/${round}`;

function dueKey(effect: Effect): string | undefined {
  switch (effect.type) {
    case "startTimeout":
      return timeoutKey(effect.height, effect.round, effect.step);
    case "signVote":
      return voteKey(effect.height, effect.round, effect.voteType);
    case "signProposal":
      return proposalKey(effect.height, effect.round);
    case "buildBlock":
      return `buildBlock/${effect.round}`;
    case "decide":
      return "decide";
    case "fetchBlock":
      return "fetchBlock";
    case "fetchProposal":
      return "fetchProposal";
    // Sent again, because the peers that received it may be gone.
    case "evidence":
      return `evidence/${effect.validatorIndex}`;
    case "broadcastCertificate":
    case "broadcastRoundCertificate":
    case "rebroadcast":
    case "standsStill":
    case "note":
      return undefined;
  }
}
