/**
 * Distinguishes refusals from transient failures, and adds the next step. The API server returns 403 for quotas,
 * limits, volumes and RBAC alike, so the advice depends on its message.
 */
import { TerminalError } from "./controller/controller.ts";
import { KubeError, keepsFailing } from "./errors.ts";

const RESOURCES = "spec.template.resources";

/** These take their CPU limit from the template. */
const OWN_CONTAINERS: ReadonlySet<string> = new Set(["timed", "runner"]);
const POLICY =
  /violates PodSecurity|admission webhook|ValidatingAdmissionPolicy|security context constraint/;

export function adviceOn({ code, message, action }: KubeError): string {
  if (code === "Invalid" && message.includes(".nodePort"))
    return "Choose a free port in the cluster's range for node ports, usually 30000 to 32767, in spec.expose.p2p.firstPort or members.";
  if (code !== "Forbidden") return action;
  const fields = fieldsDemandedIn(message);
  if (fields.length > 0)
    return `The ResourceQuota demands it of every pod: set ${fields.join(" and ")}.`;
  if (message.includes("must specify "))
    return "The ResourceQuota demands it of every container: set the resources of those that it names, in template.sidecars or template.initContainers, or where they are injected.";
  if (/exceeded quota.*requested: [^ ]*services\.(nodeports|loadbalancers)/.test(message))
    return "Raise the quota, or change the types in spec.expose.";
  if (message.includes("exceeded quota"))
    return `Raise the quota, or ask for less in ${RESOURCES} or spec.template.storage.size.`;
  if (/usage per (Container|Pod)|limit to request ratio/.test(message))
    return `A LimitRange of the namespace forbids it: change ${RESOURCES}.`;
  if (message.includes("usage per PersistentVolumeClaim"))
    return "A LimitRange of the namespace forbids it: change spec.template.storage.size.";
  if (message.includes("resize"))
    return "This volume cannot be resized: run a Move task for its member, or set the size back.";
  if (/cannot \w+ resource/.test(message))
    return "Compare the operator's Role with the one in the chart of its own version.";
  if (message.includes("no PriorityClass with name"))
    return "Create that PriorityClass, or correct template.scheduling.priorityClassName.";
  if (/service ?account .* not found/.test(message))
    return "Create that ServiceAccount, or correct template.serviceAccountName.";
  if (message.includes("insufficient quota to match these scopes"))
    return "That PriorityClass needs a ResourceQuota in this namespace: create one, or change template.scheduling.priorityClassName.";
  if (message.includes("pod node label selector conflicts"))
    return "The namespace has a node selector of its own: change template.scheduling.nodeSelector.";
  if (message.includes("being terminated"))
    return "Wait until the namespace is gone, and create it again.";
  if (POLICY.test(message))
    return "A policy of the cluster forbids it: change what the message names in the spec, or ask for an exemption.";
  return action;
}

/** From "must specify limits.cpu for: timed; memory for: istio-proxy,timed". */
function fieldsDemandedIn(message: string): readonly string[] {
  const [, demands = ""] = message.split("must specify ");
  return [...demands.matchAll(/((?:limits\.|requests\.)?(?:cpu|memory)) for: ([\w,-]+)/g)]
    .filter(([, , containers = ""]) =>
      containers.split(",").some((name) => OWN_CONTAINERS.has(name)),
    )
    .map(([, name = ""]) => `${RESOURCES}.${name.includes(".") ? name : `requests.${name}`}`);
}

/** Whether the request itself was rejected, so that a retry helps only after something has changed. */
export function isRefusal(error: unknown): error is KubeError | TerminalError {
  if (error instanceof TerminalError || keepsFailing(error)) return true;
  if (!(error instanceof KubeError) || error.status < 400) return false;
  // An unhealthy API server or an unreachable webhook has not evaluated the request. But the eviction of a pod under
  // two budgets is refused with a 500.
  if (error.code === "ServerError")
    return error.message.includes("more than one PodDisruptionBudget");
  // An API server that has just started does not know the roles yet, and forbids everything to everybody.
  if (error.code === "Forbidden" && /RBAC: .*not found/.test(error.message)) return false;
  return !TRANSIENT.has(error.code);
}

/** The server's message and the next step. */
export const describeRefusal = (error: KubeError | TerminalError): string =>
  error instanceof KubeError ? `${error.message}. ${adviceOn(error)}` : error.message;

const TRANSIENT: ReadonlySet<string> = new Set(["Unauthorized", "Conflict", "TooManyRequests"]);
