/**
 * The catalogue of what a user can do about a stalled network. A step is data, so that a program can perform it, and
 * its sentence is written from that data. The model in test/model performs each step as a user would.
 */
import { z } from "zod";
import { STATEMENT } from "./backup-spec.ts";
import type { NetworkSpec } from "./network-spec.ts";

interface Network {
  readonly name: string;
  readonly namespace: string;
  readonly spec: Partial<NetworkSpec>;
}

/** What a step applies to. The catalogue says which of these fields an action has. */
export interface StepTarget {
  readonly member?: string | undefined;
  readonly object?: string | undefined;
  readonly value?: string | undefined;
}

interface StepDefinition {
  /** For the reference page. */
  readonly meaning: string;
  /** The page that explains the step, below docs/. */
  readonly guide: string;
  /** An instruction in lower case, without a final period. */
  readonly text: (network: Network, target: StepTarget) => string;
}

const plugin = ({ namespace }: Network, words: string): string =>
  `kubectl timecoin ${words} -n ${namespace}`;

const restoreWords = ({ name }: Network, { member, value, object }: StepTarget): string =>
  `restore ${name} --member ${member} --source ${value}${object === undefined ? "" : ` --claim ${object}`}`;

/** A sentence for each Event that announces a new key. */
export const howToSaveKeys = (network: Network): string =>
  network.spec.backup?.keys === undefined
    ? `Save the keys now: ${plugin(network, `save-keys ${network.name} --file FILE`)}`
    : "The condition KeysSaved shows whether the keys are in the bucket";

/** The most validators that one step RetireValidators names, so that its command fits into the status. */
export const MAX_RETIRED = 5;

/** A JSON patch that gives these validators the state Leave. It fails if an entry has moved since. */
function leavePatch({ spec }: Network, names: readonly string[]): string {
  const list = "/spec/validators/members";
  const operations = names.flatMap((name): object[] => {
    const at = spec.validators?.members.findIndex((each) => each.name === name) ?? -1;
    if (at < 0) return [{ op: "add", path: `${list}/-`, value: { name, state: "Leave" } }];
    return [
      { op: "test", path: `${list}/${at}/name`, value: name },
      { op: "add", path: `${list}/${at}/state`, value: "Leave" },
    ];
  });
  return JSON.stringify(operations);
}

export const NEXT_STEPS = {
  // The spec.
  CorrectSpec: {
    meaning: "Correct what the message of `Stalled` names, or undo the last change of the spec.",
    guide: "incidents/troubleshooting.md",
    text: () => "correct the spec, or undo its last change",
  },
  GrantObjects: {
    meaning: "Create and label the objects that the message of `Stalled` names.",
    guide: "guides/production/hardening.md#grants",
    text: () => "grant those objects to the network, or remove them from the spec",
  },
  ChangeImage: {
    meaning: "Set `spec.image` to an image that works.",
    guide: "guides/kubernetes/upgrading.md",
    text: () => "correct spec.image and spec.upgrade, or return to the previous image",
  },
  RecreateService: {
    meaning:
      "Delete the Service `object`. The operator recreates the Service, usually with a new address.",
    guide: "guides/kubernetes/platforms.md#change-the-class-of-a-load-balancer",
    text: ({ namespace }, { object }) =>
      `run kubectl delete service ${object} -n ${namespace}. The operator recreates the Service, usually with a new address`,
  },
  KeepValidators: {
    meaning:
      "Set `spec.validators.replicas` to `value`, and give any groups their last weights. No validator then leaves.",
    guide: "guides/kubernetes/scaling.md#remove-validators-from-a-mainnet",
    text: (_, { value }) =>
      `set spec.validators.replicas to ${value}, give any groups their last weights, and apply the manifest`,
  },
  RetireValidators: {
    meaning:
      "Give the validators in `value`, or as many others of their groups, the state `Leave` in `spec.validators.members`. They leave permanently.",
    guide: "guides/kubernetes/scaling.md#remove-validators-from-a-mainnet",
    text: (network, { value = "" }) =>
      `give ${value.replaceAll(",", ", ")} the state Leave in spec.validators.members, with kubectl patch tcn ${network.name} -n ${network.namespace} --type=json -p '${leavePatch(network, value.split(","))}'`,
  },
  AddArchive: {
    meaning: "Add a group with `archive: true` to `spec.fullNodes`. Its members fetch all blocks.",
    guide: "guides/kubernetes/storage.md#prune-old-blocks",
    text: () => "add a group with archive: true to spec.fullNodes",
  },
  FundTreasury: {
    meaning: "Send coins to the treasury's address, which is in `value`.",
    guide: "guides/kubernetes/scaling.md#fund-the-treasury",
    text: () => "send the missing amount to the treasury",
  },

  // Keys and the genesis.
  SaveKeys: {
    meaning: "Save the keys to a file, or set `spec.backup.keys`.",
    guide: "guides/kubernetes/keys.md#save-the-keys",
    text: (network) =>
      `run ${plugin(network, `save-keys ${network.name} --file FILE`)}, or set spec.backup.keys`,
  },
  RestoreKeys: {
    meaning:
      "Create the missing Secrets and the genesis from your saved keys, or from the bucket if `spec.backup.keys` is set.",
    guide: "incidents/deleted-objects.md#restore-a-missing-key",
    text: (network) =>
      network.spec.backup?.keys === undefined
        ? `restore your saved keys with ${plugin(network, `restore-keys ${network.name} --file FILE`)}`
        : `restore the keys from the bucket with ${plugin(network, `restore-keys ${network.name} --identity FILE`)}, where FILE has your age identity`,
  },
  DeclareKeyLost: {
    meaning: "Set `keyLost: true` for `member` in `spec.validators.members`.",
    guide: "incidents/lost-key.md",
    text: (network, { member }) =>
      `give up the key with ${plugin(network, `declare-lost ${network.name} ${member}`)}`,
  },
  SetRules: {
    meaning: "Replace `spec.rules` with the JSON in `value`.",
    guide: "incidents/lost-key.md",
    text: (_, { value }) => `set spec.rules to ${value}`,
  },
  RemoveValidator: {
    meaning:
      "Add the node id in `value` to `spec.votes.remove`, if nobody has the key of that validator. The removal is permanent.",
    guide: "incidents/lost-key.md#the-validator-joined-after-your-backup",
    text: (_, { value }) =>
      `make sure that nobody will start that validator again, and add {nodeId: "${value}"} to spec.votes.remove`,
  },
  AskForRemoval: {
    meaning:
      "Ask the owner of the validator with the node id in `value` to withdraw that validator, or ask the other parties to vote it out.",
    guide: "incidents/lost-key.md#the-treasury-does-not-own-the-validator",
    text: (_, { value }) =>
      `have its owner run time-cli validator withdraw ${value}, or ask the other parties to add {nodeId: "${value}"} to their spec.votes.remove`,
  },
  AssumeRuleSupport: {
    meaning:
      "Set `consensus.assumeRuleSupport` in `spec.template.settings`, and restart the members.",
    guide: "incidents/lost-key.md#the-chain-has-never-voted",
    text: () =>
      "set consensus.assumeRuleSupport in spec.template.settings, and restart the members",
  },
  ReplaceTreasury: {
    meaning: "Create the Secret `object` with a new key. The old treasury's coins stay lost.",
    guide: "incidents/lost-key.md#the-treasury-is-lost-too",
    text: (_, { object }) => `create Secret ${object} with a new key for the treasury`,
  },
  DeleteSecret: {
    meaning:
      "Keep a copy of the Secret `object`, and delete it. The status then names the next step.",
    guide: "incidents/lost-key.md",
    text: (_, { object }) =>
      `keep a copy of Secret ${object}, annotate the Secret with timecoin.dev/confirm-deletion=true, and delete it, so that a usable key can take its place`,
  },
  CopyKey: {
    meaning: "Copy the key of `member` from the pod `object` into a new Secret.",
    guide: "incidents/deleted-objects.md#restore-a-missing-key",
    text: (_, { object }) => `copy the key from pod ${object} before that pod stops`,
  },
  DiscardKey: {
    meaning: "Delete the pod `object`, and with it the last copy of the key of `member`.",
    guide: "incidents/lost-key.md",
    text: (_, { object }) => `delete pod ${object}, which destroys the last copy of the key`,
  },
  ImportKey: {
    meaning: "Import the keys of `member`.",
    guide: "guides/kubernetes/keys.md#import-a-key",
    text: (network, { member }) =>
      `stop every other node that has the key, and run ${plugin(network, `import ${network.name} ${member} --validator-key FILE --node-key FILE`)}`,
  },
  StopDuplicate: {
    meaning: "Two networks have the key of `member`. Delete one of them.",
    guide: "runbooks/key-or-state-at-risk.md",
    text: (_, { member }) => `delete one of the two networks that have the key of ${member}`,
  },
  CopyGenesis: {
    meaning: "Copy the genesis from the pod of `member` into a new ConfigMap.",
    guide: "incidents/deleted-objects.md#restore-the-genesis",
    text: (_, { member }) => `copy the genesis from the pod of ${member}`,
  },
  DeleteGenesis: {
    meaning:
      "Keep a copy of the ConfigMap `object`, and delete it. The status then names the next step.",
    guide: "incidents/deleted-objects.md#restore-the-genesis",
    text: (_, { object }) =>
      `keep a copy of ConfigMap ${object}, and delete it, so that the right genesis can be restored`,
  },
  RejoinChain: {
    meaning:
      "Delete the network, the ConfigMap `object` and the PVCs, and apply the network again. The members then fetch the chain from their peers.",
    guide: "guides/kubernetes/external-chain.md#join-an-existing-chain",
    text: (_, { object }) =>
      `save the keys, and make sure that the peers have the chain. Then delete the network, ConfigMap ${object} and the PVCs, and apply the network again`,
  },
  RequestRestore: {
    meaning: "Set `spec.restore`, which takes the genesis and the blocks from the bucket.",
    guide: "incidents/restore.md#restore-a-lost-network-from-a-bucket",
    text: (network) =>
      `restore the chain from its bucket with ${plugin(network, `restore ${network.name}`)}`,
  },
  BeginAgain: {
    meaning:
      "Give up all balances. Remove `spec.expectedGenesisHash`, and annotate the network with `timecoin.dev/begin-again` set to `value`.",
    guide: "incidents/halted-chain.md#begin-again",
    text: ({ name, namespace }, { value }) =>
      `begin a new chain, which has none of the old balances: remove any spec.expectedGenesisHash, and run kubectl annotate --overwrite -n ${namespace} tcn ${name} timecoin.dev/begin-again=${value}`,
  },
  DeleteChain: {
    meaning:
      "Give up all balances. Delete the network and all its PVCs, and apply the network again.",
    guide: "incidents/halted-chain.md#begin-again",
    text: () =>
      "begin a new chain, which has none of the old balances: remove any spec.expectedGenesisHash, delete the network and all its PVCs, those of full nodes and former validators too, and apply the network again",
  },
  SaveData: {
    meaning: "Save a key, genesis or volume that only a running pod still has.",
    guide: "incidents/README.md#3-does-a-running-pod-hold-the-last-copy-of-something",
    text: () => "keep the pod running, and save its data",
  },

  // One member.
  SnapshotMember: {
    meaning:
      "Run a Snapshot task that copies the chain of `member` to the PVC `object`. Keep the task, because the operator reads its result.",
    guide: "incidents/halted-chain.md#copy-the-chain-from-one-pvc",
    text: (_, { member, object }) =>
      `create a Snapshot task that copies the chain of ${member} to PVC ${object}`,
  },
  RestoreMember: {
    meaning:
      "Run a Restore task for `member`, with the source in `value`. For the source `Backup`, `object` is the backup's PVC.",
    guide: "incidents/volumes.md#restore-a-member",
    text: (network, target) => `run ${plugin(network, restoreWords(network, target))}`,
  },
  ReplaceClaim: {
    meaning: "Run a Restore task for `member`, with the source in `value` and `newClaim`.",
    guide: "incidents/volumes.md#repair-a-pvc-that-has-lost-its-volume",
    text: (network, target) =>
      `replace the PVC with ${plugin(network, `${restoreWords(network, target)} --new-claim`)}`,
  },
  RestoreVolumes: {
    meaning: "Bind the original volumes again. Never use a copy of a validator's volume.",
    guide: "incidents/volumes.md#repair-a-pvc-that-has-lost-its-volume",
    text: () => "bring back the original PersistentVolumes, but never a copy",
  },
  DeleteClaim: {
    meaning: "Delete the PVC `object` and the pod of `member`.",
    guide: "incidents/volumes.md#repair-a-pvc-that-has-lost-its-volume",
    text: (_, { member, object }) =>
      `annotate PVC ${object} with timecoin.dev/confirm-deletion=true, and delete that PVC and the pod of ${member}`,
  },
  RepairStorage: {
    meaning: "Remove the cause that keeps the volume of `member` from growing, such as a quota.",
    guide: "guides/kubernetes/storage.md#if-a-pvc-does-not-grow",
    text: () => "remove that cause, and wait for Kubernetes to retry the expansion",
  },
  MoveMember: {
    meaning: "Run a Move task for `member`.",
    guide: "runbooks/disk-almost-full.md",
    text: (_, { member }) => `create a Move task for ${member}`,
  },
  FreeDisk: {
    meaning: "Give `member` a larger disk, or prune its blocks.",
    guide: "runbooks/disk-almost-full.md",
    text: (_, { member }) => `grow, move or prune the data of ${member}`,
  },
  RecoverWorker: {
    meaning:
      "Bring back the worker `object`, which runs `member`. If the worker will never return, make sure that it is off, and move its members.",
    guide: "incidents/workers.md#move-the-members-of-a-worker-that-is-gone",
    text: (_, { object }) =>
      `bring back worker ${object}. If the worker will never return, make sure that it is off, and move its members`,
  },
  RepairSigner: {
    meaning: "Repair the signer of `member`, or Vault.",
    guide: "runbooks/signer-failing.md",
    text: (network, { member }) =>
      `repair the signer. Its log is in ${plugin(network, `logs ${network.name} ${member}-signer`)}`,
  },

  // The whole chain.
  RestoreBackup: {
    meaning: "Restore all members from a backup. The payments after that backup are undone.",
    guide: "incidents/halted-chain.md#restore-all-members",
    text: () => "restore all members from a backup, which undoes the later payments",
  },
  ContinueFromBackup: {
    meaning:
      "Give up the blocks after the backup, if no other node runs with the validators' keys. Set `spec.expectedGenesisHash` to `value`, and set `spec.restore` with the current time and the statement.",
    guide: "incidents/halted-chain.md#continue-the-same-chain",
    text: (_, { value }) =>
      `if no other node runs with the validators' keys, give up the later blocks and their payments: set spec.expectedGenesisHash to ${value}, spec.restore.requestedAt to the current time, and spec.restore.statement to ${STATEMENT}`,
  },
  RecoverQuorum: {
    meaning: "Run a RecoverQuorum task. Its plan lists the risks.",
    guide: "incidents/halted-chain.md#recover-the-quorum",
    text: (network) =>
      `run ${plugin(network, `recover-quorum ${network.name}`)}, and read the risks in its plan`,
  },
  AbandonBlock: {
    meaning:
      "If no node has the block `value`, set `consensus.abandonBlock` to that hash in `spec.template.settings`. Then suspend and resume the network.",
    guide: "incidents/halted-chain.md#if-the-chain-stays-halted",
    text: (_, { value }) =>
      `if no node has that block, give it up with its payments: set consensus.abandonBlock to "${value}" in spec.template.settings, and then suspend and resume the network`,
  },
  StartSuccessor: {
    meaning:
      "End the chain, and start a new chain with its last balances. If `value` is `acceptLostBlocks`, final payments are undone.",
    guide: "incidents/halted-chain.md#start-a-new-chain-from-the-last-balances",
    text: (network, { value }) =>
      `start a new chain from the last balances with ${plugin(network, `recover-quorum ${network.name} --successor NAME${value === undefined ? "" : " --accept-lost-blocks"}`)}`,
  },
  AskPartners: {
    meaning: "The chain needs the validators of other parties. Contact their owners.",
    guide: "runbooks/chain-halted.md",
    text: () => "ask the owners of the external validators for their height, and recover together",
  },

  // Tasks.
  ApproveTask: {
    meaning: "Read and approve the plan of the task `object`.",
    guide: "guides/kubernetes/tasks.md#approve-a-plan",
    text: (network, { object }) =>
      `read and approve the plan with ${plugin(network, `approve ${object}`)}, or delete the task if it was a mistake`,
  },
  AwaitTask: {
    meaning: "Wait for the task `object`, which repairs the network.",
    guide: "guides/kubernetes/tasks.md",
    text: (network, { object }) => `follow the task with ${plugin(network, `task ${object}`)}`,
  },
  RestartTaskPod: {
    meaning:
      "Check whether the pod `object` of a task still works. If the pod hangs, delete it, and the task starts a new pod.",
    guide: "guides/kubernetes/tasks.md#a-task-that-hangs",
    text: ({ namespace }, { object }) =>
      `wait if the pod still uses CPU or disk. If the pod hangs, run kubectl delete pod ${object} -n ${namespace}, and the task starts a new pod`,
  },
  DeleteTask: {
    meaning: "Delete the task `object`. The status then names the next step.",
    guide: "guides/kubernetes/tasks.md",
    text: ({ namespace }, { object }) =>
      `remove the cause, and run kubectl delete timecointask ${object} -n ${namespace}`,
  },

  // spec.restore.
  RenewRestore: {
    meaning:
      "Make sure that the old validators are off, and set `spec.restore.requestedAt` to the current time.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: () =>
      "make sure that the old validators are off, and set spec.restore.requestedAt to the current time",
  },
  AddStatement: {
    meaning: "Add `spec.restore.statement`, if no other node runs with the validators' keys.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: () => "add spec.restore.statement, if no other node runs with the validators' keys",
  },
  ChooseBackup: {
    meaning: "Name another backup of this network in `spec.restore.backupId`.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: (network) =>
      `set spec.restore.backupId to another backup of this network, from ${plugin(network, `backups ${network.name}`)}`,
  },
  UseNewestBackup: {
    meaning:
      "Remove `backupId`, `lastHash` and `untilHeight` from `spec.restore`, to restore the newest block.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: () =>
      "remove backupId, lastHash and untilHeight from spec.restore, to use the newest verified backup",
  },
  PutObjectBack: {
    meaning:
      "Put the missing or damaged object back into the bucket. If `object` names a task, then delete that task.",
    guide: "incidents/restore.md#if-a-shipped-object-is-damaged",
    text: (_, { object }) =>
      `put the object back, for example from an earlier version in the bucket${object === undefined ? "" : `, and delete task ${object}`}`,
  },
  SetUntilHeight: {
    meaning:
      "Set `spec.restore.untilHeight` to `value`. The shipped blocks above that height are left out.",
    guide: "incidents/restore.md#if-a-shipped-object-is-damaged",
    text: (_, { value }) =>
      `set spec.restore.untilHeight to ${value}, or repeat the plugin's restore with --until-height ${value}. That leaves out the later shipped blocks`,
  },
  RestoreUntilHeight: {
    meaning:
      "Run a Restore task from the bucket with `untilHeight` set to `value`, for `member` or else for all members. The shipped blocks above that height are left out.",
    guide: "incidents/restore.md#if-a-shipped-object-is-damaged",
    text: (network, { member, value }) =>
      `run ${plugin(network, `restore ${network.name}${member === undefined ? "" : ` --member ${member}`} --source Bucket --until-height ${value}`)}, which leaves out the later shipped blocks`,
  },
  GiveUpBlocks: {
    meaning:
      "Set `spec.restore.giveUpBlocksUntil` to `value`. The payments in those blocks are undone.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: (_, { value }) =>
      `set spec.restore.giveUpBlocksUntil to "${value}", which undoes the payments in those blocks`,
  },
  KeepImage: {
    meaning: "Set `spec.image` to the image `value`.",
    guide: "incidents/restore.md#if-the-manifest-is-outdated",
    text: (_, { value }) => `set spec.image to ${value}, and apply the manifest`,
  },
  ReplaceImage: {
    meaning: "Set `spec.restore.replacesImage` to `value`. The members then run `spec.image`.",
    guide: "incidents/restore.md#if-the-manifest-is-outdated",
    text: (_, { value }) =>
      `set spec.restore.replacesImage to ${value}, or repeat the plugin's restore with --replaces-image ${value}`,
  },
  SetLastHash: {
    meaning:
      "Set `spec.restore.lastHash` to the hash of the backup's last block, from a source that you trust.",
    guide: "incidents/restore.md#if-the-restore-stalls",
    text: () =>
      "set spec.restore.lastHash to the hash of the backup's last block, from a source that you trust, such as the old operator's log",
  },
  RepairBucket: {
    meaning:
      "Correct the bucket's settings or its Secret, or repair the S3 service. The operator retries by itself.",
    guide: "guides/kubernetes/backup.md#back-up-to-a-bucket",
    text: () => "correct the bucket's settings or its Secret, or repair the S3 service",
  },
  RestoreFromPartners: {
    meaning: "Remove `spec.restore`, and fetch the chain from the other parties.",
    guide: "incidents/consortium.md#restore-your-party-after-a-loss",
    text: () => "remove spec.restore, and fetch the chain from your partners",
  },
  SetTrustedBlock: {
    meaning:
      "Set `spec.consortium.trustedBlock` to a recent block that two partners confirm. A network without `spec.consortium` also needs a name in `spec.consortium.party`.",
    guide: "incidents/consortium.md#restore-your-party-after-a-loss",
    text: () => "set spec.consortium.trustedBlock to a recent block that two partners confirm",
  },

  // A copy or a successor.
  ChooseBackupToCopy: {
    meaning:
      "Check `genesisHash` and `bucket.prefix` in `spec.chain.genesis.create.copyOf`, or name another backup in its `backupId`.",
    guide: "guides/testing/copies.md#if-the-copy-fails",
    text: () =>
      "check genesisHash and bucket.prefix in spec.chain.genesis.create.copyOf, or name another backup in its backupId",
  },
  SetHashToCopy: {
    meaning:
      "Set `backupId` and `lastHash` in `spec.chain.genesis.create.copyOf` to the `id` and `hash` in the original's `status.backup.last`.",
    guide: "guides/testing/copies.md#if-the-copy-fails",
    text: () =>
      "set backupId and lastHash in spec.chain.genesis.create.copyOf to the id and hash in the original's status.backup.last",
  },
  RestoreEndedChain: {
    meaning:
      "Bring back the ended network's ConfigMaps, and one of its PVCs with the last block. Delete a damaged PVC only if another one has that block.",
    guide: "guides/kubernetes/tasks.md#successors",
    text: () => "bring back the ended network's ConfigMaps, and an intact PVC with its last block",
  },
  CopyAgain: {
    meaning:
      "The state that the genesis names is lost, and the chain has had no payment. Delete the network, its genesis and its PVCs, and apply the network again.",
    guide: "guides/testing/copies.md#if-the-source-is-lost",
    text: ({ name }) =>
      `delete the network, ConfigMap ${name}-genesis and the network's PVCs, and apply the network again`,
  },

  // A cause that the operator cannot see.
  Investigate: {
    meaning:
      "Find the cause outside the operator, such as a firewall rule. `member` is set if one member fails.",
    guide: "incidents/README.md",
    text: (network, { member }) =>
      member === undefined
        ? `find the cause, starting with ${plugin(network, `status ${network.name}`)}`
        : `read the Events of the pod, and ${plugin(network, `logs ${network.name} ${member}`)}`,
  },
} as const satisfies Readonly<Record<string, StepDefinition>>;

export type NextAction = keyof typeof NEXT_STEPS;

export interface NextStep extends StepTarget {
  readonly action: NextAction;
  readonly message: string;
}

export function nextStep(network: Network, action: NextAction, target: StepTarget = {}): NextStep {
  const { text, guide }: StepDefinition = NEXT_STEPS[action];
  return { action, ...target, message: `${text(network, target)} (docs/${guide})` };
}

/** A message that has the cause and the steps, and the same steps as data. */
export interface Advice {
  readonly message: string;
  /** Alternatives. The user takes the first that is possible, so the one that loses least comes first. */
  readonly nextSteps: readonly NextStep[];
}

const STEPS_BEGIN = ". Next step: ";

/** The cause in the message of an advice. */
export const causeIn = (message: string): string => message.split(STEPS_BEGIN)[0] ?? message;

export function advice(cause: string, ...nextSteps: readonly NextStep[]): Advice {
  const steps = nextSteps.map(({ message }) => message).join(". If you cannot, ");
  return { message: steps === "" ? cause : `${cause}${STEPS_BEGIN}${steps}`, nextSteps };
}

export const MAX_NEXT_STEPS = 8;

export const NextStepsSchema = z
  .array(
    z.object({
      // Not an enum, so that an operator can read the status that a later release wrote.
      action: z.string().max(64).describe("What to do. docs/reference/conditions.md lists all"),
      member: z.string().max(32).optional().describe("The member that the step applies to"),
      object: z
        .string()
        .max(253)
        .optional()
        .describe("Name of the task, pod, PVC, Secret or worker"),
      value: z.string().max(1024).optional().describe("The value to set"),
      message: z.string().max(2048).describe("The step as a sentence, with its guide"),
    }),
  )
  .max(MAX_NEXT_STEPS)
  .optional()
  .describe(
    "What you can do while Stalled is True. Take the first step that is possible: later steps may lose more",
  )
  .meta({ "x-kubernetes-list-type": "atomic" });
