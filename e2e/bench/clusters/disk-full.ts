// ops.disk-full: the disks of four validators fill, twice. The runbook's own commands bring the chain back, first by
// moving the members to larger claims and then by pruning. The volumes are tmpfs mounts, of a class that cannot expand.

import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { docker } from "../../../tools/cluster/docker.ts";
import { blocksOf, runCommands } from "../../../tools/network/guides.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { PREPARED_CLASS, PreparedVolumes } from "../../harness/network/prepared-volumes.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { PayingNetwork, READY_MS } from "./paying-network.ts";

const PAGE = "runbooks/disk-almost-full.md";
const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];
/** Each member has one, and its move takes two more. */
const VOLUMES = 3 * MEMBERS.length;
const VOLUME_SIZE = "256m";
/** Some 20 MB of old payments. Pruning must free more than the database's logs take. */
const BULK = { seconds: 80, txPerSec: 500 };
const RETAIN_BLOCKS = 3_000;
const PAY_SECONDS = 10;
const RUNBOOK_MS = 900_000;

/** Runs a script on the worker of each volume, with the volume's folder in `$1`. `isInUse`: only the members' volumes. */
async function onVolumes(kube: KubeAccess, script: string, isInUse = false): Promise<void> {
  const volumes = await kube.list("pv", `timecoin.dev/prepared-for=${kube.namespace}`);
  const chosen = volumes.filter(({ status }) => !isInUse || status?.["phase"] === "Bound");
  await Promise.all(
    chosen.map(({ metadata, spec = {} }) => {
      const worker = metadata.name.slice(kube.namespace.length + 1).replace(/-\d+$/, "");
      const { path } = spec["hostPath"] as { readonly path: string };
      return docker(["exec", worker, "sh", "-c", script, "sh", path], { timeoutMs: 60_000 });
    }),
  );
}

const UNMOUNT = '! mountpoint -q "$1" || umount -l "$1"';
/** Ends the file system a little above what it holds. The chain fills the rest. */
const RESIZE = 'mount -o remount,size=$(($(df -k --output=used "$1" | tail -1) + 128))k "$1"';
const SHRINK = `${RESIZE} || ${RESIZE}`;
const TAKE_REST = 'mountpoint -q "$1" && { head -c 16M /dev/zero >> "$1/filler" || true; }';

/** Returns the last status of each member, once all have exited with a full disk. */
async function fillDisks({ handle, gateway }: PayingNetwork): Promise<readonly NodeStatus[]> {
  const { kube } = handle;
  const last = new Map<string, NodeStatus>();
  // All four may exit before the first poll.
  await waitFor("a member responds", READY_MS, async () => ({
    done: last.set("val-0", await handle.nodeStatus("demo-val-0-0")),
  }));
  await onVolumes(kube, SHRINK, true);
  await waitFor("all four disks are full", READY_MS, async () => {
    const running: string[] = [];
    for (const member of MEMBERS) {
      const status = await gateway.status(`demo-${member}-0`);
      if (status === undefined) continue;
      last.set(member, status);
      running.push(`demo-${member}-0`);
    }
    const nodes = await kube.list("timecoinnodes");
    const others = nodes.filter(({ status }) => !JSON.stringify(status).includes('"DiskFull"'));
    if (others.length === 0 && running.length === 0) return { done: undefined };
    // A halted chain writes nothing, so the other members would keep their last bytes, and keep running.
    if (others.length <= 2) {
      await onVolumes(kube, TAKE_REST, true);
      for (const pod of running)
        await kube.run(["exec", pod, "--", "sh", "-c", "kill 1"], { allowFailure: true });
    }
    return { waiting: `not yet: ${others.map(({ metadata }) => metadata.name).join(", ")}` };
  });
  await onVolumes(kube, TAKE_REST, true);
  return [...last.values()];
}

const signingFigure = (
  statuses: readonly (NodeStatus | undefined)[],
  above: number,
  after: string,
): Figure =>
  figure(
    `validators that sign with their own sign state after ${after}`,
    statuses.filter((each) => each?.self.signState === "kept" && each.self.lastSignedHeight > above)
      .length,
    exactly(MEMBERS.length),
  );

interface Remedy {
  readonly name: string;
  readonly commands: string;
  readonly variables: Readonly<Record<string, string>>;
}

async function fillAndRecover(network: PayingNetwork, remedy: Remedy, say: Say) {
  const { handle, gateway } = network;
  const { name, commands, variables } = remedy;
  const statuses = () => Promise.all(MEMBERS.map((member) => gateway.status(`demo-${member}-0`)));
  const before = await fillDisks(network);
  const top = Math.max(...before.map(({ height }) => height));
  const condition = await handle.waitForCondition("DiskFull", "True", READY_MS);
  say(`at height ${top}: ${condition.message}`);
  const startMs = performance.now();
  const [output, hash] = await Promise.all([
    runCommands(handle.kube, commands, { member: "", variables, timeoutMs: RUNBOOK_MS }),
    // As soon as a member has it, because it is pruned later.
    waitFor(`block ${top}`, RUNBOOK_MS, async () => ({
      done: await gateway.rpc<string>("getblockhash", [top]),
    })),
  ]);
  const seconds = (performance.now() - startMs) / 1_000;
  say(output);
  const newest = before.find(({ height }) => height === top);
  for (const member of MEMBERS) await handle.waitForSigning(`demo-${member}-0`, READY_MS);
  return [
    timed(`until Ready by ${name}`, seconds, undefined, "s"),
    signingFigure(await statuses(), top, name),
    check(`the last block seen is in the chain after ${name}`, hash === newest?.blockHash),
  ];
}

async function run(network: PayingNetwork, say: Say): Promise<Measurement> {
  const [move = "", ...prune] = blocksOf(PAGE, "Mitigation", 3);
  const before = await network.pay(BULK.seconds, BULK.txPerSec);
  const paidUpTo = await network.handle.height();
  const moving = { name: "moving", commands: move, variables: { SIZE: "1Gi" } };
  const moved = await fillAndRecover(network, moving, say);
  const first = await network.gateway.status("demo-val-0-0");
  const between = await network.pay(PAY_SECONDS);
  await network.handle.waitForHeight(paidUpTo + RETAIN_BLOCKS, RUNBOOK_MS);
  const variables = { BLOCKS: `${RETAIN_BLOCKS}` };
  const pruned = await fillAndRecover(
    network,
    { name: "pruning", commands: prune.join(""), variables },
    say,
  );
  const after = await network.pay(PAY_SECONDS);
  return {
    figures: [
      figure("final payments before", before.final, atLeast(1)),
      ...moved,
      check("the move kept every block", first?.store?.baseHeight === 1),
      ...pruned,
      // Each spends the output of a payment from before the disks filled.
      figure("final payments afterwards", after.final, atLeast(1)),
      figure("lost payments", before.lost + between.lost + after.lost, exactly(0)),
    ],
  };
}

function measure(say: Say): Promise<Measurement> {
  return onCluster("disk-full", async (kube, product) => {
    await onVolumes(kube, UNMOUNT);
    const volumes = await PreparedVolumes.make(kube, VOLUMES);
    try {
      await onVolumes(kube, `mount -t tmpfs -o size=${VOLUME_SIZE},mode=0777 tmpfs "$1"`);
      const storage = { size: "512Mi", className: PREPARED_CLASS };
      using network = await PayingNetwork.start(kube, product, {
        retainBlocks: RETAIN_BLOCKS,
        storage,
      });
      return await run(network, say);
    } finally {
      await kube.run(["delete", "timecointasks", "--all"], { timeoutMs: READY_MS });
      await onVolumes(kube, UNMOUNT);
      await volumes.remove();
    }
  });
}

export const DISK_FULL_BENCHMARK: Benchmark = {
  name: "ops.disk-full",
  target: "all four disks fill; the runbook alone brings the chain back, with nothing lost",
  what: "four validators on small volumes that cannot expand, moved to larger claims and then pruned",
  measure,
};
