/** Plays `timed backup store-keys` and `fetch-keys` for the fake bucket. */
import type { KeysFetched, KeysStored } from "@timecoin/runtime/daemon/stored-keys";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { KEYS_FILE } from "../src/desired/backup/keys-pod.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { nodeContainerIn, objectIn, textIn } from "../src/observe/object-facts.ts";
import type { OperatorBench } from "./operator-bench.ts";

/** So small that the plugin must ask for more. */
const PAGE = 3;

export class FakeKeyStore {
  /** The oldest first. */
  files: { readonly name: string; readonly base64: string }[] = [];
  refusesDeletion = false;
  #count = 0;
  readonly #bench: OperatorBench;

  constructor(bench: OperatorBench) {
    this.#bench = bench;
  }

  add(series: string, bytes: Uint8Array): string {
    const time = rfc3339(Date.now()).replaceAll(/[-:]/g, "");
    const name = `${series}/${time}-${`${++this.#count}`.padStart(32, "0")}.age`;
    this.files.push({ name, base64: Buffer.from(bytes).toString("base64") });
    return name;
  }

  run(
    pod: KubeObject,
    { series, after = "" }: Readonly<Record<string, string | undefined>>,
  ): object {
    const { fake } = this.#bench;
    if (series === undefined) {
      const later = this.files.filter(({ name }) => name > after);
      const files = later.toSorted((a, b) => (a.name < b.name ? -1 : 1)).slice(0, PAGE);
      const next = later.length > PAGE ? files.at(-1)?.name : undefined;
      fake.logs.set(pod.metadata.name ?? "", { files, next } satisfies KeysFetched);
      return { count: files.length };
    }
    const mounted = fake.table
      .all(KINDS.ConfigMap)
      .findLast(({ metadata }) => JSON.stringify(pod.spec).includes(`"${metadata.name}"`));
    const base64 = textIn(objectIn(mounted, "binaryData"), KEYS_FILE);
    if (base64 === "") throw new Error(`pod ${pod.metadata.name} has no file to store`);
    const bytes = Buffer.from(base64, "base64");
    const container = nodeContainerIn(pod.spec);
    const replaced = JSON.stringify([container?.["args"], container?.["env"]]);
    const name = this.add(series, bytes);
    const refusal = this.refusesDeletion ? { deletionFailure: "BUCKET_DENIED" } : undefined;
    if (refusal === undefined)
      this.files = this.files.filter((each) => !replaced.includes(each.name));
    const result: KeysStored = { name, sizeBytes: bytes.length, ...refusal };
    fake.logs.set(pod.metadata.name ?? "", result);
    return result;
  }
}
