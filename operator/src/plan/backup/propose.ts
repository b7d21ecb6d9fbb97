/** The features that use the bucket. A failure of a backup shows only in the condition BackedUp, and delays nothing. */

import type { Proposal } from "../decision.ts";
import { withStatusFields } from "../facts.ts";
import { BUSY_MS } from "../pace.ts";
import type { Situation } from "../situation.ts";
import {
  keysDestinationOf,
  nextKeysStep,
  storeFailed,
  withFormerRecipients,
} from "./stored-keys.ts";

export const proposeChainSearch = (): Proposal => ({ actions: { searchBucket: true } });

export function proposeRestore({ facts, restore }: Situation): Proposal {
  // Some steps change only the status, so no event triggers the next step, or the start of the shipping.
  const isBusy =
    restore.work?.step?.act !== undefined && facts.network.status.restore?.state === "Restoring";
  return {
    actions: { restore: restore.work },
    state: { restoreStatus: restore.status },
    requeueAfterMs: isBusy ? BUSY_MS : undefined,
  };
}

export function proposeBackups({ facts, backups, loading }: Situation): Proposal {
  const { shipping, tasks } = backups ?? {};
  const isOff = shipping === undefined || shipping.mustYield;
  const action = facts.bucket?.shipping?.deployment ? "updateShipping" : "startShipping";
  return {
    actions: {
      keepBucketPolicy: true,
      backupTasks: tasks,
      [action]: shipping?.job,
      removeShipping: isOff && facts.bucket?.hasShippingObjects === true,
      loadBlocks: loading.step,
    },
    state: {
      backup: backups && { ...backups.status, ...(loading.status && { loading: loading.status }) },
      shippingCheck: shipping?.check,
    },
    findings: { backedUp: backups?.condition },
  };
}

/** A failure shows in the condition KeysSaved, and delays nothing but a new validator key. */
export function proposeStoredKeys({ facts: observed, backups }: Situation): Proposal {
  // With the backup that this reconcile reports, no status has a new backup beside keys that count as stored.
  const facts = withStatusFields(observed, { backup: backups?.status });
  const { network, bucket } = facts;
  const isWanted = keysDestinationOf(network) !== undefined;
  const stored = isWanted ? network.status.storedKeys : undefined;
  if (bucket?.keys === undefined) return { state: { storedKeys: stored } };
  const { pod, digest, fault, reencrypted } = bucket.keys;
  if (!isWanted)
    return { actions: { storeKeys: pod?.deleting === false ? "RemovePod" : undefined } };
  const step = digest === undefined ? undefined : nextKeysStep(facts, digest, pod);
  const status = fault === undefined ? (step?.status ?? stored) : storeFailed(facts, fault);
  const seen = { upload: pod?.upload, reencrypted };
  return {
    actions: { storeKeys: step?.act },
    state: { storedKeys: status && withFormerRecipients(facts, status, seen) },
  };
}
