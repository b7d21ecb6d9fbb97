/** On a chain that admits by vote, a new validator of this network joins once a quorum approves it. */

import type { ConditionState } from "../../api/condition.ts";
import { counted } from "../../api/wording.ts";
import { namesText, partiesOf } from "../consortium/parties.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { tallyOf } from "./tally.ts";
import { approversOf, quorumOn, votersOf } from "./voters.ts";
import { admissionOf, newcomersOf } from "./wanted.ts";

/** The validator that joins next. Partners approve a limited number at a time, and may not begin with the first. */
export function nextNewcomer(facts: Facts): MemberFacts | undefined {
  const newcomers = newcomersOf(facts);
  return newcomers.find((each) => approvalWait(facts, each) === undefined) ?? newcomers[0];
}

interface Wait {
  readonly message: string;
  /** Absent if the network's own approvals will do. */
  readonly reason?: ConditionState["reason"];
}

/** Undefined if the chain does not admit by vote, or a quorum approves this newcomer. */
export function approvalWait(facts: Facts, newcomer: MemberFacts): Wait | undefined {
  const { chain, network } = facts;
  const change = chain?.rules?.active.admitsByVote ? admissionOf(facts, newcomer) : undefined;
  if (change === undefined) return undefined;
  const approvers = approversOf(facts, change);
  const quorum = quorumOn(facts);
  if (approvers.length >= quorum) return undefined;
  const count = `${change.name} has ${approvers.length} of ${counted(quorum, "approval")}`;
  const own = votersOf(facts).map(({ publicKey }) => publicKey);
  const partners = partiesOf(facts).filter(({ kind }) => kind !== "Own");
  const { missing, missingFrom } = tallyOf(partners, [...new Set([...approvers, ...own])], quorum);
  if (missing === 0) return { message: count };
  if (chain?.others === 0) {
    const message = `${count}, and only ${counted(own.length, "validator")} can approve. The others lack their key or their signer`;
    return { message, reason: "QuorumReserve" };
  }
  const plugin = "kubectl timecoin consortium";
  const step =
    network.spec.consortium === undefined
      ? `external validators. Send their owners this command: time-cli validator approve ${change.publicKey} ${change.nodeKey ?? "NODE_KEY"} --key PAYER --validator-key FILE`
      : `${namesText(missingFrom) || "this party's other validators"}. Send each party the output of: ${plugin} entry ${network.name} -n ${network.namespace}. Each approves with: ${plugin} admit NETWORK ENTRY`;
  return {
    message: `${count}; ${missing} more must come from ${step}`,
    reason: "AwaitingAdmission",
  };
}
