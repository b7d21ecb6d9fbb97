/**
 * The plugin's access to the cluster: it runs kubectl. Errors: PLUGIN_KUBECTL.
 *
 * Each kubectl process reads the kubeconfig again, and another terminal may change that file at any time. So the
 * current context and its namespace are read once, and passed to every call.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { z } from "zod";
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

/** The access of one command. All its calls reach the same cluster. */
export interface ClusterAccess {
  readonly connect: (target: Target) => Kubectl;
  /** Adds the context and the namespace that the target's calls use. Without a kubeconfig, there are none to add. */
  readonly resolve: (target: Target) => Promise<Target>;
}

/** A kubectl that still runs this long after it has written to standard error may be waiting for a login. */
const PROMPT_MS = 500;
const FORWARD_MS = 20_000;
const PROXY_MS = 120_000;
const NOT_GET = "^(POST|PUT|PATCH|DELETE)$";
const FORWARD_PATHS = "^/api/v1/namespaces/[^/]+/pods/[^/]+/portforward$";

const KubeconfigSchema = z.object({
  "current-context": z.string().optional(),
  contexts: z
    .array(z.object({ name: z.string(), context: z.object({ namespace: z.string().optional() }) }))
    .nullish(),
});

interface Running {
  readonly child: ChildProcessByStdio<Writable | null, Readable, Readable>;
  /** @throws PluginError if kubectl fails. */
  readonly ended: () => Promise<void>;
  /** Passes no more of its standard error on. */
  readonly mute: () => void;
}

type Start = (args: readonly string[], call?: Call) => Promise<Running>;
type Print = (text: string) => void;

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
      ? await start(args, { timeoutMs: PROXY_MS })
      : await start([...args, `--reject-methods=${NOT_GET}`], {});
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

/** Prompts and warnings go to `err`. What kubectl writes just before it fails is only in the error. */
function startKubectl(
  { kubeconfig, context, namespace }: Target,
  args: readonly string[],
  { input, timeoutMs }: Call,
  err: Print,
): Running {
  const flags = Object.entries({ kubeconfig, context, namespace }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  const child = spawn(process.env["KUBECTL"] ?? "kubectl", [...flags, ...args], {
    stdio: [input === undefined ? "inherit" : "pipe", "pipe", "pipe"],
    timeout: timeoutMs,
  }) as Running["child"];
  // If kubectl exits before reading its input, its own output says why.
  child.stdin?.on("error", () => undefined).end(input);
  let [stderr, unshown, isMuted] = ["", "", false];
  let timer: NodeJS.Timeout | undefined;
  const passOn = (): void => {
    if (unshown !== "" && !isMuted) err(unshown);
    [unshown, timer] = ["", undefined];
  };
  child.stderr.setEncoding("utf8").on("data", (more: string) => {
    stderr += more;
    unshown += more;
    timer ??= setTimeout(passOn, PROMPT_MS);
  });
  const failure = new Promise<string | undefined>((resolve) => {
    child.once("error", ({ message }) => resolve(message));
    child.once("close", (code) => {
      clearTimeout(timer);
      if (code === 0) passOn();
      resolve(code === 0 ? undefined : stderr);
    });
  });
  const ended = async (): Promise<void> => {
    const reason = await failure;
    if (reason === undefined) return;
    throw new PluginError("PLUGIN_KUBECTL", `kubectl ${args[0]}: ${reason.trim() || "no output"}`);
  };
  return { child, ended, mute: () => void (isMuted = true) };
}

const outputOf = async ({ child, ended }: Running): Promise<string> =>
  (await Promise.all([text(child.stdout), ended()]))[0];

export function createClusterAccess(err: Print): ClusterAccess {
  let viewed: Promise<string> | undefined;
  const resolve = async (target: Target): Promise<Target> => {
    viewed ??= outputOf(startKubectl(target, ["config", "view", "--output=json"], {}, err));
    const config = KubeconfigSchema.parse(JSON.parse(await viewed));
    const context = target.context || config["current-context"];
    if (!context) return target;
    // In a pod, kubectl's default is the pod's namespace, which cannot change.
    const fallback = process.env["KUBERNETES_SERVICE_HOST"] ? undefined : "default";
    const ofContext = config.contexts?.find(({ name }) => name === context)?.context.namespace;
    const namespace = target.namespace || ofContext || fallback;
    return { ...target, context, ...(namespace && { namespace }) };
  };
  const connect = (target: Target): Kubectl =>
    kubectlWith(async (args, call = {}) => startKubectl(await resolve(target), args, call, err));
  return { connect, resolve };
}

function kubectlWith(start: Start): Kubectl {
  return {
    run: async (args, call) => await outputOf(await start(args, call)),
    async show(args) {
      const { child, ended } = await start(args);
      child.stdout.pipe(process.stdout);
      await ended();
    },
    async forward(pod, port, work, timeoutMs = FORWARD_MS) {
      const args = ["port-forward", "--address=127.0.0.1", `pod/${pod}`, `:${port}`];
      const { child, ended, mute } = await start(args, { timeoutMs });
      for await (const line of createInterface({ input: child.stdout })) {
        const [address] = /127\.0\.0\.1:\d+/.exec(line) ?? [];
        if (address === undefined) continue;
        // The login is over, and `work` reports its own failed connections.
        mute();
        return await work(`http://${address}`).finally(() => child.kill());
      }
      await ended();
      throw new PluginError("PLUGIN_KUBECTL", `kubectl port-forward: no port of ${pod}`);
    },
    proxy: (work, lasting) => withProxy(start, work, lasting),
  };
}
