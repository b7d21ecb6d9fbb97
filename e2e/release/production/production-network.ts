// The network as its administrator sees it: a shell with kubectl and the plugin, and the network's status.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type NetworkStatus, NetworkStatusSchema } from "@timecoin/operator/api/network-status";
import type { NextAction } from "@timecoin/operator/api/next-steps";
import { type Document, parseDocument } from "yaml";
import { runCommands } from "../../../tools/network/guides.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { type Probe, waitWhileProgressing } from "../../../tools/programs/wait-for.ts";
import type { Say } from "../../bench/benchmark.ts";
import { WAIT_MS } from "../../bench/clusters/steps.ts";
import { MANIFEST_FILE, NETWORK } from "./manifest.ts";
import { commandFor } from "./status-steps.ts";

const MAINNET_PORTS = { rpc: 24001, ops: 24003 };
const POLL_MS = 3_000;

export const isTrue = ({ conditions }: NetworkStatus, type: string): boolean =>
  conditions?.some((each) => each.type === type && each.status === "True") ?? false;

export class ProductionNetwork extends NetworkHandle {
  readonly #folder: string;
  readonly #say: Say;
  #lastReport = "";

  /** @param folder the shell's working directory. */
  constructor(kube: KubeAccess, folder: string, say: Say) {
    super(kube, NETWORK, MAINNET_PORTS);
    this.#folder = folder;
    this.#say = say;
  }

  async shell(command: string): Promise<string> {
    this.#say(`$ ${command}`);
    const options = { member: "", variables: { FOLDER: this.#folder }, timeoutMs: WAIT_MS };
    const output = await runCommands(this.kube, `cd "$FOLDER"\n${command}`, options);
    this.#say(output.trimEnd());
    return output;
  }

  #manifest(): Document {
    return parseDocument(readFileSync(join(this.#folder, MANIFEST_FILE), "utf8"));
  }

  /** How many validators the manifest asks for. */
  get validators(): number {
    return Number(this.#manifest().getIn(["spec", "validators", "replicas"]));
  }

  /** Edits the manifest, which a restore needs later, and applies it. `path` is below `spec`. */
  async change(path: string, value: string | number): Promise<void> {
    const manifest = this.#manifest();
    manifest.setIn(["spec", ...path.split(".")], value);
    writeFileSync(join(this.#folder, MANIFEST_FILE), manifest.toString());
    await this.shell(`kubectl apply -f ${MANIFEST_FILE}`);
  }

  /** Waits until the status offers this step, and runs the command that it names. */
  async follow(action: NextAction): Promise<void> {
    const offers = (status: NetworkStatus): boolean => commandFor(status, action) !== undefined;
    const status = await this.untilStatus(`the status offers ${action}`, offers);
    await this.shell(commandFor(status, action) ?? "");
  }

  /** Waits until the status of the current spec meets a condition. Prints each new report of the operator. */
  untilStatus(what: string, holds: (status: NetworkStatus) => boolean): Promise<NetworkStatus> {
    return this.until(what, async () => {
      const object = await this.object();
      const status = NetworkStatusSchema.parse(object?.status ?? {});
      const type = ["Stalled", "Progressing"].find((each) => isTrue(status, each)) ?? "Ready";
      const { reason = "", message = "" } =
        status.conditions?.find((each) => each.type === type) ?? {};
      const report = `${reason}: ${message}`;
      if (report !== this.#lastReport) this.#say(`  ${report}`);
      this.#lastReport = report;
      const isCurrent = status.observedGeneration === object?.metadata.generation;
      return isCurrent && holds(status) ? { done: status } : { waiting: report };
    });
  }

  until<T>(what: string, probe: Probe<T>): Promise<T> {
    return waitWhileProgressing(what, WAIT_MS, probe, {
      stages: this.kube.stages,
      everyMs: POLL_MS,
    });
  }

  /** Waits until `count` validators have signed a height that had not begun. */
  async untilSigning(count: number): Promise<void> {
    const begun = (await this.height()) + 1;
    await this.until(`${count} validators sign above ${begun}`, async () => {
      const statuses = [...(await this.nodeStatuses()).values()];
      const signing = statuses.filter(({ self }) => self.lastSignedHeight > begun).length;
      return signing === count ? { done: true } : { waiting: `${signing} sign` };
    });
  }

  async untilHealthy(): Promise<NetworkStatus> {
    const status = await this.untilStatus(
      "the network is Ready",
      (now) => isTrue(now, "Ready") && now.doing === "Complete",
    );
    await this.untilSigning(this.validators);
    return status;
  }
}
