/** A party with its own API server and operator, whose network `demo` founds a chain through the plugin. */
import { randomUUID } from "node:crypto";
import { type PartyEntry, parsePartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import type { Kubectl } from "../src/plugin/kubectl.ts";
import { runPlugin } from "../src/plugin/program.ts";
import { NAMESPACE } from "./kube-harness.ts";
import { OperatorBench } from "./operator-bench.ts";

export class Founder {
  readonly bench: OperatorBench;
  readonly party: string;
  /** The verbs of the plugin's calls of kubectl. */
  readonly verbs: string[] = [];
  /** What each of these calls was about. */
  readonly plurals: string[] = [];
  /** What the user replies to the plugin's next questions. */
  readonly answers: string[] = [];

  private constructor(bench: OperatorBench, party: string) {
    this.bench = bench;
    this.party = party;
  }

  static async start(party: string): Promise<Founder> {
    return new Founder(await OperatorBench.start(), party);
  }

  /** The spec before the genesis. */
  spec(awaited: object = {}, more: Partial<NetworkSpecInput> = {}): Partial<NetworkSpecInput> {
    return {
      chain: { id: "joint-1", profile: "Testnet", genesis: { awaited } },
      consortium: { party: this.party },
      validators: { replicas: 1 },
      expose: { p2p: { type: "NodePort", host: `${this.party}.example`, firstPort: 30_100 } },
      ...more,
    };
  }

  async apply(awaited: object = {}, more: Partial<NetworkSpecInput> = {}): Promise<void> {
    this.bench.applyNetwork({ uid: randomUUID(), spec: this.spec(awaited, more) });
    await this.bench.converge();
  }

  async patch(spec: JsonObject): Promise<void> {
    await this.bench.patchForeign("TimeCoinNetwork", "demo", { spec });
  }

  async entry(): Promise<PartyEntry> {
    const { text } = await this.consortium("entry", "demo", "--timeout=0");
    return orThrow(parsePartyEntry(text), `${text}: `);
  }

  /** Runs `kubectl timecoin consortium`. */
  consortium(...args: readonly string[]): Promise<{ code: number; text: string }> {
    return this.plugin("consortium", ...args);
  }

  /** Runs `kubectl timecoin`. */
  async plugin(...args: readonly string[]): Promise<{ code: number; text: string }> {
    let text = "";
    const print = (more: string) => void (text += more);
    const run: Kubectl["run"] = (words, call) => this.#kubectl(words, call?.input);
    const readLine = () => Promise.resolve(this.answers.shift() ?? "");
    const io = { connect: () => ({ run }) as Kubectl, out: print, err: print, readLine };
    const code = await runPlugin(io, args);
    return { code, text };
  }

  /** Creates or replaces a ConfigMap. */
  async give(configMap: KubeObject): Promise<void> {
    const { name = "" } = configMap.metadata;
    if (this.bench.object("ConfigMap", name) !== undefined) this.bench.remove("ConfigMap", name);
    const metadata = { name, namespace: NAMESPACE };
    await this.bench.createForeign("ConfigMap", { ...configMap, metadata });
  }

  async #kubectl(args: readonly string[], input = ""): Promise<string> {
    const [verb = "", plural = "", name = "", , patch = ""] = args;
    this.verbs.push(verb);
    this.plurals.push(plural);
    if (verb === "apply") await this.give(JSON.parse(input) as KubeObject);
    if (verb === "patch")
      await this.patch((JSON.parse(patch.replace("--patch=", "")) as { spec: JsonObject }).spec);
    if (plural === "timecoinnodes") {
      const items = this.bench.names("TimeCoinNode");
      return JSON.stringify({
        items: items.map((each) => this.bench.object("TimeCoinNode", each)),
      });
    }
    const kinds = { configmaps: "ConfigMap", secrets: "Secret" } as const;
    const object = this.bench.object(
      kinds[plural as keyof typeof kinds] ?? "TimeCoinNetwork",
      name,
    );
    return object === undefined ? "" : JSON.stringify(object);
  }
}
