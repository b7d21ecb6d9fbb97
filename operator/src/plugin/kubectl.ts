/** The plugin's access to the cluster: it runs kubectl. Errors: PLUGIN_KUBECTL. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { PluginError } from "./errors.ts";

interface Call {
  /** Sent to kubectl's standard input. */
  readonly input?: string;
  readonly timeoutMs?: number;
}

export interface Kubectl {
  /** Returns its standard output. */
  run(args: readonly string[], call?: Call): Promise<string>;
  /** Streams its output to the terminal until it exits. */
  show(args: readonly string[]): Promise<void>;
  /** Calls `work` with a local URL for a pod's port. NetworkPolicies do not apply to a forwarded port. */
  forward<T>(
    pod: string,
    port: number,
    work: (url: string) => Promise<T>,
    timeoutMs?: number,
  ): Promise<T>;
  /**
   * Calls `work` with a Unix socket that leads to the port forwards of the API server, or with undefined if kubectl
   * opens none. Requests on it have the user's credentials, so it is in a directory that only the user can enter.
   */
  proxy<T>(
    work: (socketPath: string | undefined) => Promise<T>,
    lasting?: LastingProxy,
  ): Promise<T>;
}

/** A proxy that runs until its work is done, and passes on GET requests for further paths. */
export interface LastingProxy {
  /** Regular expressions without a comma. */
  readonly paths: readonly string[];
}

export interface Target {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
}

const FORWARD_MS = 20_000;
const PROXY_MS = 120_000;
const NOT_GET = "^(POST|PUT|PATCH|DELETE)$";
const FORWARD_PATHS = "^/api/v1/namespaces/[^/]+/pods/[^/]+/portforward$";

type Start = (
  args: readonly string[],
  call: Call,
) => { readonly child: ChildProcessByStdio<Writable | null, Readable, Readable> };

async function withProxy<T>(
  start: Start,
  work: (socketPath: string | undefined) => Promise<T>,
  lasting: LastingProxy | undefined,
): Promise<T> {
  let folder: string;
  try {
    folder = mkdtempSync(join(tmpdir(), "timecoin-"));
  } catch {
    return await work(undefined);
  }
  const socketPath = join(folder, "proxy");
  const paths = [FORWARD_PATHS, ...(lasting?.paths ?? [])].join();
  const args = ["proxy", `--unix-socket=${socketPath}`, `--accept-paths=${paths}`];
  const { child } =
    lasting === undefined
      ? start(args, { timeoutMs: PROXY_MS })
      : start([...args, `--reject-methods=${NOT_GET}`], {});
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      if (line.includes(socketPath)) return await work(socketPath);
    }
    return await work(undefined);
  } finally {
    child.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

export function kubectlOf({ kubeconfig, context, namespace }: Target): Kubectl {
  const flags = Object.entries({ kubeconfig, context, namespace }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  const start = (args: readonly string[], { input, timeoutMs }: Call = {}) => {
    const child = spawn(process.env["KUBECTL"] ?? "kubectl", [...flags, ...args], {
      stdio: [input === undefined ? "inherit" : "pipe", "pipe", "pipe"],
      timeout: timeoutMs,
    }) as ChildProcessByStdio<Writable | null, Readable, Readable>;
    // If kubectl exits before reading its input, its own output says why.
    child.stdin?.on("error", () => undefined).end(input);
    const stderr = text(child.stderr);
    const failure = new Promise<string | undefined>((resolve) => {
      child.once("error", ({ message }) => resolve(message));
      child.once("close", (code) => resolve(code === 0 ? undefined : stderr));
    });
    const ended = async (): Promise<void> => {
      const reason = await failure;
      if (reason === undefined) return;
      throw new PluginError(
        "PLUGIN_KUBECTL",
        `kubectl ${args[0]}: ${reason.trim() || "no output"}`,
      );
    };
    return { child, ended };
  };
  return {
    async run(args, call) {
      const { child, ended } = start(args, call);
      return (await Promise.all([text(child.stdout), ended()]))[0];
    },
    async show(args) {
      const { child, ended } = start(args);
      child.stdout.pipe(process.stdout);
      await ended();
    },
    async forward(pod, port, work, timeoutMs = FORWARD_MS) {
      const args = ["port-forward", "--address=127.0.0.1", `pod/${pod}`, `:${port}`];
      const { child, ended } = start(args, { timeoutMs });
      for await (const line of createInterface({ input: child.stdout })) {
        const [address] = /127\.0\.0\.1:\d+/.exec(line) ?? [];
        if (address !== undefined)
          return await work(`http://${address}`).finally(() => child.kill());
      }
      await ended();
      throw new PluginError("PLUGIN_KUBECTL", `kubectl port-forward: no port of ${pod}`);
    },
    proxy: (work, lasting) => withProxy(start, work, lasting),
  };
}
