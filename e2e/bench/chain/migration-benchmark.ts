// chain.migration: `timed migrate` on the stored devnets of the releases, killed before each of its writes in turn. It
// needs Linux and a C compiler.
//
// After each kill the command runs again, in this process. The node's directory must then equal that of an
// uninterrupted run, record by record and file by file. A network starts on the uninterrupted result, and on one result
// for each set of folders that a kill has left.

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDatabase } from "@timecoin/node/internal/adapters/level-store/reads";
import { migrate } from "@timecoin/node/internal/daemon/migration/migrate-command";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { FIRST_RELEASE, releases } from "../../compatibility/fixtures.ts";
import { StoredDevnet } from "../../compatibility/stored-devnet.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const WAIT_MS = 120_000;
const DATA = "node-1/data";
/** All that the command may change. */
const MIGRATED = [DATA, "genesis.json"];

interface Tools {
  readonly timed: string;
  readonly library: string;
  readonly scratch: string;
  readonly say: Say;
}

interface Outcome {
  readonly release: string;
  readonly blocks: number;
  kills: number;
  networks: number;
  readonly faults: string[];
}

function copyMigrated(from: string, to: string): void {
  for (const name of MIGRATED) {
    rmSync(join(to, name), { recursive: true, force: true });
    cpSync(join(from, name), join(to, name), { recursive: true });
  }
}

/** "done", "killed", or what it printed when it failed. */
function runKilled({ timed, library, scratch }: Tools, cwd: string, killAt: number): string {
  const cache = { NODE_COMPILE_CACHE: join(scratch, "compiled") };
  const env = { ...process.env, ...cache, LD_PRELOAD: library, KILL_AT: `${killAt}` };
  const args = [timed, "migrate", "--data-dir", DATA, "--genesis-file", "genesis.json"];
  const end = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8", timeout: WAIT_MS });
  if (end.signal === "SIGKILL") return "killed";
  return end.status === 0 ? "done" : `exit ${end.status}: ${end.stderr}`;
}

function runAgain(folder: string): Promise<string> {
  const files = { dataDir: join(folder, DATA), genesisFile: join(folder, "genesis.json") };
  return migrate({ ...files, keepGenesisFile: false }).then(() => "done", reasonOf);
}

/** Of the genesis file, every record of the database, and every other file but the lock's. */
async function digestOf(folder: string): Promise<string> {
  const hash = createHash("sha256").update(readFileSync(join(folder, "genesis.json")));
  for (const entry of readdirSync(join(folder, DATA), { withFileTypes: true })) {
    hash.update(entry.name);
    if (entry.isFile() && entry.name !== "lock-holder.json")
      hash.update(readFileSync(join(folder, DATA, entry.name)));
  }
  const db = await openDatabase(join(folder, DATA, "chain"));
  for await (const [key, value] of db.iterator()) hash.update(key).update(value);
  await db.close();
  return hash.digest("hex");
}

/** Starts the release's devnet with the first node's data from `folder`. Returns what is wrong. */
async function faultsOfNetwork(
  release: string,
  folder: string,
  { timed }: Tools,
): Promise<readonly string[]> {
  const devnet = await StoredDevnet.unpack(release, timed);
  try {
    copyMigrated(folder, devnet.directory);
    const first = devnet.start(1, "--store-audit=full");
    const differences = await devnet.differences();
    for (const number of [2, 3]) devnet.start(number, "--store-migrate");
    await first.waitForHeight(devnet.facts.height + 2, WAIT_MS);
    const paid = await devnet.pay();
    return paid.includes('"final":true') ? differences : [...differences, paid];
  } finally {
    await devnet.remove();
  }
}

async function killAtEachWrite(release: string, tools: Tools, stride: number): Promise<Outcome> {
  const original = await StoredDevnet.unpack(release);
  const outcome: Outcome = {
    release,
    blocks: original.facts.height,
    kills: 0,
    networks: 0,
    faults: [],
  };
  const folder = join(tools.scratch, release);
  const layouts = new Set<string>();
  let expected: string | undefined;
  try {
    // The first run is not killed.
    for (let killAt = 0; ; killAt += stride) {
      copyMigrated(original.directory, folder);
      const first = runKilled(tools, folder, killAt);
      if (killAt > 0 && first === "done") return outcome;
      const layout = killAt === 0 ? "" : readdirSync(join(folder, DATA)).join(" ");
      const end = first === "killed" ? await runAgain(folder) : first;
      const digest = end === "done" ? await digestOf(folder) : end;
      expected ??= digest;
      const faults = end !== "done" ? [end] : digest === expected ? [] : ["the data differs"];
      if (faults.length === 0 && !layouts.has(layout)) {
        tools.say(
          `${release}, ${killAt === 0 ? "not killed" : `write ${killAt} leaves ${layout}`}`,
        );
        layouts.add(layout);
        faults.push(...(await faultsOfNetwork(release, folder, tools)));
        outcome.networks++;
      }
      outcome.faults.push(...faults.map((fault) => `${release}, write ${killAt}: ${fault}`));
      if (first === "killed") outcome.kills++;
      else if (first !== "done") return outcome;
    }
  } finally {
    await original.remove();
  }
}

async function measure(say: Say, scale: number): Promise<Measurement> {
  const scratch = mkdtempSync(join(tmpdir(), "timecoin-migration-"));
  try {
    const library = join(scratch, "kill-at-write.so");
    const source = join(import.meta.dirname, "kill-at-write.c");
    await run("cc", ["-shared", "-fPIC", "-o", library, source, "-ldl"], { timeoutMs: WAIT_MS });
    const tools = { timed: compiledDaemon(), library, scratch, say };
    const outcomes: Outcome[] = [];
    for (const release of [FIRST_RELEASE, ...releases()])
      outcomes.push(await killAtEachWrite(release, tools, Math.max(1, Math.round(1 / scale))));
    const faults = outcomes.flatMap((outcome) => outcome.faults);
    const total = outcomes.reduce((sum, { kills }) => sum + kills, 0);
    const parts = outcomes.map(
      ({ release, blocks, kills, networks }) =>
        `${release}: ${blocks} blocks, ${kills} kills, ${networks} networks compared and paid on`,
    );
    return {
      figure: `${faults.length} faults in ${total} kills`,
      pass: scale === 1 && faults.length === 0 && outcomes.every(({ kills }) => kills > 0),
      detail: [...parts, ...faults.slice(0, 5)].join("; "),
    };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

export const MIGRATION_BENCHMARK: Benchmark = {
  name: "chain.migration",
  target: "0 faults",
  what: "fixtures of the rules-0 and rules-1 builds: every block, transaction and balance is equal afterwards, and a new payment is final; also when killed at each write",
  measure,
};
