/** The planned changes of operator.recovery. Whether a change is done is read from the model, and never from a status. */

import { KINDS } from "../../src/kube/kinds.ts";
import { nodeContainerIn, textIn } from "../../src/observe/object-facts.ts";
import { type Features, imageWith, TAGS } from "./recovery-features.ts";
import type { RecoveryRun } from "./recovery-run.ts";
import type { RestoreWorld } from "./restore-world.ts";

/** Begins the change, and returns the test of its result. */
type Change = (run: RecoveryRun) => () => boolean;

/** The tags of the images that the members' nodes run. */
export const runningTags = ({ bench, nodes }: RestoreWorld): readonly string[] =>
  bench.fake.table
    .all(KINDS.Pod)
    .filter(({ metadata }) => nodes.own.has(metadata.uid ?? ""))
    .map(({ spec }) => textIn(nodeContainerIn(spec), "image").replace(/^.*:/, ""));

function scale({ world, judge }: RecoveryRun, by: number): () => boolean {
  const { validators = { replicas: 0 } } = world.spec;
  const voters = judge.chain.newest.voters.size + by;
  if (by < 0) judge.allowExit();
  world.commit({ validators: { ...validators, replicas: validators.replicas + by } });
  return () => judge.chain.newest.voters.size === voters;
}

export const CHANGES: Readonly<Record<Exclude<Features["change"], "none">, Change>> = {
  scaleUp: (run) => scale(run, 1),
  scaleDown: (run) => scale(run, -1),
  rotate(run) {
    const { chain } = run.judge;
    const before = new Map([...chain.newest.voters].map(([key, nodeId]) => [nodeId, key]));
    run.createTask({ action: "RotateKey", member: "val-0" });
    return () => [...chain.newest.voters].some(([key, id]) => (before.get(id) ?? key) !== key);
  },
  upgrade({ world }) {
    world.commit({ image: imageWith(TAGS.newer) });
    return () => new Set(runningTags(world)).size === 1 && runningTags(world)[0] === TAGS.newer;
  },
};
