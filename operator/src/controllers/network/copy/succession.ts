/**
 * Records that a chain has ended, and which chain succeeds it (docs/design/backups.md#successors). Both facts go onto
 * the genesis and the claims of the ended chain, so deleting the ConfigMap with its last state undoes neither.
 */
import { parse } from "yaml";
import { SUCCESSOR_KEY } from "../../../desired/backup/last-state.ts";
import { grantLabel, SUCCESSOR_ANNOTATION } from "../../../desired/labels.ts";
import { lastStateName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { JsonObject } from "../../../kube/types.ts";
import {
  type EndRecord,
  endAnnotations,
  unmarkedRecordsOf,
} from "../../../observe/backup/last-state.ts";
import { readSuccession } from "../../../observe/backup/succession.ts";
import { secretNameOf } from "../../../observe/keys/treasury-key.ts";
import { objectIn, textIn } from "../../../observe/object-facts.ts";
import { isGranted, referencesOf } from "../../../plan/validation/grants.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

/** Fails with a conflict if the object has changed since it was read. */
async function annotate(
  { http }: ReconcileOptions,
  { kind, object: { metadata } }: EndRecord,
  annotations: JsonObject,
): Promise<void> {
  const { name = "", namespace = "", resourceVersion } = metadata;
  const patch = { metadata: { resourceVersion, annotations } };
  await http.mergePatch({ kind: KINDS[kind], namespace, name }, patch);
}

/** For a network whose chain has ended. */
export async function markEnd(options: ReconcileOptions, view: NetworkView): Promise<void> {
  const { lastBlock: end } = view.facts.network;
  if (end === undefined || end.isMarked) return;
  await passGrantsOn(options, view);
  for (const record of unmarkedRecordsOf(view.facts.network.name, end, view.live))
    await annotate(options, record, endAnnotations(end));
}

/** The successor's manifest repeats this spec, so the successor that the task has named may use the same objects. */
async function passGrantsOn({ http }: ReconcileOptions, view: NetworkView): Promise<void> {
  const { network } = view.facts;
  const text = view.live.configMaps.get(lastStateName(network.name))?.data?.[SUCCESSOR_KEY];
  const successor = textIn(objectIn(parse(text ?? "") as JsonObject, "metadata"), "name");
  if (successor === "") return;
  const label = grantLabel(successor);
  const treasury = { kind: "Secret", name: secretNameOf({ network }) } as const;
  for (const { kind, name } of [treasury, ...referencesOf(network.spec)]) {
    const ref = { kind: KINDS[kind], namespace: network.namespace, name };
    const object = await readIfThere(http, ref);
    if (object === undefined || !isGranted(network, object)) continue;
    const { labels = {}, resourceVersion } = object.metadata;
    if (!(label in labels))
      await http.mergePatch(ref, { metadata: { resourceVersion, labels: { [label]: "true" } } });
  }
}

/**
 * For a successor, after its genesis exists and before its first member does. Every successor writes the records in the
 * same order, so of two that start together, one gets a conflict and then finds the other.
 * @throws TerminalError if the ended chain has another successor.
 */
export async function recordSuccessor(options: ReconcileOptions, view: NetworkView): Promise<void> {
  const { network, genesis } = view.facts;
  const { lastState } = network.spec.chain.genesis.create;
  if (lastState === undefined || genesis.state !== "Present") return;
  const hasStarted = view.live.statefulSets.size > 0;
  // A successor that an earlier release has started is recorded late, and is never stopped.
  const key = `${network.namespace}/${lastState.configMapRef.name}`;
  const cached = options.reflectors.ConfigMap.store.get(key)?.metadata;
  if (hasStarted && (cached === undefined || cached.annotations?.[SUCCESSOR_ANNOTATION])) return;
  const { hash } = genesis.genesis;
  const { records, end, fault } = await readSuccession(options, network, hash);
  if (fault !== undefined) {
    if (hasStarted) return;
    throw new TerminalError(fault);
  }
  const own = `${network.name}:${hash}`;
  const annotations = { ...(end && endAnnotations(end)), [SUCCESSOR_ANNOTATION]: own };
  for (const record of records)
    if (record.object.metadata.annotations?.[SUCCESSOR_ANNOTATION] !== own)
      await annotate(options, record, annotations);
}
