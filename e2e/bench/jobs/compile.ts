// Compiles the programs that the jobs run, so that no job pays for a TypeScript parser.

import { dirname, join } from "node:path";
import { bundlePlugin, bundleScript } from "../../../tools/packaging/bundle-programs.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";

/** The path of each program. */
export type Programs = Readonly<
  Record<"timed" | "timeCli" | "plugin" | "operator" | "pay" | "subscribe" | "listPayments", string>
>;

export async function compilePrograms(directory: string): Promise<Programs> {
  const [timed, plugin] = [compiledDaemon(), join(directory, "kubectl-timecoin.mjs")];
  const compile = async (name: string): Promise<string> => {
    const path = join(directory, `${name}.mjs`);
    await bundleScript(`e2e/bench/jobs/programs/${name}.ts`, path);
    return path;
  };
  await bundlePlugin(plugin);
  return {
    timed,
    timeCli: join(dirname(timed), "time-cli.js"),
    plugin,
    operator: await compile("operator"),
    pay: await compile("pay"),
    subscribe: await compile("subscribe"),
    listPayments: await compile("list-payments"),
  };
}
