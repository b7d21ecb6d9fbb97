/** The states of spec.restore, and the next steps for each of its faults. */
import { MAX_BACKUP_MESSAGE, type RestoreStatus } from "../../api/backup-spec.ts";
import {
  type Advice,
  advice,
  type NextAction,
  type NextStep,
  nextStep,
} from "../../api/next-steps.ts";
import type { Facts } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { intactHeightIn } from "./facts.ts";

/** `status.restore`, and what the network's conditions need to know besides. */
export interface RestoreReport extends RestoreStatus {
  readonly nextSteps?: readonly NextStep[];
  /** The restore can do nothing now, and the network's own state has the cause. */
  readonly awaitsNetwork?: true;
}

/** The stored status with another state. */
export const restoreReport = (
  { network }: Facts,
  state: RestoreStatus["state"],
  { message, ...details }: Pick<RestoreReport, "message" | "nextSteps" | "awaitsNetwork">,
): RestoreReport => ({
  ...network.status.restore,
  ...details,
  state,
  message: message.slice(0, MAX_BACKUP_MESSAGE),
});

/** The last report, for a reconcile that learns nothing new. */
export function storedReport({ network: { status } }: Facts): RestoreReport | undefined {
  const nextSteps = (status.nextSteps ?? []) as readonly NextStep[];
  return status.restore && { ...status.restore, nextSteps, awaitsNetwork: true };
}

/** Advice whose steps have no target. */
export const adviceOf = (
  { network }: Facts,
  cause: string,
  ...actions: readonly NextAction[]
): Advice => advice(cause, ...actions.map((action) => nextStep(network, action)));

/** A request that has stayed in Git since an earlier loss may still name the bucket of that time. */
export function renewal(facts: Facts, cause: string): Advice {
  const caution =
    facts.network.spec.restore?.bucket === undefined
      ? ""
      : ". First check spec.restore.bucket: the blocks of newer backups in another bucket would be lost";
  return adviceOf(facts, `${cause}${caution}`, "RenewRestore");
}

/** What is left if the bucket has no usable backup. */
export const withoutBackup = ({ network }: Facts): readonly NextAction[] =>
  isShared(network) ? ["RestoreFromPartners"] : [];

/** By the node's error code, the steps for a backup that no retry will restore. */
const BACKUP_FAULTS: Readonly<Record<string, readonly NextAction[]>> = {
  BACKUP_DAMAGED: ["ChooseBackup"],
  BACKUP_INCOMPLETE: ["ChooseBackup"],
  BACKUP_UNREADABLE: ["RepairBucket", "ChooseBackup"],
  BACKUP_FOREIGN: ["ChooseBackup"],
  BACKUP_NOT_FOUND: ["ChooseBackup"],
  BACKUP_UNPROVEN: ["SetLastHash", "ChooseBackup"],
  FORMAT_VERSION: ["ChangeImage", "ChooseBackup"],
  RULES_UNSUPPORTED: ["ChangeImage"],
};

/** The steps for a damaged backup. In a shared bucket, only backupId makes sure that the height is of the network's own. */
function stepsFor(
  facts: Facts,
  cause: string,
  actions: readonly NextAction[],
  task?: string,
): readonly NextStep[] {
  const { network } = facts;
  const value = intactHeightIn(cause);
  const mayBeOfPartner = isShared(network) && network.spec.restore?.backupId === undefined;
  const steps = actions.map((action) => nextStep(network, action));
  if (value === undefined) return steps;
  const until = nextStep(network, "SetUntilHeight", { value });
  const repair = nextStep(network, "PutObjectBack", task === undefined ? {} : { object: task });
  return [repair, ...(mayBeOfPartner ? steps : []), until];
}

/** For a pod that reads the genesis or writes a mark. `code` is "" if the command has reported none. */
export function podFault(facts: Facts, code: string, failure: string): Advice {
  const cause = `${failure}. It is tried again`;
  const { backupId, untilHeight } = facts.network.spec.restore ?? {};
  if (code === "BACKUP_NOT_FOUND" && untilHeight !== undefined)
    return adviceOf(facts, cause, "ChooseBackup", "UseNewestBackup");
  if (code === "BACKUP_NOT_FOUND" && backupId === undefined)
    return adviceOf(facts, cause, "RepairBucket", ...withoutBackup(facts));
  if (code.startsWith("BUCKET_")) return adviceOf(facts, cause, "RepairBucket");
  const actions = BACKUP_FAULTS[code] ?? ["Investigate", "ChangeImage"];
  return advice(cause, ...stepsFor(facts, cause, actions));
}

/** For a task that has failed or was refused. The restore creates a deleted task again. */
export function taskFault(
  facts: Facts,
  task: string,
  state: { readonly reason: string; readonly message: string },
): Advice {
  const cause = `task ${task}: ${state.message}`;
  const [, actions = []] =
    Object.entries(BACKUP_FAULTS).find(([code]) => cause.includes(`${code}:`)) ?? [];
  // Only another choice of the backup replaces a task, and only if that task has ended.
  const hasChoice = state.reason === "Refused" && !actions.includes("ChangeImage");
  const steps = hasChoice ? stepsFor(facts, cause, actions, task) : [];
  return advice(cause, ...steps, nextStep(facts.network, "DeleteTask", { object: task }));
}
