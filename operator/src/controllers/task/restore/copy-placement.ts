/**
 * Spreads the pods that restore all members as the members are spread. A new volume is bound to the node or zone of its
 * first pod, and stays there. The members' rules alone would not separate these pods: no member runs meanwhile, and the
 * pods lack the labels of a member, which Services and budgets select. So they get those labels under other keys.
 */

import type { JsonObject } from "../../../api/manifest.ts";
import { memberLabels, roleSelector, TASK_LABEL } from "../../../desired/labels.ts";
import type { MemberTemplate } from "../../../desired/member/member-template.ts";
import { schedulingOf } from "../../../desired/member/scheduling.ts";
import type { Member } from "../../../desired/names.ts";

type Affinity = NonNullable<MemberTemplate["scheduling"]["affinity"]>;
type Terms = NonNullable<Affinity["podAntiAffinity"]>;
type Term = NonNullable<Terms["requiredDuringSchedulingIgnoredDuringExecution"]>[number];
type Selector = NonNullable<Term["labelSelector"]>;
type Labels = Readonly<Record<string, string>>;

/** The keys that only a member's pod has. */
const MEMBER_KEY = /^(?:timecoin\.dev\/(?:member|role|group)|app\.kubernetes\.io\/component)$/;

const keyOfCopy = (key: string): string =>
  MEMBER_KEY.test(key) ? key.replace(/^.*\//, "restore.timecoin.dev/") : key;

const labelsOfCopy = (labels: Labels): Labels =>
  Object.fromEntries(Object.entries(labels).map(([key, value]) => [keyOfCopy(key), value]));

/** Selects the pods of this task whose members `selector` selects. */
const selectorOfCopies = (task: string, { matchLabels = {}, matchExpressions = [] }: Selector) => ({
  matchLabels: { ...labelsOfCopy(matchLabels), [TASK_LABEL]: task },
  ...(matchExpressions.length > 0 && {
    matchExpressions: matchExpressions.map((each) => ({ ...each, key: keyOfCopy(each.key) })),
  }),
});

/** The user's terms stay, because they may be about other pods. */
function withTermsForCopies(task: string, terms: Terms): Terms {
  const {
    requiredDuringSchedulingIgnoredDuringExecution: required = [],
    preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
  } = terms;
  const forCopies = ({ labelSelector, ...term }: Term): Term[] =>
    labelSelector ? [{ ...term, labelSelector: selectorOfCopies(task, labelSelector) }] : [];
  return {
    requiredDuringSchedulingIgnoredDuringExecution: [...required, ...required.flatMap(forCopies)],
    preferredDuringSchedulingIgnoredDuringExecution: [
      ...preferred,
      ...preferred.flatMap(({ weight, podAffinityTerm: term }) =>
        forCopies(term).map((podAffinityTerm) => ({ weight, podAffinityTerm })),
      ),
    ],
  };
}

/** The further labels and the scheduling fields of the pod that fills the member's claim. `task` is its UID. */
export function copyPlacement(
  network: string,
  task: string,
  member: Member,
  { scheduling }: MemberTemplate,
): { readonly labels: Labels; readonly spec: JsonObject } {
  const podAntiAffinity = withTermsForCopies(task, scheduling.affinity?.podAntiAffinity ?? {});
  const affinity = { ...scheduling.affinity, podAntiAffinity };
  const spreadOver = selectorOfCopies(task, { matchLabels: roleSelector(network, member.role) });
  return {
    labels: labelsOfCopy(memberLabels(network, member)),
    spec: schedulingOf(network, member, { scheduling: { ...scheduling, affinity } }, spreadOver),
  };
}
