// Colluders use two blocks and two sides, like plotters (plot.ts). But they try to make rounds fail, not to fork the
// chain, which is what the view-change table measures. They are honest until one of them leads, because a double vote
// gets a validator ejected two heights later. Then the seed draws one plan per round:
// - like: vote with each half in both steps, so the larger half may decide alone;
// - lock: prevote with each half and precommit nil, so the larger half locks and nobody decides;
// - swap: prevote against each half, so there is no polka and all votes arrive at once.
// Under an honest leader, half of the honest nodes get their votes and the others nil. They send no certificates.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import type { Rng } from "../world/rng.ts";
import { type Behaviour, sent } from "./culprit.ts";
import type { Culprit } from "./plan.ts";
import { Plot } from "./plot.ts";

const PLANS = ["like", "lock", "swap"] as const;

/** Splits the culprits and the honest into halves. The halves swap at each height, so each half sees both blocks. */
function plotOfHalves(nodes: number, culprits: readonly number[]): Plot {
  let honest = 0;
  const positions = [...Array(nodes).keys()].map((i) => (culprits.includes(i) ? i : honest++));
  return new Plot((index, height) => ((positions[index] ?? 0) + height) % 2 === 0);
}

/** One behaviour for all colluders of a run. */
export function newCollusion(nodes: number, culprits: readonly Culprit[], rng: Rng): Behaviour {
  const indices = culprits.map(({ index }) => index);
  const plot = plotOfHalves(nodes, indices);
  const plans = new Map<string, (typeof PLANS)[number]>();
  let fromHeight = Infinity;
  const planOf = ({ height, round }: Pick<Vote, "height" | "round">) => {
    const plan = plans.get(`${height}/${round}`) ?? rng.pick(PLANS);
    plans.set(`${height}/${round}`, plan);
    return plan;
  };
  const hashFor = (vote: Vote, index: number): Uint8Array => {
    const [plan, blocks] = [planOf(vote), plot.blocksFor(index, vote)];
    if (blocks === undefined) return plot.isFirst(index, vote.height) ? vote.blockHash : ZERO_HASH;
    if (plan === "lock" && vote.type !== PREVOTE) return ZERO_HASH;
    return blocks[plan === "swap" ? 1 : 0];
  };
  return (culprit) => {
    const { afterHeight = 0 } = culprits.find(({ index }) => index === culprit.index) ?? {};
    return (message, { index }) => {
      if (message.type === "certificate" || message.type === "roundCertificate")
        return message.certificate.height < fromHeight ? undefined : sent();
      const proposal = culprit.ownProposal(message)?.proposal;
      if (proposal !== undefined && proposal.height > afterHeight) {
        fromHeight = Math.min(fromHeight, proposal.height);
        return plot.propose(culprit, message, index);
      }
      const own = culprit.ownVote(message);
      if (own === undefined || own.height < fromHeight) return undefined;
      const vote = culprit.vote(own, { blockHash: hashFor(own, index) });
      return sent({ type: "vote", vote });
    };
  };
}
