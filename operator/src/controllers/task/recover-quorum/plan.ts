/**
 * The plan for a chain that is halted because too many validators have lost their sign states
 * (docs/design/backups.md#lost-quorum). It lets as few of them sign again as a quorum needs. There is no plan while any
 * node may have a block that the others lack. Pure.
 */

import type { TaskPlan } from "../../../api/task.ts";
import { counted, shareOf } from "../../../api/wording.ts";
import { type Facts, isVoter, type MemberFacts } from "../../../plan/facts.ts";
import { healthOf, quorateState, validResponse } from "../../../plan/health/health.ts";
import { toleratedFaults } from "../../../plan/health/quorum.ts";
import { provenOf } from "../../../plan/health/trusted-block.ts";
import { hasAcceptedGenesis } from "../../../plan/keys/founding.ts";
import { usesSigner } from "../../../plan/signers/signer-state.ts";
import type { Proposal } from "../action.ts";
import { refused, unsafe, waiting } from "../states.ts";

/** Three probe rounds of a large network. */
const MAX_RESPONSE_AGE_MS = 15_000;

const namesOf = (members: readonly MemberFacts[]) => members.map(({ member }) => member.name);

export function recoveryOf(facts: Facts): Proposal {
  const { members, chain } = facts;
  const health = healthOf(facts);
  const responseOf = (each: MemberFacts) =>
    each.pod?.running === true ? validResponse(facts, each, MAX_RESPONSE_AGE_MS) : undefined;
  const silent = members.filter((each) => responseOf(each) === undefined);
  if (silent.length > 0) {
    return unsafe(
      `no response from ${namesOf(silent).join(", ")}, which may know more blocks or votes. Start each with its data. If a claim is permanently lost, run a Restore task for it first`,
    );
  }
  const voters = members.filter(isVoter);
  const lost = voters.filter((each) => responseOf(each)?.isStateLost === true);
  const lacking = health.needed - (health.total - lost.length);
  if (lacking <= 0)
    return refused("enough validators have their sign states, so there is nothing to recover");
  // The last block counts as fresh for some seconds after the loss.
  if (quorateState(facts, health).status === "True") return waiting("blocks are still decided");
  if (chain === undefined) return waiting("too few members report the validator set");
  if (chain.others > 0)
    return unsafe(
      `the chain has ${counted(chain.others, "external validator")}, whose votes the operator cannot read`,
    );
  const top = Math.max(...members.map((each) => responseOf(each)?.height ?? 0));
  const { decidedHeight: decided = 0 } = provenOf(facts);
  if (decided > top) {
    return unsafe(
      `block ${decided} was decided, and the members have blocks only up to ${top}. Continuing would rewrite the chain. Restore a claim or a backup with that block, or start a new chain`,
    );
  }
  if (top === 0 && !hasNeverRun(facts, lost)) {
    return unsafe(
      "no member has a block, and the validators are not on their first claims. Continuing would begin a second history with the same genesis. Restore a backup first (docs/incidents/restore.md), or begin a new chain by deleting the network and its claims",
    );
  }
  const behind = voters.filter((each) => responseOf(each)?.height !== top);
  if (behind.length > 0) return waiting(`${namesOf(behind).join(", ")} must catch up first`);
  const plan = planFor(namesOf(lost.slice(0, lacking)), {
    top,
    total: health.total,
    lost: lost.length,
  });
  const rewound = namesOf(lost.filter(usesSigner)).join(", ");
  const risk = `The signers of ${rewound} are rewound, so they no longer refuse heights that they have signed before.`;
  return rewound === "" ? plan : { ...plan, risks: [...plan.risks, risk] };
}

/** A copied genesis that was not awaited names no first claims, so this task is the only way to start its chain. */
const hasNeverRun = ({ genesis, network }: Facts, lost: readonly MemberFacts[]): boolean =>
  (network.spec.chain.genesis.from !== undefined && !hasAcceptedGenesis(network)) ||
  (genesis.state === "Present" &&
    lost.every(({ member, claim }) => genesis.genesis.firstClaims[member.name] === claim?.uid));

function planFor(
  members: string[],
  { top, total, lost }: Readonly<Record<"top" | "total" | "lost", number>>,
): Omit<TaskPlan, "genesisHash"> {
  const names = members.join(", ");
  const next = top + 1;
  const fork =
    members.length <= toleratedFaults(total)
      ? `If all validators are honest, no other block ${next} can be decided than one that was: every quorum needs a validator that has kept its votes.`
      : `Blocks from ${next} on may have been decided and lost. They would be decided anew, with other payments, and a node outside that has the old ones would halt. Ask such nodes for their height first.`;
  return {
    members,
    signedUpTo: top,
    steps: [
      `${shareOf(lost, total, "validator", ["has lost its sign state", "have lost their sign states"])}. All members answer, and the newest block is ${top}.`,
      `Stop ${names}.`,
      `Give each your word that its key has signed nothing that counts above height ${top}.`,
      `Start ${names}. Any other validator without its sign state waits ten blocks, as usual.`,
    ],
    risks: [
      `The keys of ${names} may have voted at height ${next} before the loss. One that votes otherwise now is ejected for good, and loses a part of its bond.`,
      fork,
      ...(lost === total
        ? [
            `If block ${top} is from a backup and the chain went on, do not approve this plan: use a task with a successor (docs/incidents/restore.md).`,
          ]
        : []),
      "If an old pod of these validators still runs on a worker that is cut off, its key signs twice. Make sure that the machine is off.",
    ],
  };
}
