/**
 * Reads the objects that a spec names, and refuses those that its network may not use (plan/validation/grants.ts).
 * Nothing is cached, so removing a label takes effect with the next reconcile.
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import {
  exemptReferencesOf,
  grantCommand,
  isGranted,
  isObjectName,
  isOperatorAccount,
  referenceId,
  referencesOf,
  type SpecReference,
  whyNotGranted,
  withoutRefused,
} from "../../plan/validation/grants.ts";
import { listIn, textIn } from "../object-facts.ts";
import type { ObserveOptions } from "../observation.ts";
import { childrenOf } from "../stores.ts";

/** Bounds the message, and the requests that a spec can cause. The references after these count as refused. */
const MAX_READ_REFUSALS = 8;

interface Refusal extends SpecReference {
  /** Undefined if it is missing, or was not read. */
  readonly object?: KubeObject | undefined;
}

/** The network with its `grants`, and with a spec that lacks what is refused. */
export async function withGrants(
  { http, reflectors }: Pick<ObserveOptions, "http" | "reflectors">,
  stored: TimeCoinNetwork,
): Promise<TimeCoinNetwork> {
  const exempt = exemptReferencesOf(stored);
  const network = { ...stored, grants: { exempt } };
  const [ingress] = childrenOf(reflectors, "Ingress", network).values();
  const served = ingress && textIn(listIn(ingress.spec, "tls")[0], "secretName");
  const open = referencesOf(network.spec).filter((each) => {
    // A certificate controller creates this Secret after the Ingress, and without a label.
    if (each.use === "Tls" && each.name === served) return false;
    return each.kind === "ServiceAccount" || !exempt.includes(referenceId(each));
  });
  const { Bucket: ofBuckets = [], Other: others = [] } = Object.groupBy(open, ({ use }) =>
    use === "Bucket" ? use : "Other",
  );
  const refused = await refusalsAmong(http, network, others);
  if (refused.length === 0) return network;
  // A bucket alone holds up only the backups. It is listed here so that one command grants everything.
  const listed = [...refused, ...(await refusalsAmong(http, network, ofBuckets))];
  const refusal = describeRefusals(network, listed.slice(0, MAX_READ_REFUSALS));
  const spec = withoutRefused(network.spec, refused, served);
  return { ...network, spec, grants: { exempt, refusal } };
}

async function refusalsAmong(
  http: ObserveOptions["http"],
  network: TimeCoinNetwork,
  references: readonly SpecReference[],
): Promise<readonly Refusal[]> {
  const { namespace } = network;
  const read = new Map<string, KubeObject | undefined>();
  const refused: Refusal[] = [];
  for (const [index, reference] of references.entries()) {
    if (refused.length === MAX_READ_REFUSALS) return [...refused, ...references.slice(index)];
    const { kind, name, use } = reference;
    const id = referenceId(reference);
    if (!read.has(id) && isObjectName(name))
      read.set(id, await readIfThere(http, { kind: KINDS[kind], namespace, name }));
    const object = read.get(id);
    // A pod would get a missing object as soon as anybody creates one of that name.
    const mayBeMissing =
      use === "Tls" || use === "Bucket" || (use === "Treasury" && isObjectName(name));
    const isUsable = object
      ? isGranted(network, object)
      : mayBeMissing || exemptReferencesOf(network).includes(id);
    if (!isUsable) refused.push({ ...reference, object });
  }
  return refused;
}

function describeRefusals(network: TimeCoinNetwork, refusals: readonly Refusal[]): string {
  const subjectOf = ({ field, kind, name }: Refusal): string => `${field}: ${kind} ${name}`;
  for (const { object, ...each } of refusals) {
    // An administrator pastes the command into a shell.
    if (!isObjectName(each.name)) return `${each.field}: is not a valid name of a ${each.kind}`;
    if (object !== undefined && isOperatorAccount(object))
      return `${subjectOf(each)} ${whyNotGranted(network, object)}`;
  }
  const causes = new Set(
    refusals.map(
      (each) =>
        `${subjectOf(each)} ${each.object ? "is not granted to this network" : "does not exist"}`,
    ),
  );
  const create = refusals.some(({ object }) => object === undefined)
    ? "create what is missing, and "
    : "";
  return `${[...causes].join("; ")}. To grant the use, ${create}run: ${grantCommand(network, refusals)}`;
}
