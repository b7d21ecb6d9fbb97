// A virtual environment of the machine's Python, with the package `cryptography`.

import { join } from "node:path";
import { cachedFolder } from "../../../tools/cluster/cache.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import { run } from "../../../tools/programs/run-command.ts";

const LIMIT = { timeoutMs: 300_000 };

/** The path of the interpreter. Errors: RUN_NOT_FOUND if Python is missing. */
export async function ensurePython(): Promise<string> {
  const { python, cryptography } = versions.payer;
  const name = `python-${python}-${cryptography}`;
  const { path } = await cachedFolder("programs", name, async (folder) => {
    await run(`python${python}`, ["-m", "venv", folder], LIMIT);
    await run(join(folder, "bin/pip"), ["install", `cryptography==${cryptography}`], LIMIT);
  });
  return join(path, "bin/python");
}
