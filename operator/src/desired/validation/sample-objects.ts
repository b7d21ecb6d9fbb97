/**
 * Sample objects of a network that has no keys or genesis yet, for a server-side dry run. The first member of each
 * group represents the others. The objects most likely to be rejected come first.
 */
import type { Manifest } from "../../api/manifest.ts";
import type { BuildContext, GenesisFacts, Identity } from "../context.ts";
import { memberManifests, networkManifests, workloadOf } from "../desired.ts";
import { withIntentHash } from "../intent-hash.ts";
import { NETWORK_LABEL } from "../labels.ts";
import { accountName, type Member } from "../names.ts";

/** A well-formed placeholder. */
const IDENTITY: Identity = {
  publicKey: "0".repeat(64),
  keyHash: "0".repeat(40),
  nodeID: "0".repeat(40),
};

/**
 * The pod that a StatefulSet or a Job would create. Quotas, limits and priorities apply to pods: the API server
 * accepts the workload, and its controller fails later. Omits the network's own ServiceAccount, which may not exist yet.
 */
export function podOf({ metadata, spec = {} }: Manifest): Manifest {
  const template = spec["template"] as Required<Pick<Manifest, "metadata" | "spec">>;
  const { serviceAccountName, ...withoutAccount } = template.spec;
  const { namespace, labels } = metadata;
  const isOwn = serviceAccountName === accountName(labels?.[NETWORK_LABEL] ?? "");
  return withIntentHash({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...template.metadata, name: `${metadata.name}-trial`, namespace },
    spec: isOwn ? withoutAccount : template.spec,
  });
}

export function sampleObjectsOf(context: BuildContext, members: readonly Member[]): Manifest[] {
  const genesis: GenesisFacts = {
    uid: "",
    hash: "0".repeat(64),
    chainId: context.network.spec.chain.id,
    validators: [],
    roster: { nextNumber: 0, validators: [] },
    firstClaims: {},
  };
  const firsts = members
    .filter((member) => members.find(({ group }) => group === member.group) === member)
    .map((member) => {
      const input = { member, identity: IDENTITY, genesis, restarts: {} };
      const { statefulSet } = workloadOf(context, input);
      const { claim, node } = memberManifests(context, member, "");
      return { mostLikelyRejected: [statefulSet, podOf(statefulSet), claim], node };
    });
  const active = members.filter(({ role }) => role === "Validator").length;
  const none = { readyNotSigning: 0, kept: [], keptSigning: 0, idle: [], withoutVote: [] };
  const budget = { active, needed: active, ...none };
  return [
    ...firsts.flatMap(({ mostLikelyRejected }) => mostLikelyRejected),
    ...firsts.map(({ node }) => node),
    ...networkManifests(context, members, budget),
  ];
}
