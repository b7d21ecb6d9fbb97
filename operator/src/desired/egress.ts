/**
 * Whether a NetworkPolicy gets egress rules. A policy with egress rules denies all other egress of its pods, including
 * their sidecars'. So the rules are added only if other policies already isolate all of these pods, in which case they
 * can only allow more.
 */
import type { NamespaceFacts } from "../api/platform-spec.ts";
import type { BuildContext } from "./context.ts";

type Labels = Readonly<Record<string, string>>;
type Selector = NonNullable<NamespaceFacts["egressSelectors"]>[number];

/** `pods` holds the labels of each pod that the policy selects. */
export function needsEgressRules({ network }: BuildContext, pods: readonly Labels[]): boolean {
  const mode = network.spec.platform?.egress ?? "Auto";
  if (mode !== "Auto") return mode === "Always";
  const selectors = network.namespaceFacts?.egressSelectors ?? [];
  return pods.every((labels) => selectors.some((selector) => selects(selector, labels)));
}

function selects({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Labels): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const exists = Object.hasOwn(labels, key);
      const isIn = values.some((value) => labels[key] === value);
      return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
    })
  );
}
