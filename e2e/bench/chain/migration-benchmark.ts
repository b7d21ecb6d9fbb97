// chain.migration: `timed migrate` on the stored devnets of the releases, killed before each of its writes in turn. It
// needs Linux and a C compiler.
//
// After each kill the command runs again, in this process. The node's directory must then equal that of an
// uninterrupted run, record by record and file by file. A network starts on the uninterrupted result, and on one result
// for each set of folders that a kill has left.

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDatabase } from "@timecoin/node/internal/adapters/level-store/reads";
import { migrate } from "@timecoin/node/internal/daemon/migration/migrate-command";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { DevnetSigner, SIGNER_FILES } from "../../compatibility/devnet-signer.ts";
import { FIRST_RELEASE, releases } from "../../compatibility/fixtures.ts";
import { StoredDevnet } from "../../compatibility/stored-devnet.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { freePort } from "../../tools/processes/free-port.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atLeast, exactly, figure } from "../figure.ts";

const WAIT_MS = 120_000;
const DATA = "node-1/data";
/** All that the command may change. */
const MIGRATED = [DATA, "genesis.json"];

interface Work {
  readonly releases: readonly string[];
  /** Every nth write is killed. */
  readonly stride: number;
  /** What follows a kill. It returns "done", or why it failed. */
  readonly recover: (folder: string) => Promise<string>;
}

interface Tools extends Work {
  readonly timed: string;
  readonly library: string;
  readonly scratch: string;
  readonly say: Say;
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

/** From 0.2.0 on, a signer holds the key of the third node, whose vote the quorum needs. */
async function startSigner(devnet: StoredDevnet, timed: string): Promise<DevnetSigner | undefined> {
  const path = join(devnet.directory, SIGNER_FILES.reference);
  if (!existsSync(path)) return undefined;
  const signer = new DevnetSigner(devnet.directory, await freePort());
  const reference = JSON.parse(readFileSync(path, "utf8")) as object;
  writeFileSync(path, JSON.stringify({ ...reference, signer: signer.address }));
  signer.start(devnet.clock, timed);
  return signer;
}

/** Starts the release's devnet with the first node's data from `folder`. Returns what is wrong. */
async function faultsOfNetwork(
  release: string,
  folder: string,
  { timed }: Tools,
): Promise<readonly string[]> {
  const devnet = await StoredDevnet.unpack(release, timed);
  let signer: DevnetSigner | undefined;
  try {
    signer = await startSigner(devnet, timed);
    copyMigrated(folder, devnet.directory);
    const first = devnet.start(1, "--store-audit=full");
    const differences = await devnet.differences();
    for (const number of [2, 3]) devnet.start(number, "--store-migrate");
    await first.waitForHeight(devnet.facts.height + 2, WAIT_MS);
    const paid = await devnet.pay();
    return paid.includes('"final":true') ? differences : [...differences, paid];
  } finally {
    await signer?.end("SIGKILL");
    await devnet.remove();
  }
}

/** Returns the number of kills, and what is wrong. */
async function killAtEachWrite(release: string, tools: Tools) {
  const original = await StoredDevnet.unpack(release);
  const outcome = { kills: 0, faults: [] as string[] };
  const folder = join(tools.scratch, release);
  const layouts = new Set<string>();
  let expected: string | undefined;
  try {
    // The first run is not killed.
    for (let killAt = 0; ; killAt += tools.stride) {
      copyMigrated(original.directory, folder);
      const first = runKilled(tools, folder, killAt);
      if (killAt > 0 && first === "done") return outcome;
      const layout = killAt === 0 ? "" : readdirSync(join(folder, DATA)).join(" ");
      const end = first === "killed" ? await tools.recover(folder) : first;
      const digest = end === "done" ? await digestOf(folder).catch(reasonOf) : end;
      expected ??= digest;
      const faults = end !== "done" ? [end] : digest === expected ? [] : ["the data differs"];
      if (faults.length === 0 && !layouts.has(layout)) {
        tools.say(`${release}, write ${killAt}: a network starts. Folders: ${layout}`);
        layouts.add(layout);
        faults.push(...(await faultsOfNetwork(release, folder, tools)));
      }
      outcome.faults.push(...faults.map((fault) => `${release}, write ${killAt}: ${fault}`));
      if (first === "killed") outcome.kills++;
      else if (first !== "done") return outcome;
    }
  } finally {
    await original.remove();
  }
}

async function measure(say: Say, work: Work) {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-migration-"));
  const library = join(scratch.path, "kill-at-write.so");
  const source = join(import.meta.dirname, "kill-at-write.c");
  await run("cc", ["-shared", "-fPIC", "-o", library, source, "-ldl"], { timeoutMs: WAIT_MS });
  const tools = { ...work, timed: compiledDaemon(), library, scratch: scratch.path, say };
  const outcomes = [];
  for (const release of work.releases) outcomes.push(await killAtEachWrite(release, tools));
  const faults = outcomes.flatMap((outcome) => outcome.faults);
  const figures = [
    figure("faults", faults.length, exactly(0)),
    figure(
      "fewest kills for one release",
      Math.min(...outcomes.map(({ kills }) => kills)),
      atLeast(1),
    ),
  ] as const;
  return { figures, detail: faults.slice(0, 5).join("; ") };
}

export const MIGRATION_BENCHMARK: Benchmark = {
  name: "chain.migration",
  target:
    "a second run gives the same data; blocks, transactions and balances are equal, and a new payment is final",
  what: "timed migrate on the stored devnets of earlier releases, killed at each write",
  measure: (say, scale) =>
    measure(say, {
      releases: [FIRST_RELEASE, ...releases()],
      stride: Math.round(1 / scale),
      recover: runAgain,
    }),
  async small(say) {
    const work = { releases: [FIRST_RELEASE], stride: 60, recover: runAgain };
    const [faults] = (await measure(say, { ...work, recover: async () => "done" })).figures;
    return { ...(await measure(say, work)), control: { fault: "no second run", figure: faults } };
  },
};
