/** Restores an object as a backup tool would: without status, UID and owners, and from another field manager. */
import type { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import type { OperatorBench } from "./operator-bench.ts";

export async function restoreCopy(
  bench: OperatorBench,
  kind: keyof typeof KINDS,
  name: string,
  edit: (copy: KubeObject) => KubeObject = (copy) => copy,
): Promise<void> {
  const original = bench.object(kind, name);
  if (original === undefined) throw new Error(`no ${kind} ${name}`);
  const { status: _, metadata, ...rest } = original;
  const { namespace = "", labels = {}, annotations = {} } = metadata;
  bench.remove(kind, name);
  const copy = { ...rest, metadata: { name, namespace, labels, annotations } };
  await bench.createForeign(kind, edit(copy));
}
