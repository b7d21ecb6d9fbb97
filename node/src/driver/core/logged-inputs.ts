// Bounds what one validator can add to the log of a height, because a full log costs this node its vote
// (height-log.ts). Repeated messages do not change the core's state, so they are never logged.
//
// Bound: MAX_VOTES votes of each validator, plus VOTES_PER_ROUND for each round begun here. An honest validator casts
// two per round.

import type { Round } from "@timecoin/protocol/types/chain";
import type { Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import { votesOf } from "../../consensus/round-certificate.ts";

const MAX_VOTES = 512;
const VOTES_PER_ROUND = 8;

/**
 * Splits a round certificate that does not advance the round into its quorums and single votes. Each then counts no
 * more than if it had arrived alone.
 */
export function splitInput(core: CoreView, input: Input): readonly Input[] {
  if (input.type !== "roundCertificate" || input.certificate.round > core.round) return [input];
  const { groups, height } = input.certificate;
  return groups.flatMap((group): readonly Input[] =>
    core.isQuorum(group)
      ? [{ type: "certificate", certificate: { ...group, height } }]
      : votesOf(group, height).map((vote) => ({ type: "vote", vote })),
  );
}

/** Counts the votes of one height that went into the log, by validator. */
export class VoteBudget {
  readonly #logged = new Map<number, number>();

  /** Whether a vote of this validator may still be logged, in a height that has come to `round` here. */
  allows(validatorIndex: number, round: Round): boolean {
    return (this.#logged.get(validatorIndex) ?? 0) < MAX_VOTES + VOTES_PER_ROUND * round;
  }

  logged(validatorIndex: number): void {
    this.#logged.set(validatorIndex, (this.#logged.get(validatorIndex) ?? 0) + 1);
  }

  reset(): void {
    this.#logged.clear();
  }
}

/** The validator index of a vote or proposal. */
export function signerOf(input: Input): number | undefined {
  if (input.type === "vote") return input.vote.validatorIndex;
  return input.type === "proposal" ? input.message.proposal.proposerIndex : undefined;
}
