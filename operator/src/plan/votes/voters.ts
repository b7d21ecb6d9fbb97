/** Which of the network's validators can send a vote on a member, and who has approved a change. */

import type { Facts } from "../facts.ts";
import { quorumOf } from "../health/quorum.ts";
import { lacksKey } from "../keys/lost-keys.ts";
import { isInVault, reportsSignerFailure } from "../signers/signer-state.ts";
import { type Change, isSameChange } from "./wanted.ts";

export interface Voter {
  readonly name: string;
  readonly publicKey: string;
}

/**
 * A validator that is down can vote too, because the operator signs with its Secret. A key in Vault needs its signer.
 * That signer may be outdated, because its rollout may be waiting for this vote.
 */
export const votersOf = (facts: Facts): readonly Voter[] =>
  facts.members.flatMap((subject) => {
    const { member, identity, chainState, isKeyCurrent, signer } = subject;
    if (chainState !== "Voting" || isKeyCurrent === false || identity.state !== "Present")
      return [];
    const canSign =
      !isInVault(identity) || (signer?.pod?.ready === true && !reportsSignerFailure(subject));
    const { publicKey = "" } = identity.identity;
    return canSign && !lacksKey(facts, subject) ? [{ name: member.name, publicKey }] : [];
  });

export interface ChainProposal extends Change {
  /** Validator keys. */
  readonly approvers: readonly string[];
  /** Why the ledger delays a removal with a quorum: a limit, or too few signers. */
  readonly delayedBy?: string | undefined;
}

export const proposalsOn = ({ chain }: Facts): readonly ChainProposal[] =>
  (chain?.rules?.memberProposals ?? []).map(
    ({ kind, nodeId, nodeKey, publicKey, approvals, delayedBy }) => ({
      kind: kind === "admit" ? "Admit" : "Remove",
      nodeId,
      nodeKey,
      ...(publicKey && { publicKey }),
      approvers: approvals.map((each) => each.publicKey),
      delayedBy,
    }),
  );

export const approversOf = (facts: Facts, change: Change): readonly string[] =>
  proposalsOn(facts).find((each) => isSameChange(each, change))?.approvers ?? [];

export const quorumOn = ({ chain }: Facts): number =>
  chain?.rules?.quorum ?? quorumOf(chain?.validators?.length ?? 0);
