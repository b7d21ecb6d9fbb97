/**
 * The report of a run as a ConfigMap. It is stored before the verdict is written, so a user who sees the verdict finds
 * the report.
 */
import { gzipSync } from "node:zlib";
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import type { TimeCoinChaos } from "../../api/chaos.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { ownedBy, runnerName } from "./manifests.ts";

/** A ConfigMap holds 1 MiB. */
const MAX_REPORT_BYTES = 900 * 1024;

/** Adds the files in order. One that does not fit is replaced by a note. */
function contentOf(files: RunResult["files"]) {
  const data: Record<string, string> = {};
  const binaryData: Record<string, string> = {};
  let freeBytes = MAX_REPORT_BYTES;
  for (const [name, text] of Object.entries(files)) {
    const isPacked = name.endsWith(".json") || name.endsWith(".html");
    const stored = isPacked ? gzipSync(text).toString("base64") : text;
    const sizeBytes = Buffer.byteLength(stored);
    if (sizeBytes > freeBytes) {
      data[`${name}.omitted`] =
        `${sizeBytes} bytes do not fit into a ConfigMap. Shorten the run.\n`;
      continue;
    }
    freeBytes -= sizeBytes;
    if (isPacked) binaryData[`${name}.gz`] = stored;
    else data[name] = stored;
  }
  return { data, binaryData };
}

/** Returns the name of the ConfigMap: NAME-report, unless that one has another owner. */
export async function storeReport(
  http: KubeHttp,
  chaos: TimeCoinChaos,
  { files }: RunResult,
): Promise<string> {
  const usual = `${chaos.name}-report`;
  const found = await readIfThere(http, {
    kind: KINDS.ConfigMap,
    namespace: chaos.namespace,
    name: usual,
  });
  const isFree = found === undefined || found.metadata.ownerReferences?.[0]?.uid === chaos.uid;
  const name = isFree ? usual : `${runnerName(chaos)}-report`;
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: ownedBy(chaos, name) };
  await http.apply(
    KINDS.ConfigMap,
    { ...object, ...contentOf(files) },
    { fieldManager: "timecoin-operator" },
  );
  return name;
}
