// operator.rollout, operator.scale and operator.bad-image: how a change of the spec affects a chain under load.

import { loadVariant } from "../../tools/network/image-variants.ts";
import type { NetworkHandle } from "../../tools/network/network-handle.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { CHANGE_MS, type LoadFigures, underLoad } from "./under-load.ts";

const INTERVAL_MS = 3_000;
const FINAL_MS = 5_000;

function measurement(figures: LoadFigures, more: string, holds: boolean): Measurement {
  const { lost, longestIntervalMs, sent, refused, tookMs } = figures;
  return {
    figure: `${lost} lost, longest interval ${seconds(longestIntervalMs)}, ${more}`,
    pass: holds && lost === 0 && refused < sent / 10 && longestIntervalMs <= INTERVAL_MS,
    detail: `${sent} payments in ${seconds(tookMs)}, of which the nodes rejected ${refused}`,
  };
}

/** Changes the spec and waits until the operator is idle. Returns its reason, and how many existing pods restarted. */
async function changed(network: NetworkHandle, args: readonly string[], say: Say) {
  const before = await network.lives();
  const startedMs = performance.now();
  await network.kube.run(args);
  const { reason, message } = await network.waitForRest(CHANGE_MS);
  say(`${reason} after ${seconds(performance.now() - startedMs)}: ${message}`);
  const measured = ["--field-selector=reason=PaceMeasured", "--output=custom-columns=:message"];
  say((await network.kube.run(["get", "events", ...measured])).stdout.trim());
  const after = Object.entries(await network.lives());
  const touched = after.filter(([name, life]) => (before[name] ?? life) !== life).length;
  return { reason, touched, pods: after.length };
}

const withTag = (tag: string) => [
  "patch",
  "tcn/demo",
  "--type=merge",
  "-p",
  JSON.stringify({ spec: { image: { tag } } }),
];

async function measureRollout(say: Say): Promise<Measurement> {
  let isComplete = false;
  const figures = await underLoad({
    validators: 7,
    txPerSec: 100,
    blockInterval: "500ms",
    prepare: ({ kube }) => loadVariant(kube.cluster, "next"),
    async change(network, tag) {
      const { reason, touched } = await changed(network, withTag(tag), say);
      isComplete = reason === "Complete" && touched === 7;
    },
  });
  const slowest = `slowest payment ${seconds(figures.slowestMs)}`;
  return measurement(figures, slowest, isComplete && figures.slowestMs < FINAL_MS);
}

async function measureScale(say: Say): Promise<Measurement> {
  let restarts = 0;
  let isReached = true;
  const figures = await underLoad({
    validators: 4,
    txPerSec: 50,
    blockInterval: "500ms",
    prepare: () => Promise.resolve(),
    async change(network) {
      for (const replicas of [10, 4]) {
        const { touched, pods } = await changed(
          network,
          ["scale", "tcn/demo", `--replicas=${replicas}`],
          say,
        );
        restarts += touched;
        isReached &&= pods === replicas;
      }
    },
  });
  return measurement(figures, `${restarts} restarts of others`, isReached && restarts === 0);
}

async function measureBadImage(say: Say): Promise<Measurement> {
  let caught = 0;
  const figures = await underLoad({
    validators: 4,
    txPerSec: 10,
    blockInterval: "50ms",
    prepare: async ({ kube: { cluster } }) => [
      await loadVariant(cluster, "crashing"),
      await loadVariant(cluster, "slow"),
    ],
    async change(network, tags) {
      for (const tag of tags) {
        const { reason, touched } = await changed(network, withTag(tag), say);
        caught += Number(reason === "RolledBack" && touched === 1);
      }
    },
  });
  return measurement(figures, `${caught} of 2 rolled back at one member`, caught === 2);
}

export const OPERATOR_CHANGE_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.rollout",
    target: "no payment lost, no interval over 3 s, every payment final under 5 s",
    what: "7 validators get a new image under 100 payments a second",
    measure: measureRollout,
  },
  {
    name: "operator.scale",
    target: "no payment lost, no interval over 3 s, no restart of others",
    what: "4, 10 and 4 validators by kubectl scale under 50 payments a second",
    measure: measureScale,
  },
  {
    name: "operator.bad-image",
    target: "each reaches one member and is rolled back; no payment lost, no interval over 3 s",
    what: "an image that crashes, and one that slows finality, under 10 payments a second",
    measure: measureBadImage,
  },
];
