// Velero's server and a SeaweedFS for its backups, as two processes on loopback. The server reaches the cluster through
// its kubeconfig, and has a namespace of its own there. Its CRDs stay, because another Velero may use them.

import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { logPath, scratchFolder } from "../../tools/cluster/cache.ts";
import { ensureCondaPrograms } from "../../tools/cluster/packages/conda-programs.ts";
import { ensureVelero, type VeleroPrograms } from "../../tools/cluster/packages/velero-programs.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { freePort } from "../../tools/processes/free-port.ts";
import { LoggedProgram } from "../../tools/processes/logged-program.ts";
import type { Progress } from "../../tools/progress.ts";
import { type RunResult, run } from "../../tools/run-command.ts";
import { waitFor } from "../../tools/wait-for.ts";

const HOST = "127.0.0.1";
const BUCKET = "backups";
const START_MS = 120_000;
const WAIT_MS = 300_000;

export interface Programs extends VeleroPrograms {
  readonly weed: string;
}

/** Errors: CLUSTER_GO_*, and RUN_NOT_FOUND without micromamba. */
export async function ensureVeleroPrograms(progress: Progress): Promise<Programs> {
  const seaweed = await ensureCondaPrograms(progress, {
    packages: { seaweedfs: versions.condaSeaweed },
    programs: ["weed"],
    what: "SeaweedFS",
  });
  return { ...(await ensureVelero(progress)), weed: join(seaweed, "weed") };
}

export class Velero implements AsyncDisposable {
  /** The program, and the flags that select this server. */
  readonly command: readonly [string, ...string[]];
  readonly #kube: KubeAccess;
  readonly #folder = scratchFolder("velero");
  /** Both programs get the same new key, and none of this machine's AWS settings. No metadata service is asked. */
  readonly #env = {
    HOME: this.#folder,
    TMPDIR: this.#folder,
    AWS_ACCESS_KEY_ID: "velero",
    AWS_SECRET_ACCESS_KEY: randomBytes(16).toString("hex"),
    AWS_EC2_METADATA_DISABLED: "true",
  };
  readonly #running: LoggedProgram[] = [];

  private constructor({ cluster, namespace }: KubeAccess, programs: Programs) {
    this.#kube = new KubeAccess(cluster, `${namespace}-velero`);
    const target = [`--kubeconfig=${cluster.kubeconfigPath}`, `--kubecontext=${cluster.context}`];
    this.command = [programs.velero, ...target, `--namespace=${this.#kube.namespace}`];
  }

  /** A Velero for the namespace of `kube`, whose storage is available and empty. */
  static async start(kube: KubeAccess, programs: Programs): Promise<Velero> {
    const velero = new Velero(kube, programs);
    try {
      await velero.run("install", "--crds-only");
      await velero.#removeNamespace();
      await velero.#startServer(programs.plugins, await velero.#startStore(programs.weed));
      return velero;
    } catch (error) {
      await velero[Symbol.asyncDispose]();
      throw error;
    }
  }

  async run(...args: readonly string[]): Promise<RunResult> {
    const [program, ...flags] = this.command;
    return await run(program, [...flags, ...args], { timeoutMs: WAIT_MS });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map((program) => program.end("SIGKILL")));
    rmSync(this.#folder, { recursive: true, force: true });
    await this.#removeNamespace();
  }

  /** Returns the URL of its S3 gateway, which has the bucket. */
  async #startStore(weed: string): Promise<string> {
    const [filerPort, s3Port] = [await freePort(), await freePort()];
    const args = ["server", `-dir=${this.#folder}`, `-ip=${HOST}`, "-master.telemetry=false"];
    args.push("-master.volumeSizeLimitMB=64", "-volume.max=32", "-volume.minFreeSpace=0");
    args.push("-s3", `-s3.port=${s3Port}`, "-s3.port.iceberg=0", `-filer.port=${filerPort}`);
    for (const part of ["master", "volume"]) args.push(`-${part}.port=${await freePort()}`);
    for (const part of ["master", "volume", "filer", "s3"])
      args.push(`-${part}.port.grpc=${await freePort()}`);
    this.#running.push(new LoggedProgram("seaweedfs", weed, args, this.#env));
    const url = `http://${HOST}:${s3Port}`;
    await waitFor(`SeaweedFS has a bucket (log: ${logPath("seaweedfs")})`, START_MS, async () => {
      const signal = AbortSignal.timeout(30_000);
      await (await fetch(`${url}/healthz`, { signal })).text();
      // A bucket is a folder of the filer.
      const folder = `http://${HOST}:${filerPort}/buckets/${BUCKET}/`;
      const response = await fetch(folder, { method: "POST", signal });
      return response.ok ? { done: undefined } : { waiting: await response.text() };
    });
    return url;
  }

  async #startServer(plugins: string, s3Url: string): Promise<void> {
    await this.#kube.apply({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: this.#kube.namespace },
    });
    // A restore reads the server's Deployment, for an image that only file system backup uses.
    await this.#kube.run(["create", "deployment", "velero", "--image=unused", "--replicas=0"]);
    await this.#kube.apply({
      apiVersion: "velero.io/v1",
      kind: "BackupStorageLocation",
      metadata: { name: "default" },
      spec: {
        default: true,
        provider: "aws",
        objectStorage: { bucket: BUCKET },
        config: { region: "local", s3Url, s3ForcePathStyle: "true" },
      },
    });
    const [program, ...flags] = this.command;
    const ports = [`--metrics-address=${HOST}:0`, `--profiler-address=${HOST}:0`];
    const args = [...flags, "server", `--plugin-dir=${plugins}`, ...ports];
    // Its built-in plugins ignore the flag.
    const env = { ...this.#env, KUBECONFIG: this.#kube.cluster.kubeconfigPath };
    this.#running.push(new LoggedProgram("velero", program, args, env));
    await waitFor(
      `Velero's storage is available (log: ${logPath("velero")})`,
      START_MS,
      async () => {
        const { status } = (await this.#kube.find("backupstoragelocation", "default")) ?? {};
        return status?.["phase"] === "Available"
          ? { done: undefined }
          : { waiting: JSON.stringify(status ?? {}) };
      },
    );
  }

  /** Only a running server would remove the finalizers of its restores. */
  async #removeNamespace(): Promise<void> {
    const patch = ["--type=merge", "-p", '{"metadata": {"finalizers": null}}'];
    for (const { metadata } of await this.#kube.list("restores.velero.io"))
      await this.#kube.run(["patch", "restores.velero.io", metadata.name, ...patch]);
    const remove = ["delete", "namespace", this.#kube.namespace, "--ignore-not-found"];
    await this.#kube.run(remove, { timeoutMs: WAIT_MS });
  }
}
