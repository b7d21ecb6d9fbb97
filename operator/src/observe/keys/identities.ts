/** The public keys in the members' Secrets, by member name. */
import { isDeclaredLost } from "../../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { nextKeyNumberOf } from "../../api/task-permit.ts";
import { NEXT_KEY_LABEL } from "../../desired/labels.ts";
import { type Member, podName, withNextKey } from "../../desired/names.ts";
import type { Clock } from "../../kube/clock.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { IdentityFacts } from "../../plan/facts.ts";
import { objectIn, podFactsOf, textIn } from "../object-facts.ts";
import { maxKeyAgeMs } from "./key-age.ts";
import type { KeyCustody } from "./key-custody.ts";

const PARALLEL_READS = 8;

export interface Identities {
  readonly identities: ReadonlyMap<string, IdentityFacts>;
  /** Of the validators that hold their next key, or are about to. These are read again in each reconcile. */
  readonly nextIdentities?: ReadonlyMap<string, IdentityFacts>;
}

export async function identitiesOf(
  { custody, clock }: { readonly custody: KeyCustody; readonly clock: Clock },
  network: TimeCoinNetwork,
  members: readonly Member[],
  pods: ReadonlyMap<string, KubeObject>,
): Promise<Identities> {
  const identities = new Map<string, IdentityFacts>();
  const nextIdentities = new Map<string, IdentityFacts>();
  await eachLimited([...members.entries()], PARALLEL_READS, async ([place, member]) => {
    const object = pods.get(podName(network.name, member.name));
    const pod = object && podFactsOf(object);
    const nowMs = clock.epochMs();
    // A remembered key would make a true declaration void.
    const maxAgeMs = isDeclaredLost(network.spec, member)
      ? 0
      : maxKeyAgeMs({ network, members: members.length, place, member, pod, nowMs });
    identities.set(member.name, await custody.identityOf(network, member, maxAgeMs));
    const next = withNextKey(member);
    if ([pod?.nextKey?.number, nextKeyNumberOf(network, member)].includes(next.keyNumber))
      nextIdentities.set(member.name, await custody.identityOf(network, next, 0));
  });
  return { identities, nextIdentities };
}

/** For the label of a pod template. If the Secret is unreadable, the template keeps its current label. */
export function nextKeyHashOf(
  known: IdentityFacts | undefined,
  statefulSet: KubeObject | undefined,
): string | undefined {
  if (known?.state === "Present") return known.identity.keyHash;
  const metadata = objectIn(objectIn(statefulSet?.spec, "template"), "metadata");
  return textIn(objectIn(metadata, "labels"), NEXT_KEY_LABEL) || undefined;
}
