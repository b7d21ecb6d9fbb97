/** How the model's user performs each action of the catalogue of next steps, from the step's data alone. */

import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { type RestoreSpec, STATEMENT } from "../../src/api/backup-spec.ts";
import type { NextAction, StepTarget } from "../../src/api/next-steps.ts";
import { rfc3339 } from "../../src/api/rfc3339.ts";
import type { RulesSpec } from "../../src/api/rules-spec.ts";
import { TREASURY_KEY_FILE } from "../../src/desired/keys/treasury-secret.ts";
import { changeOfSpec } from "../../src/desired/rules/rule-change.ts";
import { tagIn } from "../../src/desired/upgrade/member-image.ts";
import type { KubeObject } from "../../src/kube/types.ts";
import { approveOn, payOn } from "../joint-chain.ts";
import type { TaskFields } from "../task-bench.ts";
import { externalsOf, imageWith, TAGS } from "./recovery-features.ts";
import type { RecoveryRun } from "./recovery-run.ts";
import type { Spec } from "./restore-world.ts";

/** Returns the task that the user creates, or else whether the step was possible. */
type Step = (run: RecoveryRun, target: StepTarget) => TaskFields | boolean | Promise<boolean>;

/** The faults have ended, so there is nothing of this kind to repair. */
const nothingIsBroken: Step = () => false;

const createMissing = ({ world }: RecoveryRun, objects: Iterable<KubeObject>): boolean =>
  [...objects].filter((each) => world.create(each) !== undefined).length > 0;

/** A second key for a name is restored under a new name that no member reads, so it leads the user no further. */
export function restoreKeys(run: RecoveryRun): boolean {
  const created = [...run.saved.values()].filter((each) => createMissing(run, [each]));
  return created.some(({ metadata: { name = "" } }) => !name.includes("-other-"));
}

function copyFromPods(run: RecoveryRun, pods: readonly string[]): boolean {
  const { bench, kubelet } = run.world;
  const uids = pods.map((name) => bench.object("Pod", name)?.metadata.uid ?? "");
  return createMissing(
    run,
    uids.flatMap((uid) => kubelet.started.get(uid)?.objects ?? []),
  );
}

/** A history without any block ends before the user acts, so this step always loses blocks needlessly. */
function giveUpBalances({ judge }: RecoveryRun): never {
  throw new Error(`advice: all balances are given up, but block ${judge.top.height} has a copy`);
}

function commit({ world }: RecoveryRun, fields: Spec): boolean {
  world.commit(fields);
  return true;
}

function changeRestore(run: RecoveryRun, fields: Partial<RestoreSpec>): boolean {
  const { restore } = run.world.spec;
  return restore !== undefined && commit(run, { restore: { ...restore, ...fields } });
}

const newestOwnBackup = ({ world }: RecoveryRun) =>
  world.kubelet.commands.bucket.stored.findLast(({ backup }) => backup.series !== "partner")
    ?.backup;

const restoreOf = ({ member, value, object }: StepTarget): TaskFields => ({
  action: "Restore",
  member,
  source: value as TaskFields["source"],
  ...(object !== undefined && { backup: { claimName: object } }),
});

/** The user accepts the risks of the plan, which may be that heights are signed again. */
export function approve({ world }: RecoveryRun, name: string): boolean {
  const { plan, planHash: approvedPlan } = world.tasks.status(name);
  if (!world.tasks.state(name).startsWith("AwaitingApproval")) return false;
  if (plan?.signedUpTo !== undefined) world.nodes.forgive(plan.signedUpTo);
  world.bench.change("TimeCoinTask", name, (task) => ({
    ...task,
    spec: { ...task.spec, approvedPlan },
  }));
  return true;
}

function remove({ world }: RecoveryRun, kind: string, name: string | undefined): boolean {
  const before = world.now;
  world.lose((object) => object.kind === kind && object.metadata.name === name);
  return world.now > before;
}

/** The owners compare their heights, and run `timed init --signed-up-to` by hand on a halted chain. */
function recoverWithPartners({ world: { nodes }, judge, features }: RecoveryRun): boolean {
  if (features.others === "none") return false;
  const { top, chain } = judge;
  const waiting = nodes.running.filter(({ state, head }) => state.isLost && head === top);
  if (waiting.length === 0 || Date.now() - top.timeMs < 10_000) return false;
  nodes.forgive(top.height);
  for (const node of waiting) {
    node.guard?.rewind(chain.genesisHash, top.height);
    nodes.begin(node);
  }
  return true;
}

export const STEPS: Readonly<Record<NextAction, Step>> = {
  CorrectSpec: nothingIsBroken,
  GrantObjects: nothingIsBroken,
  RecreateService: nothingIsBroken,
  RepairStorage: nothingIsBroken,
  FreeDisk: nothingIsBroken,
  RecoverWorker: nothingIsBroken,
  RepairSigner: nothingIsBroken,
  RepairBucket: nothingIsBroken,
  PutObjectBack: nothingIsBroken,
  Investigate: nothingIsBroken,
  StopDuplicate: nothingIsBroken,
  // The model's nodes keep no votes.
  AbandonBlock: nothingIsBroken,
  // The chain began with rule changes, and no key is imported.
  AssumeRuleSupport: nothingIsBroken,
  ImportKey: nothingIsBroken,
  // Only a Mainnet waits for these.
  SaveKeys: nothingIsBroken,
  RetireValidators: nothingIsBroken,
  RejoinChain: nothingIsBroken,

  // A fault may fail the canaries of an upgrade.
  ChangeImage: (run) =>
    run.world.spec.image?.tag === TAGS.newer && commit(run, { image: imageWith(TAGS.first) }),
  AddArchive(run) {
    const { fullNodes = [] } = run.world.spec;
    return commit(run, { fullNodes: [...fullNodes, { name: "old", replicas: 1, archive: true }] });
  },

  RestoreKeys: restoreKeys,
  SaveData: (run) => copyFromPods(run, run.world.bench.names("Pod")),
  CopyKey: (run, { object = "" }) => copyFromPods(run, [object]),
  CopyGenesis: (run, { member }) => copyFromPods(run, [`demo-${member}-0`]),
  DiscardKey: (run, { object }) => remove(run, "Pod", object),
  DeleteGenesis: (run, { object }) => remove(run, "ConfigMap", object),
  DeleteSecret: (run, { object }) => remove(run, "Secret", object),
  DeclareKeyLost(run, { member: name = "" }) {
    const { validators = { replicas: 0 } } = run.world.spec;
    const members = [...(validators.members ?? []), { name, keyLost: true }];
    return commit(run, { validators: { ...validators, members } });
  },
  async SetRules(run, { value = "" }) {
    const rules = JSON.parse(value) as RulesSpec;
    const { chain, isHalted } = run.judge;
    // The owners of the external validators agree. One coin pays for all their votes, so each needs its own block.
    for (const number of externalsOf(run.features)) {
      if (isHalted) return false;
      await approveOn(chain.ledgerAt(chain.newest), number, changeOfSpec(rules));
      await run.world.runNodes(1, () => false);
    }
    return commit(run, { rules });
  },
  RemoveValidator(run, { value: nodeId = "" }) {
    const { remove: named = [] } = run.world.spec.votes ?? {};
    return commit(run, { votes: { remove: [...named, { nodeId }] } });
  },
  AskForRemoval(run, { value = "" }) {
    run.askedRemovals.add(value);
    return run.features.others !== "none";
  },
  ReplaceTreasury(run, { object: name = "" }) {
    const data = { [TREASURY_KEY_FILE]: btoa(formatSeed(new Uint8Array(32).fill(7))) };
    return createMissing(run, [{ apiVersion: "v1", kind: "Secret", metadata: { name }, data }]);
  },
  async FundTreasury({ world, judge: { chain, isHalted } }, { value = "" }) {
    if (isHalted) return false;
    // A partner's vote may be pending, and the same coin pays for both.
    await world.runNodes(1, () => false);
    await payOn(chain.ledgerAt(chain.newest), value, 2_500n);
    return true;
  },

  // The model starts no copy and no successor.
  ChooseBackupToCopy: nothingIsBroken,
  SetHashToCopy: nothingIsBroken,
  RestoreEndedChain: nothingIsBroken,
  CopyAgain: nothingIsBroken,

  // A volume that the model loses never comes back.
  RestoreVolumes: () => false,
  // If the PVC exists, this copy has failed before.
  SnapshotMember: ({ world }, { member, object: claimName = "" }) =>
    world.kubelet.volumeOf(claimName) === undefined && {
      action: "Snapshot",
      member,
      backup: { claimName },
    },
  RestoreMember: (_, target) => restoreOf(target),
  ReplaceClaim: (_, target) => ({ ...restoreOf(target), newClaim: true }),
  DeleteClaim: (run, { object }) => remove(run, "PersistentVolumeClaim", object),
  MoveMember: (_, { member }) => ({ action: "Move", member }),

  RestoreBackup: (run) => newestOwnBackup(run) !== undefined && restoreOf({ value: "Bucket" }),
  RestoreUntilHeight: (_, { member, value }) => ({
    ...restoreOf({ member, value: "Bucket" }),
    untilHeight: Number(value),
  }),
  ContinueFromBackup: (run, { value: expectedGenesisHash }) =>
    commit(run, {
      expectedGenesisHash,
      restore: { requestedAt: rfc3339(Date.now()), statement: STATEMENT },
    }),
  RecoverQuorum: () => ({ action: "RecoverQuorum" }),
  StartSuccessor({ judge }, { value }) {
    judge.checkMayEnd();
    const successor = { name: "next", chainId: "next", acceptLostBlocks: value !== undefined };
    return { action: "RecoverQuorum", successor };
  },
  BeginAgain: giveUpBalances,
  DeleteChain: giveUpBalances,
  AskPartners: recoverWithPartners,

  ApproveTask: (run, { object = "" }) => approve(run, object),
  AwaitTask: () => true,
  RestartTaskPod: (run, { object }) => remove(run, "Pod", object),
  DeleteTask: (run, { object }) => remove(run, "TimeCoinTask", object),

  RequestRestore: (run) =>
    newestOwnBackup(run) !== undefined &&
    commit(run, { restore: { requestedAt: rfc3339(Date.now()) } }),
  RenewRestore: (run) => changeRestore(run, { requestedAt: rfc3339(Date.now()) }),
  AddStatement(run) {
    run.world.nodes.forgive(run.judge.top.height);
    return changeRestore(run, { statement: STATEMENT });
  },
  ChooseBackup: (run) => changeRestore(run, { backupId: newestOwnBackup(run)?.id }),
  UseNewestBackup: (run) =>
    changeRestore(run, { backupId: undefined, lastHash: undefined, untilHeight: undefined }),
  SetUntilHeight: (run, { value }) => changeRestore(run, { untilHeight: Number(value) }),
  GiveUpBlocks: (run, { value }) => changeRestore(run, { giveUpBlocksUntil: value }),
  KeepValidators: (run, { value }) =>
    commit(run, { validators: { ...run.world.spec.validators, replicas: Number(value) } }),
  KeepImage: (run, { value = "" }) => commit(run, { image: imageWith(tagIn(value)) }),
  ReplaceImage: (run, { value }) => changeRestore(run, { replacesImage: value }),
  SetLastHash: (run) => changeRestore(run, { lastHash: newestOwnBackup(run)?.blockHash }),
  RestoreFromPartners: (run) =>
    run.features.others !== "none" && commit(run, { restore: undefined }),
  SetTrustedBlock(run) {
    const { consortium = { party: "north" } } = run.world.spec;
    const head = run.world.nodes.external[0]?.head;
    if (head === undefined) return false;
    const trustedBlock = `${head.height}:${head.hash}`;
    return commit(run, { consortium: { ...consortium, trustedBlock } });
  },
};
