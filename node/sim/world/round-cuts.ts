// Decides which frames a plan's round cuts drop: those of one step of one round, in one direction. A timed partition
// drops whatever is sent meanwhile. A round cut drops a step as a whole, rebroadcasts included, so that only some
// nodes see a proposal, a polka or a commit.

import type { Message } from "@timecoin/protocol/codec/frames";
import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { isNil } from "../../src/consensus/tally.ts";
import type { RoundCut } from "../faults/plan.ts";

export interface RoundPosition {
  readonly height: number;
  readonly round: number;
  /** The steps that a cut may name to drop it. A polka also counts as "polc", and a prevote for nil as "nil". */
  readonly steps: readonly RoundCut["step"][];
}

/** The position of a proposal, a vote or a certificate of a round's votes. Undefined for other messages. */
export function roundPositionOf(message: Message | undefined): RoundPosition | undefined {
  switch (message?.type) {
    case "proposal":
    case "compactProposal": {
      const { height, round } = message.proposal.proposal;
      return { height, round, steps: ["proposal"] };
    }
    case "vote":
      return positionOfVotes(message.vote, []);
    case "certificate":
      return positionOfVotes(message.certificate, ["polc"]);
    case "roundCertificate": {
      const { kind, height, round } = message.certificate;
      if (kind === "higherVotes") return undefined;
      const steps =
        kind === "precommits" ? (["precommit"] as const) : (["prevote", "polc"] as const);
      return { height, round: round - 1, steps };
    }
    default:
      return undefined;
  }
}

function positionOfVotes(
  { type, height, round, blockHash }: Pick<Vote, "type" | "height" | "round" | "blockHash">,
  as: readonly "polc"[],
): RoundPosition {
  if (type !== PREVOTE) return { height, round, steps: ["precommit"] };
  const nil = isNil(blockHash) ? (["nil"] as const) : [];
  return { height, round, steps: ["prevote", ...as, ...nil] };
}

/** Whether a cut drops this step on the link from × nodes + to. */
export const isCutOff = (
  cuts: readonly RoundCut[],
  { height, round, steps }: RoundPosition,
  way: number,
): boolean =>
  cuts.some(
    (cut) =>
      cut.round === round &&
      steps.includes(cut.step) &&
      cut.heightOfThree === height % 3 &&
      cut.ways[way] === 1,
  );
