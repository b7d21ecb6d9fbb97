/** Asks the API server for the user's permissions, so that a long command is refused before it has made anything. */
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";

export interface Permission {
  readonly verb: string;
  /** Absent for the core group. */
  readonly group?: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly name?: string;
}

const REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

async function isAllowed(kubectl: Kubectl, namespace: string, permission: Permission) {
  const input = JSON.stringify({
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: { resourceAttributes: { ...permission, namespace } },
  });
  const response = await kubectl.run(["create", `--raw=${REVIEWS}`, "--filename=-"], { input });
  return (JSON.parse(response) as { status?: { allowed?: boolean } }).status?.allowed === true;
}

const textOf = ({ verb, resource, subresource, name }: Permission): string =>
  [verb, subresource ? `${resource}/${subresource}` : resource, name ?? []].flat().join(" ");

/** @throws PluginError PLUGIN_FORBIDDEN, with every permission that is missing. */
export async function requirePermissions(
  kubectl: Kubectl,
  namespace: string,
  permissions: readonly Permission[],
): Promise<void> {
  const allowed = await Promise.all(permissions.map((one) => isAllowed(kubectl, namespace, one)));
  const missing = permissions.filter((_, index) => !allowed[index]).map(textOf);
  if (missing.length > 0)
    throw new PluginError(
      "PLUGIN_FORBIDDEN",
      `in namespace ${namespace}, you may not: ${missing.join(", ")}`,
    );
}
