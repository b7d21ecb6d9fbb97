// operator.specs: forty specs that cannot work. The API server must reject each, or the condition Accepted must name
// what is wrong. No object may be created for it, and correcting it in place must yield a working network.

import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { IMPOSSIBLE_SPECS, type ImpossibleSpec, NAMESPACE_RULES } from "./impossible-specs.ts";
import { onOwnCluster } from "./workers.ts";

const REPORTED_MS = 10_000;
const QUORATE_MS = 60_000;
const GIVE_UP_MS = 180_000;
const MADE = "secrets,configmaps,persistentvolumeclaims,statefulsets,services,timecoinnodes,pods";

interface Outcome {
  readonly what: string;
  readonly reportedAfterMs: number;
  /** Undefined if the API server took no such object. */
  readonly quorateAfterMs: number | undefined;
  /** What went wrong; empty if nothing did. */
  readonly fault: string;
}

interface Context {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
}

async function trySpec(
  { kube, product }: Context,
  spec: ImpossibleSpec,
  i: number,
): Promise<Outcome> {
  const { what, changes, reported } = spec;
  const name = `spec-${i}`;
  const network = new NetworkHandle(kube, name);
  const startedMs = performance.now();
  const input = JSON.stringify(smallNetwork(name, product, changes));
  const apply = ["apply", "--server-side", "--validate=strict", "-f", "-"];
  const { exitCode, stderr } = await kube.run(apply, { input, allowFailure: true });
  if (exitCode !== 0) {
    const fault = stderr.includes(reported) ? "" : `said: ${stderr}`;
    return {
      what,
      reportedAfterMs: performance.now() - startedMs,
      quorateAfterMs: undefined,
      fault,
    };
  }
  const accepted = await network
    .waitForCondition("Accepted", "False", GIVE_UP_MS)
    .catch(() => ({ message: "nothing, and took it" }));
  const reportedAfterMs = performance.now() - startedMs;
  const made = await kube.list(MADE, `timecoin.dev/network=${name}`);
  const faults = [
    ...(accepted.message.includes(reported) ? [] : [`said: ${accepted.message}`]),
    ...(made.length === 0 ? [] : [`made: ${made.map(({ metadata }) => metadata.name).join(", ")}`]),
  ];
  const correctedMs = performance.now();
  await kube.apply(smallNetwork(name, product));
  await network.waitForCondition("Quorate", "True", GIVE_UP_MS);
  const quorateAfterMs = performance.now() - correctedMs;
  await network.delete();
  await kube.run(["delete", "pvc,secret,configmap", "-l", `timecoin.dev/network=${name}`], {
    timeoutMs: GIVE_UP_MS,
  });
  return { what, reportedAfterMs, quorateAfterMs, fault: faults.join("; ") };
}

const isGood = ({ fault, reportedAfterMs, quorateAfterMs = 0 }: Outcome): boolean =>
  fault === "" && reportedAfterMs <= REPORTED_MS && quorateAfterMs <= QUORATE_MS;

async function measureSpecs(say: Say, scale: number): Promise<Measurement> {
  return await onOwnCluster("spec-figures", async (kube, product) => {
    for (const rule of NAMESPACE_RULES) await kube.apply(rule);
    const outcomes: Outcome[] = [];
    for (const [i, spec] of IMPOSSIBLE_SPECS.entries()) {
      if (i % Math.round(1 / scale) !== 0) continue;
      const outcome = await trySpec({ kube, product }, spec, i);
      const { what, reportedAfterMs, quorateAfterMs, fault } = outcome;
      const then =
        quorateAfterMs === undefined
          ? "refused"
          : `corrected: Quorate after ${seconds(quorateAfterMs)}`;
      say(
        `${what}: reported after ${seconds(reportedAfterMs)}, ${then}${fault === "" ? "" : `; BUT ${fault}`}`,
      );
      outcomes.push(outcome);
    }
    const good = outcomes.filter(isGood).length;
    const stored = outcomes.filter(({ quorateAfterMs }) => quorateAfterMs !== undefined);
    const worst = (times: readonly number[]) => seconds(Math.max(0, ...times));
    return {
      figure: `${good} of ${outcomes.length}`,
      pass: scale === 1 && good === outcomes.length,
      detail: `${outcomes.length - stored.length} refused by the API server, ${stored.length} reported after at most ${worst(stored.map(({ reportedAfterMs }) => reportedAfterMs))}, corrected in place and Quorate after at most ${worst(stored.map(({ quorateAfterMs = 0 }) => quorateAfterMs))}`,
    };
  });
}

export const OPERATOR_SPECS_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.specs",
    target:
      "all 40 reported within 10 s with the field, nothing made, corrected in place and Quorate within 60 s",
    what: "specs that cannot work",
    measure: measureSpecs,
  },
];
