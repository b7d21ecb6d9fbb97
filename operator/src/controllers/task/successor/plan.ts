/**
 * The plan that ends a chain and prepares its successor (docs/design/backups.md#successors). It needs no key and no
 * running member. Pure.
 */

import type { StateSummary } from "@timecoin/protocol/genesis/inherited-state";
import type { SuccessorSpec } from "../../../api/task.ts";
import { counted, noSuchMember } from "../../../api/wording.ts";
import { hasFaultInjection } from "../../../desired/keys/chaos-secret.ts";
import { chaosSecretName, lastStateName } from "../../../desired/names.ts";
import { type Facts, type MemberFacts, STALE_MS } from "../../../plan/facts.ts";
import { healthOf, reportedQuorate, validResponse } from "../../../plan/health/health.ts";
import { hasLostVolume, lostVolumeOf } from "../../../plan/health/lost-volume.ts";
import { provenOf } from "../../../plan/health/trusted-block.ts";
import { isShared, othersOf } from "../../../plan/keys/external-validators.ts";
import { whyNotEnd } from "../../../plan/permits/tasks.ts";
import type { Proposal } from "../action.ts";
import { refused, type TaskState, unsafe, waiting } from "../states.ts";

export interface SuccessorFindings {
  /** Why a name that a successor needs is not free. Checked only until the task starts, as is `treasury`. */
  readonly taken?: string | undefined;
  /** The treasury's Secret, if it holds a key. */
  readonly treasury?: string | undefined;
  /** The hash of the highest proven block, once all claims are read. */
  readonly lastHash?: string;
  /** What the pod on the newest claim has printed, or why that cannot be read. */
  readonly summary?: StateSummary | undefined;
  readonly summaryFault?: string;
}

const namesOf = (members: readonly MemberFacts[]) => members.map(({ member }) => member.name);

const MAX_NAMED = 20;

/** A sentence of a plan has a bounded length. */
const listed = (names: readonly string[]): string =>
  names.length > MAX_NAMED
    ? `${names.slice(0, MAX_NAMED).join(", ")} and ${names.length - MAX_NAMED} more`
    : names.join(", ");

export const lostBlocks = (decided: number, top: number): string =>
  `block ${decided} was decided, and the claims prove blocks only up to ${top}. Restore a claim or a backup with that block. To give it up, create a task with successor.acceptLostBlocks`;

export const NO_BLOCKS =
  "the claims to read hold no block, so there are no balances for a successor. Restore a backup first (docs/incidents/halted-chain.md#restore-all-members), or begin again without the balances (docs/incidents/halted-chain.md#begin-again)";

export function successorOf(
  facts: Facts,
  successor: SuccessorSpec,
  findings: SuccessorFindings,
): Proposal {
  const obstacle = obstacleOf(facts, successor, findings);
  if (obstacle !== undefined) return obstacle;
  const { skipMembers = [], acceptLostBlocks = false } = successor;
  const read = facts.members.filter(
    ({ member, claim }) => claim !== undefined && !skipMembers.includes(member.name),
  );
  if (read.length === 0) return unsafe("there is no claim to read. Restore a claim or a backup");
  const lost = read.find(hasLostVolume);
  if (lost !== undefined)
    return unsafe(
      `${lostVolumeOf(facts, lost)}. Bring back its PersistentVolume, or create a task with ${lost.member.name} in successor.skipMembers`,
    );
  const { decidedHeight = 0 } = provenOf(facts);
  // A member that does not respond may have any block.
  const top = Math.max(
    ...read.map((each) => validResponse(facts, each, STALE_MS)?.height ?? Infinity),
  );
  if (top === 0) return unsafe(NO_BLOCKS);
  if (decidedHeight > top && !acceptLostBlocks) return unsafe(lostBlocks(decidedHeight, top));
  const { treasury } = findings;
  const unread = namesOf(facts.members.filter((each) => !read.includes(each)));
  const record = `ConfigMap ${lastStateName(facts.network.name)}`;
  return {
    members: namesOf(facts.members),
    successor: { reads: namesOf(read), decidedHeight, ...(treasury && { treasury }) },
    steps: [
      `Stop all ${counted(facts.members.length, "member")}.`,
      `Read and verify the last state on the claims of ${listed(namesOf(read))}, without changing them.`,
      "Take the highest proven block. If the claims contradict each other, refuse and start the members again.",
      `Write its hash and the manifest of network ${successor.name}, with chain id ${successor.chainId}, to ${record}. You apply that manifest, and the successor reads the coins from a claim with that block.`,
    ],
    risks: [
      `Chain ${facts.network.spec.chain.id} ends: its members never start again. Payments that are not final are dropped, and wallets must use the new chain.`,
      blockRisk(decidedHeight, acceptLostBlocks, unread),
      `Keep the genesis and the claims of network ${facts.network.name} until the successor is Ready. It gets every unspent output from them, and the markers of named payments. Bonds return to their owners, and unpaid fees go to the validators' owners in equal shares. The current reward slot mints nothing.`,
      "The successor has new validator keys and the newest rules, and their bonds are new coins. Parameters and an admission key that a vote has changed carry over. A change that is not active yet does not.",
      ...keyRisks(facts, treasury),
    ],
  };
}

function obstacleOf(
  facts: Facts,
  { chainId, skipMembers = [] }: SuccessorSpec,
  { taken }: SuccessorFindings,
): TaskState | undefined {
  const { network, members } = facts;
  if (taken !== undefined) return refused(taken);
  // The successor's manifest would lack the refused fields.
  if (network.grants?.refusal !== undefined) return waiting(network.grants.refusal);
  if (chainId === network.spec.chain.id) return refused("successor.chainId must be a new id");
  const unknown = skipMembers.find((name) => !namesOf(members).includes(name));
  if (unknown !== undefined) return refused(noSuchMember(network.name, unknown, namesOf(members)));
  if (isShared(network) || othersOf(facts) > 0)
    return unsafe(
      "the chain has external validators, which the operator can neither stop nor read. Agree with their owners, and use timed state create",
    );
  if (reportedQuorate(facts, healthOf(facts)).status === "True")
    return waiting("blocks are still decided. To end a running chain, set spec.suspend first");
  const risk = members.map((each) => whyNotEnd(facts, each)).find((why) => why !== undefined);
  return risk === undefined ? undefined : unsafe(risk);
}

function blockRisk(decided: number, acceptsLoss: boolean, unread: readonly string[]): string {
  const known = acceptsLoss
    ? `Block ${decided} is known to be decided. The task continues even if no claim proves it, or a later one: the final payments in the missing blocks are then undone.`
    : `Block ${decided} is known to be decided, and the task refuses unless a claim proves it or a later one.`;
  const others = unread.length === 0 ? "" : ` No claim of ${listed(unread)} is read.`;
  return `${known}${others} A later block that is on none of the claims read is lost with its payments.`;
}

/** The balances of the operator's own keys carry over like all others, but are useless without those keys. */
function keyRisks({ network }: Facts, treasury: string | undefined): string[] {
  const { name, spec } = network;
  const isMainnet = spec.chain.profile === "Mainnet";
  const isDeleted = spec.template.storage.deletionPolicy === "Delete";
  return [
    treasury === undefined
      ? `The treasury's key is lost. Its balance stays at its address, where nobody can spend it without that key. The successor gets a new treasury, ${isMainnet ? "without coins" : "with new coins"}.`
      : `The successor uses the treasury in Secret ${treasury}, with its balance. Keep that Secret.`,
    ...(hasFaultInjection(network)
      ? [
          `The balance of the experiments' load stays with the key in Secret ${chaosSecretName(name)}. The successor gets a new load key, with new coins.`,
        ]
      : []),
    ...(spec.chain.profile === "Devnet"
      ? [
          "Validators without a bond own their rewards by their validator keys. Those coins can be spent only with the old key Secrets.",
        ]
      : []),
    ...(isDeleted
      ? [
          `Network ${name} has the deletion policy Delete. Deleting it${spec.ttl === undefined ? "" : ", as its ttl will,"} deletes its blocks, without which the successor cannot start, and may delete its keys, except the treasury that the successor uses. To keep them, delete it with --cascade=orphan.`,
        ]
      : []),
  ];
}
