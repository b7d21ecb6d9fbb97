/**
 * Checks that the Secret and the ServiceAccount of a bucket have what a pod needs. The Secret's values never leave this
 * module.
 */
import type { BucketSpec } from "../../api/backup-spec.ts";
import { DEFAULT_AUDIENCE, type WebIdentitySpec } from "../../api/bucket-spec.ts";
import { type BucketAccess, CA_KEY, CREDENTIAL_KEYS } from "../../desired/backup/bucket.ts";
import {
  STS_AUDIENCE_ANNOTATION,
  STS_ENDPOINT_ANNOTATION,
  STS_PROXY_ANNOTATION,
} from "../../desired/labels.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import { type Grantee, whyNotGranted } from "../../plan/validation/grants.ts";

type Access = BucketAccess | { readonly fault: string };
type Find = (kind: "Secret" | "ServiceAccount", name: string) => Promise<KubeObject | undefined>;

/** For a pod of the operator, which uses only objects that are granted to the network. */
export async function accessTo(
  http: Pick<KubeHttp, "get">,
  network: Grantee,
  bucket: BucketSpec,
): Promise<Access> {
  const { namespace } = network;
  let refusal: string | undefined;
  const find: Find = async (kind, name) => {
    const object = await readIfThere(http, { kind: KINDS[kind], namespace, name });
    const why = object && whyNotGranted(network, object);
    refusal ??= why && `${kind} ${name} ${why}`;
    return object;
  };
  const access = await accessWith(find, namespace, bucket);
  return refusal === undefined ? access : { fault: refusal };
}

export async function accessWith(
  find: Find,
  namespace: string,
  bucket: BucketSpec,
): Promise<Access> {
  const { secretRef, webIdentity } = bucket;
  const fault = webIdentity && (await accountFault(find, namespace, webIdentity, bucket.proxy));
  if (fault !== undefined) return { fault };
  if (secretRef === undefined) return { bucket, hasCa: false };
  const { name } = secretRef;
  const needed = webIdentity === undefined ? CREDENTIAL_KEYS : [];
  const secret = await find("Secret", name);
  if (secret === undefined) {
    const more =
      needed.length > 0 ? `with the keys ${needed.join(" and ")}` : "or remove secretRef";
    return {
      fault: `Secret ${name} with the bucket's credentials does not exist. Create it in namespace ${namespace}, ${more}`,
    };
  }
  const has = (key: string): boolean => atob(secret.data?.[key] ?? "").trim() !== "";
  const missing = needed.filter((key) => !has(key));
  if (missing.length === 0) return { bucket, hasCa: has(CA_KEY) };
  return {
    fault: `Secret ${name} has no value for ${missing.join(" and ")}. The names of its keys must be in capitals`,
  };
}

const withoutSlash = (text: string | undefined) => text?.trim().replace(/\/$/, "");

/**
 * The author of a spec chooses the account, the audience and the receivers of its token. So the account must agree to
 * them, or a spec could obtain the token of any account, also for the Kubernetes API or for Vault.
 */
async function accountFault(
  find: Find,
  namespace: string,
  { serviceAccountName: name, stsEndpoint, audience = DEFAULT_AUDIENCE }: WebIdentitySpec,
  proxy: string | undefined,
): Promise<string | undefined> {
  const account = await find("ServiceAccount", name);
  const allowed: Readonly<Record<string, string>> = {
    [STS_AUDIENCE_ANNOTATION]: DEFAULT_AUDIENCE,
    ...account?.metadata.annotations,
  };
  const missing = Object.entries({
    [STS_ENDPOINT_ANNOTATION]: stsEndpoint,
    [STS_AUDIENCE_ANNOTATION]: audience,
    ...(proxy === undefined ? {} : { [STS_PROXY_ANNOTATION]: proxy }),
  })
    .filter(([key, value]) => withoutSlash(allowed[key]) !== withoutSlash(value))
    .map(([key, value]) => `${key}=${value}`)
    .join(" and ");
  if (account === undefined)
    return `ServiceAccount ${name} for the bucket does not exist. Create it in namespace ${namespace}, and annotate it with ${missing}`;
  if (missing === "") return undefined;
  return `ServiceAccount ${name} does not allow this use of its token. If that account is meant for the bucket, annotate it with ${missing}`;
}
