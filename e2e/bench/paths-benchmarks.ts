// start.paths: `npm start` where the engine pulls official images, by a user without Go and without rights.
// This machine's images from packages stand in for the official ones, in a registry on loopback.
// start.mishaps: the same with an unusual engine and an impatient user. start.obstacles: with what is in the way.

import { join } from "node:path";
import { ensurePrograms } from "../tools/cluster/packages/components.ts";
import { fetchedProgram } from "../tools/cluster/packages/conda-programs.ts";
import { versions } from "../tools/cluster/versions.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { type ImageStore, NewcomerMachine } from "../tools/newcomer/machine.ts";
import { makeOfficialImages } from "../tools/newcomer/official-images.ts";
import { Progress } from "../tools/progress.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "./benchmark.ts";

const TOOLS = ["kind", "kubectl", "helm"] as const;
const RUNS = 10;
const FIRST_MS = 180_000;
const AGAIN_MS = 10_000;
const LIMIT_MS = 1_800_000;

/** Runs `npm start` as the newcomer; how long it took. It must end with a payment that is final. */
async function start(machine: NewcomerMachine, say: Say, env = ""): Promise<number> {
  const startedMs = performance.now();
  const { stdout } = await machine.newcomer(`${env} npm start 2>&1`, LIMIT_MS);
  const elapsedMs = performance.now() - startedMs;
  for (const line of stdout.split("\n")) if (line.startsWith("==>")) say(line);
  if (!/is final in block \d+/.test(stdout)) throw new Error("no payment became final");
  return elapsedMs;
}

/** `checkOut` takes the machine back to where nothing was pulled, fetched or installed. */
async function onMachine(
  store: ImageStore,
  measure: (machine: NewcomerMachine, checkOut: () => Promise<void>) => Promise<Measurement>,
): Promise<Measurement> {
  const progress = new Progress();
  const images = await makeOfficialImages(progress);
  const built = await ensurePrograms(
    progress,
    TOOLS.filter((tool) => fetchedProgram(tool) === undefined),
  );
  const machine = await NewcomerMachine.start(progress, store);
  try {
    const sums = await Promise.all(
      TOOLS.map((tool) => machine.release(tool, fetchedProgram(tool) ?? join(built, tool))),
    );
    await machine.offer(images.node, "library/node:24-trixie-slim");
    const digest = await machine.offer(images.kindNode, "kindest/node:v1.34.11");
    const from = versions.kindNodeImage;
    const image = {
      file: "e2e/tools/cluster/versions.ts",
      from,
      to: from.replace(/sha256:.*/, digest),
    };
    return await measure(machine, () => machine.checkOut(fromRoot(), [...sums, image]));
  } finally {
    await machine.remove();
  }
}

const measurePaths = (say: Say, scale: number): Promise<Measurement> =>
  onMachine("overlay2", async (machine, checkOut) => {
    const firstMs: number[] = [];
    const againMs: number[] = [];
    while (firstMs.length < RUNS * scale) {
      await checkOut();
      const [first, again] = [await start(machine, say), await start(machine, say)];
      firstMs.push(first);
      againMs.push(again);
      say(`run ${firstMs.length}: ${seconds(first)}, again ${seconds(again)}`);
      await machine.newcomer("npm run down");
    }
    const [first, again] = [Math.max(...firstMs), Math.max(...againMs)];
    return {
      figure: `at most ${seconds(first)}, again ${seconds(again)}, in ${firstMs.length} runs`,
      pass: scale === 1 && first < FIRST_MS && again < AGAIN_MS,
      detail: `from a fresh checkout to a final payment, npm ci included; no Go, no root: ${firstMs.map(seconds).join(", ")}`,
    };
  });

/** How the steps begin in which a start is interrupted. */
const STEPS = [
  "dependencies: npm ci",
  "images: pulling",
  "tools: fetching",
  "cluster: creating",
  "images: loading",
  "helm: installing",
  "network: waiting",
];

/** Sends SIGINT to all processes of a start as soon as it prints `step`, as Ctrl-C does. The start must end by it. */
const interruptedAt = (step: string): string => `rm -f /tmp/start.log; bash -c '
  setsid env --default-signal=INT npm start > /tmp/start.log 2>&1 &
  until grep -qs "==> ${step}" /tmp/start.log; do
    kill -0 $! || { cat /tmp/start.log; exit 1; }
    sleep 0.5
  done
  kill -INT -- -$! && ! wait $!'`;

const measureMishaps = (say: Say): Promise<Measurement> =>
  onMachine("containerd", async (machine, checkOut) => {
    await checkOut();
    await machine.newcomer("docker buildx create --name other --driver docker-container --use");
    const env = "export BUILDX_BUILDER=other;";
    for (const step of STEPS) {
      await machine.newcomer(`${env} ${interruptedAt(step)}`, LIMIT_MS);
      say(`interrupted at "${step}"`);
    }
    await Promise.all([start(machine, say, env), start(machine, say, env)]);
    await machine.newcomer("npm run down");
    const figure = `a final payment after ${STEPS.length} interruptions`;
    return { figure, pass: true, detail: "the last two starts ran at once, and both ended well" };
  });

/** Runs a start that must fail with this code and a next step. */
async function refusedStart(machine: NewcomerMachine, say: Say, code: string): Promise<void> {
  const { stdout } = await machine.newcomer("! npm start 2>&1", LIMIT_MS);
  const reported = new RegExp(`^error ${code}: .*?^next: .*?$`, "ms").exec(stdout);
  if (reported === null) throw new Error(`no ${code} with a next step in:\n${stdout}`);
  say(reported[0]);
}

const OLD_TOOLS = `for tool in ${TOOLS.join(" ")}; do
  printf '#!/bin/sh\\necho v0.11.0\\n' > /usr/local/bin/$tool && chmod +x /usr/local/bin/$tool
done`;
const CACHE = "/home/node/.cache/timecoin";
const CONTROL_PLANE = "timecoin-control-plane";

const measureObstacles = (say: Say): Promise<Measurement> =>
  onMachine("overlay2", async (machine, checkOut) => {
    await checkOut();
    await machine.root(OLD_TOOLS);

    await machine.newcomer(`mkdir -p ${CACHE}`);
    await machine.root(`mount -t tmpfs -o size=4m,mode=777 full ${CACHE}`);
    await refusedStart(machine, say, "DISK_FULL");
    await machine.root(`mount -o remount,size=1g ${CACHE}`);

    const foreign = "--name theirs --label io.x-k8s.kind.cluster=timecoin node:24-trixie-slim";
    await machine.newcomer(`docker create ${foreign}`);
    await refusedStart(machine, say, "CLUSTER_NAME_TAKEN");
    // This fails where the start has removed it.
    await machine.newcomer("docker rm theirs");
    await start(machine, say);

    const address = (await machine.newcomer(`docker port ${CONTROL_PLANE} 6443`)).stdout.trim();
    await machine.newcomer(`docker stop ${CONTROL_PLANE}`);
    await machine.root(`busybox httpd -p ${address} -h /tmp`);
    await refusedStart(machine, say, "CLUSTER_PORT_TAKEN");
    await machine.root(`kill $(pgrep -xf 'busybox httpd -p ${address} -h /tmp')`);
    await start(machine, say);
    const detail =
      "each was reported with its code and a next step, and the start after that step worked";
    return { figure: "a final payment after 3 refusals", pass: true, detail };
  });

export const PATHS_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "start.paths",
    target: "10 of 10 in < 3 min, again < 10 s",
    what: "npm start with official images, no Go and no root: from nothing to a final payment",
    measure: measurePaths,
  },
  {
    name: "start.mishaps",
    target: "a final payment",
    what: "the same with the containerd store, another builder, Ctrl-C in each step, and two starts at once",
    measure: measureMishaps,
  },
  {
    name: "start.obstacles",
    target: "a final payment",
    what: "the same with old tools on PATH, a full disk, another user's kind cluster, and a port that is taken",
    measure: measureObstacles,
  },
];
