/** Writes to the pods of pruning members how far an archive has come. Their nodes prune nothing above that. */

import { ARCHIVED_HEIGHT_ANNOTATION } from "../../../desired/labels.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { pruneLimitsOf } from "../../../plan/storage/copies.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

export async function keepArchivedHeights(
  { http }: ReconcileOptions,
  { facts }: NetworkView,
): Promise<void> {
  const { namespace } = facts.network;
  for (const { pod, height } of pruneLimitsOf(facts)) {
    const metadata = { uid: pod.uid, annotations: { [ARCHIVED_HEIGHT_ANNOTATION]: `${height}` } };
    await http.mergePatch({ kind: KINDS.Pod, namespace, name: pod.name }, { metadata });
  }
}
