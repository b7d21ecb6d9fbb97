// Runs the pods with which an operator on the fake API server uses a bucket or reads a claim, as processes of the real
// `timed`. Each claim becomes a folder of its name.

import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { JsonObject, KubeObject } from "@timecoin/operator/api/manifest";
import { BUCKET_LABEL } from "@timecoin/operator/desired/labels";
import { listIn, nodeContainerIn, objectIn, textIn } from "@timecoin/operator/observe/object-facts";
import { argsOf } from "@timecoin/operator/test/fake-bucket";
import type { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { run } from "../../tools/programs/run-command.ts";
import { TIMED } from "../harness/processes/local-network.ts";

type Files = Readonly<Record<string, string | Buffer>>;

const decode = (values: JsonObject): Files =>
  Object.fromEntries(
    Object.keys(values).map((name) => [name, Buffer.from(textIn(values, name), "base64")]),
  );

function writeFiles(files: Files, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content, { mode: 0o600 });
  }
}

/** Writes each value of a Secret to a file, as a mount does. */
export function mountSecret(secret: KubeObject | undefined, folder: string): void {
  writeFiles(decode(secret?.data ?? {}), folder);
}

/** The files of a volume, or of one source of a projected volume. */
function readSource(bench: OperatorBench, pod: KubeObject, source: JsonObject): Files {
  const [secret, map] = [objectIn(source, "secret"), objectIn(source, "configMap")];
  const secretName = textIn(secret, "name") || textIn(secret, "secretName");
  const configMap = bench.object("ConfigMap", textIn(map, "name"));
  const files: Files = {
    ...decode({
      ...bench.object("Secret", secretName)?.data,
      ...objectIn(configMap, "binaryData"),
    }),
    ...configMap?.data,
  };
  const items = [secret, map, objectIn(source, "downwardAPI")].flatMap((each) =>
    listIn(each, "items"),
  );
  const contentOf = (item: JsonObject): string | Buffer => {
    const [, annotation = ""] = textIn(objectIn(item, "fieldRef"), "fieldPath").split("'");
    return files[textIn(item, "key")] ?? pod.metadata.annotations?.[annotation] ?? "";
  };
  if (items.length === 0) return files;
  return Object.fromEntries(items.map((item) => [textIn(item, "path"), contentOf(item)]));
}

/** Gives the pod a root folder with its volumes. Returns that folder, and the pod's arguments with paths below it. */
export function mountVolumes(bench: OperatorBench, pod: KubeObject, folder: string) {
  const root = mkdtempSync(join(folder, "pod-"));
  mkdirSync(join(root, "dev"));
  for (const mount of listIn(nodeContainerIn(pod.spec), "volumeMounts")) {
    const path = join(root, textIn(mount, "mountPath"));
    const volume = listIn(pod.spec, "volumes").find(({ name }) => name === mount["name"]) ?? {};
    const claim = textIn(objectIn(volume, "persistentVolumeClaim"), "claimName");
    if (claim === "") {
      for (const source of [volume, ...listIn(objectIn(volume, "projected"), "sources")])
        writeFiles(readSource(bench, pod, source), path);
      continue;
    }
    for (const each of [join(folder, claim), dirname(path)]) mkdirSync(each, { recursive: true });
    symlinkSync(join(folder, claim), path);
  }
  return { root, args: argsOf(pod).map((arg) => arg.replace(/(^|=)\//, `$1${root}/`)) };
}

export interface PodOptions {
  /** It has the claims. */
  readonly folder: string;
  /** The path of the program. */
  readonly timed?: string;
  /** Replaces an address in the cluster with a local one. */
  readonly mapArgument?: (arg: string) => string;
}

/** Runs the pod, unless it has run or may not start. @throws ToolingError if its command fails. */
export async function runPod(
  bench: OperatorBench,
  pod: KubeObject,
  { folder, timed = TIMED, mapArgument = (arg) => arg }: PodOptions,
): Promise<void> {
  const { name = "" } = pod.metadata;
  if (pod.status?.["containerStatuses"] !== undefined) return;
  if (pod.spec?.["schedulingGates"] !== undefined) return;
  const { root, args } = mountVolumes(bench, pod, folder);
  const command = [timed, ...args.map(mapArgument)];
  const { stdout } = await run(process.execPath, command, { timeoutMs: 120_000 });
  if (args.includes("--json")) bench.fake.logs.set(name, JSON.parse(stdout));
  const message = readFileSync(join(root, "dev/termination-log"), "utf8");
  const terminated = { exitCode: 0, message, finishedAt: new Date().toISOString() };
  const containerStatuses = [{ name: "timed", state: { terminated } }];
  bench.change("Pod", name, (live) => ({ ...live, status: { containerStatuses } }));
}

/** Runs each pod that uses the bucket. */
export async function runBucketPods(bench: OperatorBench, folder: string): Promise<void> {
  for (const name of bench.names("Pod")) {
    const pod = bench.object("Pod", name);
    if (pod?.metadata.labels?.[BUCKET_LABEL] !== undefined) await runPod(bench, pod, { folder });
  }
}
