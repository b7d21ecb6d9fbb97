/** Runs the plugin against the fake API server. The operator continues whenever the plugin waits for it. */
import { randomUUID } from "node:crypto";
import { CONFIRMED_ANNOTATION } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { objectIn } from "../src/observe/object-facts.ts";
import { PluginError } from "../src/plugin/errors.ts";
import { runPlugin } from "../src/plugin/program.ts";
import type { BackupBench, Spec } from "./backup-bench.ts";
import { addPluginReads } from "./fake-plugin-reads.ts";
import { NAMESPACE } from "./kube-harness.ts";
import { OWNED } from "./operator-bench.ts";

type Kind = keyof typeof KINDS;

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

const kindsOf = (plurals: string): Kind[] =>
  (Object.keys(KINDS) as Kind[]).filter((kind) => plurals.split(",").includes(KINDS[kind].plural));

function isSelected({ metadata: { labels = {} } }: KubeObject, args: readonly string[]): boolean {
  const terms = args.find((arg) => arg.startsWith("--selector="))?.replace("--selector=", "");
  return (terms?.split(",") ?? []).every((term) => {
    const [key = "", value = labels[key] ?? "any"] = term.split("=");
    return labels[key] === value;
  });
}

export class BenchKubectl {
  /** All arguments of kubectl, and all output of the plugin. */
  transcript = "";
  /** Runs before each call of kubectl, which fails if this throws. */
  before: (args: readonly string[]) => Promise<void> | void = () => undefined;
  /** Runs while the user reads a question. */
  whileAsked: () => Promise<void> | void = () => undefined;
  /** The verbs and resources that the user may not use, such as "delete secrets". */
  readonly forbidden = new Set<string>();
  readonly #world: BackupBench;
  /** The entries that the plugin has added to the network's managedFields. */
  readonly #managers: JsonObject[] = [];

  constructor(world: BackupBench) {
    this.#world = world;
    addPluginReads(world);
  }

  /** Returns the exit code, followed by the output. */
  async plugin(line: string, answer = ""): Promise<string> {
    let text = "";
    const out = (more: string): void => void (text += more);
    const refuse = () => Promise.reject(new Error("no pod responds"));
    const show = (args: readonly string[]) => Promise.resolve(out(args.join(" ")));
    const connect = () => ({ run: this.#run.bind(this), show, forward: refuse, proxy: refuse });
    const readLine = async (): Promise<string> => {
      await this.whileAsked();
      return answer;
    };
    const code = await runPlugin({ connect, out, err: out, readLine }, line.split(" "));
    this.transcript += text;
    return `${code} ${text}`;
  }

  async #run(args: readonly string[], { input = "{}" } = {}): Promise<string> {
    const { bench } = this.#world;
    await this.before(args);
    this.transcript += `${args.join(" ")}\n`;
    const [verb, plurals = "", ...names] = args.filter((arg) => !arg.startsWith("-"));
    const [[kind = "Pod"], [name = ""]] = [kindsOf(plurals), names];
    const sent = JSON.parse(input) as KubeObject & { items?: KubeObject[] };
    if (args.includes("--dry-run=server")) return "";
    if (verb === "get" && name !== "") return await this.#get(kind, name, args);
    if (args[1]?.startsWith("--raw=")) return this.#review(sent);
    if (verb === "get") return JSON.stringify({ items: await this.#list(plurals, args) });
    if (verb === "logs") return JSON.stringify(bench.fake.logs.get(plurals) ?? {});
    if (verb === "delete") await this.#delete(kind, names, args);
    if (args.includes("--server-side") && bench.object("Secret", sent.metadata.name ?? ""))
      bench.remove("Secret", sent.metadata.name ?? "");
    if (verb === "patch") await this.#patch(kind, name, args.at(-1) ?? "");
    if (plurals === "set-last-applied") {
      const metadata = { annotations: { [LAST_APPLIED]: input } };
      await bench.patchForeign("TimeCoinNetwork", "demo", { metadata });
    }
    if (verb === "annotate") {
      const annotations = Object.fromEntries([names.pop()?.split("=") ?? []]) as JsonObject;
      for (const each of names) await bench.patchForeign(kind, each, { metadata: { annotations } });
    }
    const creates = verb === "create" || args.includes("--server-side");
    for (const item of creates ? (sent.items ?? [sent]) : []) await this.#create(item);
    return "";
  }

  /** As `kubectl apply` does at the top of the spec, it removes only the fields of the last applied manifest. */
  apply(spec: Spec): void {
    const { bench } = this.#world;
    const live = bench.object("TimeCoinNetwork", "demo");
    const last = JSON.parse(live?.metadata.annotations?.[LAST_APPLIED] ?? "{}") as KubeObject;
    const kept = Object.entries(live?.spec ?? {}).filter(([name]) => !(name in (last.spec ?? {})));
    bench.applyNetwork({ spec: { ...Object.fromEntries(kept), ...spec } });
  }

  /** `kubectl apply --server-side` takes over the fields of `kubectl create`, so only those of another manager stay. */
  applyOnServer(spec: Spec): void {
    const { bench } = this.#world;
    const live = bench.object("TimeCoinNetwork", "demo");
    const managed = this.#managers.flatMap((entry) =>
      Object.keys(objectIn(objectIn(entry, "fieldsV1"), "f:spec") ?? {}),
    );
    const kept = Object.entries(live?.spec ?? {}).filter(([name]) => managed.includes(`f:${name}`));
    bench.applyNetwork({ spec: { ...Object.fromEntries(kept), ...spec } });
  }

  #review({ spec }: KubeObject): string {
    const { verb, resource } = objectIn(spec, "resourceAttributes");
    return JSON.stringify({ status: { allowed: !this.forbidden.has([verb, resource].join(" ")) } });
  }

  async #list(plurals: string, args: readonly string[]): Promise<KubeObject[]> {
    const { bench } = this.#world;
    const isStopping =
      plurals === "pods" && bench.object("TimeCoinNetwork", "demo")?.spec?.["suspend"];
    if (isStopping) await this.#world.turns(3);
    return kindsOf(plurals)
      .flatMap((each) => bench.fake.table.all(KINDS[each]))
      .filter((each) => isSelected(each, args));
  }

  /** With the deletion guard of the PVCs, and without a garbage collector. */
  async #delete(kind: Kind, given: readonly string[], args: readonly string[]): Promise<void> {
    const { bench } = this.#world;
    const selected = given.length > 0 ? [] : await this.#list(KINDS[kind].plural, args);
    for (const name of [...given, ...selected.map(({ metadata }) => metadata.name ?? "")]) {
      const { metadata } = bench.object(kind, name) ?? {};
      if (metadata === undefined && args.includes("--ignore-not-found")) continue;
      if (
        kind === "PersistentVolumeClaim" &&
        metadata?.annotations?.[CONFIRMED_ANNOTATION] !== "true"
      )
        throw new PluginError("PLUGIN_KUBECTL", "denied request");
      if (args.includes("--cascade=orphan")) this.#orphan(metadata?.uid);
      if (kind === "StatefulSet" && bench.object("Pod", `${name}-0`))
        bench.remove("Pod", `${name}-0`);
      bench.remove(kind, name);
    }
  }

  #orphan(uid: string | undefined): void {
    const { bench } = this.#world;
    const withoutOwner = (object: KubeObject): KubeObject => {
      const { ownerReferences, ...metadata } = object.metadata;
      return ownerReferences?.[0]?.uid === uid ? { ...object, metadata } : object;
    };
    for (const kind of [...OWNED, "Pod", "TimeCoinTask"] as const)
      for (const name of bench.names(kind)) bench.change(kind, name, withoutOwner);
  }

  async #create(item: KubeObject): Promise<void> {
    const { bench } = this.#world;
    const metadata = { ...item.metadata, namespace: NAMESPACE };
    if (item.kind !== "TimeCoinNetwork")
      return await bench.createForeign(item.kind as Kind, { ...item, metadata });
    if (bench.object("TimeCoinNetwork", "demo") !== undefined)
      throw new PluginError("PLUGIN_KUBECTL", "AlreadyExists");
    bench.applyNetwork({ spec: item.spec as Spec, uid: randomUUID() });
    bench.change("TimeCoinNetwork", "demo", (live) => ({
      ...live,
      metadata: { ...metadata, ...live.metadata },
    }));
  }

  async #patch(kind: Kind, name: string, flag: string): Promise<void> {
    const patch = JSON.parse(flag.replace("--patch=", "")) as JsonObject | JsonObject[];
    const { bench } = this.#world;
    if (!Array.isArray(patch)) return await bench.patchForeign(kind, name, patch);
    // The last step of a JSON patch of the plugin adds a field manager, or sets the list of members.
    const { path, value } = patch.at(-1) ?? {};
    if (path === "/metadata/managedFields/-") this.#managers.push(value as JsonObject);
    else await bench.patchForeign(kind, name, { spec: { validators: { members: value } } });
  }

  async #get(kind: Kind, name: string, args: readonly string[]): Promise<string> {
    const world = this.#world;
    const object = world.bench.object(kind, name);
    if (object === undefined) return "";
    if (kind === "Pod") world.bucket.turn();
    const followsRestore =
      object.spec?.["restore"] !== undefined && !args.includes("--ignore-not-found");
    if (kind === "TimeCoinTask" || followsRestore) {
      const state = () =>
        kind === "TimeCoinTask" ? world.tasks.state(name) : `${world.status().restore?.state}`;
      await world.turns(1);
      await world.until(() => /^(Done|Failed|Refused|Awaiting|Restored)/.test(state()));
    }
    return JSON.stringify(world.bench.object(kind, name));
  }
}
