/** Reads the state pod, what that pod has printed, and what a new pod would read. */

import { checkGenesisPlan } from "@timecoin/protocol/genesis";
import {
  STATE_FORMATS,
  type StateSummary,
  StateSummarySchema,
} from "@timecoin/protocol/genesis/inherited-state";
import { whyOtherVersion } from "@timecoin/protocol/types/stored-formats";
import { parseJson } from "@timecoin/sdk/client/http";
import { z } from "zod";
import { type CopyOf, inheritsState } from "../../api/copy-spec.ts";
import type { LastClaims } from "../../desired/backup/last-state.ts";
import type { BuildContext } from "../../desired/context.ts";
import { READ_CONTAINER, statePodName } from "../../desired/copy/state-pod.ts";
import { withState } from "../../desired/copy/with-state.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { GENERATION_ANNOTATION, NETWORK_LABEL } from "../../desired/labels.ts";
import { claimName, genesisName } from "../../desired/names.ts";
import { KubeError } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import { isCurrent, needsState, sourceAdvice } from "../../plan/copy/copy.ts";
import type { CopyFacts, StatePodFacts } from "../../plan/copy/facts.ts";
import type { Facts } from "../../plan/facts.ts";
import { bucketPodFactsOf, endOf } from "../backup/bucket-pods.ts";
import { accessTo } from "../backup/bucket-secret.ts";
import { readLastState } from "../backup/last-state.ts";
import { claimFactsOf, listIn, objectIn, textIn } from "../object-facts.ts";
import type { ObserveOptions } from "../observation.ts";

type Http = ObserveOptions["http"];
type Source = NonNullable<CopyFacts["source"]>;

const Report = z.object({ blockHash: z.string() });

export function statePodFactsOf(pod: KubeObject): StatePodFacts {
  const facts = bucketPodFactsOf(pod);
  const generation = Number(pod.metadata.annotations?.[GENERATION_ANNOTATION]);
  const reader = listIn(pod.status, "initContainerStatuses").find(
    ({ name }) => name === READ_CONTAINER,
  );
  const state = objectIn(reader, "state");
  const end = endOf(pod, reader);
  const report = parseJson(textIn(objectIn(state, "terminated"), "message"));
  const { blockHash } = Report.safeParse(report).data ?? {};
  const hasStarted = end !== undefined || "running" in state;
  return {
    ...facts,
    generation,
    hasStarted,
    waiting: hasStarted ? "" : facts.waiting,
    read: end && { ...end, blockHash },
    end: end?.failure === undefined ? facts.end : end,
  };
}

/** Undefined if the spec names no state, or a last state that lists its owners. */
export async function copyFactsOf(
  { http, reflectors }: ObserveOptions,
  facts: Facts,
): Promise<CopyFacts | undefined> {
  const { network, genesis } = facts;
  const object = reflectors.Pod.store.get(`${network.namespace}/${statePodName(network)}`);
  const pod = object && statePodFactsOf(object);
  if (pod === undefined) {
    if (!inheritsState(network.spec) || !needsState(facts)) return undefined;
    const source = await sourceOf(http, facts);
    return source && { source };
  }
  const isRead = pod.read !== undefined && pod.end?.failure === undefined;
  const isWanted = genesis.state !== "Present" && needsState(facts) && isCurrent(facts, pod);
  return isRead && isWanted ? { pod, ...(await summaryOf(http, facts, pod)) } : { pod };
}

async function summaryOf(
  http: Http,
  { network }: Facts,
  { name, read }: StatePodFacts,
): Promise<Pick<CopyFacts, "summary" | "summaryFault">> {
  const unusable = (why: string) => ({ summaryFault: `the log of pod ${name} ${why}` });
  const log = await http
    .jsonLog({ namespace: network.namespace, name }, READ_CONTAINER)
    .catch((error: unknown) => {
      if (error instanceof KubeError) return error;
      throw error;
    });
  if (log instanceof KubeError) return unusable(`cannot be read: ${log.message}`);
  const summary = StateSummarySchema.safeParse(log).data;
  // The cache may still have the previous pod of this name.
  if (summary === undefined || summary.state.blockHash !== read?.blockHash) {
    const version = whyOtherVersion(STATE_FORMATS, log["type"]);
    return unusable(version ? `is of another image: ${version}` : "has no summary of its state");
  }
  const fault = whyNoGenesis(network, summary);
  return fault === undefined
    ? { summary }
    : { summaryFault: `the state gives no valid genesis: ${fault}` };
}

/** Why this network's genesis cannot start from the state; undefined if it can. */
export function whyNoGenesis(
  network: BuildContext["network"],
  summary: StateSummary,
): string | undefined {
  const plan = withState(genesisPlanOf(network), network.spec, summary);
  const checked = checkGenesisPlan(plan, network.spec.validators.replicas);
  return checked.ok ? undefined : checked.reason;
}

async function sourceOf(http: Http, facts: Facts): Promise<Source | undefined> {
  const { copyOf } = facts.network.spec.chain.genesis.create;
  if (copyOf !== undefined) return await backupSource(http, facts, copyOf);
  const { claims, fault } = await readLastState({ http }, facts.network);
  if (fault !== undefined) return sourceAdvice(facts, fault, "RestoreEndedChain");
  return claims && (await claimSource(http, facts, claims));
}

async function backupSource(http: Http, facts: Facts, copyOf: CopyOf): Promise<Source> {
  const { bucket, ...choice } = copyOf;
  const { network, genesis } = facts;
  const access = await accessTo(http, network, bucket);
  if ("fault" in access) return sourceAdvice(facts, access.fault, "RepairBucket");
  const inherited = genesis.state === "Present" ? genesis.genesis.inherited : undefined;
  if (inherited === undefined) return { ...choice, access };
  const { genesisHash, height: untilHeight, blockHash: lastHash } = inherited;
  const { backupId = choice.backupId } = network.status.copiedFrom ?? {};
  return { access, genesisHash, backupId, untilHeight, lastHash };
}

/** A pod changes the owner of the files that it mounts, so it mounts only a claim with that network's label. */
async function claimSource(http: Http, facts: Facts, claims: LastClaims): Promise<Source> {
  const { namespace } = facts.network;
  const { network, members, blockHash: lastHash } = claims;
  const missing = (what: string) =>
    sourceAdvice(facts, `the last state of network ${network} ${what}`, "RestoreEndedChain");
  const genesis = { kind: KINDS.ConfigMap, namespace, name: genesisName(network) };
  if ((await readIfThere(http, genesis)) === undefined)
    return missing(`needs ConfigMap ${genesis.name}, which does not exist`);
  for (const member of members) {
    const name = claimName(network, member.name);
    const claim = await readIfThere(http, { kind: KINDS.PersistentVolumeClaim, namespace, name });
    if (claim?.metadata.labels?.[NETWORK_LABEL] !== network) continue;
    const { deleting, isLost = false } = claimFactsOf(claim);
    if (!deleting && !isLost) return { network, member, lastHash };
  }
  const first = claimName(network, members[0]?.name ?? "");
  return missing(`is only on PVCs that are gone, such as ${first}`);
}
