// The kstatus of every version of one object, as the real library computes it.

import { createInterface } from "node:readline";
import { execa } from "execa";
import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";

export interface Reading {
  readonly generation: number;
  readonly status: string;
  readonly message: string;
}

export async function kstatusOf(program: string, object: KubeJson | undefined): Promise<string> {
  const { stdout } = await run(program, [], { input: JSON.stringify(object), timeoutMs: 30_000 });
  return (JSON.parse(stdout) as Reading).status;
}

/** Of the only TimeCoinNetwork of a namespace. It may be made later. */
export class KstatusWatch implements AsyncDisposable {
  readonly #readings: Reading[] = [];
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;

  constructor(program: string, { cluster, namespace }: KubeAccess) {
    const target = ["--kubeconfig", cluster.kubeconfigPath, "--context", cluster.context];
    const args = [...target, "-n", namespace, "get", "tcn", "--watch", "-o", "json"];
    const options = { cancelSignal: this.#stop.signal, reject: false, buffer: false } as const;
    const watch = execa(cluster.kubectlPath, args, options);
    const judge = execa(program, [], options);
    watch.stdout.pipe(judge.stdin);
    createInterface(judge.stdout).on("line", (line) =>
      this.#readings.push(JSON.parse(line) as Reading),
    );
    this.#ended = Promise.all([watch, judge]);
  }

  /** The newest generation so far; 0 before the first. */
  get generation(): number {
    return this.#readings.at(-1)?.generation ?? 0;
  }

  /** The readings of generations above this one, up to the first that is not InProgress. */
  async untilEnd(generation: number, timeoutMs: number): Promise<readonly Reading[]> {
    return await waitFor("kstatus is no longer InProgress", timeoutMs, () => {
      const later = this.#readings.filter((each) => each.generation > generation);
      const end = later.findIndex(({ status }) => status !== "InProgress");
      const waiting = later.at(-1)?.message ?? "no reading";
      return Promise.resolve(end < 0 ? { waiting } : { done: later.slice(0, end + 1) });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#ended;
  }
}
