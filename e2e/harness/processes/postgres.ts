// The PostgreSQL of conda-forge, with an empty database. It listens only on a socket in a private folder.

import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { createCondaEnvironment } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";

const START_MS = 120_000;
const NOBODY = 65_534;

export interface Postgres extends AsyncDisposable {
  /** The folder with `psql`. */
  readonly programs: string;
  /** What `psql` and the package `pg` need to connect. */
  readonly env: Readonly<Record<"PGHOST" | "PGPORT" | "PGUSER" | "PGDATABASE", string>>;
}

/** Errors: RUN_NOT_FOUND without micromamba, WAIT_TIMEOUT. */
export async function startPostgres(): Promise<Postgres> {
  // Its programs cannot be moved, and refuse to run as root. Another user may not read root's cache.
  const folder = mkdtempSync(join(tmpdir(), "timecoin-pg-"));
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(folder, NOBODY, NOBODY);
  const programs = join(folder, "environment/bin");
  const env = { PGHOST: folder, PGPORT: "5432", PGUSER: "shop", PGDATABASE: "postgres" };
  const run = execa({ cwd: folder, env, ...(isRoot && { uid: NOBODY, gid: NOBODY }) });
  const data = join(folder, "data");
  const settings = ["--username", env.PGUSER, "--auth=trust", "--no-locale", "--no-sync"];
  let stop = (): Promise<unknown> => Promise.resolve();
  const dispose = async (): Promise<void> => {
    await stop();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await createCondaEnvironment({ postgresql: versions.condaPostgres }, dirname(programs));
    await run(join(programs, "initdb"), [...settings, data]);
    const flags = ["-D", data, "-k", folder, "-c", "listen_addresses=", "-c", "fsync=off"];
    const server = run(join(programs, "postgres"), flags, { reject: false });
    // SIGQUIT also ends the server's other processes.
    stop = () => (server.kill("SIGQUIT"), server);
    await waitFor("PostgreSQL", START_MS, async () => {
      const { failed, stdout } = await run(join(programs, "pg_isready"), [], { reject: false });
      return failed ? { waiting: stdout } : { done: undefined };
    });
    return { programs, env, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}
