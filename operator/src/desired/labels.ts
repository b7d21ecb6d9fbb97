/**
 * Labels and annotations. Selectors use the stable ones only (network, member, role), never the
 * version or a hash, so that no upgrade changes what a selector finds.
 */
import type { NodeRole } from "../api/node.ts";
import { type Member, namedGroupOf } from "./names.ts";

export const MANAGED_BY = "timecoin-operator";
export const MANAGED_BY_LABEL = "app.kubernetes.io/managed-by";
export const INSTANCE_LABEL = "app.kubernetes.io/instance";
export const NETWORK_LABEL = "timecoin.dev/network";
export const MEMBER_LABEL = "timecoin.dev/member";
export const ROLE_LABEL = "timecoin.dev/role";
/** On the objects of a validator in another group than `val`. */
export const GROUP_LABEL = "timecoin.dev/group";
/** On a pod that checks a new image, and is no member. */
export const CHECK_LABEL = "timecoin.dev/check";
/** On a pod that works on a member's claim, and is no member: the UID of its task. */
export const TASK_LABEL = "timecoin.dev/task";
/** On a claim that tasks may use for a backup: the name of its network. */
export const BACKUP_LABEL = "timecoin.dev/backup-of";
/** The key hash (40 hex digits) of the key that identifies the member. */
export const KEY_LABEL = "timecoin.dev/public-key";
/** On the pod of a validator during a rotation: the key hash of the key that it holds beside its own. */
export const NEXT_KEY_LABEL = "timecoin.dev/next-public-key";
/** On what an experiment owns: its name. */
export const EXPERIMENT_LABEL = "timecoin.dev/experiment";
/** On a run that a schedule has made: the name of the schedule. */
export const SCHEDULE_LABEL = "timecoin.dev/schedule";
/** On the pod of a runner: the UID of its experiment, and the name of its network. */
export const RUNNER_LABEL = "timecoin.dev/runner";
export const RUNS_ON_LABEL = "timecoin.dev/runs-on";

/** Hash of the intent as last applied: what drift is judged by. */
export const INTENT_ANNOTATION = "timecoin.dev/intent";
/** Hash of the pod template, on the pod: tells which pods run the current one. */
export const TEMPLATE_ANNOTATION = "timecoin.dev/template";
/** On the pod: its member's configuration file, which the pod mounts from here. */
export const CONFIG_ANNOTATION = "timecoin.dev/config";
/** On the pod of a validator whose key was rotated: the number of its key. */
export const KEY_NUMBER_ANNOTATION = "timecoin.dev/key-number";
/** On the pod of a validator during a rotation: the number of the key that it holds beside its own. */
export const NEXT_KEY_ANNOTATION = "timecoin.dev/next-key-number";
export const GENESIS_HASH_ANNOTATION = "timecoin.dev/genesis-hash";
/** On the pod: the spec.restartedAt that it was started for. */
export const RESTARTED_ANNOTATION = "timecoin.dev/restarted-at";
/** On the pod: the UID of the experiment that has restarted it last, and which of its rollouts that was. */
export const EXPERIMENT_RESTART_ANNOTATION = "timecoin.dev/restarted-by";
/** Where `kubectl rollout restart` writes. */
export const KUBECTL_RESTART_ANNOTATION = "kubectl.kubernetes.io/restartedAt";
/** On a claim: the hash of the genesis that its validator's sign state is for. Put there once it is. */
export const SIGNS_FOR_ANNOTATION = "timecoin.dev/signs-for";

/** On the claim of a backup: the hash of its last block. A Snapshot notes it, and a Restore demands it. */
export const LAST_HASH_ANNOTATION = "timecoin.dev/last-hash";

/** On a claim or key: that its deletion is meant. The chart's admission policy asks for it. */
export const CONFIRMED_ANNOTATION = "timecoin.dev/confirm-deletion";
/** On an experiment or a task: its UID, and its final status. A restore keeps it (observe/run-record.ts). */
export const RECORD_ANNOTATION = "timecoin.dev/record";
/** On the genesis: the validators that are members now (roster.ts). */
export const ROSTER_ANNOTATION = "timecoin.dev/validators";

/** Labels of what does the work of one run. Restored, it would do that work again with nobody in control. */
export const NOT_BACKED_UP = { "velero.io/exclude-from-backup": "true" };

const COMPONENT: Readonly<Record<NodeRole, string>> = {
  Validator: "validator",
  FullNode: "full-node",
};

/** On every object of a network. Keys, claims and genesis lack the instance label (prune-protection.ts). */
export const networkLabels = (network: string) => ({
  "app.kubernetes.io/name": "timecoin-node",
  [INSTANCE_LABEL]: network,
  "app.kubernetes.io/part-of": "timecoin",
  [MANAGED_BY_LABEL]: MANAGED_BY,
  [NETWORK_LABEL]: network,
});

/** On every object of a member. */
export const memberLabels = (network: string, member: Member) => ({
  ...networkLabels(network),
  "app.kubernetes.io/component": COMPONENT[member.role],
  [MEMBER_LABEL]: member.name,
  [ROLE_LABEL]: member.role,
  ...(namedGroupOf(member) === undefined ? {} : { [GROUP_LABEL]: member.group }),
});

export const networkSelector = (network: string) => ({ [NETWORK_LABEL]: network });

export const roleSelector = (network: string, role: NodeRole) => ({
  [NETWORK_LABEL]: network,
  [ROLE_LABEL]: role,
});

export const memberSelector = (network: string, member: Member) => ({
  [NETWORK_LABEL]: network,
  [MEMBER_LABEL]: member.name,
});
