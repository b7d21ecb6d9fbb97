/**
 * Reads the objects that the added parts of a member's pod refer to. The API server accepts a pod whose Secret lacks
 * a key, and the member would then stay down. And only its contents show that a Secret with any name holds keys.
 */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { NODE_KEY_FILE, VALIDATOR_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { type GroupRef, podPartsOf } from "../../desired/member/additions.ts";
import { holdsKeys } from "../../desired/member/pod-part-rules.ts";
import { type Reference, referencesIn } from "../../desired/member/pod-references.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import { objectIn } from "../object-facts.ts";

const KEY_FILES = [VALIDATOR_KEY_FILE, NODE_KEY_FILE, TREASURY_KEY_FILE];

/** @throws TerminalError for the first object that is missing, lacks a key, or holds keys of a network. */
export async function refuseUnusableSources(
  http: Pick<KubeHttp, "get">,
  { namespace, spec }: { readonly namespace: string; readonly spec: NetworkSpec },
  group: GroupRef,
): Promise<void> {
  const { parts, fieldOf } = podPartsOf(spec, group);
  const read = new Map<string, KubeObject | undefined>();
  for (const reference of referencesIn(parts)) {
    const { kind, name, at } = reference;
    const id = `${kind} ${name}`;
    if (!read.has(id))
      read.set(id, await readIfThere(http, { kind: KINDS[kind], namespace, name }));
    const why = whyUnusable(reference, read.get(id));
    if (why !== undefined) throw new TerminalError(`${fieldOf(at)}: ${why}`);
  }
}

function whyUnusable(reference: Reference, object: KubeObject | undefined): string | undefined {
  const { kind, name, isOptional, keys } = reference;
  if (object === undefined)
    return isOptional ? undefined : `${kind} ${name} does not exist; create it, or name another`;
  const present = Object.keys({ ...object.data, ...objectIn(object, "binaryData") });
  const hasKeys =
    object["type"] === "timecoin.dev/keys" || KEY_FILES.some((file) => present.includes(file));
  if (kind === "Secret" && hasKeys) return holdsKeys(name);
  const missing = isOptional ? undefined : keys.find((key) => !present.includes(key));
  return missing && `${kind} ${name} has no key ${missing}`;
}
