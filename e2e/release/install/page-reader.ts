// A reader of the install pages: one shell in an empty folder, which runs their blocks as they are written.

import { mkdirSync, writeFileSync } from "node:fs";
import { logPath } from "../../../tools/cluster/cache.ts";
import { blocksOf } from "../../../tools/network/guides.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { run } from "../../../tools/programs/run-command.ts";

/** By heading. Every other heading is on the install page, and has one block. */
const SECTIONS: Readonly<Record<string, { readonly page: string; readonly blocks: number }>> = {
  "Use your own registry": { page: "guides/kubernetes/operator.md", blocks: 3 },
  "Upgrade the operator": { page: "guides/kubernetes/operator.md", blocks: 2 },
  Uninstall: { page: "guides/kubernetes/operator.md", blocks: 4 },
};

export interface PageReaderOptions {
  readonly progress: Progress;
  readonly folder: string;
  /** The variables at the top of the page, and what finds the tools and the cluster. */
  readonly env: Readonly<Record<string, string>>;
}

export class PageReader {
  readonly #options: PageReaderOptions;
  /** The shell's variables between two blocks. */
  readonly #state: string;

  constructor(options: PageReaderOptions) {
    this.#options = options;
    this.#state = `${options.folder}.state`;
    mkdirSync(options.folder);
    writeFileSync(this.#state, "");
  }

  /** Runs one block below a heading, and returns its output. Any command that fails is an error. */
  async follow(heading: string, index = 0): Promise<string> {
    const { page, blocks } = SECTIONS[heading] ?? { page: "install", blocks: 1 };
    const block = blocksOf(page, heading, blocks)[index];
    if (block === undefined) throw new Error(`no block ${index} is below ${heading}`);
    return await this.#options.progress.step("page", heading, () => this.shell(block));
  }

  /** Runs other commands in the same shell, to check the outcome. */
  async shell(commands: string): Promise<string> {
    const { folder, env } = this.#options;
    const script = [
      `source '${this.#state}'`,
      "trap 'jobs -p | xargs -r kill 2> /dev/null || true' EXIT",
      "set -aeuo pipefail",
      commands,
      `export -p > '${this.#state}'`,
    ];
    const options = { cwd: folder, env, timeoutMs: 660_000, logFile: logPath("rehearsal") };
    return (await run("bash", ["-c", script.join("\n")], options)).stdout;
  }
}
