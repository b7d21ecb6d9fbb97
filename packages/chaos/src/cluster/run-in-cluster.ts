// `time-cli chaos job`: the runner of a TimeCoinChaos object (docs/design/experiments.md#in-a-cluster). It starts on
// the operator's first request, stops if the requests cease, and keeps its result until the operator has stored it.

import { isIPv6 } from "node:net";
import { join } from "node:path";
import { type Genesis, parseGenesis } from "@timecoin/protocol/genesis";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import { readKeyFile, readText } from "@timecoin/runtime/local-files";
import { runExperiment } from "../experiment-run.ts";
import { ChainReader } from "../live/chain-reader.ts";
import { LiveNetwork } from "../live/live-network.ts";
import type { UrlOf } from "../live/member-host.ts";
import { NodeFaults } from "../live/node-faults.ts";
import { PrometheusAlerts } from "../live/prometheus-alerts.ts";
import { withTested } from "../live/with-tested.ts";
import { checkPlan } from "../plan/check-plan.ts";
import type { Member } from "../plan/member.ts";
import { experimentOf } from "../plan/parse-experiment.ts";
import {
  Assignment,
  FAULT_PREFIX,
  RUNNER_FILES,
  type RunnerAnswer,
  type RunResult,
} from "../plan/runner-protocol.ts";
import { inRegions } from "../plan/targets.ts";
import { upgradeImageOf } from "../plan/upgrade.ts";
import { SYSTEM_CLOCK as clock } from "../system-clock.ts";
import type { SeenSoFar } from "../verdict/observations.ts";
import { type Timeline, timelineSoFar } from "../verdict/report.ts";
import { reportFilesOf } from "../verdict/report-files.ts";
import { MeshFaults } from "./mesh-faults.ts";
import { openOperatorPort } from "./operator-port.ts";
import { PodMembers } from "./pod-members.ts";
import { ProgressTracker, resultOf } from "./run-progress.ts";

/** Longer than an operator leader failover. */
const SILENCE_MS = 60_000;
/** A NetworkPolicy takes a moment to admit a new pod. */
const REACH_MS = 30_000;
/** A halted chain cannot return the load's coins, and must not delay the result. */
const RETURN_MS = 10_000;
const REACH_RETRY_MS = 500;
const REFUSALS: ReadonlySet<string> = new Set([
  "CHAOS_EXPERIMENT",
  "CHAOS_TARGET",
  "CHAOS_QUORUM",
  "CHAOS_ALERTS",
]);

function errorOf(error: unknown): NonNullable<RunnerAnswer["error"]> {
  if (!(error instanceof CodedError)) return { isRefusal: false, message: reasonOf(error) };
  const { code, message, action } = error;
  return { isRefusal: REFUSALS.has(code), message: `${code}: ${message}. ${action}` };
}

export class ClusterRunner {
  readonly #folder: string;
  readonly #say: (line: string) => void;
  readonly #assignment: Assignment;
  readonly #genesis: Genesis;
  readonly #members: readonly Member[];
  readonly #faults: NodeFaults;
  readonly #pods: PodMembers;
  readonly #tracker = new ProgressTracker();
  readonly #stop = new AbortController();
  /** Undefined before the run. */
  #mesh: MeshFaults | undefined;
  #timeline: (() => Timeline) | undefined;
  #end: Pick<RunnerAnswer, "result" | "error"> = {};

  /** @param folder holds the RUNNER_FILES. */
  constructor(folder: string, say: (line: string) => void) {
    this.#folder = folder;
    this.#say = say;
    this.#assignment = Assignment.parse(JSON.parse(readText(this.#path("assignment"))));
    this.#genesis = orThrow(parseGenesis(readText(this.#path("genesis"))));
    this.#members = this.#assignment.members.map((member) => ({
      ...member,
      power: member.publicKey === "" ? 0 : 1,
    }));
    this.#faults = new NodeFaults(
      () => [...this.#members, ...this.#pods.guests],
      this.#urlOf,
      () => this.#path("token"),
    );
    this.#pods = new PodMembers({
      names: this.#members.map(({ name }) => name),
      freeze: (name, ttlMs) =>
        this.#faults.begin(name, `${FAULT_PREFIX}pause`, { ttlMs, process: { action: "Pause" } }),
      clock,
      stop: this.#stop,
    });
  }

  /** Resolves when the operator has stored the result, or after SIGTERM once the faults are cleared. */
  async serve(): Promise<void> {
    const [called, dismissed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const stop = this.#stop;
    let silence: NodeJS.Timeout | undefined;
    process.once("SIGTERM", () => {
      stop.abort("the pod of the runner was deleted");
      called.resolve();
      dismissed.resolve();
    });
    const server = await openOperatorPort(
      ({ order, mesh = [], ...members }) => {
        clearTimeout(silence);
        silence = setTimeout(() => stop.abort("the operator no longer calls"), SILENCE_MS).unref();
        if (order !== "Run") stop.abort("spec.abort was set");
        if (order === "Exit") dismissed.resolve();
        this.#pods.observe(members);
        if (this.#mesh !== undefined) this.#mesh.states = mesh;
        called.resolve();
        const { down, changes } = this.#pods;
        return {
          progress: this.#tracker.progress,
          down,
          changes,
          mesh: this.#mesh?.wishes,
          ...this.#end,
        };
      },
      () => this.#timeline?.(),
    );
    this.#say("waiting for the operator");
    await called.promise;
    this.#end = await this.#run().then(
      (result) => ({ result }),
      (error: unknown) => ({ error: errorOf(error) }),
    );
    const { result, error } = this.#end;
    this.#say(error?.message ?? [result?.verdict, ...(result?.reasons ?? [])].join("\n  "));
    await dismissed.promise;
    server.close();
  }

  async #run(): Promise<RunResult> {
    const { name, namespace, network: networkName = "" } = this.#assignment;
    const { spec } = orThrow(experimentOf(this.#assignment.spec, name));
    const members = inRegions(spec, this.#members);
    orThrow(checkPlan(spec, members));
    this.#pods.target = upgradeImageOf(spec);
    await this.#reachAll();
    const reader = new ChainReader(this.#genesis, this.#members);
    await reader.startFrom(this.#urlOf(this.#members[0]?.name ?? "", "rpc") ?? "");
    this.#mesh = new MeshFaults({ spec, clock, stop: this.#stop });
    const network = new LiveNetwork({
      members,
      reader,
      urlOf: this.#urlOf,
      host: this.#pods,
      faults: this.#faults,
      outside: this.#mesh,
      keys: readKeyFile(this.#path("loadKey")),
    });
    const replay = `kubectl -n ${namespace} get tcx ${name} -o yaml | kubectl replace --force -f -`;
    const run = { name, seed: spec.seed, startedAt: new Date().toISOString(), replay };
    const hooks = { stop: this.#stop.signal, say: this.#say, listener: this.#tracker };
    const alertSource =
      spec.alerts && new PrometheusAlerts(spec.alerts, { namespace, name: networkName });
    const onStart = (seenSoFar: () => SeenSoFar): void => {
      this.#timeline = () => timelineSoFar(name, spec, seenSoFar());
    };
    const originOf = (member: string) => ({ image: this.#pods.imageOf(member) });
    const { setup } = this.#assignment;
    try {
      const seen = await withTested(
        { place: "Cluster", members, urlOf: this.#urlOf, genesis: this.#genesis, setup, originOf },
        () => runExperiment({ spec, network, clock, alertSource, onStart, ...hooks }),
      );
      return resultOf(reportFilesOf(run, spec, seen));
    } finally {
      await network.returnLoadCoins(AbortSignal.timeout(RETURN_MS)).catch((error: unknown) => {
        this.#say(`${reasonOf(error)}; the next experiment with a load returns them`);
      });
    }
  }

  /** Waits until every member responds, and clears faults left by a runner that crashed. */
  async #reachAll(): Promise<void> {
    const { signal } = this.#stop;
    const endMs = clock.nowMs() + REACH_MS;
    for (;;) {
      try {
        await Promise.all(this.#members.map(({ name }) => this.#faults.endLeftovers(name)));
        return;
      } catch (error) {
        if (signal.aborted || clock.nowMs() > endMs) throw error;
        await clock.sleep(REACH_RETRY_MS, signal);
      }
    }
  }

  readonly #urlOf: UrlOf = (name, port) => {
    const address = this.#pods.addressOf(name);
    if (address === undefined) return undefined;
    const host = isIPv6(address) ? `[${address}]` : address;
    const scheme = port === "admin" ? "https" : "http";
    return `${scheme}://${host}:${DEFAULT_PORTS[this.#genesis.profile][port]}`;
  };

  #path(file: keyof typeof RUNNER_FILES): string {
    return join(this.#folder, RUNNER_FILES[file]);
  }
}
