/**
 * A chain that begins with the state of another one (docs/design/backups.md#copies). Each step follows from the state
 * pod and the genesis, so the operator may restart at any point.
 *
 * 1. The genesis is created only from what a pod of the current spec has read. Until then the spec can be corrected.
 * 2. A pod that is lost afterwards is replaced by one that reads the block which the genesis names.
 * 3. Once the first blocks have paid out the state, the source is never read again.
 */

import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import type { ConditionState } from "../../api/condition.ts";
import type { CopiedFrom } from "../../api/copy-spec.ts";
import { type Advice, type NextAction, type NextStep } from "../../api/next-steps.ts";
import { durationMs } from "../../api/quantity.ts";
import { LONGEST_READ } from "../../desired/copy/state-pod.ts";
import type { CopyDecision } from "../actions.ts";
import { failureOfPod } from "../backup/facts.ts";
import { adviceOf } from "../backup/restore-report.ts";
import { type Facts, isValidator, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { provenOf } from "../health/trusted-block.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import type { CopyFacts, StatePodFacts } from "./facts.ts";

/** A failed pod is replaced after four times its duration, so that a large damaged backup is not read all day. */
const RETRY = { factor: 4, leastMs: 30_000, mostMs: 1_800_000 };
/** How long a failure stays in the status while the next pod tries again. */
const STILL_FAILED_MS = 60_000;
/** The log of a container that has just ended may not be readable at once. */
const LOG_MS = 30_000;

/** How many of the first blocks are not known to be decided. */
export function countUnpaidBlocks(facts: Facts): number {
  const { genesis } = facts;
  const blocks = genesis.state === "Present" ? (genesis.genesis.inherited?.blocks ?? 0) : 0;
  return Math.max(0, blocks - (provenOf(facts).decidedHeight ?? 0));
}

/**
 * Whether a pod must read the source. A network that has lost its status knows no decided block at first. So only a
 * validator on its first claim shows that the chain still lacks its state, and a restored network has no such claim.
 */
export function needsState(facts: Facts): boolean {
  const { genesis, members } = facts;
  if (genesis.state !== "Present") return hasNeverStarted(facts);
  const { firstClaims, inherited } = genesis.genesis;
  const heights = members
    .filter(({ member, claim }) => claim !== undefined && firstClaims[member.name] === claim.uid)
    .flatMap((each) => validResponse(facts, each, STALE_MS)?.height ?? []);
  return (
    countUnpaidBlocks(facts) > 0 && heights.some((height) => height < (inherited?.blocks ?? 0))
  );
}

/** After the genesis, a working pod outlasts changes of the spec, because it may hold the last copy of the state. */
export function isCurrent({ genesis, network, nowMs }: Facts, pod: StatePodFacts): boolean {
  const isOfSpec = pod.generation === network.generation;
  if (genesis.state !== "Present") return isOfSpec;
  const { blockHash } = genesis.genesis.inherited ?? {};
  const isOfGenesis = (pod.read?.blockHash ?? blockHash) === blockHash;
  return isOfGenesis && (isOfSpec || failureOfPod(pod, nowMs) === undefined);
}

interface CopyStep extends CopyDecision {
  /** Undefined once the state is read. */
  readonly state?: ConditionState;
}

const failed = (fault: Advice): ConditionState => ({
  status: "False",
  reason: "CopyFailed",
  ...fault,
});

export function chooseCopyStep(
  facts: Facts,
  { pod, source, summary, summaryFault }: CopyFacts,
): CopyStep {
  const { genesis, members, nowMs } = facts;
  if (pod === undefined) {
    if (source === undefined) return {};
    if ("nextSteps" in source) return { state: failed(source) };
    const validators =
      genesis.state === "Present"
        ? genesis.genesis.validators.map(({ name }) => name)
        : members.filter(isValidator).map(({ member }) => member.name);
    const start = { source, validators, generation: facts.network.generation };
    return { start, state: copying(facts, undefined) };
  }
  if (pod.deleting) return { state: copying(facts, undefined) };
  if (!isCurrent(facts, pod)) return { remove: pod, state: copying(facts, undefined) };
  const { read, end } = pod;
  const isLogLate = read !== undefined && nowMs - read.atMs >= LOG_MS;
  const failure = failureOfPod(pod, nowMs) ?? (isLogLate ? summaryFault : undefined);
  if (failure !== undefined) {
    const state = failed(podAdvice(facts, end?.failure?.code ?? "", failure));
    return isRetryDue(facts, pod) ? { state, remove: pod } : { state };
  }
  if (read !== undefined && (genesis.state === "Present" || summary !== undefined)) return {};
  if (nowMs - pod.createdAtMs <= durationMs(LONGEST_READ)) return { state: copying(facts, pod) };
  const cause = `pod ${pod.name} has read the state for more than ${LONGEST_READ}. If it uses no CPU, delete it, and a new pod starts`;
  return { state: failed(adviceOf(facts, cause, "Investigate")) };
}

/** A pod that has not started stays, because the scheduler and the kubelet retry by themselves. */
function isRetryDue({ nowMs }: Facts, { end, read, createdAtMs }: StatePodFacts): boolean {
  if (read === undefined) return false;
  const pauseMs = Math.max(RETRY.leastMs, RETRY.factor * (read.atMs - createdAtMs));
  return nowMs - (end ?? read).atMs >= Math.min(pauseMs, RETRY.mostMs);
}

function copying({ network, nowMs }: Facts, pod: StatePodFacts | undefined): ConditionState {
  const { spec, status, generation } = network;
  const before = status.conditions?.find(({ type }) => type === "Stalled");
  const isRetry = before?.reason === "CopyFailed" && status.observedGeneration === generation;
  if (isRetry && nowMs - (pod?.createdAtMs ?? nowMs) < STILL_FAILED_MS)
    return failed({ message: before.message, nextSteps: (status.nextSteps ?? []) as NextStep[] });
  const { copyOf } = spec.chain.genesis.create;
  const backup = copyOf?.backupId === undefined ? "the newest backup" : `backup ${copyOf.backupId}`;
  const what =
    copyOf === undefined
      ? "the last state of the ended chain"
      : `${backup} of chain ${copyOf.genesisHash}`;
  const waiting = pod?.waiting ? `; it waits: ${pod.waiting}` : "";
  const message = `${pod === undefined ? "a pod" : `pod ${pod.name}`} reads and verifies ${what}${waiting}`;
  return { status: "True", reason: "Copying", message };
}

/** By the node's error code, the steps for a backup that no retry will copy. */
const BACKUP_FAULTS: Readonly<Record<string, readonly NextAction[]>> = {
  BACKUP_DAMAGED: ["ChooseBackupToCopy"],
  BACKUP_INCOMPLETE: ["ChooseBackupToCopy"],
  BACKUP_UNREADABLE: ["RepairBucket", "ChooseBackupToCopy"],
  BACKUP_LEFT_OUT: ["ChooseBackupToCopy", "SetHashToCopy"],
  BACKUP_FOREIGN: ["ChooseBackupToCopy"],
  BACKUP_NOT_FOUND: ["ChooseBackupToCopy"],
  BACKUP_UNPROVEN: ["SetHashToCopy", "ChooseBackupToCopy"],
};

/** What the node, the kubelet and the operator report of an image that cannot do the work. */
const IMAGE_FAULT =
  /^FORMAT_VERSION|^RULES_UNSUPPORTED|Image(Pull|Name|Never)|(node|another) image/;

function podAdvice(facts: Facts, code: string, failure: string): Advice {
  const cause = `${failure}. It is tried again`;
  if (IMAGE_FAULT.test(failure)) return adviceOf(facts, cause, "ChangeImage");
  if (code.startsWith("BUCKET_")) return sourceAdvice(facts, cause, "RepairBucket");
  if (facts.network.spec.chain.genesis.create.copyOf === undefined)
    return sourceAdvice(facts, cause, code === "" ? "Investigate" : "RestoreEndedChain");
  const actions = BACKUP_FAULTS[code];
  if (actions === undefined) return sourceAdvice(facts, cause, "Investigate");
  // The genesis has fixed the backup.
  return sourceAdvice(facts, cause, ...(facts.genesis.state === "Present" ? [] : actions));
}

/** A genesis whose state is lost can never have a block, so it is given up last. */
export const sourceAdvice = (facts: Facts, cause: string, ...actions: NextAction[]): Advice =>
  facts.genesis.state === "Present"
    ? adviceOf(facts, cause, ...actions, "CopyAgain")
    : adviceOf(facts, cause, ...actions);

/** The genesis names the block. Only the pod knows the backup, so the status keeps that. */
export function copiedFromOf({ genesis, network, copy }: Facts): CopiedFrom | undefined {
  const { copiedFrom: before, chain } = network.status;
  const read = copy?.summary?.state;
  const source =
    genesis.state === "Present"
      ? genesis.genesis.inherited
      : read && { ...read, blocks: countStateBlocks(read) };
  if (source === undefined)
    return genesis.state !== "Present" && chain?.genesisHash !== undefined ? before : undefined;
  const { genesisHash, height, blockHash, blocks: payoutBlocks } = source;
  const { backup } = copy?.pod?.read ?? {};
  const block = { genesisHash, height, blockHash, payoutBlocks };
  if (backup?.hash === blockHash)
    return { ...block, backupId: backup.id, blockTime: backup.blockTime };
  return before?.blockHash === blockHash ? before : block;
}
