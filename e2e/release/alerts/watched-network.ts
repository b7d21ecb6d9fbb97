// A network `demo` in a namespace of its own, with the steps that prove an alert on it: the alert is silent, fires under
// its cause, its runbook's commands work meanwhile, and it clears after the fix.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "../../../tools/cluster/docker.ts";
import { followGuide, type GuideRun } from "../../../tools/network/guides.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import {
  type InstalledProduct,
  OPERATOR_NAMESPACE,
} from "../../../tools/network/operator-release.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { Say } from "../../bench/benchmark.ts";
import { waitUntil } from "../../bench/operator/workers.ts";
import { queryPrometheus } from "../../harness/monitoring/prometheus.ts";
import { plainRules, runbookPageOf } from "../../harness/monitoring/shipped.ts";
import { smallNetwork } from "../../harness/network/small-network.ts";
import type { ClusterPrometheus } from "./cluster-prometheus.ts";

/** With these requests, all networks fit on two cores. */
export const SMALL_REQUESTS = { requests: { cpu: "10m", memory: "96Mi" } };

export const WAIT_MS = 270_000;
const POLL_MS = 2_000;

export interface Stage {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
  readonly prometheus: ClusterPrometheus;
  readonly say: Say;
  /** The alerts that have fired and cleared. */
  readonly proven: Set<string>;
  /** What went wrong. */
  readonly failures: string[];
}

export function fail({ failures, say }: Stage, failure: string): void {
  failures.push(failure);
  say(`FAILED ${failure}`);
}

export interface Proof {
  /** Without the prefix TimeCoin. */
  readonly alerts: readonly string[];
  /** The member that the cause hits. An alert about a member must name this one. */
  readonly member?: string;
  /** Starts the cause, and returns without waiting for its end. */
  readonly cause: () => Promise<unknown>;
  readonly fix: () => Promise<unknown>;
}

export class WatchedNetwork extends NetworkHandle {
  readonly stage: Stage;

  constructor(stage: Stage, namespace: string) {
    super(new KubeAccess(stage.kube.cluster, namespace), "demo");
    this.stage = stage;
  }

  async start(changes: object = {}): Promise<void> {
    await this.apply(changes);
    await this.untilReady();
  }

  async apply(changes: object): Promise<void> {
    const template = { resources: SMALL_REQUESTS };
    await this.kube.ensureNamespace();
    await this.kube.apply(smallNetwork(this.name, this.stage.product, { template, ...changes }));
  }

  async untilReady(): Promise<void> {
    await this.waitForRest(WAIT_MS);
    await this.waitForCondition("Ready", "True", WAIT_MS);
  }

  follow(page: string, heading: string, run: Partial<GuideRun> = {}): Promise<string> {
    return followGuide(this.kube, heading, { page, member: "val-0", timeoutMs: WAIT_MS, ...run });
  }

  /** A failure is recorded, and the fix still runs, so that the next proof starts from a healthy network. */
  async prove({ alerts, member = "val-0", cause, fix }: Proof): Promise<void> {
    const { say, proven } = this.stage;
    const names = alerts.map((name) => `TimeCoin${name}`);
    const fired = new Set<string>();
    const note = (error: unknown): void =>
      fail(this.stage, `${this.kube.namespace}, ${alerts.join()}: ${String(error)}`);
    await Promise.all(names.map((name) => this.untilAlert(name, member, false))).catch(note);
    await cause();
    const watch = async (name: string): Promise<void> => {
      await this.untilAlert(name, member, true);
      const rule = plainRules().find(({ alert }) => alert === name);
      await this.follow(rule === undefined ? name : runbookPageOf(rule), "Diagnosis", { member });
      fired.add(name);
    };
    await Promise.all(names.map((name) => watch(name).catch(note)));
    await fix().catch(note);
    const clear = async (name: string): Promise<void> => {
      await this.untilAlert(name, member, false);
      proven.add(name);
      say(`${name} fired and cleared`);
    };
    await Promise.all([...fired].map((name) => clear(name).catch(note)));
  }

  /** It looks at the alerts of this network and member, and at those about the operator. */
  async untilAlert(name: string, member: string, isFiring: boolean): Promise<void> {
    const namespace = `namespace=~"${this.kube.namespace}|${OPERATOR_NAMESPACE}"`;
    const labels = `times="short", alertstate="firing", timecoin_dev_member=~"${member}|"`;
    const query = `ALERTS{alertname="${name}", ${namespace}, ${labels}}`;
    const probe = async () => {
      const found = await queryPrometheus(this.stage.prometheus.url, query);
      return found.length > 0 === isFiring ? { done: true } : { waiting: "it does not" };
    };
    await waitFor(`${name} ${isFiring ? "fires" : "is silent"}`, WAIT_MS, probe, POLL_MS);
  }

  /** Runs a command on the worker that has the volumes, and returns its output. */
  async onWorker(...command: string[]): Promise<string> {
    const args = ["exec", this.stage.prometheus.node, ...command];
    return (await docker(args, { timeoutMs: 120_000 })).stdout;
  }

  /** The path of a member's volume on its worker. */
  async volumeOf(member: string): Promise<string> {
    const claim = await this.kube.find("pvc", `${this.name}-${member}-data`);
    const volume = await this.kube.find("pv", String(claim?.spec?.["volumeName"]));
    const { hostPath, local = hostPath } = volume?.spec ?? {};
    return (local as { path: string }).path;
  }

  /** Changes the chain database of a stopped member. */
  async editChain(member: string, edit: (directory: string) => Promise<void>): Promise<void> {
    const volume = await this.volumeOf(member);
    // `docker cp` does not see into a tmpfs.
    const staged = `/root/${this.kube.namespace}-chain`;
    const there = `${this.stage.prometheus.node}:${staged}`;
    using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-chain-"));
    const here = join(folder.path, "chain");
    await this.onWorker("mv", `${volume}/chain`, staged);
    await docker(["cp", there, here], { timeoutMs: 60_000 });
    await edit(here);
    await this.onWorker("rm", "-r", staged);
    await docker(["cp", here, there], { timeoutMs: 60_000 });
    await this.onWorker("mv", staged, `${volume}/chain`);
    await this.onWorker("chown", "-R", `--reference=${volume}/sign-state`, `${volume}/chain`);
  }

  /** Fences a validator, calls `change`, and lifts the fence. */
  async whileFenced(member: string, change: () => Promise<void>): Promise<void> {
    await this.follow("lifecycle", "Fence a validator", { member });
    const pod = `pod/${this.name}-${member}-0`;
    await waitUntil(`${member} has stopped`, async () => {
      const { stdout } = await this.kube.run(["get", pod, "-o", "jsonpath={.status.phase}"]);
      return stdout === "Pending";
    });
    await change();
    await this.patch({ validators: { members: [] } });
  }
}
