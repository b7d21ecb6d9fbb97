// net.discovery: runs discovery-trial.ts in a new user namespace and network namespace. So it needs no root, and cannot
// change the machine's routes or firewall.

import { join } from "node:path";
import { cachePath } from "../../../tools/cluster/cache.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const UNSHARE = ["--user", "--map-root-user", "--net"];
const TRIAL = join(import.meta.dirname, "discovery-trial.ts");
/** Longer than the waits of one step together. */
const STEP_MS = 900_000;

async function discover(say: Say): Promise<Measurement> {
  const env = {
    // Only root has these folders on its PATH, and may write the default lock file of iptables.
    PATH: `${process.env["PATH"]}:/usr/sbin:/sbin`,
    XTABLES_LOCKFILE: cachePath("tmp", "xtables.lock"),
  };
  const probe = `unshare ${UNSHARE.join(" ")} sh -c 'nsenter -V && ip link set lo up && iptables -t nat -S'`;
  const options = { env, timeoutMs: STEP_MS };
  await run("sh", ["-c", probe], { ...options, failure: { code: "BENCHMARK_NAMESPACES" } });
  const program = [process.execPath, TRIAL, `--entry=${compiledDaemon()}`];
  const { stdout } = await run("unshare", [...UNSHARE, ...program], {
    ...options,
    onLine: ({ text, stream }) => (stream === "stderr" ? say(text) : undefined),
  });
  return JSON.parse(stdout) as Measurement;
}

export const DISCOVERY_BENCHMARK: Benchmark = {
  name: "net.discovery",
  target:
    "all are linked and sign within 60 s of the start, the loss of the bootstrap node, a crash and a partition; no fork",
  what: "five validators in three network namespaces with different subnets, one behind NAT, that know one bootstrap address",
  measure: discover,
};
