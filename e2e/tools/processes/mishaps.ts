// The faults of the benchmark net.convergence. Each takes one daemon down for a while. None may lose a final block or
// payment, or make a key sign twice.

import { closeSync, openSync, readdirSync, rmSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Rng } from "@timecoin/node/sim/world/rng";
import { waitFor } from "../wait-for.ts";
import type { LocalNode } from "./local-network.ts";

export interface Victim {
  readonly node: LocalNode;
  /** Its data directory. */
  readonly data: string;
  readonly rng: Rng;
  /** Daemons that run now. */
  readonly witnesses: () => readonly LocalNode[];
  /** Options of its next start. */
  readonly options: readonly string[];
}

export interface Mishap {
  readonly name: string;
  /** The node may lose what it needs to sign the current height, so the others must decide that height. */
  readonly losesMemory: boolean;
  readonly happens: (victim: Victim) => Promise<void>;
}

const MAX_DOWN_MS = 3_000;
const WITNESS_MS = 60_000;
/** A node that refuses a damaged chain exits within this time. */
const WATCHED_MS = 10_000;

const killed = async ({ node, rng }: Victim): Promise<void> => {
  await node.end("SIGKILL");
  await sleep(rng.int(MAX_DOWN_MS));
};

/** A recent block, as HEIGHT:HASH, from any witness that responds. */
const recentBlock = ({ witnesses, rng }: Victim): Promise<string> =>
  waitFor("a witness", WITNESS_MS, async () => {
    const witness = rng.pick(witnesses());
    const height = await witness.rpc<number>("getblockcount");
    return { done: `${height}:${await witness.rpc<string>("getblockhash", [height])}` };
  });

/** Overwrites three bytes in a table of the chain database. */
function flip(data: string, rng: Rng): void {
  const chain = join(data, "chain");
  const tables = readdirSync(chain).filter((name) => name.endsWith(".ldb"));
  if (tables.length === 0) return;
  const path = join(chain, rng.pick(tables));
  const file = openSync(path, "r+");
  const at = rng.int(Math.max(1, statSync(path).size - 4));
  writeSync(file, Buffer.from([rng.int(256), rng.int(256), rng.int(256)]), 0, 3, at);
  closeSync(file);
}

/** If the node rejects its chain as damaged, or LevelDB aborts, it restarts without the chain, as the error advises. */
async function startDamaged({ node, data, options }: Victim): Promise<void> {
  node.start(...options);
  const end = await Promise.race([node.ended(), sleep(WATCHED_MS, undefined, { ref: false })]);
  if (end === undefined) return;
  const isKnown = node.log().includes("STORE_CORRUPT") || end.signal === "SIGABRT";
  if (!isKnown) throw new Error(`${node.plan.name} ended with ${end.code ?? end.signal}`);
  rmSync(join(data, "chain"), { recursive: true });
  node.start(...options);
}

export const MISHAPS: readonly Mishap[] = [
  {
    name: "killed",
    losesMemory: false,
    happens: async (victim) => {
      await killed(victim);
      victim.node.start(...victim.options);
    },
  },
  {
    name: "restarted",
    losesMemory: false,
    happens: async ({ node, options }) => {
      await node.end("SIGTERM");
      node.start(...options);
    },
  },
  {
    name: "stopped for a while",
    losesMemory: false,
    happens: async ({ node, rng }) => {
      node.signal("SIGSTOP");
      await sleep(rng.int(MAX_DOWN_MS));
      node.signal("SIGCONT");
    },
  },
  {
    name: "without its chain",
    losesMemory: true,
    happens: async (victim) => {
      await killed(victim);
      rmSync(join(victim.data, "chain"), { recursive: true });
      victim.node.start(...victim.options);
    },
  },
  {
    name: "with a damaged chain",
    losesMemory: true,
    happens: async (victim) => {
      await killed(victim);
      flip(victim.data, victim.rng);
      await startDamaged(victim);
    },
  },
  {
    name: "wiped",
    losesMemory: true,
    happens: async (victim) => {
      await killed(victim);
      rmSync(victim.data, { recursive: true });
      victim.node.start(...victim.options);
    },
  },
  {
    name: "wiped, back by snapshot",
    losesMemory: true,
    happens: async (victim) => {
      const { node, data, options } = victim;
      await killed(victim);
      rmSync(data, { recursive: true });
      node.start("--trust", await recentBlock(victim), ...options);
    },
  },
];
