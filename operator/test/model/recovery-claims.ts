/** Compares what the status reports as saved with what a restore would get from the model's bucket. */

import { KINDS } from "../../src/kube/kinds.ts";
import { validatorKeysIn } from "./recovery-judge.ts";
import type { RecoveryRun } from "./recovery-run.ts";
import { descendsFrom } from "./restore-chain.ts";

/** Why `KeysSaved` is wrong; undefined if the bucket has each voting key that the cluster has. */
function falseClaimOfKeys(run: RecoveryRun): string | undefined {
  if (run.condition("KeysSaved")?.reason !== "Stored") return undefined;
  const stored = new Set([...run.saved.values()].flatMap(validatorKeysIn));
  const { voters } = run.judge.chain.newest;
  const missing = run.world.bench.fake.table
    .all(KINDS.Secret)
    .find((secret) => validatorKeysIn(secret).some((key) => voters.has(key) && !stored.has(key)));
  if (missing === undefined || run.keys.isDestroyed(missing)) return undefined;
  return `KeysSaved is True, and the bucket lacks ${missing.metadata.name}`;
}

/** Why `BackedUp` is wrong; undefined if a restore reaches each block that the status names. */
function falseClaimOfBlocks(run: RecoveryRun): string | undefined {
  if (run.condition("BackedUp")?.status !== "True") return undefined;
  const { commands } = run.world.kubelet;
  const { stored, shipped } = commands.bucket;
  const { last, lastComplete, shipped: lastShipped } = run.status.backup ?? {};
  const gone = [last, lastComplete].find(
    (each) => each !== undefined && stored.every(({ backup }) => backup.id !== each.id),
  );
  if (gone !== undefined) return `BackedUp is True, and the bucket lacks backup ${gone.id}`;
  const named = run.judge.chain.byHash.get((lastShipped ?? last)?.hash ?? "");
  const reaches = ({ backup }: (typeof stored)[number]) =>
    backup.series !== "partner" &&
    (named === undefined || descendsFrom(commands.copyIn(shipped.intactEndOf(backup)).head, named));
  return stored.some(reaches)
    ? undefined
    : `BackedUp is True, and no restore reaches block ${named?.height}`;
}

export function checkClaims(run: RecoveryRun): void {
  const claim = falseClaimOfKeys(run) ?? falseClaimOfBlocks(run);
  if (claim !== undefined) throw new Error(`safety: ${claim}`);
}
