/**
 * Whether a drawn feature has had its effect in a history. A feature may have none: a fault can delete a task
 * before it starts, or hit a member that is gone. Only features with an effect count towards the covered pairs.
 */

import type { Features } from "./recovery-features.ts";
import type { RecoveryRun } from "./recovery-run.ts";

type Effect = (run: RecoveryRun) => boolean;

const bucketOf = ({ world }: RecoveryRun) => world.kubelet.commands.bucket;
const ownNodes = ({ world }: RecoveryRun) => [...world.nodes.own.values()];

/** For a feature that the start of a history establishes, or whose fault cannot miss. */
const always: Effect = () => true;

const EFFECTS: Readonly<Record<keyof Features, Effect>> = {
  signers: (run) => run.features.signers === "none" || ownNodes(run).some(({ guard }) => guard),
  retention: (run) =>
    !run.features.retention || ownNodes(run).some(({ copy }) => copy.baseHeight > 1),
  archive: always,
  bucket: (run) =>
    run.features.bucket === "none" ||
    new Set(bucketOf(run).stored.map(({ backup }) => backup.series === "partner")).size ===
      (run.features.bucket === "shared" ? 2 : 1),
  restore: (run) => !run.features.restore || run.status.restore?.hasData === true,
  move: ({ features, world }) =>
    !features.move || [...world.kubelet.volumes.values()].some(({ movedTo }) => movedTo),
  others: always,
  age: always,
  keys: ({ features, judge }) =>
    ["saved", "unsaved"].includes(features.keys) || judge.hasVoterWithoutKey,
  rules: always,
  shipping: (run) =>
    run.features.shipping === "none" ||
    bucketOf(run).shipped.timelines.some(({ objects }) =>
      objects.some(({ isDamaged }) => isDamaged || run.features.shipping === "intact"),
    ),
  storedKeys: (run) => !run.features.storedKeys || bucketOf(run).keys.files.length > 0,
  change: (run) => run.features.change === "none" || run.isChangeDone(),
  timing: (run) => run.features.timing === "calm" || run.isChangeDone(),
  expiry: always,
  manifest: (run) =>
    run.features.manifest === "current" || run.status.restore?.backup !== undefined,
};

/** Removes the features that have an effect now. */
export function noteEffects(run: RecoveryRun, awaited: Set<keyof Features>): void {
  for (const name of awaited) if (EFFECTS[name](run)) awaited.delete(name);
}
