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
 */
import {
  isRestoreOpen,
  MAX_BACKUP_MESSAGE,
  type RestoreSpec,
  type RestoreStatus,
  STATEMENT,
  type StoredBackup,
} from "../../api/backup-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { TaskSpec } from "../../api/task.ts";
import { bucketUrlOf, restoreBucketOf } from "../../desired/backup/bucket.ts";
import type { RestoreCommand } from "../../desired/backup/bucket-pods.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import type { Findings } from "../decision.ts";
import { type Facts, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { provenOf } from "../health/trusted-block.ts";
import { findsNoData } from "../keys/custody.ts";
import { isShared, othersOf } from "../keys/external-validators.ts";
import {
  type BucketPodFacts,
  failureOfPod,
  isFinished,
  stateOfRun,
  type TaskRun,
} from "./facts.ts";

const VALID_MS = 24 * 3_600_000;
const CLOCK_SKEW_MS = 5 * 60_000;
const RETRY_MS = 30_000;
const GUIDE = "docs/incidents/restore.md";

/** A request that has stayed in Git since an earlier loss may still name the bucket of that time. */
function renewal(request: RestoreSpec): string {
  const renew = "set spec.restore.requestedAt to the current time";
  if (request.bucket === undefined) return renew;
  return `${renew}. First check spec.restore.bucket: the blocks of newer backups in another bucket would be lost`;
}

/** With these codes the bucket has refused the statement, and a retry changes nothing. */
const REFUSED_MARKS: Readonly<Record<string, string>> = {
  BACKUP_MARK_TAKEN: "the statement of this requestedAt has been used by an earlier restore",
  BACKUP_CHAIN_WENT_ON: "the old validators have decided blocks after spec.restore.requestedAt",
};

export type RestoreAction =
  | { readonly kind: "StartPod"; readonly command: RestoreCommand }
  | { readonly kind: "ReadGenesis"; readonly pod: string; readonly choice: string }
  | { readonly kind: "CreateTask"; readonly name: string; readonly spec: TaskFields }
  | { readonly kind: "Approve"; readonly task: TaskRun };

type TaskFields = Omit<TaskSpec, "networkRef">;

export interface RestoreStep {
  readonly status: RestoreStatus;
  readonly act?: RestoreAction;
  /** The pods and the one unstarted task of the restore that are still needed. */
  readonly pods?: readonly string[];
  readonly task?: string;
}

export interface RestoreInput {
  readonly facts: Facts;
  readonly findings: Pick<Findings, "accepted" | "quorate">;
  readonly request: RestoreSpec;
  readonly runs: readonly TaskRun[];
  readonly pods: readonly BucketPodFacts[];
}

/** The stored status with another state. */
export const restoreStatus = (
  { network }: Facts,
  state: RestoreStatus["state"],
  message: string,
): RestoreStatus => ({
  ...network.status.restore,
  state,
  message: message.slice(0, MAX_BACKUP_MESSAGE),
});

const restoring = (facts: Facts, message: string): RestoreStep => ({
  status: restoreStatus(facts, "Restoring", message),
});

const failed = (facts: Facts, message: string): RestoreStep => ({
  status: restoreStatus(facts, "RestoreFailed", message),
});

export function nextRestoreStep(input: RestoreInput): RestoreStep {
  const { facts, findings, request } = input;
  const { network } = facts;
  const before = network.status.restore;
  if (before?.state === "Restored") return { status: before };
  const backup = before?.backup;
  if (backup === undefined && hasHadData(facts)) {
    const message = "the network has or has had data, so spec.restore does nothing";
    return { status: { state: "NotNeeded", message } };
  }
  if (backup === undefined) return choosing(input);
  const { decidedHeight = 0 } = provenOf(facts);
  const goesOn = findings.quorate.status === "True" && decidedHeight > backup.height;
  if (goesOn || network.lastBlock !== undefined) {
    const message = `the chain is restored from backup ${backup.id} of height ${backup.height}. You can remove spec.restore`;
    return { status: restoreStatus(facts, "Restored", message) };
  }
  if (before?.hasData === true) return continuing(input, backup);
  const started = input.runs.find(
    (run) => isOwn(run, "Restore") && run.status.startTime !== undefined && !isFinished(run),
  );
  if (started !== undefined) return followed(facts, started);
  const isChosen = before?.choice === choiceOf(facts, request) && facts.genesis.state !== "Missing";
  const isFilled = input.runs.some((run) => run.name === restoreTaskName(facts) && isDone(run));
  return isChosen || isFilled || hasBlocks(facts, backup)
    ? filling(input, backup)
    : choosing(input);
}

function hasHadData(facts: Facts): boolean {
  const { genesis, members } = facts;
  const isMarked = members.some(({ claim }) => (claim?.signsFor ?? "") !== "");
  const hasOther = genesis.state === "Missing" && genesis.claimWithData !== undefined;
  return !findsNoData(facts) || isMarked || hasOther;
}

const hasBlocks = (facts: Facts, { height }: StoredBackup): boolean =>
  facts.members.some((each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) >= height);

const restoreTaskName = ({ network }: Facts): string =>
  `${network.name}-restore-${network.status.restore?.choice}`;

const isDone = (run: TaskRun): boolean => stateOfRun(run).reason === "Done";

const isOwn = (run: TaskRun, action: TaskSpec["action"]): boolean =>
  run.isOwned && run.spec.action === action;

/** A change of one of these selects the backup again, until the members have its blocks. */
function choiceOf({ network }: Facts, { backupId, lastHash, requestedAt }: RestoreSpec): string {
  const bucket = restoreBucketOf(network);
  const { uid, spec } = network;
  const place = [bucket && bucketUrlOf(bucket), spec.expectedGenesisHash];
  return intentHash([uid, place, backupId ?? "", lastHash ?? "", requestedAt]).slice(0, 10);
}

function whyExpired({ nowMs }: Facts, request: RestoreSpec): string | undefined {
  const ageMs = nowMs - Date.parse(request.requestedAt);
  if (ageMs >= -CLOCK_SKEW_MS && ageMs <= VALID_MS) return undefined;
  const fault = ageMs < 0 ? "is in the future" : "is more than 24 hours old";
  return `spec.restore.requestedAt ${fault}. If you want this restore now, read ${GUIDE} and ${renewal(request)}`;
}

/** Why the backup that the bucket has returned must not be restored; undefined if it may. */
export function whyNotThis(request: RestoreSpec, backup: StoredBackup, newestBlockMs: number) {
  const { lastHash = backup.hash, statement, requestedAt } = request;
  if (lastHash !== backup.hash)
    return `backup ${backup.id} does not end with the block of spec.restore.lastHash. Name that backup in spec.restore.backupId`;
  if (statement === undefined || newestBlockMs <= Date.parse(requestedAt))
    return whyNotOlder(request, backup, rfc3339(newestBlockMs));
  return `the bucket has a block of ${rfc3339(newestBlockMs)}, so validators were running after spec.restore.requestedAt. Make sure that they are off, and ${renewal(request)}`;
}

/** The consent names the bucket's newest block, so one that has stayed in Git does not cover later backups. */
function whyNotOlder(request: RestoreSpec, backup: StoredBackup, newest: string) {
  const { backupId, giveUpBlocksUntil = "" } = request;
  const isOlder = backupId !== undefined && Date.parse(backup.blockTime) < Date.parse(newest);
  if (!isOlder || Date.parse(giveUpBlocksUntil) === Date.parse(newest)) return undefined;
  return `backup ${backup.id} ends at ${backup.blockTime}, and the bucket has later blocks. If the newest verified backup is sound, remove spec.restore.backupId. To lose those blocks and their payments, set spec.restore.giveUpBlocksUntil to "${newest}"`;
}

export const genesisCommand = (name: string, backupId: string | undefined): RestoreCommand => ({
  name,
  command: "genesis",
  flags: ["--json", ...(backupId === undefined ? [] : [`--id=${backupId}`])],
});

/** A request has one mark for its network, and one for each action. */
export const markCommand = (
  name: string,
  { use, holder }: { readonly use: TaskSpec["action"] | "Network"; readonly holder: string },
  time: string,
): RestoreCommand => ({
  name,
  command: "mark",
  flags: [
    `--name=${use}-${time.replaceAll(/[-:]/g, "")}`,
    `--holder=${holder}`,
    `--backups-until=${time}`,
  ],
});

/** Runs a command in a pod, again and again while it fails. Undefined once it has succeeded. */
function commandStep(input: RestoreInput, command: RestoreCommand, doing: string) {
  const { facts, pods, request } = input;
  const { name } = command;
  const pod = pods.find((each) => each.name === name);
  const before = facts.network.status.restore;
  // A failure stays in the status during the retry.
  const isRetry = before?.state === "RestoreFailed";
  const waits = isRetry ? { status: before } : restoring(facts, doing);
  if (pod === undefined)
    return { ...waits, pods: [name], act: { kind: "StartPod", command } as const };
  const failure = failureOfPod(pod, facts.nowMs);
  if (failure === undefined) return pod.end === undefined ? { ...waits, pods: [name] } : undefined;
  const refusal = REFUSED_MARKS[pod.end?.failure?.code ?? ""];
  if (refusal !== undefined) {
    const message = `${refusal}, so no validator signs. Make sure that no other node runs with their keys, and ${renewal(request)}`;
    return { ...failed(facts, message), pods: [name] };
  }
  const isKept = facts.nowMs - (pod.end?.atMs ?? 0) < RETRY_MS;
  return { ...failed(facts, `${failure}. It is tried again`), ...(isKept ? { pods: [name] } : {}) };
}

function choosing(input: RestoreInput): RestoreStep {
  const { facts, request, findings } = input;
  const expired = whyExpired(facts, request);
  if (expired !== undefined) return failed(facts, expired);
  if (facts.genesis.state === "Invalid") return failed(facts, findings.accepted.message);
  const choice = choiceOf(facts, request);
  const name = `${facts.network.name}-genesis-${choice}`;
  const doing = "reading the genesis from the bucket";
  return (
    commandStep(input, genesisCommand(name, request.backupId), doing) ?? {
      ...restoring(facts, doing),
      pods: [name],
      act: { kind: "ReadGenesis", pod: name, choice },
    }
  );
}

function followed(facts: Facts, task: TaskRun): RestoreStep {
  const { reason, message } = stateOfRun(task);
  const text = `task ${task.name}: ${message}`;
  if (reason === "Refused")
    return failed(
      facts,
      `${text}. To try again, delete that task. If the backup is damaged, name an older one in spec.restore.backupId`,
    );
  return { ...(reason === "Failed" ? failed : restoring)(facts, text), task: task.name };
}

export const hasPeersOutside = ({ network }: Facts): boolean =>
  isShared(network) ||
  (network.spec.externalPeers ?? []).length > 0 ||
  network.spec.expose.p2p !== undefined;

/** Why the spec must not connect restored validators to external nodes; undefined if it may. */
export function restoreSpecFault(facts: Facts): string | undefined {
  const { spec, status } = facts.network;
  if (spec.restore === undefined || spec.restore.statement === STATEMENT) return undefined;
  const mayHaveData =
    status.restore?.backup !== undefined && facts.members.some(({ claim }) => claim !== undefined);
  if (!isRestoreOpen(status.restore) || !mayHaveData || !hasPeersOutside(facts)) return undefined;
  return `the restored validators would get blocks from external nodes and then sign. Remove spec.externalPeers, spec.consortium and spec.expose.p2p, or add spec.restore.statement if no other node runs with their keys (${GUIDE})`;
}

/** Why validators that could get blocks from outside must not start; undefined if they may. */
function whyNotJoin({ facts, request }: RestoreInput): RestoreStep | undefined {
  if (request.statement !== STATEMENT) {
    const message = `the validators would get blocks from external nodes and then sign, so nothing is restored without spec.restore.statement (${GUIDE})`;
    return { status: restoreStatus(facts, "AwaitingStatement", message) };
  }
  const expired = whyExpired(facts, request);
  return expired === undefined ? undefined : failed(facts, expired);
}

/** The task sets aside whatever is on a claim. Without external nodes it lets nobody sign, and needs no statement. */
function filling(input: RestoreInput, backup: StoredBackup): RestoreStep {
  const { facts, findings, request, runs } = input;
  const name = restoreTaskName(facts);
  const task = runs.find((run) => run.name === name && isOwn(run, "Restore"));
  if (task === undefined ? hasBlocks(facts, backup) : isDone(task)) {
    const { status } = restoring(facts, `the members have block ${backup.height}`);
    return { status: { ...status, hasData: true } };
  }
  if (task !== undefined && isFinished(task)) return followed(facts, task);
  const isJoining = hasPeersOutside(facts);
  const refusal = isJoining ? whyNotJoin(input) : undefined;
  if (refusal !== undefined) return refusal;
  const { accepted } = findings;
  if (task === undefined) {
    if (accepted.status !== "True" && accepted.reason !== "StateLost")
      return restoring(facts, `it waits: ${accepted.message}`);
    const { lastHash } = request;
    const spec = { action: "Restore", source: "Bucket", backupId: backup.id } as const;
    const act = {
      kind: "CreateTask",
      name,
      spec: { ...spec, ...(lastHash && { lastHash }) },
    } as const;
    return { ...restoring(facts, `creating task ${name}`), task: name, act };
  }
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
  if (othersOf(facts) > 0)
    return restoring(facts, "the members wait for newer blocks of the external validators");
  if (request.statement !== STATEMENT) {
    const message = `the members have block ${backup.height}, and no validator signs. To continue this chain, add spec.restore.statement. For a new chain with these balances, run a task with a successor (${GUIDE})`;
    return { status: restoreStatus(facts, "AwaitingStatement", message) };
  }
  const name = `${facts.network.name}-recover-${intentHash([facts.network.uid, timeOf(request)]).slice(0, 10)}`;
  const task = runs.find((run) => run.name === name && isOwn(run, "RecoverQuorum"));
  if (task !== undefined && isFinished(task)) return followed(facts, task);
  const expired = whyExpired(facts, request);
  if (expired !== undefined) return failed(facts, expired);
  if (task === undefined) {
    const act = { kind: "CreateTask", name, spec: { action: "RecoverQuorum" } } as const;
    return { ...restoring(facts, `creating task ${name}`), task: name, act };
  }
  const { signedUpTo = backup.height } = task.status.plan ?? {};
  if (signedUpTo === backup.height) return approvingOnce(input, task);
  const message = `the members have block ${signedUpTo}, and the statement is about block ${backup.height}. Read the plan of task ${name}`;
  return { ...failed(facts, message), task: name };
}

/** Approves the task's plan once the bucket's marks for this request name the network and the task. */
function approvingOnce(input: RestoreInput, task: TaskRun): RestoreStep {
  const { facts, request } = input;
  const name = `${facts.network.name}-mark-${task.uid.slice(0, 8)}`;
  const commands = [
    markCommand(`${name}-network`, { use: "Network", holder: facts.network.uid }, timeOf(request)),
    markCommand(name, { use: task.spec.action, holder: task.uid }, timeOf(request)),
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
