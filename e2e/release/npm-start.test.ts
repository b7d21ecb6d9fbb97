// `npm start` by a user without Go and without root, whose engine pulls official images. A registry on
// loopback serves this machine's images under the official names. The starts are repeated, interrupted and obstructed.

import { join } from "node:path";
import { expect, it } from "vitest";
import { ensurePrograms } from "../../tools/cluster/packages/components.ts";
import { fetchedProgram } from "../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { type ImageStore, NewcomerMachine } from "../harness/newcomer/machine.ts";
import { makeOfficialImages, type OfficialImages } from "../harness/newcomer/official-images.ts";

const TOOLS = ["kind", "kubectl", "helm"] as const;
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

async function start(machine: NewcomerMachine, env = ""): Promise<void> {
  const { stdout } = await machine.newcomer(`${env} npm start 2>&1`, LIMIT_MS);
  expect(stdout).toMatch(/is final in block \d/);
}

/** Sends SIGINT to all processes of a start as soon as it prints `step`, as Ctrl-C does. The start must end by it. */
const interruptedAt = (step: string): string => `rm -f /tmp/start.log; bash -c '
  setsid env --default-signal=INT npm start > /tmp/start.log 2>&1 &
  until grep -qs "==> ${step}" /tmp/start.log; do
    kill -0 $! || { cat /tmp/start.log; exit 1; }
    sleep 0.5
  done
  kill -INT -- -$! && ! wait $!'`;

/** With another builder: Ctrl-C in each step, and then two starts at once. */
async function interrupt(machine: NewcomerMachine, steps: readonly string[]): Promise<void> {
  await machine.newcomer("docker buildx create --name other --driver docker-container --use");
  const env = "export BUILDX_BUILDER=other;";
  for (const step of steps) await machine.newcomer(`${env} ${interruptedAt(step)}`, LIMIT_MS);
  await Promise.all([start(machine, env), start(machine, env)]);
}

async function checkRefusal(machine: NewcomerMachine, code: string): Promise<void> {
  const { stdout } = await machine.newcomer("npm start 2>&1 || echo refused", LIMIT_MS);
  expect(stdout).toMatch(new RegExp(`^error ${code}: .*?^next: .*^refused$`, "ms"));
}

const OLD_TOOLS = `for tool in ${TOOLS.join(" ")}; do
  printf '#!/bin/sh\\necho v0.11.0\\n' > /usr/local/bin/$tool && chmod +x /usr/local/bin/$tool
done`;

/** Old tools on PATH, a full disk, and another user's cluster. It needs an empty cache. */
async function obstructFirstStart(machine: NewcomerMachine): Promise<void> {
  await machine.root(OLD_TOOLS);
  await machine.newcomer(`mkdir -p ${CACHE}`);
  await machine.root(`mount -t tmpfs -o size=4m,mode=777 full ${CACHE}`);
  await checkRefusal(machine, "DISK_FULL");
  await machine.root(`mount -o remount,size=1g ${CACHE}`);
  const foreign = "--name theirs --label io.x-k8s.kind.cluster=timecoin node:26-trixie-slim";
  await machine.newcomer(`docker create ${foreign}`);
  await checkRefusal(machine, "CLUSTER_NAME_TAKEN");
  // This fails if the start has removed it.
  await machine.newcomer("docker rm theirs");
}

/** Another program takes the port of a stopped cluster. It needs a running cluster. */
async function obstructPort(machine: NewcomerMachine): Promise<void> {
  const address = (await machine.newcomer(`docker port ${CONTROL_PLANE} 6443`)).stdout.trim();
  await machine.newcomer(`docker stop ${CONTROL_PLANE}`);
  await machine.root(`busybox httpd -p ${address} -h /tmp`);
  await checkRefusal(machine, "CLUSTER_PORT_TAKEN");
  await machine.root(`kill $(pgrep -xf 'busybox httpd -p ${address} -h /tmp')`);
  await start(machine);
}

/** Offers the tools and images as the official ones. Returns the changes that make a checkout accept them. */
async function offerReleases(machine: NewcomerMachine, images: OfficialImages) {
  const missing = TOOLS.filter((tool) => fetchedProgram(tool) === undefined);
  const built = await ensurePrograms(new Progress(), missing);
  const sums = await Promise.all(
    TOOLS.map((tool) => machine.release(tool, fetchedProgram(tool) ?? join(built, tool))),
  );
  await machine.offer(images.node, "library/node:26-trixie-slim");
  const digest = await machine.offer(images.kindNode, "kindest/node:v1.34.11");
  const from = versions.kindNodeImage;
  const to = from.replace(/sha256:.*/, digest);
  return [...sums, { file: "tools/cluster/versions.ts", from, to }];
}

/** A machine with a fresh checkout, on which nothing is pulled, fetched or installed yet. */
async function onNewMachine(
  store: ImageStore,
  use: (machine: NewcomerMachine) => Promise<void>,
): Promise<void> {
  const progress = new Progress();
  const images = await makeOfficialImages(progress);
  await using machine = await NewcomerMachine.start(progress, store);
  await machine.checkOut(fromRoot(), await offerReleases(machine, images));
  await use(machine);
  await machine.newcomer("npm run down");
}

it("reports each obstacle with a next step, starts once it is gone, and starts again", () =>
  onNewMachine("overlay2", async (machine) => {
    await obstructFirstStart(machine);
    await start(machine);
    await start(machine);
    await obstructPort(machine);
  }));

it("starts with the containerd image store and another builder, after Ctrl-C and twice at once", () =>
  onNewMachine("containerd", (machine) => interrupt(machine, STEPS)));
