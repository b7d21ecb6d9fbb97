/** Whether a volume is a disk of a worker whose Node was deleted. It asks the API server. */
import type { KubeHttp } from "../kube/http.ts";
import { KINDS } from "../kube/kinds.ts";
import { readIfThere } from "../kube/read-if-there.ts";
import type { JsonObject, KubeObject } from "../kube/types.ts";
import { listIn, objectIn, textIn } from "./object-facts.ts";

/** The volume fits a worker that meets all requirements of one term. */
export function termsOf(volume: KubeObject | undefined): readonly (readonly JsonObject[])[] {
  const required = objectIn(objectIn(volume?.spec, "nodeAffinity"), "required");
  return listIn(required, "nodeSelectorTerms").map((term) => [
    ...listIn(term, "matchExpressions"),
    ...listIn(term, "matchFields"),
  ]);
}

export const isWorker = async (http: KubeHttp, name: string): Promise<boolean> =>
  (await readIfThere(http, { kind: KINDS.Node, name })) !== undefined;

/** Keys that name one worker. A zone without workers may get new ones, so its volumes are not lost. */
const WORKER_KEY = /(hostname|node|nodename|^metadata\.name)$/i;

/** The name of the only worker that fits the volume, where no Node has that name or that label. */
export async function deletedWorkerOf(
  http: KubeHttp,
  volume: KubeObject | undefined,
): Promise<string | undefined> {
  const [term = [], ...otherTerms] = termsOf(volume);
  const pin = term.find(
    (each) => each["operator"] === "In" && WORKER_KEY.test(textIn(each, "key")),
  );
  const [name, ...others] = Array.isArray(pin?.["values"]) ? pin["values"] : [];
  if (typeof name !== "string" || others.length + otherTerms.length > 0) return undefined;
  if (await isWorker(http, name)) return undefined;
  const labelSelector = `${textIn(pin, "key")}=${name}`;
  const { items } = await http.list({ kind: KINDS.Node, labelSelector });
  return items.length === 0 ? name : undefined;
}
