// Profiles of a daemon's main thread for a chosen time. Start the daemon with INSPECT_FLAGS.

import { Inspector } from "../../tools/processes/inspected-heap.ts";
import type { LocalNode } from "../../tools/processes/local-network.ts";
import { type CallTree, type CpuProfile, treeOf } from "./sites.ts";

export interface Profile {
  /** As Chrome's developer tools read it. */
  readonly text: string;
  readonly tree: CallTree;
}

/** Begins a profile, and returns the function that ends it. */
export type Profiler = (node: LocalNode) => Promise<() => Promise<Profile>>;

export const profileCpu: Profiler = async (node) => {
  const inspector = await Inspector.of(node);
  await inspector.call("Profiler.enable");
  await inspector.call("Profiler.start");
  return async () => {
    using open = inspector;
    const { profile } = await open.call<{ profile: CpuProfile }>("Profiler.stop");
    return { text: JSON.stringify(profile), tree: treeOf(profile) };
  };
};

/** Collected objects count too. The contents of buffers do not, because they are outside V8's heap. */
export const profileAllocations: Profiler = async (node) => {
  const inspector = await Inspector.of(node);
  await inspector.call("HeapProfiler.startSampling", {
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  });
  return async () => {
    using open = inspector;
    const { profile } = await open.call<{ profile: { head: CallTree } }>(
      "HeapProfiler.stopSampling",
    );
    return { text: JSON.stringify(profile), tree: profile.head };
  };
};
