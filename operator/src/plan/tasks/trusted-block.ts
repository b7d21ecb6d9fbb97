/**
 * What more than a third of the validators say of the chain, so that one of them is honest. The network's status keeps
 * it: for members that start from a snapshot, and against a recovery that would lose a block (docs/adr/0051).
 */
import type { NetworkStatus } from "../../api/network-status.ts";
import { isRestoredBySnapshot } from "../../api/task/task-permit.ts";
import type { BuildContext, GenesisFacts } from "../../desired/context.ts";
import type { Member } from "../../desired/names.ts";
import { type ClaimFacts, type Facts, isVoter, STALE_MS } from "../facts.ts";
import { healthOf, validAnswer } from "../health.ts";
import { toleratedFaults } from "../quorum.ts";

type Proven = Pick<NonNullable<NetworkStatus["chain"]>, "decidedHeight" | "trustedBlock">;

/** What the answers do not show now stays as the status has it. */
export function provenOf(facts: Facts): Proven {
  const { genesis, network } = facts;
  const isSame =
    genesis.state === "Present" && genesis.genesis.hash === network.status.chain?.genesisHash;
  const before = (isSame ? network.status.chain : undefined) ?? {};
  const faults = toleratedFaults(healthOf(facts).total);
  const answers = facts.members
    .filter(isVoter)
    .flatMap((member) => validAnswer(facts, member, STALE_MS) ?? [])
    .toSorted((a, b) => b.height - a.height);
  const blocks = answers.flatMap(({ height, blockHash }) =>
    height === 0 || blockHash === undefined ? [] : [`${height}:${blockHash}`],
  );
  const agreed = blocks.find((block) => blocks.filter((each) => each === block).length > faults);
  const trustedBlock = agreed ?? before.trustedBlock;
  return {
    decidedHeight: Math.max(before.decidedHeight ?? 0, answers[faults]?.height ?? 0),
    ...(trustedBlock === undefined ? {} : { trustedBlock }),
  };
}

/** The block that the member's next pod trusts; undefined where it has blocks, or is to take all of them. */
export function trustFor(
  network: BuildContext["network"],
  member: Member,
  { genesis, claim }: { readonly genesis: GenesisFacts; readonly claim: ClaimFacts | undefined },
): string | undefined {
  const { genesisHash, trustedBlock } = network.status.chain ?? {};
  const group = network.spec.fullNodes.find(({ name }) => name === member.group);
  const isNew = group?.startFrom === "Snapshot" && (claim?.signsFor ?? "") === "";
  const isDue = isNew || isRestoredBySnapshot(network, member.name);
  return isDue && genesisHash === genesis.hash ? trustedBlock : undefined;
}
