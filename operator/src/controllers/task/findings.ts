/** What a task must know beside the facts of its network: of its backup's claim, and of the chain. Nothing is written. */

import { ask } from "@timecoin/sdk/rpc-client";
import { z } from "zod";
import type { TaskSpec, TimeCoinTask } from "../../api/task.ts";
import { BACKUP_LABEL, LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { NodeResponse } from "../../observe/node-probe.ts";
import { resultOrNothing } from "../../observe/validator-list.ts";
import { type IdentityFacts, STALE_MS } from "../../plan/facts.ts";
import { healthOf, validResponse } from "../../plan/health/health.ts";
import { provenOf } from "../../plan/health/trusted-block.ts";
import type { ListedValidator } from "../../plan/membership/members.ts";
import type { NetworkView } from "../shared/build.ts";
import { contextOf } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { whyNoTreasury } from "../shared/treasury.ts";

export interface Findings {
  /** The claim that spec.backup names. NoClass: it is missing, and so is the StorageClass to make it from. */
  readonly backup?: "Missing" | "NoClass" | "Usable" | "OfMember" | "Foreign";
  /** The hash of the backup's last block, as it is noted on that claim. */
  readonly lastHash?: string | undefined;
  /** The chain's entry of the member; absent while it is not known. */
  readonly listed?: ListedValidator | undefined;
  /** The Secret of a rotation's new key. */
  readonly nextKey?: IdentityFacts;
  /** What the member of a rotation says of itself; absent while it does not answer. */
  readonly own?: Pick<NodeResponse, "nextKey"> | undefined;
  /** Why the key of the treasury cannot be read. Asked until a rotation begins. */
  readonly treasuryFault?: string | undefined;
  /** How many other members have every block from the first to the newest. Asked until a Restore begins. */
  readonly othersWithAllBlocks?: number;
}

/** Members are not asked in the same instant, so their heights differ by some blocks. */
const NEAR_BLOCKS = 10;

export async function findingsOf(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
): Promise<Findings> {
  const { action, member = "", backup } = task.spec;
  const { plan, startTime } = task.status;
  if (action === "RotateKey") {
    const listed = listedOf(options, view, member);
    const subject = view.facts.members.find((each) => each.member.name === member);
    const own = options.collector.responseOf(view.key, member, subject?.pod?.uid ?? "")?.status;
    if (subject === undefined) return { listed, own };
    if (startTime === undefined) {
      const treasuryFault = await whyNoTreasury(options, contextOf(options, view));
      return { listed, own, treasuryFault };
    }
    const next = { ...subject.member, keyNumber: plan?.keyNumber };
    const nextKey = await options.custody.identityOf(view.facts.network, next, 0);
    return { listed, own, nextKey };
  }
  return {
    ...(backup === undefined ? {} : await backupOf(options, task)),
    ...(action === "Restore" && startTime === undefined
      ? { othersWithAllBlocks: await countWholeChains(options, view, member) }
      : {}),
  };
}

/** A pod changes the owner of every file on a volume that it mounts. So a task mounts no claim that is not meant for it. */
async function backupOf(
  { http }: ReconcileOptions,
  { spec, namespace }: TimeCoinTask,
): Promise<Pick<Findings, "backup" | "lastHash">> {
  const { claimName: name = "", storageClassName } = spec.backup ?? {};
  // By its name, because a network would take such a claim for the one that a member has lost.
  if (/-\d+-data$/.test(name)) return { backup: "OfMember" };
  const claim = await readIfThere(http, { kind: KINDS.PersistentVolumeClaim, namespace, name });
  if (claim !== undefined && claim.metadata.deletionTimestamp === undefined) {
    const { labels, annotations } = claim.metadata;
    const backup = labels?.[BACKUP_LABEL] === spec.networkRef.name ? "Usable" : "Foreign";
    return { backup, lastHash: annotations?.[LAST_HASH_ANNOTATION] };
  }
  if (storageClassName === undefined || spec.action !== "Snapshot") return { backup: "Missing" };
  const found = await readIfThere(http, { kind: KINDS.StorageClass, name: storageClassName });
  return { backup: found === undefined ? "NoClass" : "Missing" };
}

/** Why the task may not use the claim that it names; undefined where it may. */
export function backupFault({ backup, networkRef }: TaskSpec, findings: Findings) {
  const claim = `claim ${backup?.claimName}`;
  if (findings.backup === "OfMember") return `${claim} is named like a member's. Name another one`;
  if (findings.backup !== "Foreign") return undefined;
  return `${claim} is not meant for backups of this network. Name another one, or give it the label ${BACKUP_LABEL}=${networkRef.name}`;
}

function listedOf(
  { collector }: ReconcileOptions,
  { key, facts: { genesis } }: NetworkView,
  member: string,
) {
  const list = collector.listOf(key);
  if (genesis.state !== "Present" || list?.genesisHash !== genesis.genesis.hash) return undefined;
  const own = genesis.genesis.roster.validators.find(({ name }) => name === member)?.publicKey;
  if (own === undefined) return undefined;
  return list.members.find(({ publicKey, formerKey }) => publicKey === own || formerKey === own);
}

async function countWholeChains(
  { collector }: ReconcileOptions,
  { key, facts }: NetworkView,
  subject: string,
): Promise<number> {
  // One liar cannot raise the first. The second is lower where decided blocks are lost.
  const top = Math.min(provenOf(facts).decidedHeight ?? 0, healthOf(facts).height ?? 0);
  const current = facts.members
    .filter(({ member, pod }) => member.name !== subject && pod?.ready === true)
    .filter((each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) + NEAR_BLOCKS >= top)
    .map(({ member }) => member.name);
  const hashes = [...collector.clientsOf(key)]
    .filter(([name]) => current.includes(name))
    .map(([, client]) => resultOrNothing(ask(client, "getblockhash", { height: 1 }, z.string())));
  return (await Promise.all(hashes)).filter((hash) => hash !== undefined).length;
}
