/** Reads what a task needs besides the facts of its network: the backup's claim, and data of the chain. */

import { type LastStateOutput, LastStateOutputSchema } from "@timecoin/protocol/genesis/last-state";
import { ask } from "@timecoin/sdk/rpc-client";
import { z } from "zod";
import type { TaskSpec, TimeCoinTask } from "../../api/task.ts";
import { BACKUP_LABEL, LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { genesisName, lastStateName, workloadName } from "../../desired/names.ts";
import { KubeError } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { NodeResponse } from "../../observe/health/node-probe.ts";
import { secretNameOf } from "../../observe/keys/treasury-key.ts";
import { resultOrNothing } from "../../observe/membership/validator-list.ts";
import { type IdentityFacts, STALE_MS } from "../../plan/facts.ts";
import { healthOf, validResponse } from "../../plan/health/health.ts";
import { provenOf } from "../../plan/health/trusted-block.ts";
import type { ListedValidator } from "../../plan/membership/members.ts";
import { lacksOldBlocks } from "../../plan/storage/copies.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { findTreasury, whyNoTreasury } from "../shared/treasury.ts";
import { type BucketFindings, bucketFindingsOf } from "./bucket-findings.ts";
import { newestOf, reportsOf } from "./newest-claim.ts";
import { CONTAINER_NAME } from "./worker-pod.ts";

export interface Findings {
  /** The claim that spec.backup names. NoClass: both it and its StorageClass are missing. */
  readonly backup?: "Missing" | "NoClass" | "Usable" | "OfMember" | "Foreign";
  /** The hash of the backup's last block, from an annotation of that claim. */
  readonly lastHash?: string | undefined;
  /** Of a Restore from Bucket. */
  readonly bucket?: BucketFindings;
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
  /** How many other members have every block. Checked only until a Restore starts. */
  readonly othersWithAllBlocks?: number;
  /** How many are ready and have the newest blocks, with or without the old ones. */
  readonly othersWithNewBlocks?: number;
  /** The StorageClass that a Move names is missing. Checked only until it starts. */
  readonly lacksTransferClass?: boolean;
  /** Why a name that a successor needs is not free. Checked only until the task starts, as is `treasury`. */
  readonly taken?: string | undefined;
  /** The treasury's Secret, if it holds a key. */
  readonly treasury?: string | undefined;
  /** The members whose StatefulSets ask for a pod. */
  readonly scaledUp?: readonly string[];
  /** What the pod on the newest claim has printed, or why that cannot be read. */
  readonly output?: LastStateOutput | undefined;
  readonly outputFault?: string;
}

/** Members are probed at different times, so their heights differ by a few blocks. */
const NEAR_BLOCKS = 10;

export async function findingsOf(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
): Promise<Findings> {
  const { action, member = "", backup, successor } = task.spec;
  const { plan, startTime } = task.status;
  if (successor !== undefined)
    return startTime === undefined
      ? await beforeEnd(options, view, successor.name)
      : await duringEnd(options, view, task);
  if (action === "RotateKey") {
    const listed = listedOf(options, view, member);
    const subject = view.facts.members.find((each) => each.member.name === member);
    const own = options.collector.responseOf(view.key, member, subject?.pod?.uid ?? "")?.status;
    if (subject === undefined) return { listed, own };
    if (startTime === undefined) {
      const treasuryFault = await whyNoTreasury(options, contextOf(options, view));
      if (subject.signer === undefined || treasuryFault !== undefined)
        return { listed, own, treasuryFault };
      return {
        listed,
        own,
        treasuryAddress: await findTreasury(options, contextOf(options, view)),
      };
    }
    const next = { ...subject.member, keyNumber: plan?.keyNumber };
    const nextKey = await options.custody.identityOf(view.facts.network, next, 0);
    return { listed, own, nextKey };
  }
  const name = startTime === undefined ? task.spec.move?.transferClassName : undefined;
  if (name !== undefined)
    return {
      lacksTransferClass: !(await readIfThere(options.http, { kind: KINDS.StorageClass, name })),
    };
  return {
    ...(backup === undefined ? {} : await backupOf(options, task)),
    ...(task.spec.source === "Bucket" && { bucket: await bucketFindingsOf(options, view, task) }),
    ...(action === "Restore" && startTime === undefined
      ? await countCopies(options, view, member)
      : {}),
  };
}

async function beforeEnd(
  options: ReconcileOptions,
  view: NetworkView,
  successor: string,
): Promise<Findings> {
  const { name: network, namespace } = view.facts.network;
  const rename = "Choose another successor.name";
  for (const [kind, name, advice] of [
    [KINDS.ConfigMap, lastStateName(network), "It holds the end of a chain, and its successor"],
    [KINDS.TimeCoinNetwork, successor, rename],
    [KINDS.ConfigMap, genesisName(successor), rename],
  ] as const) {
    if ((await readIfThere(options.http, { kind, namespace, name })) !== undefined)
      return { taken: `${kind.kind} ${name} exists already. ${advice}` };
  }
  const context = contextOf(options, view);
  const isLost = (await whyNoTreasury(options, context)) !== undefined;
  return { treasury: isLost ? undefined : secretNameOf(context) };
}

async function duringEnd(
  { http }: ReconcileOptions,
  { facts, live }: NetworkView,
  task: TimeCoinTask,
): Promise<Findings> {
  const { name: network, namespace, lastBlock } = facts.network;
  const scaledUp = facts.members
    .map(({ member }) => member.name)
    .filter((name) => {
      const statefulSet = live.statefulSets.get(workloadName(network, name));
      return statefulSet !== undefined && statefulSet.spec?.["replicas"] !== 0;
    });
  const newest = newestOf(facts, reportsOf(facts, task) ?? []);
  if (newest === undefined || lastBlock !== undefined) return { scaledUp };
  try {
    const log = await http.jsonLog({ namespace, name: newest.pod }, CONTAINER_NAME);
    return { scaledUp, output: LastStateOutputSchema.safeParse(log).data };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return { scaledUp, outputFault: error.message };
  }
}

/**
 * A pod changes the owner of every file on a volume that it mounts, so a task mounts only claims labelled as backups.
 */
async function backupOf(
  { http }: ReconcileOptions,
  { spec, namespace }: TimeCoinTask,
): Promise<Pick<Findings, "backup" | "lastHash">> {
  const { claimName: name = "", storageClassName } = spec.backup ?? {};
  // Checked by name, because a network would mistake such a claim for one that a member has lost.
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

/** Why the task may not use the claim that it names; undefined if it may. */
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

async function countCopies(
  { collector }: ReconcileOptions,
  { key, facts }: NetworkView,
  subject: string,
): Promise<Pick<Findings, "othersWithAllBlocks" | "othersWithNewBlocks">> {
  // One Byzantine validator cannot raise the first height. The second is lower if decided blocks are lost.
  const top = Math.min(provenOf(facts).decidedHeight ?? 0, healthOf(facts).height ?? 0);
  const current = facts.members
    .filter(({ member, pod }) => member.name !== subject && pod?.ready === true)
    .filter((each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) + NEAR_BLOCKS >= top);
  // A member that prunes may still have the header of block 1.
  const whole = current.filter((each) => !lacksOldBlocks(facts, each));
  const hashes = [...collector.clientsOf(key)]
    .filter(([name]) => whole.some(({ member }) => member.name === name))
    .map(([, client]) => resultOrNothing(ask(client, "getblockhash", { height: 1 }, z.string())));
  const found = (await Promise.all(hashes)).filter((hash) => hash !== undefined);
  const withBlocks = current.filter(
    (each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) > 0,
  );
  return { othersWithAllBlocks: found.length, othersWithNewBlocks: withBlocks.length };
}
