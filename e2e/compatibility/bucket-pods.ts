// Runs the pods with which an operator on the fake API server reads a bucket, as processes of the real `timed`.
// Each claim becomes a folder of its name.

import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KubeObject } from "@timecoin/operator/internal/api/manifest";
import { BUCKET_LABEL } from "@timecoin/operator/internal/desired/labels";
import { DATA_FOLDER } from "@timecoin/operator/internal/desired/member/paths";
import { listIn, objectIn, textIn } from "@timecoin/operator/internal/observe/object-facts";
import { argsOf } from "@timecoin/operator/test/fake-bucket";
import type { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { TIMED } from "../tools/processes/local-network.ts";
import { run } from "../tools/run-command.ts";

/** Writes each value of a Secret to a file, as a mount does. */
export function mountSecret(secret: KubeObject | undefined, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, value] of Object.entries(secret?.data ?? {}))
    writeFileSync(join(folder, name), atob(value), { mode: 0o600 });
}

async function runPod(bench: OperatorBench, pod: KubeObject, folder: string): Promise<void> {
  const { name = "" } = pod.metadata;
  const root = mkdtempSync(join(folder, "pod-"));
  const sourceOf = (type: string, field: string): string =>
    listIn(pod.spec, "volumes")
      .map((volume) => textIn(objectIn(volume, type), field))
      .find(Boolean) ?? "";
  mountSecret(bench.object("Secret", sourceOf("secret", "secretName")), join(root, "etc/bucket"));
  const claim = join(folder, sourceOf("persistentVolumeClaim", "claimName"));
  for (const path of [claim, join(root, "dev")]) mkdirSync(path, { recursive: true });
  const args = argsOf(pod).map((arg) =>
    arg.includes(DATA_FOLDER) ? arg.replace(DATA_FOLDER, claim) : arg.replace("=/", `=${root}/`),
  );
  const { stdout } = await run(process.execPath, [TIMED, ...args], { timeoutMs: 120_000 });
  if (args.includes("--json")) bench.fake.logs.set(name, JSON.parse(stdout));
  const message = readFileSync(join(root, "dev/termination-log"), "utf8");
  const containerStatuses = [{ name: "timed", state: { terminated: { exitCode: 0, message } } }];
  bench.change("Pod", name, (live) => ({ ...live, status: { containerStatuses } }));
}

/** Runs each pod that may start. @throws ToolingError if its command fails. */
export async function runBucketPods(bench: OperatorBench, folder: string): Promise<void> {
  for (const name of bench.names("Pod")) {
    const pod = bench.object("Pod", name);
    if (pod?.metadata.labels?.[BUCKET_LABEL] === undefined) continue;
    const hasRun = pod.status?.["containerStatuses"] !== undefined;
    if (!hasRun && pod.spec?.["schedulingGates"] === undefined) await runPod(bench, pod, folder);
  }
}
