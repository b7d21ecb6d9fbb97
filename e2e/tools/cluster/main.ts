// The command line for CI and engineers: `node e2e/tools/cluster/main.ts up|down|status|images|prove`.
// `up` prints the cluster's details as JSON on stdout; progress goes to stderr.
import { formatFailure, ToolingError } from "../coded-error.ts";
import { parseOptions, usageFailure } from "../command-line.ts";
import { Progress } from "../progress.ts";
import { cachePath, cacheRoot } from "./cache.ts";
import {
  clusterName,
  deleteCluster,
  ensureCluster,
  ensureImageBuilder,
  stopOwnEngine,
} from "./cluster.ts";
import { docker, engineInfo } from "./docker.ts";
import { ownEngine } from "./engine.ts";
import { nodeContainers } from "./kind/kind-cluster.ts";
import { proveCluster } from "./prove-cluster.ts";

const usage =
  "node e2e/tools/cluster/main.ts up | down | status | images | prove   [--name NAME] [--workers N] [--yes] [--stop-engine]";

const progress = new Progress();

interface Choice {
  readonly name: string;
  readonly workers: number;
  readonly yes: boolean;
  /** For `down`: stop the engine too, if it is ours and idle. */
  readonly stopEngine: boolean;
}

const commands: Readonly<Record<string, (choice: Choice) => Promise<void>>> = {
  up: async (choice) => {
    const {
      buildImage: _build,
      loadImage: _load,
      ...facts
    } = await ensureCluster({ ...choice, progress });
    console.log(JSON.stringify(facts, null, 2));
  },
  down: async ({ name, stopEngine }) => {
    const existed = await deleteCluster(name, progress);
    progress.log("cluster", existed ? `${name} is deleted` : `this cache has no cluster ${name}`);
    if (stopEngine) await stopIdleEngine();
  },
  prove: async (choice) => {
    const proof = await proveCluster(progress, await ensureCluster({ ...choice, progress }));
    console.log(JSON.stringify(proof, null, 2));
  },
  images: async ({ yes }) => {
    const { imageSource } = await ensureImageBuilder({ yes, progress });
    console.log(JSON.stringify({ imageSource }));
  },
  status: async ({ name }) => {
    const engine = await engineInfo();
    const nodes = engine === undefined ? [] : await nodeContainers(name);
    const images = engine === undefined ? "" : await timecoinImages();
    const facts = {
      cache: cacheRoot(),
      engine: engine ?? "not running",
      engineStartedHere: ownEngine() !== undefined,
      cluster: name,
      nodes,
      kubeconfigPath: cachePath("clusters", name, "kubeconfig"),
      images: images.split("\n").filter((line) => line !== ""),
    };
    console.log(JSON.stringify(facts, null, 2));
  },
};

/** Stops the engine that this tooling started, unless something still runs on it. */
async function stopIdleEngine(): Promise<void> {
  try {
    if (!(await stopOwnEngine(progress)))
      progress.log("engine", "not started by this tooling; left as it is");
  } catch (error) {
    if (!(error instanceof ToolingError) || error.code !== "CLUSTER_ENGINE_BUSY") throw error;
    progress.log("engine", `left running: ${error.failure.reason}`);
  }
}

async function timecoinImages(): Promise<string> {
  const args = ["images", "--filter", "label=timecoin.dev/content-key"];
  const result = await docker([...args, "--format", "{{.Repository}}:{{.Tag}} {{.Size}}"], {
    timeoutMs: 30_000,
  });
  return result.stdout;
}

async function main(): Promise<void> {
  const { values, positionals } = parseOptions(
    {
      allowPositionals: true,
      options: {
        name: { type: "string" },
        workers: { type: "string", default: "0" },
        yes: { type: "boolean", default: false },
        "stop-engine": { type: "boolean", default: false },
        help: { type: "boolean", short: "h", default: false },
      },
    },
    usage,
  );
  if (values.help) return console.log(`Usage: ${usage}`);
  const command = commands[positionals[0] ?? ""];
  if (command === undefined || positionals.length !== 1)
    throw usageFailure("expected exactly one command", usage);
  const workers = Number(values.workers);
  const stopEngine = values["stop-engine"];
  await command({ name: clusterName(values.name), workers, yes: values.yes, stopEngine });
}

try {
  await main();
} catch (error) {
  progress.fail(formatFailure(error));
  // Also ends the steps that run in parallel with the failed one.
  process.exit(1);
}
