/** One object from the API server itself, or undefined if there is none. */
import { isNotFound } from "./errors.ts";
import type { KubeHttp } from "./http.ts";
import type { KubeObject, ObjectRef } from "./types.ts";

export async function readIfThere(
  http: Pick<KubeHttp, "get">,
  ref: ObjectRef,
): Promise<KubeObject | undefined> {
  try {
    return await http.get(ref);
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}
