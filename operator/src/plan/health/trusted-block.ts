/**
 * The height and block that more than a third of the validators report, so that one of them is honest. The status
 * stores both: members without blocks trust that block, and a recovery must not lose that height
 * (docs/design/backups.md#lost-quorum). A party of a consortium that has too few validators for that takes the block
 * that the light client has proven.
 */

import type { NetworkStatus } from "../../api/network-status.ts";
import { isRestoredBySnapshot } from "../../api/task-permit.ts";
import type { BuildContext, GenesisFacts } from "../../desired/context.ts";
import type { Trust } from "../../desired/member/pod-template.ts";
import type { Member } from "../../desired/names.ts";
import { discardsOldBlocks, startFromOf } from "../../desired/storage/retention.ts";
import { type ClaimFacts, type Facts, isVoter, STALE_MS } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { healthOf, validResponse } from "./health.ts";
import { hasGivenUpBlocks } from "./lost-blocks.ts";
import { toleratedFaults } from "./quorum.ts";

type Proven = Pick<NonNullable<NetworkStatus["chain"]>, "decidedHeight" | "trustedBlock">;

/** Values that the responses do not prove now are kept from the status, unless the user has given up those blocks. */
export function provenOf(facts: Facts): Proven {
  const { genesis, network } = facts;
  const isSame =
    genesis.state === "Present" && genesis.genesis.hash === network.status.chain?.genesisHash;
  const before = (isSame && !hasGivenUpBlocks(facts) ? network.status.chain : undefined) ?? {};
  const faults = toleratedFaults(healthOf(facts).total);
  const responses = facts.members
    .filter(isVoter)
    .flatMap((member) => validResponse(facts, member, STALE_MS) ?? [])
    .toSorted((a, b) => b.height - a.height);
  const blocks = responses.flatMap(({ height, blockHash }) =>
    height === 0 || blockHash === undefined ? [] : [`${height}:${blockHash}`],
  );
  const agreed = blocks.find((block) => blocks.filter((each) => each === block).length > faults);
  const { provenBlock } = facts;
  const trustedBlock = agreed ?? newestOf([before.trustedBlock, provenBlock]);
  const reported = responses[faults]?.height ?? 0;
  return {
    decidedHeight: Math.max(before.decidedHeight ?? 0, reported, heightOf(provenBlock)),
    ...(trustedBlock === undefined ? {} : { trustedBlock }),
  };
}

const heightOf = (block = "0"): number => Number.parseInt(block, 10);

const newestOf = (blocks: readonly (string | undefined)[]): string | undefined =>
  blocks.toSorted((a, b) => heightOf(b) - heightOf(a))[0];

/** Whether the network is a party whose validators could all be faulty. */
export function needsLightClient(facts: Facts): boolean {
  if (facts.network.spec.consortium === undefined || facts.genesis.state !== "Present")
    return false;
  return facts.members.filter(isVoter).length <= toleratedFaults(healthOf(facts).total);
}

/** The blocks of this chain that the status and the spec name, each as HEIGHT:HASH. */
export function trustedBlocksOf(
  { spec, status }: Pick<BuildContext["network"], "spec" | "status">,
  genesisHash: string,
): readonly string[] {
  const proven = status.chain?.genesisHash === genesisHash ? status.chain.trustedBlock : undefined;
  return [proven, spec.consortium?.trustedBlock].filter((block) => block !== undefined);
}

/**
 * Whether a new pod on a shared chain would get no trusted block at or above this height. Peers cannot serve a snapshot
 * for a pruned block.
 */
export function lacksTrustedBlock({ network, genesis }: Facts, lowest: number): boolean {
  if (!isShared(network) || genesis.state !== "Present") return false;
  return heightOf(newestOf(trustedBlocksOf(network, genesis.genesis.hash))) < lowest;
}

interface TrustFacts {
  readonly genesis: GenesisFacts;
  readonly claim: ClaimFacts | undefined;
  /** Its node has refused to start, because it has no recent block to trust. */
  readonly asksForTrust: boolean;
}

/**
 * Whether a member whose node asks for a trusted block must wait for one. A party syncs from nodes that others run, and
 * these could show it a false history. On a first claim the genesis has to do, because the chain may have no block yet.
 */
export function mustAwaitTrust(
  network: Pick<BuildContext["network"], "spec" | "status">,
  member: Member,
  { genesis, claim }: Omit<TrustFacts, "asksForTrust">,
): boolean {
  if (network.spec.consortium === undefined) return false;
  if (claim !== undefined && genesis.firstClaims[member.name] === claim.uid) return false;
  return trustedBlocksOf(network, genesis.hash).length === 0;
}

/** What the member's next pod trusts; undefined if it needs nothing but the genesis and its own blocks. */
export function trustFor(
  network: BuildContext["network"],
  member: Member,
  { genesis, claim, asksForTrust }: TrustFacts,
): Trust | undefined {
  if (mustAwaitTrust(network, member, { genesis, claim })) return undefined;
  const block = newestOf(trustedBlocksOf(network, genesis.hash));
  const isEmpty = (claim?.signsFor ?? "") === "";
  const isFounder = claim !== undefined && genesis.firstClaims[member.name] === claim.uid;
  const isNew = (asksForTrust || (isEmpty && !isFounder)) && startsFromSnapshot(network, member);
  const bySnapshot = isNew || isRestoredBySnapshot(network, member.name);
  return bySnapshot || asksForTrust ? { block, bySnapshot, isVouched: asksForTrust } : undefined;
}

function startsFromSnapshot({ spec, status }: BuildContext["network"], member: Member): boolean {
  // The source of a Restore decides for a member that has no setting of its own.
  const group = spec.fullNodes.find(({ name }) => name === member.group);
  if (status.task?.members.includes(member.name) === true) return group?.startFrom === "Snapshot";
  // No peer can serve block 1 then. If the bucket has the old blocks, the member gets them later.
  const mayLackOldBlocks = discardsOldBlocks(spec) || status.backup?.loading !== undefined;
  const isFirstBlockGone = mayLackOldBlocks && (status.storage?.completeCopies.length ?? 0) === 0;
  return isFirstBlockGone || startFromOf(spec, member) === "Snapshot";
}
