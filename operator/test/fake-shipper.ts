/** Plays the Deployment of spec.backup.continuous, and its pod. Each turn ships one object. */
import { parseArgs } from "node:util";
import type { Backup, ShippingStatus } from "@timecoin/sdk/node/backup";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { intentHash } from "../src/desired/intent-hash.ts";
import { MEMBERS_ANNOTATION, SHIPPING_LABEL } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { listIn, nodeContainerIn, objectIn, textIn } from "../src/observe/object-facts.ts";
import { NAMESPACE } from "./kube-harness.ts";
import type { OperatorBench } from "./operator-bench.ts";
import type { BackupSource, RestoredEnd, ShippedObjects } from "./shipped-objects.ts";

export const isShippingPod = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[SHIPPING_LABEL] !== undefined;

interface ShipperOptions {
  readonly bench: OperatorBench;
  readonly shipped: ShippedObjects;
  readonly sourceAt: (url: string) => BackupSource | undefined;
  readonly newestOf: (series: string) => Backup | undefined;
  /** The last restore, unless the image is 0.3.0, which begins each series with a backup. */
  readonly restored: () => RestoredEnd | undefined;
  readonly makeFull: (source: BackupSource, series: string, note: string) => Backup;
  /** The error code of the bucket, if it fails. */
  readonly failure: () => string | undefined;
}

/** How long a series that continues a restored backup may have no backup of its own. */
const WITHOUT_BACKUP_MS = 60_000;

export class FakeShipper {
  /** The Deployment gets no pod. */
  isUnschedulable = false;
  /** How many pods it has had. */
  starts = 0;
  /** Whether the node can send the block after this one. */
  continues = (source: BackupSource, last: BackupSource): boolean => source.height > last.height;
  #status: Omit<ShippingStatus, "lagSeconds"> = {};
  #completeAtMs = 0;
  readonly #options: ShipperOptions;

  constructor(options: ShipperOptions) {
    this.#options = options;
    options.bench.askShipper = async () => ({
      ...this.#status,
      lagSeconds: (Date.now() - this.#completeAtMs) / 1_000,
    });
  }

  get pod(): KubeObject | undefined {
    return this.#options.bench.fake.table.all(KINDS.Pod).find(isShippingPod);
  }

  /** The names of the members' pods that it reads from. */
  get sources(): readonly string[] {
    return (this.#flags().from ?? []).map((url) => new URL(url).hostname.replace(/\..*/, ""));
  }

  turn(): void {
    this.#keepPod();
    const { series = "" } = this.#flags();
    if (this.pod === undefined) return;
    const code = this.#options.failure() ?? this.#ship(series);
    const failure = code === undefined ? undefined : { code, message: "as the test asks" };
    this.#status = { ...this.#status, failure };
    if (failure === undefined) this.#completeAtMs = Date.now();
  }

  #flags() {
    const args = [nodeContainerIn(this.pod?.spec)?.["args"] ?? []].flat().map(String);
    const { values } = parseArgs({
      args,
      strict: false,
      options: { from: { type: "string", multiple: true } },
    });
    return values as { readonly from?: readonly string[]; readonly series?: string };
  }

  #keepPod(): void {
    const { bench } = this.#options;
    const template = objectIn(bench.object("Deployment", "demo-shipping")?.spec, "template");
    const name = `demo-shipping-${intentHash(template).slice(0, 8)}`;
    const old = this.pod?.metadata.name;
    if (old === name && !this.isUnschedulable) return;
    if (old !== undefined) bench.remove("Pod", old);
    const spec = objectIn(template, "spec");
    const hasTokens = listIn(spec, "volumes")
      .flatMap((volume) => listIn(objectIn(volume, "projected"), "sources"))
      .map((source) => textIn(objectIn(source, "secret"), "name"))
      .every((secret) => secret === "" || bench.object("Secret", secret) !== undefined);
    if (!("spec" in template) || !hasTokens || this.isUnschedulable) return;
    const own = { name, namespace: NAMESPACE, uid: `shipping-${++this.starts}` };
    const creationTimestamp = rfc3339(Date.now());
    const metadata = { ...objectIn(template, "metadata"), ...own, creationTimestamp };
    const containerStatuses = [{ name: "timed", state: { running: {} } }];
    const status = { podIP: own.uid, containerStatuses };
    const object = { apiVersion: "v1", kind: "Pod", metadata, spec, status };
    bench.fake.table.put({ kind: KINDS.Pod, object, ownership: new Map() });
    [this.#status, this.#completeAtMs] = [{}, Date.now()];
  }

  /** Returns an error code if it fails. */
  #ship(series: string): string | undefined {
    const { bench, shipped, sourceAt, newestOf, makeFull } = this.#options;
    const note = this.pod?.metadata.annotations?.[MEMBERS_ANNOTATION] ?? "";
    const full = newestOf(series);
    const ageMs = Date.now() - Date.parse(this.pod?.metadata.creationTimestamp ?? "");
    const restored = full || ageMs > WITHOUT_BACKUP_MS ? undefined : this.#options.restored();
    const continued = shipped.continuations.find((each) => each.series === series)?.objects.at(-1);
    const last = full
      ? (shipped.after(full).at(-1)?.last ?? full)
      : restored && (continued ?? restored).last;
    const nodes = this.sources
      .map((name) => textIn(bench.object("Pod", name)?.status, "podIP"))
      .flatMap((address) => (address === "" ? [] : (sourceAt(`http://${address}`) ?? [])))
      .filter(({ height }) => height > 0);
    const isSame = ({ blockHash }: BackupSource) => blockHash === last?.blockHash;
    const ahead = nodes.filter((node) => !isSame(node) && node.blockTime > (last?.blockTime ?? ""));
    const next = last && ahead.find((node) => this.continues(node, last));
    const [other] = ahead;
    this.#status = { ...this.#status, shipped: next ?? other ?? last };
    if (full !== undefined && next !== undefined) shipped.add(full, next, note);
    else if (restored !== undefined && next !== undefined)
      shipped.continuationOf(restored, series).objects.push({ last: next, note });
    else if (other !== undefined) {
      const fullBackup = makeFull(other, series, note);
      shipped.beginTimeline(fullBackup);
      this.#status = { ...this.#status, fullBackup };
    } else if (!nodes.some(isSame)) return "BACKUP_SOURCE_FAILED";
    return undefined;
  }
}
