/**
 * `chaos run`: from an experiment file to its verdict. It always creates a new object and follows it by UID, so it
 * never reports the verdict of another run with the same name.
 */
import { setTimeout } from "node:timers/promises";
import { Application } from "@timecoin/chaos/application/application";
import { type Experiment, readExperiment } from "@timecoin/chaos/experiment-file";
import { applicationWordsOf, commandLineOf } from "@timecoin/chaos/verdict/application";
import type { ApplicationCommand } from "@timecoin/runtime/application-options";
import { type StopSignals, stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { CHAOS_KIND, type ChaosStatus, parseChaos, type TimeCoinChaos } from "../api/chaos.ts";
import { API_VERSION } from "../api/network.ts";
import { KINDS } from "../kube/kinds.ts";
import { withoutHistory } from "../observe/task/run-record.ts";
import { permitMsOf } from "../plan/permits/experiments.ts";
import { withApplicationOn } from "./chaos-application.ts";
import { type Additions, clearReport, saveReport, showVerdict } from "./chaos-report.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";
import { conditionIn } from "./view.ts";

const EXPERIMENTS = KINDS[CHAOS_KIND].plural;
const POLL_INTERVAL_MS = 1_000;
const CALL_MS = 30_000;
const MAX_FAILURES = 30;

export interface ChaosRun {
  readonly kubectl: Kubectl;
  /** The same cluster, with this namespace unless the user has passed one. */
  readonly kubectlIn: (namespace: string) => Kubectl;
  readonly progress: (line: string) => void;
  readonly seed?: number;
  readonly out?: string;
  readonly replace?: true;
  readonly basePort?: number;
  readonly application?: ApplicationCommand | undefined;
}

/** What belongs to one call of the plugin, and not to the experiment's object. */
export interface Sitting extends Omit<Additions, "application"> {
  readonly signals: StopSignals;
  readonly application: Application | undefined;
}

/** @throws CodedError CHAOS_COMMAND. */
export const applicationOf = ({ application, progress }: ChaosRun, signals: StopSignals) =>
  application && new Application({ ...application, env: process.env, say: progress, signals });

/** Returns every verdict, including Failed. Throws only if there is none. */
export async function runChaos(file: string, run: ChaosRun) {
  if (run.out !== undefined) clearReport(run.out);
  const experiment = await readExperiment(file, run.seed);
  const seed = String(run.seed ?? experiment.spec.seed);
  const again = ["kubectl", "timecoin", "chaos", "run", file, "--seed", seed, "--replace"];
  const signals = stopOnSignals();
  try {
    const application = applicationOf(run, signals);
    const replay = application && commandLineOf([...again, ...applicationWordsOf(run.application)]);
    return await runToVerdict(experiment, run, { signals, application, replay });
  } finally {
    signals.release();
  }
}

export async function runToVerdict(experiment: Experiment, run: ChaosRun, sitting: Sitting) {
  const { signals, application } = sitting;
  const work = async (): Promise<TimeCoinChaos> => {
    if (signals.stop.aborted) throw new PluginError("PLUGIN_STOPPED", "no experiment was created");
    const created = await create(run, experiment);
    run.progress(`created experiment ${created.namespace}/${created.name}; Ctrl-C aborts it`);
    const limitMs = experiment.spec.deadline + permitMsOf(experiment.spec);
    return await follow(run, created, sitting, performance.now() + limitMs);
  };
  const workBeside = async (running: Application): Promise<TimeCoinChaos> => {
    // An experiment that the API server refuses must not start the application.
    const { namespace } = await create(run, experiment, "--dry-run=server");
    const [kubectl, network] = [run.kubectlIn(namespace), experiment.spec.networkRef?.name];
    return await withApplicationOn({ kubectl, network, basePort: run.basePort }, running, work);
  };
  const chaos = await (application === undefined ? work() : workBeside(application));
  const directory = await saveReport(run.kubectl, chaos, run.out);
  return showVerdict(chaos, directory, { ...sitting, application: application?.facts });
}

async function create(
  run: ChaosRun,
  { name, spec, written }: Experiment,
  ...flags: readonly string[]
): Promise<TimeCoinChaos> {
  const { metadata } = written;
  const input = JSON.stringify({
    apiVersion: API_VERSION,
    kind: CHAOS_KIND,
    metadata: withoutHistory(metadata),
    spec: { ...written.spec, seed: run.seed ?? spec.seed },
  });
  const kubectl =
    metadata.namespace === undefined ? run.kubectl : run.kubectlIn(metadata.namespace);
  const send = () => kubectl.run(["create", "--filename=-", "--output=json", ...flags], { input });
  const response = await send().catch(async (error: unknown) => {
    if (!String(error).includes("(AlreadyExists)")) throw error;
    await deleteEarlier(run, metadata);
    return await send();
  });
  const created = parseChaos(JSON.parse(response));
  if (created !== undefined) return created;
  throw new PluginError("PLUGIN_NO_VERDICT", `experiment ${name} cannot be read`);
}

interface Named {
  readonly name: string;
  readonly namespace?: string | undefined;
}

function call({ kubectl }: ChaosRun, verb: string, { name, namespace }: Named, flags: string[]) {
  const where = namespace === undefined ? [] : [`--namespace=${namespace}`];
  return kubectl.run([verb, EXPERIMENTS, name, ...flags, ...where], { timeoutMs: CALL_MS });
}

async function find(run: ChaosRun, named: Named): Promise<TimeCoinChaos | undefined> {
  const text = await call(run, "get", named, ["--ignore-not-found", "--output=json"]);
  return text.trim() === "" ? undefined : parseChaos(JSON.parse(text));
}

async function deleteEarlier(run: ChaosRun, named: Named): Promise<void> {
  const earlier = await find(run, named);
  if (earlier?.status.verdict === undefined)
    throw new PluginError("PLUGIN_EXISTS", `experiment ${named.name} exists and has not finished`);
  const { name, namespace, uid } = earlier;
  if (!run.replace) throw new PluginError("PLUGIN_EXISTS", `experiment ${name} has run before`);
  // Only a raw request accepts a precondition. Someone else may have started a run in the meantime.
  const path = `/apis/${API_VERSION}/namespaces/${namespace}/${EXPERIMENTS}/${name}`;
  const input = JSON.stringify({ apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } });
  await run.kubectl.run(["delete", `--raw=${path}`, "--filename=-"], { input });
  run.progress(`deleted the earlier experiment ${name} with its report`);
}

async function follow(
  run: ChaosRun,
  { name, namespace, uid }: TimeCoinChaos,
  { signals: { stop, now }, application }: Sitting,
  endMs: number,
): Promise<TimeCoinChaos> {
  const lost = (why: string) => new PluginError("PLUGIN_NO_VERDICT", `experiment ${name} ${why}`);
  const abort = JSON.stringify({ metadata: { uid }, spec: { abort: true } });
  let printed: readonly string[] = [];
  let failures = 0;
  while (performance.now() < endMs) {
    try {
      const chaos = await find(run, { name, namespace });
      if (chaos?.uid !== uid) throw lost("was deleted or replaced, or cannot be read");
      const lines = progressOf(chaos.status);
      for (const line of lines) if (!printed.includes(line)) run.progress(line);
      printed = lines;
      if (chaos.status.step !== undefined) application?.noteStep(chaos.status.step.name);
      if (chaos.status.verdict !== undefined) return chaos;
      if (stop.aborted && chaos.spec?.abort !== true) {
        await call(run, "patch", chaos, ["--type=merge", `--patch=${abort}`]);
        run.progress(
          "aborting: clearing the faults, then the report follows; press Ctrl-C again to stop waiting",
        );
      }
      failures = 0;
    } catch (error) {
      // The API server may be briefly unavailable, and Ctrl-C also kills the running kubectl.
      if (!(error instanceof PluginError) || error.code !== "PLUGIN_KUBECTL") throw error;
      if (++failures === MAX_FAILURES) throw lost(`is unreachable: ${error.message}`);
      if (failures === 1) run.progress(`${error.message}; trying again`);
    }
    if (now.aborted) throw lost("has no verdict yet; stopped waiting");
    await setTimeout(POLL_INTERVAL_MS);
  }
  throw lost("has no verdict long after its deadline");
}

function progressOf(status: ChaosStatus): readonly string[] {
  const complete = conditionIn(status, "Complete");
  if (complete === undefined) return ["waiting for the operator"];
  const state = `${complete.reason}: ${complete.message}`;
  const faults = (status.resolved ?? []).map(
    ({ step, repetition, kind, members }) =>
      `step ${step}, run ${repetition}: ${kind} at ${members.join(", ")}`,
  );
  const { name, stage } = status.step ?? {};
  const stages = stage === undefined ? [] : [`step ${name}: stage ${stage}`];
  return status.verdict === undefined ? [state, ...faults, ...stages] : [...faults, state];
}
