// start.paths: `npm start` by a user without Go and without root, whose engine pulls official images. A registry on
// loopback serves this machine's images under the official names. The starts are timed, interrupted, and obstructed.
// `start.mishaps` runs only the interrupted ones, and `start.obstacles` only the obstructed ones.

import { join } from "node:path";
import { ensurePrograms } from "../tools/cluster/packages/components.ts";
import { fetchedProgram } from "../tools/cluster/packages/conda-programs.ts";
import { versions } from "../tools/cluster/versions.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { type ImageStore, NewcomerMachine } from "../tools/newcomer/machine.ts";
import { makeOfficialImages, type OfficialImages } from "../tools/newcomer/official-images.ts";
import { Progress } from "../tools/progress.ts";
import type { Benchmark, Say, SmallRun } from "./benchmark.ts";
import { type Check, Checklist } from "./checklist.ts";
import { below, timed } from "./figure.ts";

const TOOLS = ["kind", "kubectl", "helm"] as const;
const RUNS = 10;
const LIMIT_MS = 1_800_000;
const CACHE = "/home/node/.cache/timecoin";
const CONTROL_PLANE = "timecoin-control-plane";

/** The first words of the steps in which a start is interrupted. */
const STEPS = [
  "dependencies: npm ci",
  "images: pulling",
  "tools: fetching",
  "cluster: creating",
  "images: loading",
  "helm: installing",
  "network: waiting",
];

interface Trial {
  readonly machine: NewcomerMachine;
  readonly list: Checklist;
  /** In seconds. */
  readonly times: [first: number, second: number][];
}

type Action = (trial: Trial) => Promise<unknown>;

/** A machine, and rounds of actions on it. Each round begins with nothing pulled, fetched or installed. */
type Session = readonly [store: ImageStore, rounds: readonly (readonly Action[])[]];

/** Returns its seconds. It throws if the start fails. */
async function start({ machine, list }: Trial, env = ""): Promise<number> {
  const startedMs = performance.now();
  const { stdout } = await machine.newcomer(`${env} npm start 2>&1`, LIMIT_MS);
  const seconds = (performance.now() - startedMs) / 1_000;
  list.check(`a final payment after ${seconds.toFixed(1)} s`, /is final in block \d/.test(stdout));
  return seconds;
}

const timeStarts: Action = async (trial) =>
  trial.times.push([await start(trial), await start(trial)]);

const down: Action = ({ machine }) => machine.newcomer("npm run down");

/** Sends SIGINT to all processes of a start as soon as it prints `step`, as Ctrl-C does. The start must end by it. */
const interruptedAt = (step: string): string => `rm -f /tmp/start.log; bash -c '
  setsid env --default-signal=INT npm start > /tmp/start.log 2>&1 &
  until grep -qs "==> ${step}" /tmp/start.log; do
    kill -0 $! || { cat /tmp/start.log; exit 1; }
    sleep 0.5
  done
  kill -INT -- -$! && ! wait $!'`;

/** With another builder: Ctrl-C in each step, and then two starts at once. */
async function interrupt(trial: Trial, steps: readonly string[]): Promise<void> {
  await trial.machine.newcomer("docker buildx create --name other --driver docker-container --use");
  const env = "export BUILDX_BUILDER=other;";
  for (const step of steps) await trial.machine.newcomer(`${env} ${interruptedAt(step)}`, LIMIT_MS);
  await Promise.all([start(trial, env), start(trial, env)]);
}

async function checkRefusal(machine: NewcomerMachine, check: Check, code: string): Promise<void> {
  const { stdout } = await machine.newcomer("npm start 2>&1 || echo refused", LIMIT_MS);
  const report = new RegExp(`^error ${code}: .*?^next: .*^refused$`, "ms");
  check(`a start fails with ${code} and a next step`, report.test(stdout) || stdout);
}

const OLD_TOOLS = `for tool in ${TOOLS.join(" ")}; do
  printf '#!/bin/sh\\necho v0.11.0\\n' > /usr/local/bin/$tool && chmod +x /usr/local/bin/$tool
done`;

/** Old tools on PATH, a full disk, and another user's cluster. It needs an empty cache. */
const obstructFirstStart: Action = async ({ machine, list }) => {
  await machine.root(OLD_TOOLS);
  await machine.newcomer(`mkdir -p ${CACHE}`);
  await machine.root(`mount -t tmpfs -o size=4m,mode=777 full ${CACHE}`);
  await checkRefusal(machine, list.check, "DISK_FULL");
  await machine.root(`mount -o remount,size=1g ${CACHE}`);
  const foreign = "--name theirs --label io.x-k8s.kind.cluster=timecoin node:24-trixie-slim";
  await machine.newcomer(`docker create ${foreign}`);
  await checkRefusal(machine, list.check, "CLUSTER_NAME_TAKEN");
  // This fails if the start has removed it.
  await machine.newcomer("docker rm theirs");
};

/** Another program takes the port of a stopped cluster. It needs a running cluster. */
const obstructPort: Action = async (trial) => {
  const { machine, list } = trial;
  const refusal = (check: Check) => checkRefusal(machine, check, "CLUSTER_PORT_TAKEN");
  await list.control("a port that no other program has taken", refusal);
  const address = (await machine.newcomer(`docker port ${CONTROL_PLANE} 6443`)).stdout.trim();
  await machine.newcomer(`docker stop ${CONTROL_PLANE}`);
  await machine.root(`busybox httpd -p ${address} -h /tmp`);
  await refusal(list.check);
  await machine.root(`kill $(pgrep -xf 'busybox httpd -p ${address} -h /tmp')`);
  await start(trial);
};

/** Offers the tools and images as the official ones. Returns the changes that make a checkout accept them. */
async function offerReleases(machine: NewcomerMachine, images: OfficialImages) {
  const missing = TOOLS.filter((tool) => fetchedProgram(tool) === undefined);
  const built = await ensurePrograms(new Progress(), missing);
  const sums = await Promise.all(
    TOOLS.map((tool) => machine.release(tool, fetchedProgram(tool) ?? join(built, tool))),
  );
  await machine.offer(images.node, "library/node:24-trixie-slim");
  const digest = await machine.offer(images.kindNode, "kindest/node:v1.34.11");
  const from = versions.kindNodeImage;
  const to = from.replace(/sha256:.*/, digest);
  return [...sums, { file: "e2e/tools/cluster/versions.ts", from, to }];
}

async function measure(say: Say, sessions: readonly Session[]): Promise<SmallRun> {
  const progress = new Progress();
  const images = await makeOfficialImages(progress);
  const [list, times]: [Checklist, Trial["times"]] = [new Checklist(say), []];
  for (const [store, rounds] of sessions) {
    await using machine = await NewcomerMachine.start(progress, store);
    const replacements = await offerReleases(machine, images);
    for (const actions of rounds) {
      await machine.checkOut(fromRoot(), replacements);
      for (const action of actions) await action({ machine, list, times });
    }
  }
  const figures = [
    timed("slowest first start", Math.max(...times.map(([first]) => first)), below(180), "s"),
    timed("slowest second start", Math.max(...times.map(([, second]) => second)), below(10), "s"),
  ];
  return list.result(times.length === 0 ? [] : figures);
}

const PARTS: Readonly<Record<string, Session>> = {
  "start.mishaps": ["containerd", [[(trial) => interrupt(trial, STEPS), down]]],
  "start.obstacles": ["overlay2", [[obstructFirstStart, start, obstructPort]]],
};

export const PATHS_BENCHMARK: Benchmark = {
  name: "start.paths",
  aliases: Object.keys(PARTS),
  target:
    "10 of 10 in under 3 minutes, again in under 10 s; each obstacle is reported with a next step",
  what: "npm start with official images, no Go and no root; also after Ctrl-C, twice at once, and past obstacles",
  measure(say, scale, { name = "" } = {}) {
    const rounds = Array.from({ length: Math.ceil(RUNS * scale) }, () => [timeStarts, down]);
    const part = PARTS[name];
    return measure(say, part ? [part] : [["overlay2", rounds], ...Object.values(PARTS)]);
  },
  // One cluster serves all actions.
  small(say) {
    const interruptOnce: Action = (trial) => interrupt(trial, ["cluster: creating"]);
    const actions = [obstructFirstStart, interruptOnce, timeStarts, obstructPort, down];
    return measure(say, [["overlay2", [actions]]]);
  },
};
