/** The plan of a RotateKey task. Pure. */

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { tierOfGroup } from "../../../api/group-spec.ts";
import { counted } from "../../../api/wording.ts";
import { keysName, withNextKey } from "../../../desired/names.ts";
import { createsKeysInVault } from "../../../desired/signers/vault-key.ts";
import type { NodeResponse } from "../../../observe/health/node-probe.ts";
import {
  type Facts,
  type IdentityFacts,
  isValidator,
  type MemberFacts,
} from "../../../plan/facts.ts";
import { isKeyLost } from "../../../plan/keys/lost-keys.ts";
import type { ListedValidator } from "../../../plan/membership/members.ts";
import type { Proposal } from "../action.ts";
import type { MemberInput } from "../member-plan.ts";
import { refused, waiting } from "../states.ts";

export interface RotationFindings {
  /** The chain's entry of the member; absent while it is not known. */
  readonly listed?: ListedValidator | undefined;
  /** The Secret of a rotation's new key. */
  readonly nextKey?: IdentityFacts;
  /** The status of the rotation's member; absent while it does not respond. */
  readonly own?: Pick<NodeResponse, "nextKey"> | undefined;
  /** Why the treasury's key cannot be read. Checked only until a rotation starts. */
  readonly treasuryFault?: string | undefined;
  /** Read at the same time, for a validator with a signer. */
  readonly treasuryAddress?: string | undefined;
}

export function rotationOf({ facts, findings, subject }: MemberInput<RotationFindings>): Proposal {
  const { listed, own, treasuryFault } = findings;
  const { member, chainState, identity } = subject;
  const { name } = member;
  if (!isValidator(subject)) return refused(`${name} is a full node, and has no validator key`);
  if (isKeyLost(facts, subject))
    return refused(`the key of ${name} is lost, and only that key can sign its change`);
  if (chainState === "Unknown") return waiting("too few members report the validator set");
  if (chainState !== "Voting") return refused(`${name} does not vote, or is leaving`);
  if (listed === undefined || identity.state !== "Present")
    return waiting(`the key of ${name} is not known`);
  if (listed.formerKey !== undefined)
    return refused(`${rotatedBefore(name)}${expiryText(facts, listed.signsFrom)}`);
  const next = withNextKey(member);
  const before = keysName(facts.network.name, member);
  const after = keysName(facts.network.name, next);
  const { keys, membership } = facts.network.spec.validators;
  if (keys.source === "Import" || membership.mode === "Manual") return refused(manualSteps(after));
  if (own === undefined) return waiting(`${name} must respond first`);
  if (treasuryFault !== undefined)
    return waiting(`the treasury pays for the change of the key. ${treasuryFault}`);
  return {
    members: [name],
    keyNumber: next.keyNumber,
    steps: [
      `Make Secret ${after} with ${createsKeysInVault(facts.network.spec) ? "the name of a new validator key in Vault" : "a new validator key"}. The node key stays, and so does Secret ${before}.`,
      `Stop ${name}, and start it with both keys.`,
      `Tell the chain of the new key. The treasury pays the fee. ${name} signs without a gap.`,
    ],
    risks: [
      `${name} is restarted twice: now, and after the task to drop the old key.`,
      "The change cannot be taken back. The key cannot change again while evidence against the old one counts.",
      ...(listed.from === 0 && listed.rewardsTo !== findings.treasuryAddress
        ? rewardRisks(facts, subject)
        : []),
    ],
  };
}

/** Bronze founders of a Devnet have no owner, so they earn for the address of a key: under rules version 1, the first. */
function rewardRisks(
  { network, chain: state }: Facts,
  { member: { name, group } }: MemberFacts,
): string[] {
  const { chain, validators } = network.spec;
  if (chain.profile !== "Devnet" || tierOfGroup(validators, group) !== "Bronze") return [];
  if ((state?.rules?.active.version ?? 1) >= 2)
    return [
      `Future rewards of ${name} go to the address of its new key. What it has earned stays with the old key: whoever has that can spend it, and without it the coins are lost.`,
      ...(createsKeysInVault(network.spec)
        ? ["Only an administrator of its signer can spend from the address of a key in Vault."]
        : []),
    ];
  return [
    `The rewards of ${name} keep going to the address of its first key, in Secret ${keysName(network.name, { name })}. Whoever has that key can spend them, and without it they are lost.`,
  ];
}

const manualSteps = (secret: string) =>
  `the operator creates no key under Import, and sends no request under Manual. Create Secret ${secret} with a new validator.json and the same node.json. Then run time-cli validator rotate --skip-node-check. The operator gives the member its new key`;

const rotatedBefore = (name: string) =>
  `${name} has changed its key before. The chain allows the next change once evidence against the old key has expired`;

const HOUR_MS = 3_600_000;

function expiryText({ genesis, chain }: Facts, changedAt: number | undefined): string {
  const age = genesis.state === "Present" ? genesis.genesis.evidenceAge : undefined;
  if (age === undefined || changedAt === undefined) return "";
  const height = `: not before height ${changedAt + age.blocks}`;
  if ((chain?.rules?.active.version ?? 1) < 2) return height;
  const time = age.ms % HOUR_MS === 0 ? counted(age.ms / HOUR_MS, "hour") : formatDuration(age.ms);
  return `${height}, and at least ${time} after block ${changedAt}`;
}
