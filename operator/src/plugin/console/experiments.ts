/** A network's experiments for the console. A finished one has its timeline in its report, and a running one at its runner. */
import { gunzipSync } from "node:zlib";
import { MAX_ANSWER_BYTES, RUNNER_PORT, TIMELINE_PATH } from "@timecoin/chaos/plan/runner-protocol";
import { MEANINGS } from "@timecoin/chaos/verdict/page/tables";
import type { Timeline } from "@timecoin/chaos/verdict/report";
import type { Experiment, Tone } from "@timecoin/console/api";
import { DialAgent } from "@timecoin/console/server/dial-agent";
import { CodedError } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/client/http";
import { parseChaos, type TimeCoinChaos } from "../../api/chaos.ts";
import { RUNNER_LABEL } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { podFactsOf } from "../../observe/object-facts.ts";
import { openForward } from "../port-forward.ts";
import { conditionIn } from "../view.ts";
import type { ClusterReads } from "./cluster-reads.ts";

const TONES = { Passed: "good", Failed: "bad", Inconclusive: "open" } as const satisfies Record<
  string,
  Tone
>;
const MAX_REPORT_BYTES = 64 * 1024 * 1024;
const RUNNER_READ = { timeoutMs: 5_000, maxAnswerBytes: MAX_ANSWER_BYTES };

/** Those that name the network, or that the operator has given to it. The newest first. */
export const chaosOf = (
  objects: readonly KubeObject[],
  network: string,
): readonly TimeCoinChaos[] =>
  objects
    .flatMap((object) => parseChaos(object) ?? [])
    .filter(({ spec, status }) => (status.network ?? spec?.networkRef?.name ?? network) === network)
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);

export function experimentOf({ name, spec, status }: TimeCoinChaos): Experiment {
  const { verdict, checks = [] } = status;
  const complete = conditionIn(status, "Complete");
  const isRunning = verdict === undefined && complete?.reason === "Running";
  return {
    name,
    state: verdict ?? complete?.reason ?? "New",
    tone: verdict === undefined ? "busy" : TONES[verdict],
    message: (verdict === undefined ? complete : conditionIn(status, "Passed"))?.message ?? "",
    isRunning,
    hasTimeline: isRunning || status.reportRef !== undefined,
    seed: spec?.seed,
    startedAt: status.startTime,
    endedAt: status.completionTime,
    steps: spec?.steps.map((step) => step.name) ?? [],
    stepIndex: status.step?.index,
    checks: checks.map((check) => ({
      ...check,
      meaning: MEANINGS[check.name.split(" ")[0] ?? ""],
    })),
  };
}

const missing = (reason: string): CodedError => new CodedError("CONSOLE_NOT_FOUND", reason);

async function reported(
  reads: ClusterReads,
  { name, namespace, uid }: TimeCoinChaos,
  configMap: string,
): Promise<string> {
  const report = await reads.get("ConfigMap", namespace, configMap);
  const packed = (report["binaryData"] as Record<string, string> | undefined)?.["report.json.gz"];
  if (report.metadata.ownerReferences?.[0]?.uid !== uid || packed === undefined)
    throw missing(`${name} has no stored report.json`);
  return gunzipSync(Buffer.from(packed, "base64"), {
    maxOutputLength: MAX_REPORT_BYTES,
  }).toString();
}

async function soFar(
  reads: ClusterReads,
  proxy: string,
  { name, namespace, uid }: TimeCoinChaos,
): Promise<string> {
  const pods = await reads.list("Pod", namespace, `${RUNNER_LABEL}=${uid}`);
  const pod = pods.map(podFactsOf).find(({ running }) => running)?.name;
  if (pod === undefined) throw missing(`${name} has no running runner`);
  const agent = new DialAgent(() => openForward(proxy, { namespace, pod, port: RUNNER_PORT }));
  const { status, text } = await agent
    .send(TIMELINE_PATH, RUNNER_READ)
    .finally(() => agent.destroy());
  if (status !== 200) throw missing(`the runner of ${name} has no timeline yet`);
  return text;
}

/** Its shape is not checked: drawing a wrong one fails, and the drawing escapes every text. */
export async function timelineOfChaos(
  reads: ClusterReads,
  proxy: string,
  chaos: TimeCoinChaos,
): Promise<Timeline> {
  const configMap = chaos.status.reportRef?.configMap;
  const text = await (configMap === undefined
    ? soFar(reads, proxy, chaos)
    : reported(reads, chaos, configMap));
  return parseJson(text) as Timeline;
}
