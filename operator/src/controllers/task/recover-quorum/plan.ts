/**
 * The plan for a chain that is halted because too many validators have lost their sign states
 * (docs/design/backups.md#lost-quorum). It lets as few of them sign again as a quorum needs. There is no plan while a
 * node that could start may have a block that the others lack. A validator without its key cannot start, so the plan
 * does without that validator's vote. Pure.
 */

import { counted, named, shareOf } from "../../../api/wording.ts";
import {
  cannotSync,
  type Facts,
  isVoter,
  type MemberFacts,
  type ResponseFacts,
} from "../../../plan/facts.ts";
import { healthOf, quorateState, validResponse } from "../../../plan/health/health.ts";
import { toleratedFaults } from "../../../plan/health/quorum.ts";
import { provenOf } from "../../../plan/health/trusted-block.ts";
import { hasAcceptedGenesis } from "../../../plan/keys/founding.ts";
import { lacksKey, podWithLastCopy } from "../../../plan/keys/lost-keys.ts";
import { lacksSigner, signerTrouble, usesSigner } from "../../../plan/signers/signer-state.ts";
import type { Proposal, ProposedPlan } from "../action.ts";
import { refused, type TaskState, unsafe, waiting } from "../states.ts";

/** Three probe rounds of a large network. */
const MAX_RESPONSE_AGE_MS = 15_000;

const namesOf = (members: readonly MemberFacts[]) => members.map(({ member }) => member.name);

const responseOf = (facts: Facts, each: MemberFacts): ResponseFacts | undefined =>
  each.pod?.running === true ? validResponse(facts, each, MAX_RESPONSE_AGE_MS) : undefined;

/** A node has run on its claim, which may therefore have blocks that no other claim has. */
const hasData = ({ claim, transfer }: MemberFacts): boolean =>
  transfer !== undefined || (claim !== undefined && claim.signsFor !== "" && claim.isLost !== true);

/** A validator without its Secret still votes while its pod has both the key and the sign state. */
const isKeyless = (facts: Facts, each: MemberFacts): boolean =>
  lacksKey(facts, each) &&
  (responseOf(facts, each)?.isStateLost !== false || podWithLastCopy(facts, each) === undefined);

interface Census {
  /** The newest block of the members that respond. */
  readonly top: number;
  /** The members that do not respond, and that the plan does without. */
  readonly absent: readonly MemberFacts[];
  /** The validators that vote and have their keys. */
  readonly voters: readonly MemberFacts[];
  /** Of these, the ones without a sign state. */
  readonly lost: readonly MemberFacts[];
}

export function recoveryOf(facts: Facts): Proposal {
  const { members } = facts;
  const { total, needed } = healthOf(facts);
  const keyless = members.filter((each) => isVoter(each) && isKeyless(facts, each));
  if (total - keyless.length < needed)
    return unsafe(
      `${named(namesOf(keyless), "lacks its key", "lack their keys")}, and the other validators are no quorum. Restore the keys, or create a task with a successor`,
    );
  const absent = members.filter((each) => responseOf(facts, each) === undefined);
  const silent = absent.filter(
    (each) => !lacksKey(facts, each) && (isVoter(each) || hasData(each)),
  );
  if (silent.length > 0) {
    return unsafe(
      `no response from ${namesOf(silent).join(", ")}, which may know more blocks or votes. Start each with its data. If a claim is permanently lost, run a Restore task for it first. If a worker is gone, see docs/incidents/workers.md#move-the-members-of-a-worker-that-is-gone`,
    );
  }
  const voters = members.filter((each) => isVoter(each) && !keyless.includes(each));
  const lost = voters.filter((each) => responseOf(facts, each)?.isStateLost === true);
  const lacking = needed - (total - keyless.length - lost.length);
  if (lacking <= 0)
    return refused("enough validators have their sign states, so there is nothing to recover");
  const top = Math.max(...members.map((each) => responseOf(facts, each)?.height ?? 0));
  const census = { top, absent, voters, lost };
  return obstacleOf(facts, census) ?? releasing(facts, census, lacking);
}

function obstacleOf(facts: Facts, { top, lost }: Census): TaskState | undefined {
  const { chain } = facts;
  // The last block counts as fresh for some seconds after the loss.
  if (quorateState(facts, healthOf(facts)).status === "True")
    return waiting("blocks are still decided");
  if (chain === undefined) return waiting("too few members report the validator set");
  if (chain.others > 0)
    return unsafe(
      `the chain has ${counted(chain.others, "external validator")}, whose votes the operator cannot read`,
    );
  const { decidedHeight: decided = 0 } = provenOf(facts);
  if (decided > top) {
    return unsafe(
      `block ${decided} was decided, and the members have blocks only up to ${top}. Continuing would rewrite the chain. Restore a claim or a backup with that block, or follow the next steps of the network`,
    );
  }
  if (top === 0 && !hasNeverRun(facts, lost)) {
    return unsafe(
      "no member has a block, and the validators are not on their first claims. Continuing would begin a second history with the same genesis. Restore a backup first (docs/incidents/restore.md), or begin a new chain by deleting the network and its claims",
    );
  }
  return undefined;
}

/** Why the validator could not sign the next block, even with a sign state. */
function whyUnfit(facts: Facts, subject: MemberFacts, top: number): string | undefined {
  const { name } = subject.member;
  if (responseOf(facts, subject)?.height !== top)
    return `no peer keeps the next block that ${name} needs. Run a Restore task for ${name} first`;
  if (subject.isKeyCurrent === false) return `the chain expects another key for ${name}`;
  if (!lacksSigner(subject)) return undefined;
  return signerTrouble(facts, name, subject) ?? `the signer of ${name} is not ready`;
}

/** Chooses `count` validators that can sign once they are released. */
function releasing(facts: Facts, census: Census, count: number): Proposal {
  const { top, voters, lost } = census;
  const behind = voters.filter((each) => responseOf(facts, each)?.height !== top);
  const syncing = behind.filter((each) => !cannotSync(each));
  if (syncing.length > 0) return waiting(`${namesOf(syncing).join(", ")} must catch up first`);
  const fit = lost.filter((each) => whyUnfit(facts, each, top) === undefined);
  // The count relies on every validator that has kept its sign state.
  const required = [
    ...behind.filter((each) => !lost.includes(each)),
    ...(fit.length < count ? lost : []),
  ];
  const [why] = required.flatMap((each) => whyUnfit(facts, each, top) ?? []);
  return why === undefined
    ? planFor(namesOf(fit.slice(0, count)), census, healthOf(facts).total)
    : waiting(why);
}

/** A copied genesis that was not awaited names no first claims, so this task is the only way to start its chain. */
const hasNeverRun = ({ genesis, network }: Facts, lost: readonly MemberFacts[]): boolean =>
  (network.spec.chain.genesis.from !== undefined && !hasAcceptedGenesis(network)) ||
  (genesis.state === "Present" &&
    lost.every(({ member, claim }) => genesis.genesis.firstClaims[member.name] === claim?.uid));

function planFor(
  members: string[],
  { top, absent, voters, lost }: Census,
  total: number,
): ProposedPlan {
  const names = members.join(", ");
  const next = top + 1;
  const rewound = namesOf(lost.filter(usesSigner)).join(", ");
  const isTolerated = members.length <= toleratedFaults(total);
  // Otherwise a block that only an absent member has could be replaced.
  const reads = isTolerated ? [] : namesOf(absent.filter(hasData));
  const who =
    absent.length === 0
      ? "All members answer"
      : `${named(namesOf(absent), "has", "have")} no key or no data. All other members answer`;
  const fork = isTolerated
    ? `If all validators are honest, no other block ${next} can be decided than one that was: every quorum needs a validator that has kept its votes.`
    : `Blocks from ${next} on may have been decided and lost. They would be decided anew, with other payments, and a node outside that has the old ones would halt. Ask such nodes for their height first.`;
  return {
    members,
    signedUpTo: top,
    ...(reads.length > 0 && { reads }),
    assumes: {
      isTolerated,
      rewound,
      absent: namesOf(absent).join(),
      isAllLost: lost.length === voters.length,
    },
    steps: [
      `${shareOf(lost.length, total, "validator", ["has lost its sign state", "have lost their sign states"])}. ${who}, and the newest block is ${top}.`,
      ...(reads.length === 0
        ? []
        : [`Read the claims of ${reads.join(", ")}, and refuse if one has a later block.`]),
      `Stop ${names}.`,
      `Write a new sign state for ${names}, which allows signatures above height ${top}.`,
      `Start ${names}. Any other validator without its sign state waits ten blocks, as usual.`,
    ],
    risks: [
      `The keys of ${names} may have voted at height ${next} before the loss. A validator that contradicts such a vote is ejected permanently, and loses a part of its bond. From version 0.3.0 on, the other validators prevent this for the votes that they hold.`,
      fork,
      ...(lost.length === voters.length
        ? [
            `If block ${top} is from a backup and the chain went on, approve this plan only if you give up the later blocks. Otherwise use a task with a successor (docs/incidents/restore.md).`,
          ]
        : []),
      "If an old pod of these validators still runs on a worker that is cut off, its key signs twice. Make sure that the machine is off.",
      ...(rewound === ""
        ? []
        : [
            `The signers of ${rewound} are rewound, so they no longer refuse heights that they have signed before.`,
          ]),
    ],
  };
}
