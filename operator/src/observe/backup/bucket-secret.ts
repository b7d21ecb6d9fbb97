/** Checks that the Secret of a bucket has the keys that a pod needs. Their values never leave this function. */
import type { BucketSpec } from "../../api/backup-spec.ts";
import { type BucketAccess, CA_KEY, CREDENTIAL_KEYS } from "../../desired/backup/bucket.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";

export async function accessTo(
  http: Pick<KubeHttp, "get">,
  namespace: string,
  bucket: BucketSpec,
): Promise<BucketAccess | { readonly fault: string }> {
  const { name } = bucket.secretRef;
  const secret = await readIfThere(http, { kind: KINDS.Secret, namespace, name });
  if (secret === undefined)
    return {
      fault: `Secret ${name} with the bucket's credentials does not exist. Create it in namespace ${namespace}, with the keys ${CREDENTIAL_KEYS.join(" and ")}`,
    };
  const has = (key: string): boolean => atob(secret.data?.[key] ?? "").trim() !== "";
  const missing = CREDENTIAL_KEYS.filter((key) => !has(key));
  if (missing.length === 0) return { bucket, hasCa: has(CA_KEY) };
  return {
    fault: `Secret ${name} has no value for ${missing.join(" and ")}. The names of its keys must be in capitals`,
  };
}
