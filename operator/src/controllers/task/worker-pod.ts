/**
 * The pod that works on the claim of a stopped member, and the claim of a backup. The pod runs one command of the
 * node's image. It has no port and no role, so no Service and no disruption budget counts it.
 */

import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { API_VERSION } from "../../api/network.ts";
import { largerOf } from "../../api/quantity.ts";
import { TASK_KIND, type TimeCoinTask } from "../../api/task.ts";
import type { BuildContext } from "../../desired/context.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { VALIDATOR_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { pruneProtected } from "../../desired/keys/prune-protection.ts";
import {
  BACKUP_LABEL,
  CONFIG_ANNOTATION,
  NOT_BACKED_UP,
  networkLabels,
  REFERENCE_ANNOTATION,
  TASK_LABEL,
} from "../../desired/labels.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import {
  CONFIG_FILE,
  CONFIG_FOLDER,
  DATA_FOLDER,
  GENESIS_FILE,
} from "../../desired/member/paths.ts";
import {
  CONFIG_SOURCE,
  CONTAINER_SECURITY,
  podBasics,
  REFERENCE_SOURCE,
} from "../../desired/member/pod-template.ts";
import { schedulingOf } from "../../desired/member/scheduling.ts";
import { claimName, genesisName, keysName, type Member } from "../../desired/names.ts";
import { claim, withSize } from "../../desired/storage/claim.ts";
import { boundToUid } from "../../desired/task/bound-pod.ts";
import { jobMetadata, NO_SIDECAR } from "../../desired/task/job-metadata.ts";
import { CHECK_REQUESTS } from "../../desired/upgrade/check-pod.ts";
import { imageName, pinned, pinnedImageOf } from "../../desired/upgrade/member-image.ts";
import type { MemberFacts } from "../../plan/facts.ts";

export const CONTAINER_NAME = "timed";
const BACKUP_FOLDER = "/backup";
const WORK_FOLDER = "/work";
/** The kubelet copies this file into the pod's status. */
export const REPORT_FILE = "/dev/termination-log";

/** Includes part of the UID, so that a recreated task does not find the pod of the deleted one. */
export const workerName = ({ name, uid }: TimeCoinTask, member: Pick<Member, "name">): string =>
  `${name}-${uid.slice(0, 8)}-${member.name}`;

export const checkerName = ({ name, uid }: TimeCoinTask): string =>
  `${name}-${uid.slice(0, 8)}-check`;

interface Work {
  readonly member: Member;
  /** The member's configuration file. */
  readonly config: string;
  /** Stands in for its validator key, if it uses a signer. */
  readonly keyReference?: string | undefined;
  /** Of its validator key, as hex; undefined for a full node. */
  readonly publicKey: string | undefined;
  /** The pod only checks the backup, and mounts an empty folder instead of the member's claim. */
  readonly isCheck: boolean;
  /** The last hash recorded on the backup's claim. */
  readonly lastHash: string | undefined;
}

function argsOf({ spec: { action, backup }, status }: TimeCoinTask, { isCheck, publicKey }: Work) {
  if (action === "RecoverQuorum")
    return ["init", "--config", CONFIG_FILE, "--signed-up-to", `${status.plan?.signedUpTo}`];
  const command = action === "Snapshot" ? "save" : backup === undefined ? "drop" : "restore";
  const copy =
    backup === undefined ? [] : ["--genesis-file", GENESIS_FILE, "--backup", BACKUP_FOLDER];
  const keep = status.plan?.keepsOldChain === true ? ["--keep-old"] : [];
  const folders = ["--data-dir", DATA_FOLDER, "--report-file", REPORT_FILE];
  if (isCheck) return ["chain", "check", ...folders, ...copy];
  const key = command === "restore" && publicKey !== undefined ? ["--public-key", publicKey] : [];
  return ["chain", command, ...folders, ...copy, ...keep, ...key];
}

/** An environment variable, because an older image would refuse an unknown flag. */
const envOf = ({ spec }: TimeCoinTask, { lastHash: value }: Work): JsonObject =>
  spec.action === "Restore" && value !== undefined
    ? { env: [{ name: "TIMED_LAST_HASH", value }] }
    : {};

const genesisSource = (network: string): JsonObject => ({
  configMap: { name: genesisName(network), items: [{ key: GENESIS_KEY, path: GENESIS_KEY }] },
});

/** Only `timed init` reads a key. */
function volumesOf(network: string, { spec }: TimeCoinTask, work: Work): readonly JsonObject[] {
  const { member, isCheck } = work;
  const key = { key: VALIDATOR_KEY_FILE, path: `keys/${VALIDATOR_KEY_FILE}` };
  const sources = [
    CONFIG_SOURCE,
    genesisSource(network),
    ...(spec.action === "RecoverQuorum"
      ? [
          work.keyReference === undefined
            ? { secret: { name: keysName(network, member), items: [key] } }
            : REFERENCE_SOURCE,
        ]
      : []),
  ];
  const { backup } = spec;
  const own = { persistentVolumeClaim: { claimName: claimName(network, member.name) } };
  return [
    { name: "etc", projected: { defaultMode: 0o440, sources } },
    { name: "data", ...(isCheck ? { emptyDir: {} } : own) },
    ...(backup ? [{ name: "backup", persistentVolumeClaim: { claimName: backup.claimName } }] : []),
  ];
}

export function workerPod(context: BuildContext, task: TimeCoinTask, work: Work): Manifest {
  const { network } = context;
  const { spec } = task;
  const backup = { name: "backup", mountPath: BACKUP_FOLDER, readOnly: spec.action !== "Snapshot" };
  return taskPod(context, task, {
    ...work,
    isBound: !work.isCheck,
    image: pinnedImageOf(network, work.member.name),
    annotations: {
      [CONFIG_ANNOTATION]: work.config,
      ...(work.keyReference !== undefined && { [REFERENCE_ANNOTATION]: work.keyReference }),
    },
    container: {
      args: argsOf(task, work),
      ...envOf(task, work),
      volumeMounts: [
        { name: "etc", mountPath: CONFIG_FOLDER, readOnly: true },
        { name: "data", mountPath: DATA_FOLDER },
        ...(spec.backup === undefined ? [] : [backup]),
      ],
    },
    spec: { volumes: volumesOf(network.name, task, work) },
  });
}

/**
 * Reads the last state from a claim that it mounts read-only, and needs no key. It runs the successor's image, because a
 * halted chain cannot be upgraded to one that has the command. With `isCheck` it runs beside the member.
 */
export function readerPod(
  context: BuildContext,
  task: TimeCoinTask,
  { member, pod }: MemberFacts,
  isCheck: boolean,
): Manifest {
  const { network } = context;
  // The network keeps the members stopped while a task's pod has a claim in a volume named data.
  const data = isCheck ? "running-data" : "data";
  const nodeName = isCheck ? (pod?.nodeName ?? "") : "";
  const files = ["--genesis-file", GENESIS_FILE, "--report-file", REPORT_FILE];
  return taskPod(context, task, {
    member,
    isCheck,
    isBound: false,
    image: pinned(network, imageName(network.spec.image)),
    annotations: {},
    container: {
      args: ["chain", "last-state", "--data-dir", DATA_FOLDER, "--work-dir", WORK_FOLDER, ...files],
      volumeMounts: [
        { name: "etc", mountPath: CONFIG_FOLDER, readOnly: true },
        { name: data, mountPath: DATA_FOLDER, readOnly: true },
        { name: "work", mountPath: WORK_FOLDER },
      ],
    },
    spec: {
      // A volume is attached to one worker at a time.
      ...(nodeName === "" ? {} : { nodeName }),
      volumes: [
        { name: "etc", projected: { defaultMode: 0o440, sources: [genesisSource(network.name)] } },
        { name: data, persistentVolumeClaim: { claimName: claimName(network.name, member.name) } },
        { name: "work", emptyDir: {} },
      ],
    },
  });
}

interface PodParts extends Pick<Work, "member" | "isCheck"> {
  /** It writes to a claim, so no copy of it may run. */
  readonly isBound: boolean;
  readonly image: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly container: JsonObject;
  readonly spec: JsonObject;
}

export function taskPod(context: BuildContext, task: TimeCoinTask, parts: PodParts): Manifest {
  const { member, isCheck } = parts;
  const { network } = context;
  const { name, uid } = task;
  const template = templateOf(network.spec, member);
  const metadata = jobMetadata(network.spec, template.metadata, NO_SIDECAR);
  // A new volume may be bound to this pod's node, so the member must be able to run there too.
  const scheduling = schedulingOf(network.name, member, template);
  // A check runs beside the member, so anti-affinity rules could leave it no node.
  const { affinity: _, topologySpreadConstraints: __, ...anywhere } = scheduling;
  const container = {
    image: parts.image,
    imagePullPolicy: network.spec.image.pullPolicy,
    resources: { ...template.resources, ...(isCheck ? { requests: CHECK_REQUESTS } : {}) },
    securityContext: CONTAINER_SECURITY,
    terminationMessagePolicy: "FallbackToLogsOnError",
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: isCheck ? checkerName(task) : workerName(task, member),
      namespace: network.namespace,
      labels: {
        ...metadata.labels,
        ...networkLabels(network.name),
        ...NOT_BACKED_UP,
        [TASK_LABEL]: uid,
      },
      annotations: { ...metadata.annotations, ...parts.annotations },
      ownerReferences: [{ apiVersion: API_VERSION, kind: TASK_KIND, name, uid, controller: true }],
    },
    spec: {
      ...podBasics(context),
      ...(isCheck ? anywhere : scheduling),
      restartPolicy: "Never",
      ...(parts.isBound ? boundToUid(container) : {}),
      containers: [{ name: CONTAINER_NAME, ...container, ...parts.container }],
      ...parts.spec,
    },
  };
}

/** As large as the member's. It has no owner and none of the network's labels, so nothing removes it. */
export function backupClaim(
  context: BuildContext,
  { spec }: TimeCoinTask,
  { member, claim: live }: MemberFacts,
): Manifest {
  const { name: network, namespace } = context.network;
  const { claimName: name = "", storageClassName } = spec.backup ?? {};
  const size = templateOf(context.network.spec, member).storage.size;
  const own = withSize(claim(context, member, ""), largerOf(size, live?.sizeBytes));
  return pruneProtected({
    ...own,
    metadata: { name, namespace, labels: { [BACKUP_LABEL]: network } },
    spec: { ...own.spec, ...(storageClassName === undefined ? {} : { storageClassName }) },
  });
}
