/**
 * The next step of spec.restore (docs/design/backups.md#restore): read the genesis from the bucket, fill all claims
 * with a Restore task, and let the validators sign again with a RecoverQuorum task.
 *
 * 1. It begins only in a network that has never had data, and it ends once for each network.
 * 2. A request is valid for a day, so a manifest that stays in Git does nothing later.
 * 3. RecoverQuorum is approved only with the statement, and only once marks in the bucket give this request to the
 * network's UID, and its use for this action to the task's. A mark is never replaced and a task runs once, so a
 * statement counts once in all clusters.
 * 4. Validators that get blocks from outside sign by themselves after ten. So then the Restore needs the same,
 * and a spec that adds such peers afterwards is refused without the statement.
 * 5. It retires no validator, and returns to no older image, unless the spec names that (outdated-spec.ts).
 * 6. Once a backup is chosen, the removal of the request only withdraws its statement. The restore then waits.
 * 7. A fault of the restore has next steps. If the restore only waits for the network, the network reports the cause.
 */

import {
  isRestoreOpen,
  RESTORE_VALID_MS,
  type RestoreSpec,
  STATEMENT,
  type StoredBackup,
} from "../../api/backup-spec.ts";
import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { TaskSpec } from "../../api/task.ts";
import { bucketUrlOf, restoreBucketOf } from "../../desired/backup/bucket.ts";
import type { RestoreCommand } from "../../desired/backup/bucket-pods.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import { imageOf } from "../../desired/upgrade/member-image.ts";
import type { Findings } from "../decision.ts";
import { type Facts, isVoter, STALE_MS } from "../facts.ts";
import { credibleHeight, healthOf, validResponse } from "../health/health.ts";
import { hasLostVolume, lostVolumeDeletion } from "../health/lost-volume.ts";
import { needsLightClient, provenOf } from "../health/trusted-block.ts";
import { hasHadData } from "../keys/custody.ts";
import { isShared, othersOf } from "../keys/external-validators.ts";
import { allowsRepairs, hasQuorumOfKeys } from "../keys/lost-keys.ts";
import { missingGrants } from "../validation/grants.ts";
import type { RestoreStep } from "./actions.ts";
import { originOf } from "./choice.ts";
import {
  type BucketPodFacts,
  failureOfPod,
  isFinished,
  stateOfRun,
  type TaskRun,
} from "./facts.ts";
import { whySpecIsOutdated } from "./outdated-spec.ts";
import {
  adviceOf,
  podFault,
  renewal,
  restoreReport,
  storedReport,
  taskFault,
} from "./restore-report.ts";

const CLOCK_SKEW_MS = 5 * 60_000;
const RETRY_MS = 30_000;

/** With these codes the bucket has refused the statement, and a retry changes nothing. */
const REFUSED_MARKS: Readonly<Record<string, string>> = {
  BACKUP_MARK_TAKEN: "the statement of this requestedAt has been used by an earlier restore",
  BACKUP_CHAIN_WENT_ON: "the old validators have decided blocks after spec.restore.requestedAt",
};

export interface RestoreInput {
  readonly facts: Facts;
  readonly findings: Pick<Findings, "accepted" | "quorate">;
  readonly request: RestoreSpec;
  readonly runs: readonly TaskRun[];
  readonly pods: readonly BucketPodFacts[];
}

const restoring = (facts: Facts, message: string): RestoreStep => ({
  status: restoreReport(facts, "Restoring", { message }),
});

const awaitingNetwork = (facts: Facts, message: string): RestoreStep => ({
  status: restoreReport(facts, "Restoring", { message, awaitsNetwork: true }),
});

const failed = (facts: Facts, fault: Advice): RestoreStep => ({
  status: restoreReport(facts, "RestoreFailed", fault),
});

export function nextRestoreStep(input: RestoreInput): RestoreStep {
  const { facts, request } = input;
  const { network } = facts;
  const before = network.status.restore;
  if (before?.state === "Restored") return { status: before };
  const backup = before?.backup;
  if (backup === undefined && hasHadData(facts)) {
    const message = "the network has or has had data, so spec.restore restores nothing";
    return { status: { state: "NotNeeded", message } };
  }
  if (backup === undefined) return choosing(input);
  const started = startedTask(input, "Restore");
  const isChosen = before?.choice === choiceOf(facts, request) && facts.genesis.state !== "Missing";
  const isFilled = input.runs.some((run) => run.name === restoreTaskName(facts) && isDone(run));
  const isOver = hasContinued(input, backup) || network.lastBlock !== undefined;
  const hasBegun = before?.hasData === true || started !== undefined || isFilled;
  if (!isChosen && !isOver && !hasBegun && !hasBlocks(facts, backup)) return choosing(input);
  const fault = whySpecIsOutdated(facts) ?? (isOver ? undefined : missingGrants(network));
  if (fault !== undefined) {
    // The bucket's mark may name this task already.
    const task = input.runs.find(isUnstarted)?.name;
    return { ...failed(facts, fault), ...(task !== undefined && { task }) };
  }
  if (isOver) return restored(facts, backup);
  if (before?.hasData === true) return continuing(input, backup);
  if (started !== undefined) return awaitingVolume(facts, started) ?? followed(facts, started);
  return filling(input, backup);
}

/**
 * The step if spec.restore is gone; undefined if that ends the restore. A manifest that lacks the field removes it as
 * well as a user who has second thoughts, so the restore neither ends nor continues.
 */
export function stepWithoutRequest(input: Omit<RestoreInput, "request">): RestoreStep | undefined {
  const { facts } = input;
  const { backup, hasData } = facts.network.status.restore ?? {};
  if (backup === undefined || !isUnderWay(facts)) return undefined;
  const outdated = whySpecIsOutdated(facts);
  if (outdated !== undefined) return failed(facts, outdated);
  if (hasContinued(input, backup) || facts.network.lastBlock !== undefined)
    return restored(facts, backup);
  const started = startedTask(input, "Restore") ?? startedTask(input, "RecoverQuorum");
  if (started !== undefined) return awaitingVolume(facts, started) ?? followed(facts, started);
  if (hasData === true && hasQuorumOfSignStates(facts) && !hasPeersOutside(facts))
    return awaitingNetwork(facts, `the members have block ${backup.height}`);
  const cause = `spec.restore was removed before the restore of backup ${backup.id} had ended`;
  return failed(facts, adviceOf(facts, cause, "RequestRestore"));
}

/** A backup is chosen, and the user was not advised to give the restore up. */
function isUnderWay({ network: { status } }: Facts): boolean {
  const mayEnd = status.nextSteps?.some(({ action }) => action === "RestoreFromPartners") === true;
  return isRestoreOpen(status.restore) && status.restore.backup !== undefined && !mayEnd;
}

/** A task of the restore that has changed nothing. It goes with the request that it was created for. */
export const isUnstarted = (run: TaskRun): boolean =>
  run.isOwned && run.spec.action !== "Backup" && !isFinished(run) && !run.status.startTime;

const startedTask = ({ runs }: Pick<RestoreInput, "runs">, action: TaskSpec["action"]) =>
  runs.find((run) => isOwn(run, action) && run.status.startTime !== undefined && !isFinished(run));

/**
 * The members' own reports suffice. A small party cannot prove a height without a trusted block, and its last trusted
 * block was lost with its status. If the chain has removed all its validators, any member's height counts.
 */
function hasContinued(
  { facts, findings }: Omit<RestoreInput, "request">,
  backup: StoredBackup,
): boolean {
  const height = facts.members.some(isVoter) ? credibleHeight(facts) : healthOf(facts).height;
  return findings.quorate.status === "True" && (height ?? 0) > backup.height;
}

function restored(facts: Facts, { id, height, fullHeight }: StoredBackup): RestoreStep {
  const { network } = facts;
  const trusted = network.spec.consortium?.trustedBlock ?? provenOf(facts).trustedBlock;
  const trust =
    needsLightClient(facts) && trusted === undefined
      ? ". If status.chain.trustedBlock stays empty, set spec.consortium.trustedBlock: new members, repairs and pruning need a trusted block"
      : "";
  const shipped = fullHeight === undefined ? "" : `, and the shipped blocks up to ${height}`;
  const message = `the chain is restored from backup ${id} of height ${fullHeight ?? height}${shipped}. You can remove spec.restore${trust}`;
  const status = restoreReport(facts, "Restored", { message });
  return network.lastBlock === undefined ? { status, act: { kind: "CheckRotations" } } : { status };
}

const hasBlocks = (facts: Facts, { height }: StoredBackup): boolean =>
  facts.members.some((each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) >= height);

const restoreTaskName = ({ network }: Facts): string =>
  `${network.name}-restore-${network.status.restore?.choice}`;

const isDone = (run: TaskRun): boolean => stateOfRun(run).reason === "Done";

const isOwn = (run: TaskRun, action: TaskSpec["action"]): boolean =>
  run.isOwned && run.spec.action === action;

/** A change of one of these selects the backup again, until the members have its blocks. */
function choiceOf({ network }: Facts, request: RestoreSpec): string {
  const { backupId, lastHash, requestedAt, untilHeight } = request;
  const bucket = restoreBucketOf(network);
  const { uid, spec } = network;
  const place = [bucket && bucketUrlOf(bucket), spec.expectedGenesisHash];
  const end = untilHeight === undefined ? [] : [untilHeight];
  return intentHash([uid, place, backupId ?? "", lastHash ?? "", requestedAt, ...end]).slice(0, 10);
}

function whyExpired(facts: Facts, request: RestoreSpec): Advice | undefined {
  const ageMs = facts.nowMs - Date.parse(request.requestedAt);
  if (ageMs >= -CLOCK_SKEW_MS && ageMs <= RESTORE_VALID_MS) return undefined;
  const fault = ageMs < 0 ? "is in the future" : "is more than 24 hours old";
  return renewal(facts, `spec.restore.requestedAt ${fault}`);
}

export const genesisCommand = (
  name: string,
  backupId: string | undefined,
  untilHeight?: number,
): RestoreCommand => ({
  name,
  command: "genesis",
  flags: [
    "--json",
    ...(backupId === undefined ? [] : [`--id=${backupId}`]),
    ...(untilHeight === undefined ? [] : [`--until-height=${untilHeight}`]),
  ],
});

/** What keeps the marks of networks apart that share a bucket. */
export interface MarkScope {
  readonly name: string;
  readonly ignoredSeries: readonly string[];
}

/** A request has one mark for its network, and one for each action. */
export const markCommand = (
  name: string,
  { use, holder }: { readonly use: TaskSpec["action"] | "Network"; readonly holder: string },
  time: string,
  scope?: MarkScope,
): RestoreCommand => ({
  name,
  command: "mark",
  flags: [
    `--name=${use}-${time.replaceAll(/[-:]/g, "")}`,
    `--holder=${holder}`,
    `--backups-until=${time}`,
    ...(scope === undefined ? [] : [`--scope=${scope.name}`]),
    ...(scope?.ignoredSeries ?? []).map((series) => `--ignore-series=${series}`),
  ],
});

/** The mark that lets the validators sign again also records that the later blocks in the bucket are given up. */
export const continuingAfter = (
  { height, blockTime }: StoredBackup,
  mark: RestoreCommand,
): RestoreCommand => ({
  ...mark,
  env: [{ name: "TIMED_CONTINUE_AFTER", value: `${height},${blockTime}` }],
});

/** Runs a command in a pod, again and again while it fails. Undefined once it has succeeded. */
function commandStep(input: RestoreInput, command: RestoreCommand, doing: string) {
  const { facts, pods } = input;
  const { name } = command;
  const pod = pods.find((each) => each.name === name);
  const before = storedReport(facts);
  // A failure stays in the status during the retry, until the user changes the spec.
  const { status, generation } = facts.network;
  const isRetry = before?.state === "RestoreFailed" && status.observedGeneration === generation;
  const waits = isRetry ? { status: before } : restoring(facts, doing);
  if (pod === undefined)
    return { ...waits, pods: [name], act: { kind: "StartPod", command } as const };
  const failure = failureOfPod(pod, facts.nowMs);
  if (failure === undefined) return pod.end === undefined ? { ...waits, pods: [name] } : undefined;
  const code = pod.end?.failure?.code ?? "";
  const refusal = REFUSED_MARKS[code];
  if (refusal !== undefined)
    return { ...failed(facts, renewal(facts, `${refusal}, so no validator signs`)), pods: [name] };
  const isKept = facts.nowMs - (pod.end?.atMs ?? 0) < RETRY_MS;
  return { ...failed(facts, podFault(facts, code, failure)), ...(isKept ? { pods: [name] } : {}) };
}

function choosing(input: RestoreInput): RestoreStep {
  const { facts, request } = input;
  const fault = whyExpired(facts, request) ?? missingGrants(facts.network);
  if (fault !== undefined) return failed(facts, fault);
  if (facts.genesis.state === "Invalid") return notAccepted(input);
  const choice = choiceOf(facts, request);
  // A newer image may report more, so it gets a new pod.
  const intent = intentHash([choice, imageOf(facts.network, "restore")]).slice(0, 10);
  const { candidate } = facts.network.status.restore ?? {};
  const id = request.backupId ?? (candidate?.foundBy === intent ? candidate.id : undefined);
  const suffix = id === request.backupId ? intent : intentHash([intent, id ?? ""]).slice(0, 10);
  const name = `${facts.network.name}-genesis-${suffix}`;
  const doing = "reading the genesis from the bucket";
  return (
    commandStep(input, genesisCommand(name, id, request.untilHeight), doing) ?? {
      ...restoring(facts, doing),
      pods: [name],
      act: { kind: "ReadGenesis", pod: name, choice, intent },
    }
  );
}

const notAccepted = ({ facts, findings }: RestoreInput): RestoreStep =>
  awaitingNetwork(facts, `the restore waits: ${findings.accepted.message}`);

function followed(facts: Facts, task: TaskRun): RestoreStep {
  const state = stateOfRun(task);
  const step = ["Refused", "Failed"].includes(state.reason)
    ? failed(facts, taskFault(facts, task.name, state))
    : restoring(facts, `task ${task.name}: ${state.message}`);
  return { ...step, task: task.name };
}

/** A new task would wait for the same lost volume. This task continues once the user has deleted that PVC. */
function awaitingVolume(facts: Facts, task: TaskRun): RestoreStep | undefined {
  const lost = facts.members.find(hasLostVolume);
  if (lost === undefined || !["Failed", "Unsafe"].includes(stateOfRun(task).reason))
    return undefined;
  return { ...failed(facts, lostVolumeDeletion(facts, lost)), task: task.name };
}

export const hasPeersOutside = ({ network }: Pick<Facts, "network">): boolean =>
  isShared(network) ||
  (network.spec.externalPeers ?? []).length > 0 ||
  network.spec.expose.p2p !== undefined;

/** Why nothing may be done for this spec during a restore; undefined if the spec is safe. */
export const restoreSpecFault = (facts: Facts): Advice | undefined =>
  whySpecIsOutdated(facts) ?? whyNotConnect(facts);

/** Why the spec must not connect restored validators to external nodes; undefined if it may. */
function whyNotConnect(facts: Facts): Advice | undefined {
  const { restore } = facts.network.spec;
  if (restore?.statement === STATEMENT) return undefined;
  const mayHaveData = isUnderWay(facts) && facts.members.some(({ claim }) => claim !== undefined);
  if (!mayHaveData || !hasPeersOutside(facts)) return undefined;
  return adviceOf(
    facts,
    "with spec.externalPeers, spec.consortium or spec.expose.p2p, the restored validators would get blocks from external nodes and then sign",
    restore === undefined ? "RequestRestore" : "AddStatement",
    "CorrectSpec",
  );
}

/** Why validators that could get blocks from outside must not start; undefined if they may. */
function whyNotJoin({ facts, request }: RestoreInput): RestoreStep | undefined {
  if (request.statement !== STATEMENT) {
    const cause =
      "the validators would get blocks from external nodes and then sign, so nothing is restored without spec.restore.statement";
    return {
      status: restoreReport(facts, "AwaitingStatement", adviceOf(facts, cause, "AddStatement")),
    };
  }
  const expired = whyExpired(facts, request);
  return expired === undefined ? undefined : failed(facts, expired);
}

/** The task sets aside whatever is on a claim. Without external nodes it lets nobody sign, and needs no statement. */
function filling(input: RestoreInput, backup: StoredBackup): RestoreStep {
  const { facts, findings, request, runs } = input;
  const name = restoreTaskName(facts);
  const task = runs.find((run) => run.name === name && isOwn(run, "Restore"));
  // A deleted task may have filled some PVCs. Its replacement is then Unsafe, and never starts.
  const hasNoUsableTask = task === undefined || stateOfRun(task).reason === "Unsafe";
  if (hasNoUsableTask ? hasBlocks(facts, backup) : isDone(task)) {
    const { status } = restoring(facts, `the members have block ${backup.height}`);
    return { status: { ...status, hasData: true } };
  }
  if (task !== undefined && isFinished(task)) return followed(facts, task);
  const isJoining = hasPeersOutside(facts);
  const refusal = isJoining ? whyNotJoin(input) : undefined;
  if (refusal !== undefined) return refusal;
  if (!allowsRepairs(findings.accepted)) return { ...notAccepted(input), task: name };
  if (task === undefined) {
    const { lastHash } = request;
    const spec = { action: "Restore", source: "Bucket", backupId: backup.id } as const;
    // The task ends at the block whose validators are known.
    const hasEnd = (backup.fullHeight ?? request.untilHeight) !== undefined;
    const act = {
      kind: "CreateTask",
      name,
      spec: {
        ...spec,
        ...(lastHash && { lastHash }),
        ...(hasEnd && { untilHeight: backup.height }),
      },
    } as const;
    return { ...restoring(facts, `creating task ${name}`), task: name, act };
  }
  const ofVolume = awaitingVolume(facts, task);
  if (ofVolume !== undefined) return ofVolume;
  if (isJoining) return approvingOnce(input, task);
  return stateOfRun(task).reason === "AwaitingApproval"
    ? approval(facts, task)
    : followed(facts, task);
}

const approval = (facts: Facts, task: TaskRun): RestoreStep => ({
  ...restoring(facts, `starting task ${task.name}`),
  task: task.name,
  act: { kind: "Approve", task },
});

/** In UTC, so that another spelling of it is the same request. */
const timeOf = ({ requestedAt }: RestoreSpec): string => rfc3339(Date.parse(requestedAt));

function continuing(input: RestoreInput, backup: StoredBackup): RestoreStep {
  const { facts, request, runs } = input;
  const started = runs.find(
    (run) => run.spec.action === "RecoverQuorum" && run.status.startTime && !isFinished(run),
  );
  if (started !== undefined) return followed(facts, started);
  const filled = `the members have block ${backup.height}`;
  if (othersOf(facts) > 0)
    return awaitingNetwork(
      facts,
      `${filled}, and need the later blocks from the external validators`,
    );
  if (!hasQuorumOfKeys(facts))
    return awaitingNetwork(facts, `${filled}, but too few validators have their keys for a quorum`);
  if (request.statement === STATEMENT) return recovering(input, backup);
  const fault = adviceOf(
    facts,
    `${filled}, and no validator signs`,
    "AddStatement",
    "StartSuccessor",
  );
  return { status: restoreReport(facts, "AwaitingStatement", fault) };
}

/** True also after a RecoverQuorum task that the user has run or deleted. Another one would be refused. */
const hasQuorumOfSignStates = (facts: Facts): boolean =>
  facts.members.filter(
    (each) => isVoter(each) && validResponse(facts, each, STALE_MS)?.isStateLost === false,
  ).length >= healthOf(facts).needed;

function recovering(input: RestoreInput, backup: StoredBackup): RestoreStep {
  const { facts, request, runs } = input;
  const name = `${facts.network.name}-recover-${intentHash([facts.network.uid, timeOf(request)]).slice(0, 10)}`;
  const task = runs.find((run) => run.name === name && isOwn(run, "RecoverQuorum"));
  if ((task !== undefined && isDone(task)) || hasQuorumOfSignStates(facts))
    return awaitingNetwork(facts, `the validators may sign again above block ${backup.height}`);
  if (task !== undefined && isFinished(task)) return followed(facts, task);
  const expired = whyExpired(facts, request);
  if (expired !== undefined) return failed(facts, expired);
  if (task === undefined) {
    const act = { kind: "CreateTask", name, spec: { action: "RecoverQuorum" } } as const;
    return { ...restoring(facts, `creating task ${name}`), task: name, act };
  }
  const { signedUpTo = backup.height } = task.status.plan ?? {};
  if (signedUpTo === backup.height) return approvingOnce(input, task, backup);
  const cause = `the members have block ${signedUpTo}, and the statement is about block ${backup.height}`;
  const step = nextStep(facts.network, "ApproveTask", { object: name });
  return { ...failed(facts, advice(cause, step)), task: name };
}

/** A later block in a partner's backup is expected, unless the validators are about to sign that height again. */
function markScopeOf({ network, genesis }: Facts, task: TaskRun): MarkScope | undefined {
  const { otherSeries } = network.status.restore ?? {};
  if (otherSeries === undefined || genesis.state !== "Present") return undefined;
  const ignoredSeries = task.spec.action === "Restore" ? otherSeries : [];
  return { name: originOf(genesis.genesis), ignoredSeries };
}

/** Approves the task's plan once the bucket's marks for this request name the network and the task. */
function approvingOnce(input: RestoreInput, task: TaskRun, last?: StoredBackup): RestoreStep {
  const { facts, request } = input;
  const name = `${facts.network.name}-mark-${task.uid.slice(0, 8)}`;
  const [time, scope] = [timeOf(request), markScopeOf(facts, task)];
  const ofTask = markCommand(name, { use: task.spec.action, holder: task.uid }, time, scope);
  const commands = [
    markCommand(`${name}-network`, { use: "Network", holder: facts.network.uid }, time, scope),
    last === undefined ? ofTask : continuingAfter(last, ofTask),
  ];
  const pods = commands.map((command) => command.name);
  if (stateOfRun(task).reason !== "AwaitingApproval") return { ...followed(facts, task), pods };
  for (const [done, command] of commands.entries()) {
    const step = commandStep(input, command, "recording in the bucket that the statement is used");
    if (step !== undefined)
      return { ...step, pods: [...pods.slice(0, done), ...(step.pods ?? [])], task: task.name };
  }
  return { ...approval(facts, task), pods };
}
