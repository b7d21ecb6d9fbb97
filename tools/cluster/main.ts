// The command line for CI and engineers: `node tools/cluster/main.ts up|down|status|images|prove`.
// `up` prints the cluster's details as JSON on stdout; progress goes to stderr.
import { formatFailure, ToolingError } from "../programs/coded-error.ts";
import { createCommand } from "../programs/command-line.ts";
import { Progress } from "../programs/progress.ts";
import { cachePath, cacheRoot } from "./cache.ts";
import {
  clusterName,
  deleteCluster,
  ensureCluster,
  ensureImageBuilder,
  stopOwnEngine,
} from "./cluster.ts";
import { addClusterOptions, type ClusterOptions } from "./cluster-options.ts";
import { docker, engineInfo } from "./docker.ts";
import { ownEngine } from "./engine.ts";
import { nodeContainers } from "./kind/kind-cluster.ts";
import { proveCluster } from "./prove-cluster.ts";

const progress = new Progress();
const printJson = (value: unknown): void => console.log(JSON.stringify(value, null, 2));

const program = addClusterOptions(createCommand("node tools/cluster/main.ts"));
const readOptions = (): ClusterOptions => program.opts();

program.command("up").description("create the cluster, and print its details").action(up);
program
  .command("down")
  .description("delete the cluster")
  .option("--stop-engine", "also stop the engine, if this tooling started it and it is idle")
  .action(down);
program.command("status").description("print the engine, nodes and images").action(printStatus);
program.command("images").description("prepare only the engine and base images").action(images);
program.command("prove").description("check pods, claims, DNS and traffic").action(prove);

async function up(): Promise<void> {
  const cluster = await ensureCluster({ ...readOptions(), progress });
  const { buildImage: _build, loadImage: _load, ...facts } = cluster;
  printJson(facts);
}

async function down({ stopEngine }: { readonly stopEngine?: true }): Promise<void> {
  const name = clusterName(readOptions().name);
  const existed = await deleteCluster(name, progress);
  progress.log("cluster", existed ? `${name} is deleted` : `this cache has no cluster ${name}`);
  if (stopEngine) await stopIdleEngine();
}

async function prove(): Promise<void> {
  printJson(await proveCluster(progress, await ensureCluster({ ...readOptions(), progress })));
}

async function images(): Promise<void> {
  const { imageSource } = await ensureImageBuilder({ yes: readOptions().yes, progress });
  console.log(JSON.stringify({ imageSource }));
}

async function printStatus(): Promise<void> {
  const name = clusterName(readOptions().name);
  const engine = await engineInfo();
  const nodes = engine === undefined ? [] : await nodeContainers(name);
  const listed = engine === undefined ? "" : await timecoinImages();
  printJson({
    cache: cacheRoot(),
    engine: engine ?? "not running",
    engineStartedHere: ownEngine() !== undefined,
    cluster: name,
    nodes,
    kubeconfigPath: cachePath("clusters", name, "kubeconfig"),
    images: listed.split("\n").filter((line) => line !== ""),
  });
}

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

try {
  await program.parseAsync();
} catch (error) {
  progress.fail(formatFailure(error));
  // Also ends the steps that run in parallel with the failed one.
  process.exit(1);
}
