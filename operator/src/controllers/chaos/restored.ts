/** An experiment that was restored from a backup: it gets its earlier verdict and its report back, and never runs. */

import { ChaosStatusSchema, type TimeCoinChaos } from "../../api/chaos.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { EXPERIMENT_LABEL } from "../../desired/labels.ts";
import { isNotFound } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject, ResourceKind } from "../../kube/types.ts";
import { endRestored, RESTORED_WITHOUT_RESULT, recordedStatus } from "../shared/run-record.ts";
import { ownedBy } from "./manifests.ts";
import type { ChaosOptions } from "./run.ts";
import { inconclusive, statusOf } from "./states.ts";

export async function endRestoredExperiment(
  options: ChaosOptions,
  chaos: TimeCoinChaos,
  object: KubeObject,
): Promise<void> {
  const { http, clock } = options;
  const earlier = ChaosStatusSchema.safeParse(recordedStatus(object)).data;
  const status =
    earlier?.verdict === undefined
      ? statusOf(chaos, inconclusive("Restored", RESTORED_WITHOUT_RESULT), rfc3339(clock.epochMs()))
      : earlier;
  if (status.reportRef !== undefined) await adoptReport(http, chaos, status.reportRef.configMap);
  await endRestored(options, KINDS.TimeCoinChaos, object, status);
}

async function adoptReport(http: KubeHttp, chaos: TimeCoinChaos, name: string): Promise<void> {
  const { namespace } = chaos;
  const report = await readIfThere(http, { kind: KINDS.ConfigMap, namespace, name });
  if (report?.metadata.labels?.[EXPERIMENT_LABEL] !== chaos.name) return;
  if (report.metadata.ownerReferences === undefined)
    await adopt(http, chaos, KINDS.ConfigMap, report);
}

/** Makes `owner` the owner of the version of `child` that was read. */
export async function adopt(
  http: KubeHttp,
  owner: TimeCoinChaos,
  kind: ResourceKind,
  child: KubeObject,
): Promise<void> {
  const { name = "", resourceVersion } = child.metadata;
  const { namespace, ownerReferences } = ownedBy(owner, name);
  const metadata = { resourceVersion, ownerReferences };
  await http.mergePatch({ kind, namespace, name }, { metadata }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}
