/**
 * Builds the operator's Facts, with the operator's own code, from the objects that kubectl lists. What the operator
 * would read from Secrets or from the nodes is taken from the statuses that it wrote.
 */

import type { TimeCoinNetwork } from "../api/network.ts";
import { build } from "../controllers/shared/build.ts";
import { ManifestCache } from "../controllers/shared/manifest-cache.ts";
import {
  KEY_LABEL,
  SIGNER_ID_ANNOTATION,
  SIGNER_LABEL,
  SIGNER_TEMPLATE_ANNOTATION,
} from "../desired/labels.ts";
import { genesisName, podName, signerName, workloadName } from "../desired/names.ts";
import { systemClock } from "../kube/clock.ts";
import type { KubeObject } from "../kube/types.ts";
import { GenesisReader } from "../observe/keys/genesis-reader.ts";
import { userOf } from "../observe/namespace-facts.ts";
import { listIn, objectIn, podAnnotationsOf, podFactsOf, textIn } from "../observe/object-facts.ts";
import type { LiveObjects } from "../observe/observation.ts";
import { factsFrom } from "../observe/observe.ts";
import { signerFactsOf, signerFlag } from "../observe/signers/signer-facts.ts";
import type {
  Facts,
  GenesisState,
  IdentityFacts,
  MemberFacts,
  SignerFacts,
} from "../plan/facts.ts";
import { conditionIn, type MemberView } from "./view.ts";

export const FACT_KINDS = [
  "ConfigMap",
  "StatefulSet",
  "PersistentVolumeClaim",
  "Pod",
  "TimeCoinNode",
  "TimeCoinGroup",
] as const;

const NO_RESPONSES = {
  responseOf: () => undefined,
  listOf: () => undefined,
  signedRecently: () => [],
};

export function reportedFacts(
  network: TimeCoinNetwork,
  members: readonly MemberView[],
  objects: readonly KubeObject[],
): Facts {
  const isOfSigner = ({ metadata }: KubeObject) => metadata.labels?.[SIGNER_LABEL] !== undefined;
  const named = (kind: (typeof FACT_KINDS)[number]) =>
    new Map(
      objects
        .filter((each) => each.kind === kind && !isOfSigner(each))
        .map((each) => [each.metadata.name ?? "", each]),
    );
  const live = {
    configMaps: named("ConfigMap"),
    statefulSets: named("StatefulSet"),
    claims: named("PersistentVolumeClaim"),
    pods: named("Pod"),
    nodes: named("TimeCoinNode"),
    groups: named("TimeCoinGroup"),
    signers: new Map(
      objects.filter(isOfSigner).map((each) => [`${each.kind} ${each.metadata.name}`, each]),
    ),
  };
  // The operator's cluster domain shows in the host names that it generated.
  const [first] = live.statefulSets.values();
  const [, clusterDomain = ""] =
    /\.svc\.([\w.-]+)\.:/.exec(JSON.stringify(first?.spec ?? {})) ?? [];
  // So do the user and the IP families that it detected.
  const namespaceFacts = { assignedUser: userOf(first) };
  const podIps = [...live.pods.values()]
    .flatMap(({ status }) => listIn(status, "podIPs"))
    .map((each) => textIn(each, "ip"));
  const configMap = live.configMaps.get(genesisName(network.name));
  const genesis = new GenesisReader().read(network, { configMap, claims: live.claims });
  const identities = new Map(
    members.map((each) => [
      each.name,
      identityOf(each, live.statefulSets.get(workloadName(network.name, each.name)), genesis),
    ]),
  );
  const signers = reportedSigners(network, members, live);
  const observation = factsFrom(
    { collector: NO_RESPONSES, clock: systemClock, parsedNodes: new WeakMap() },
    { network: { ...network, namespaceFacts }, genesis, live, identities, signers, leftovers: [] },
  );
  const operator = { namespace: undefined, clusterDomain, podIps };
  const { facts } = build(
    { operator, manifests: new ManifestCache(), assumesSigners: true },
    observation,
  );
  return { ...facts, members: facts.members.map((each) => asReported(network, each)) };
}

/** The pods of signers lack the network's label, so they are not listed. Each counts as its node does. */
function reportedSigners(
  { name: network, spec }: TimeCoinNetwork,
  members: readonly MemberView[],
  live: LiveObjects,
): ReadonlyMap<string, SignerFacts> {
  const unknown = "0".repeat(40);
  const users = members.filter(
    ({ role, signer }) => role === "Validator" && (signer ?? spec.validators.signer) !== undefined,
  );
  return new Map(
    users.map(({ name }) => {
      const statefulSet = live.signers.get(`StatefulSet ${signerName(network, name)}`);
      const podSpec = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
      const ids = {
        signer: textIn(podAnnotationsOf(statefulSet), SIGNER_ID_ANNOTATION) || unknown,
        admin: signerFlag(podSpec, "admin") ?? unknown,
        firstNode: unknown,
      };
      const node = live.pods.get(podName(network, name));
      const templateHash = node?.metadata.annotations?.[SIGNER_TEMPLATE_ANNOTATION] ?? "";
      const pod = node && {
        ...podFactsOf(node),
        name: `${signerName(network, name)}-0`,
        hasKeyFile: signerFlag(podSpec, "key") !== undefined,
        templateHash,
      };
      return [name, { ...signerFactsOf(network, name, live), ids, pod }];
    }),
  );
}

function identityOf(
  { name, publicKey, nodeID, vaultKey, conditions }: MemberView,
  statefulSet: KubeObject | undefined,
  genesis: GenesisState,
): IdentityFacts {
  const template = statefulSet?.spec?.["template"] as Pick<KubeObject, "metadata"> | undefined;
  const keyHash = template?.metadata.labels?.[KEY_LABEL];
  if (keyHash === undefined) return { state: "Unknown" };
  if (conditions === undefined) {
    // The member is starting and has no status yet. A lost key would have been reported immediately.
    const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
    // The node id of a full node is the hash of its key.
    const known = roster.find((each) => each.name === name) ?? {
      publicKey: undefined,
      nodeID: keyHash,
    };
    return { state: "Present", identity: { ...known, keyHash } };
  }
  if (nodeID === undefined) return { state: "Missing" };
  return { state: "Present", identity: { publicKey, nodeID, keyHash, vaultKey } };
}

function asReported({ status }: TimeCoinNetwork, subject: MemberFacts): MemberFacts {
  const signing = conditionIn(subject.node?.status, "Signing");
  if (signing === undefined) return subject;
  if (signing.reason === "NotVoting") return { ...subject, chainState: "Registered" };
  if (subject.pod?.running !== true || signing.reason === "Unanswered") return subject;
  const { genesisHash = "", height = 0 } = status.chain ?? {};
  const signs = signing.status === "True";
  const response = {
    ageMs: 0,
    genesisHash,
    height,
    firstHeight: 0,
    commitAgeMs: undefined,
    lastSignedHeight: signs ? height : undefined,
    signedAgeMs: signs ? 0 : undefined,
    isStateLost: signing.reason === "StateLost",
    ...(signing.reason === "SignerUnavailable" && {
      signerProblem: { code: signing.reason, reason: signing.message },
    }),
  };
  return { ...subject, response, safety: { ageMs: 0, safe: true, reason: "" } };
}
