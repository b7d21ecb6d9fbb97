// Velero's server and a SeaweedFS for its backups, as two processes on loopback. The server reaches the cluster through
// its kubeconfig, and has a namespace of its own there. Its CRDs stay, because another Velero may use them.

import { rmSync } from "node:fs";
import { logPath, scratchFolder } from "../../../tools/cluster/cache.ts";
import {
  ensureVelero,
  type VeleroPrograms,
} from "../../../tools/cluster/packages/velero-programs.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { type RunResult, run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { LoggedProgram } from "../../harness/processes/logged-program.ts";
import { ensureSeaweed, Seaweed } from "../../harness/processes/seaweed.ts";

const HOST = "127.0.0.1";
const BUCKET = "backups";
const START_MS = 120_000;
const WAIT_MS = 300_000;

export interface Programs extends VeleroPrograms {
  readonly weed: string;
}

/** Errors: CLUSTER_GO_*, and RUN_NOT_FOUND without micromamba. */
export async function ensureVeleroPrograms(progress: Progress): Promise<Programs> {
  const weed = await ensureSeaweed(progress);
  return { ...(await ensureVelero(progress)), weed };
}

export class Velero implements AsyncDisposable {
  /** The program, and the flags that select this server. */
  readonly command: readonly [string, ...string[]];
  readonly #kube: KubeAccess;
  readonly #folder = scratchFolder("velero");
  #store: Seaweed | undefined;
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
      velero.#store = await Seaweed.start(programs);
      await velero.#store.createBucket(BUCKET);
      await velero.#startServer(programs.plugins, velero.#store);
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
    await this.#store?.[Symbol.asyncDispose]();
    rmSync(this.#folder, { recursive: true, force: true });
    await this.#removeNamespace();
  }

  async #startServer(plugins: string, { url: s3Url, credentials }: Seaweed): Promise<void> {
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
    // It gets none of this machine's AWS settings, and asks no metadata service.
    const env = {
      ...credentials,
      AWS_EC2_METADATA_DISABLED: "true",
      HOME: this.#folder,
      TMPDIR: this.#folder,
      // Its built-in plugins ignore the flag.
      KUBECONFIG: this.#kube.cluster.kubeconfigPath,
    };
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
