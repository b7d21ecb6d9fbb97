// Networks for the chaos benchmarks on a real cluster, and experiments on them as TimeCoinChaos objects.

import { gunzipSync } from "node:zlib";
import type { ExperimentInput } from "@timecoin/chaos/plan/experiment";
import type { Report } from "@timecoin/chaos/verdict/report";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { PREPARED_CLASS, PreparedVolumes } from "../../harness/network/prepared-volumes.ts";
import { smallNetwork } from "../../harness/network/small-network.ts";
import type { Say } from "../benchmark.ts";
import { capacityOf, requireCapacity } from "../stress/preflight.ts";

const NAME = "chaos-bench";
const START_MS = 1_200_000;
/** Longer than any experiment here waits for its permit and runs. */
const VERDICT_MS = 5_400_000;
/** Up to 16 validators make a block each second, also under load. More make one every two seconds, as in e2e/networks/stress-50.yaml. */
const FEW = 16;

/** A run that gave no report has no steps. */
export type Result = Pick<Report, "outcome" | "reasons" | "steps"> & Partial<Report>;
export type Run = (name: string, spec: ExperimentInput) => Promise<Result>;
/** Makes a network, lets `use` run experiments on it, and removes it. Networks that run side by side need names. */
export type WithNetwork = <T>(
  validators: number,
  use: (run: Run) => Promise<T>,
  name?: string,
) => Promise<T>;

export const chaosNetworks =
  (kube: KubeAccess, product: InstalledProduct, say: Say): WithNetwork =>
  async (validators, use, network = NAME) => {
    requireCapacity(await capacityOf(kube), { validators, fullNodes: 0 });
    const isPrepared = kube.cluster.isKind && validators > FEW;
    const volumes = isPrepared ? await PreparedVolumes.make(kube, validators) : undefined;
    try {
      say(`starting ${validators} validators`);
      await kube.apply(networkOf(network, product, validators, isPrepared));
      await until(kube, `tcn/${network}`, "Ready", START_MS);
      return await use(async (name, spec) => {
        const result = await runExperiment(kube, name, { ...spec, networkRef: { name: network } });
        say(`${name}: ${[result.outcome, ...result.reasons, ...readingsOf(result)].join("; ")}`);
        return result;
      });
    } finally {
      const remove = ["delete", "tcn", network, "--ignore-not-found", "--cascade=foreground"];
      await kube.run(remove, { timeoutMs: START_MS });
      await volumes?.remove();
    }
  };

/** What the first step's proofs measured. The reports themselves are removed with the namespace. */
const readingsOf = ({ steps }: Result): readonly string[] =>
  (steps[0]?.injections ?? []).map(
    ({ metric, before, during }) => `${metric}: (${before}) before, (${during}) during`,
  );

function networkOf(
  name: string,
  product: InstalledProduct,
  validators: number,
  isPrepared: boolean,
): object {
  const pace =
    validators > FEW
      ? { blockInterval: "2s", emptyBlockInterval: "2s" }
      : { emptyBlockInterval: "1s", ...(validators === FEW ? { blockInterval: "1s" } : {}) };
  return smallNetwork(name, product, {
    chain: { id: name, profile: "Devnet", genesis: { create: { ...pace, faultInjection: true } } },
    validators: { replicas: validators, keys: { deletionPolicy: "Delete" } },
    chaos: { policy: "AllowQuorumLoss" },
    logLevel: "warn",
    template: {
      resources: { requests: { cpu: "5m", memory: "96Mi" }, limits: { memory: "384Mi" } },
      storage: {
        size: "1Gi",
        deletionPolicy: "Delete",
        ...(isPrepared ? { className: PREPARED_CLASS } : {}),
      },
    },
  });
}

export const until = (kube: KubeAccess, object: string, condition: string, timeoutMs: number) =>
  kube.run(["wait", object, `--for=condition=${condition}`, `--timeout=${timeoutMs}ms`], {
    timeoutMs,
  });

interface Status {
  readonly reportRef?: { readonly configMap: string };
  readonly conditions?: readonly { readonly type: string; readonly message: string }[];
}

export async function runExperiment(
  kube: KubeAccess,
  name: string,
  spec: object,
  timeoutMs = VERDICT_MS,
): Promise<Result> {
  await kube.apply({
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinChaos",
    metadata: { name },
    spec,
  });
  await until(kube, `tcx/${name}`, "Complete", timeoutMs);
  const { reportRef, conditions = [] }: Status = (await kube.find("tcx", name))?.status ?? {};
  const stored = reportRef && (await kube.find("configmap", reportRef.configMap))?.["binaryData"];
  const packed = (stored as Record<string, string> | undefined)?.["report.json.gz"];
  if (packed !== undefined)
    return JSON.parse(String(gunzipSync(Buffer.from(packed, "base64")))) as Report;
  const why = conditions.find(({ type }) => type === "Passed")?.message;
  return { outcome: "Inconclusive", reasons: [`there is no report: ${why}`], steps: [] };
}
