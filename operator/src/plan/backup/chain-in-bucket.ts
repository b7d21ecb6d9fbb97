/** Combines the backups (schedule.ts) and the shipping (shipping.ts), which share a status and a condition. */

import type { BackupSpec, BackupStatus, ContinuousSpec } from "../../api/backup-spec.ts";
import { withBackupDefaults } from "../../api/backup-spec.ts";
import type { ConditionState } from "../../api/condition.ts";
import type { Facts } from "../facts.ts";
import type { BackupTasks, ShippingJob } from "./actions.ts";
import type { ShippingCheck, ShippingObservation } from "./facts.ts";
import { withRestorableTimes } from "./restorable-times.ts";
import type { BackupDecision } from "./schedule.ts";
import { failedBackups, planBackups } from "./schedule.ts";
import {
  isShippingOff,
  memberWithoutPod,
  shippingRecord,
  shippingSourcesOf,
  whyNotShipYet,
  whySilent,
  withShipping,
} from "./shipping.ts";

/** A StatefulSet creates a pod at once, unless the pod is refused. */
const REFUSED_POD_MS = 30_000;

interface ShippingPlan {
  readonly check: ShippingCheck;
  readonly job?: ShippingJob | undefined;
  /** A member needs the pod's share of a quota. */
  readonly mustYield: boolean;
}

export interface BackupsPlan {
  readonly status: BackupStatus;
  readonly condition: ConditionState;
  readonly tasks: BackupTasks;
  /** Undefined if nothing is to be shipped. */
  readonly shipping?: ShippingPlan;
}

/** Undefined without spec.backup. */
export function planChainInBucket(facts: Facts): BackupsPlan | undefined {
  const { network, bucket } = facts;
  if (network.spec.backup === undefined || bucket === undefined) return undefined;
  const spec = withBackupDefaults(network.spec.backup);
  const ofTasks = planBackups(facts, spec, bucket.runs);
  const { continuous } = spec;
  if (continuous === undefined || bucket.shipping === undefined || isShippingOff(facts)) {
    const { continuous: _off, ...status } = ofTasks.status;
    return {
      status: withRestorableTimes(status),
      condition: ofTasks.condition,
      tasks: listTaskChanges(facts, ofTasks),
    };
  }
  const shipping = planShipping(facts, { ...spec, continuous }, ofTasks.status, bucket.shipping);
  const { record, fault, probe } = shipping.check;
  const ofBoth = planBackups(facts, spec, bucket.runs, probe.fullBackup);
  return {
    status: withRestorableTimes({ ...ofBoth.status, ...record }),
    condition: fault ? failedBackups(fault) : withShipping(ofBoth.condition, continuous, record),
    tasks: listTaskChanges(facts, ofBoth),
    shipping,
  };
}

function listTaskChanges(
  { network }: Facts,
  { create, remove, status }: BackupDecision,
): BackupTasks {
  const isNew = status.last?.id !== network.status.backup?.last?.id;
  return { create, remove, verified: isNew ? status.last : undefined };
}

/** Writing the objects reads a Secret, so it is proposed only after a new probe, or when a wait has ended. */
function planShipping(
  facts: Facts,
  spec: BackupSpec & { readonly continuous: ContinuousSpec },
  ofTasks: BackupStatus,
  { deployment, pod, probe, last }: ShippingObservation,
): ShippingPlan {
  const { nowMs } = facts;
  const wait = deployment?.hasDestination ? undefined : whyNotShipYet(facts, spec, ofTasks);
  if (last?.probe === probe && last.wait === wait) return { check: last, mustYield: false };
  const podless = memberWithoutPod(facts)?.member.name;
  const podlessSinceMs = podless === undefined ? undefined : (last?.podlessSinceMs ?? nowMs);
  const mustYield = nowMs - (podlessSinceMs ?? nowMs) >= REFUSED_POD_MS;
  const hold = mustYield
    ? `${podless} gets no pod, so shipping leaves it its share of a quota`
    : wait;
  const silence = hold ?? whySilent(pod, deployment?.podRefusal ?? "");
  const record = shippingRecord(facts, last?.record ?? ofTasks, { ...probe, silence });
  const check = { probe, wait, podlessSinceMs, record };
  const current = deployment?.sources ?? [];
  const sources = shippingSourcesOf(facts, current);
  if (hold !== undefined || sources.length === 0) return { check, mustYield };
  const checksTokens = probe.response === undefined || sources !== current;
  const job = { bucket: spec.bucket, continuous: spec.continuous, sources, checksTokens };
  return { check, job, mustYield };
}
