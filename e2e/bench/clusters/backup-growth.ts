// The part of ops.backup about growth: `timed backup create` and `restore` on a generated chain, and on one that is ten
// times as long. They run as local processes, with the heap limit of a backup's pod.

import { join } from "node:path";
import { opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { BackupChecked } from "@timecoin/sdk/node/backup";
import { run } from "../../../tools/programs/run-command.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import { withNetwork } from "../../harness/processes/local-network.ts";
import { Seaweed } from "../../harness/processes/seaweed.ts";
import type { Say } from "../benchmark.ts";
import { startOnMadeChain } from "../chain/write-chain.ts";
import { atLeast, atMost, type Figure, figure, timed } from "../figure.ts";

const BUCKET = "growth";
const COMMAND_MS = 3_600_000;
/** The peak memory of two runs on the same data differs by a few percent. */
const SAME_MEMORY = 1.05;
const REPORT_PEAK =
  'data:text/javascript,process.on("exit", () => console.error("peak " + process.resourceUsage().maxRSS))';

/** Of the smaller chain. `payments` is for each block. */
export interface GrowthSize {
  readonly blocks: number;
  readonly payments: number;
}

async function timedBackup(store: Seaweed, args: readonly string[]) {
  const node = ["--max-old-space-size=128", `--import=${REPORT_PEAK}`, compiledDaemon()];
  const bucket = [`--bucket=s3://${BUCKET}`, `--endpoint=${store.url}`, "--json"];
  const startedMs = performance.now();
  const { stdout, stderr } = await run(process.execPath, [...node, "backup", ...args, ...bucket], {
    env: store.credentials,
    timeoutMs: COMMAND_MS,
  });
  return {
    seconds: (performance.now() - startedMs) / 1_000,
    peakMib: Number(/^peak (\d+)$/m.exec(stderr)?.[1]) / 1_024,
    sizeBytes: BackupChecked.parse(JSON.parse(stdout)).backup.sizeBytes,
  };
}

const backUpAndRestore = (store: Seaweed, size: GrowthSize, say: Say) =>
  withNetwork({ validators: 4, entry: compiledDaemon() }, async (network) => {
    await startOnMadeChain(network, { ...size, nodes: 3 }, say);
    // The chain halts, so that both commands have the machine to themselves.
    await network.node(2).end("SIGTERM");
    const source = network.node(0);
    const chain = `--genesis-hash=${(await source.answer()).genesisHash}`;
    const key = `--node-key-file=${network.paths.nodeKey(source.plan.name)}`;
    const args = ["create", chain, key, `--from=${opsUrlOf(source.plan)}`];
    // The server delays its first uploads, which would flatter the ratio.
    await timedBackup(store, args);
    const create = await timedBackup(store, args);
    const folder = `--data-dir=${join(network.directory, "restored")}`;
    const restore = await timedBackup(store, ["restore", chain, folder]);
    say(`${size.blocks} blocks: ${JSON.stringify({ create, restore })}`);
    return { create, restore };
  });

export async function measureGrowth(weed: string, size: GrowthSize, say: Say): Promise<Figure[]> {
  await using store = await Seaweed.start({ weed });
  await store.createBucket(BUCKET);
  const small = await backUpAndRestore(store, size, say);
  const large = await backUpAndRestore(store, { ...size, blocks: 10 * size.blocks }, say);
  const figuresOf = (what: string, command: "create" | "restore"): Figure[] => {
    const [one, ten] = [small[command], large[command]];
    return [
      timed(`time of the larger ${what}`, ten.seconds, undefined, "s"),
      timed(
        `time of a ${what} of ten times the data`,
        ten.seconds / one.seconds,
        atMost(12),
        "times",
      ),
      timed(`peak memory of the larger ${what}`, ten.peakMib, undefined, "MiB"),
      timed(
        `memory of a ${what} of ten times the data`,
        ten.peakMib / one.peakMib,
        atMost(SAME_MEMORY),
        "times",
      ),
    ];
  };
  return [
    figure(
      "size of the larger backup",
      large.create.sizeBytes / small.create.sizeBytes,
      atLeast(5),
      "times",
    ),
    ...figuresOf("backup", "create"),
    ...figuresOf("restore", "restore"),
  ];
}
