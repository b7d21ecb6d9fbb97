/**
 * kubectl on the fake API server, for the plugin's commands that end with a verdict. The test says what becomes of each
 * experiment.
 */
import { resultOf } from "@timecoin/chaos/cluster/run-progress";
import { runExperiment } from "@timecoin/chaos/experiment-run";
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import { ChaosTwin } from "@timecoin/chaos/test/chaos-twin";
import { reportFilesOf } from "@timecoin/chaos/verdict/report-files";
import { parseChaos, type TimeCoinChaos } from "../src/api/chaos.ts";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { storeReport } from "../src/controllers/chaos/report.ts";
import { finished, type RunState, statusOf } from "../src/controllers/chaos/states.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { PluginError } from "../src/plugin/errors.ts";
import type { Kubectl } from "../src/plugin/kubectl.ts";
import { runPlugin } from "../src/plugin/program.ts";
import { clientOf, NAMESPACE } from "./kube-harness.ts";
import type { OperatorBench } from "./operator-bench.ts";

type Kind = keyof typeof KINDS;

const kindsOf = (plurals: string): Kind[] =>
  (Object.keys(KINDS) as Kind[]).filter((kind) => plurals.split(",").includes(KINDS[kind].plural));

/** What a runner reports after a run on the twin, which passes. */
export async function passedResult(): Promise<RunResult> {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  const spec = ExperimentSpec.parse({ steps: [{ name: "crash", for: "20s", faults }] });
  const network = new ChaosTwin();
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
  const run = { name: "trial", seed: 1, startedAt: rfc3339(0), replay: "of the runner" };
  const runner = { model: "", cores: 2, memoryBytes: 2 ** 30, platform: "linux" };
  const tested = { place: "Cluster", builds: [], settings: {}, hardware: { runner } } as const;
  return resultOf(reportFilesOf(run, spec, { ...seen, tested }));
}

export class ExperimentKubectl {
  /** What happens to an experiment without a verdict, each time the plugin reads it. */
  experiment: (chaos: TimeCoinChaos) => RunState | Promise<RunState> = () => {
    throw new Error("no experiment was expected");
  };
  /** Called before each call, with its verb, plural and name. */
  before: (call: string) => void | Promise<void> = () => undefined;
  /** Such as "create pods". */
  readonly forbidden = new Set<string>();
  /** Each call that changed something, such as "create TimeCoinChaos crash". */
  readonly writes: string[] = [];
  readonly created: KubeObject[] = [];
  proxy: Kubectl["proxy"] = (work) => work(undefined);
  forward: Kubectl["forward"] = () => Promise.reject(new Error("no pod responds"));
  readonly #bench: OperatorBench;

  constructor(bench: OperatorBench) {
    this.#bench = bench;
  }

  async plugin(...words: readonly string[]) {
    const output = { out: "", err: "" };
    const { proxy, forward } = this;
    const show = () => Promise.resolve();
    const io = {
      connect: () => ({ run: this.#run.bind(this), show, forward, proxy }),
      out: (text: string) => void (output.out += text),
      err: (text: string) => void (output.err += text),
    };
    const code = await runPlugin(io, words);
    return { code, ...output };
  }

  async finish(chaos: TimeCoinChaos, result: RunResult): Promise<RunState> {
    const configMap = await storeReport(clientOf(this.#bench.fake), chaos, result);
    const step = { index: 0, name: "crash", repetition: 1 };
    return finished("Finished", result, { step, reportRef: { configMap } });
  }

  async #run(args: readonly string[], { input = "{}" } = {}): Promise<string> {
    const [verb = "", plurals = "", name = ""] = args.filter((arg) => !arg.startsWith("-"));
    const flag = (key: string) => args.find((arg) => arg.startsWith(key))?.slice(key.length);
    await this.before(`${verb} ${plurals} ${name}`.trim());
    const [kind = "Pod"] = kindsOf(plurals);
    if (verb === "create")
      return JSON.stringify(await this.#create(JSON.parse(input), flag("--dry-run") !== undefined));
    if (verb === "get" && name === "")
      return JSON.stringify({ items: this.#list(plurals, flag("--selector=")) });
    if (verb === "get") return await this.#get(kind, name, flag("--ignore-not-found") === "");
    this.writes.push(`${verb} ${kind} ${name}`);
    if (verb === "patch")
      await this.#bench.patchForeign(kind, name, JSON.parse(flag("--patch=") ?? ""));
    if (verb === "delete" && this.#bench.object(kind, name) !== undefined)
      this.#bench.remove(kind, name);
    return "";
  }

  async #create(sent: KubeObject, isDryRun: boolean): Promise<object> {
    if (sent.kind === "SelfSubjectAccessReview") {
      const { verb, resource } = Object(sent.spec?.["resourceAttributes"]) as Record<
        string,
        string
      >;
      return { status: { allowed: !this.forbidden.has(`${verb} ${resource}`) } };
    }
    const metadata = { ...sent.metadata, namespace: NAMESPACE };
    const kind = sent.kind as Kind;
    if (this.#bench.object(kind, metadata.name ?? "") !== undefined)
      throw new PluginError("PLUGIN_KUBECTL", "(AlreadyExists)");
    const given = { uid: "unsaved", generation: 1, creationTimestamp: rfc3339(0) };
    if (isDryRun) return { ...sent, metadata: { ...metadata, ...given } };
    this.writes.push(`create ${kind} ${metadata.name}`);
    this.created.push(sent);
    return await clientOf(this.#bench.fake).create(KINDS[kind], { ...sent, metadata });
  }

  #list(plurals: string, selector: string | undefined): readonly KubeObject[] {
    const [label = "", value] = selector?.split("=") ?? [];
    return kindsOf(plurals)
      .flatMap((kind) => this.#bench.fake.table.all(KINDS[kind]))
      .filter(({ metadata }) => metadata.labels?.[label] === value);
  }

  async #get(kind: Kind, name: string, mayLack: boolean): Promise<string> {
    const stored = () => this.#bench.object(kind, name);
    const chaos = kind === "TimeCoinChaos" ? parseChaos(stored()) : undefined;
    if (chaos !== undefined && chaos.status.verdict === undefined) {
      const status = statusOf(chaos, await this.experiment(chaos), rfc3339(Date.now()));
      const object = { ...stored(), status } as KubeObject;
      this.#bench.fake.table.put({ kind: KINDS[kind], object, ownership: new Map() });
    }
    if (stored() !== undefined) return JSON.stringify(stored());
    if (mayLack) return "";
    throw new PluginError("PLUGIN_KUBECTL", `(NotFound): ${name}`);
  }
}
