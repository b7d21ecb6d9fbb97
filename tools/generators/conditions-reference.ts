// docs/reference/conditions.md: the conditions of each kind with their reasons, and the next steps of a stalled network.

import {
  CHAOS_CONDITIONS,
  type ConditionTable,
  NETWORK_CONDITIONS,
  NODE_CONDITIONS,
  TASK_CONDITIONS,
} from "../../operator/src/api/conditions.ts";
import { NEXT_STEPS } from "../../operator/src/api/next-steps.ts";
import { anchorOf, type Entry, entryList, linkTo, pageHead } from "./markdown.ts";

const INTRO = `An object always has all conditions of its kind. \`Ready\` gives the first reason why the network is not ready. A condition that does not apply has status Unknown and reason NotApplicable.

Degradation is reported once it has lasted 30 to 60 seconds, so that a slow machine does not page anybody; recovery is reported immediately. With more than 31 validators, \`Ready\`, \`Quorate\` and \`FaultTolerant\` stay unchanged for at least a minute after one of them has degraded.

## A stale status

The SEEN column of \`kubectl get tcn\` is the age of \`status.observedAt\`, which the operator updates at least once a minute. An old value means that no operator is managing the network. Trust the other columns only while it is under 150 s. The same applies to \`kubectl get tcnode\` and \`kubectl wait\`. \`kubectl timecoin status\` warns of a stale status. A network whose class no operator has ever served has no conditions, so READY and SEEN are empty.

## The columns DOING and DETAIL

The DOING column is \`status.doing\`, and DETAIL is the message of \`Progressing\`. DOING is for people; programs should wait for conditions.

DOING is the reason of \`Progressing\`, with \`,Scaling\` appended if validators join or leave during another change. If there is a problem, it replaces \`Complete\`: \`DiskFull\`, \`MemberCrashing\`, \`NoPeers\`, \`MemberDown\` (a pod is not running), \`Slow\` (blocks take more than twice the empty-block interval plus 3 s), or the reason of \`Accepted\`, \`Ready\` or \`Reconciling\`. \`GenesisMismatch\` and \`StateLost\` also replace \`Creating\`. A party that has left its consortium shows \`Left\`.

## Health in Helm and Flux

Networks, tasks and experiments follow kstatus, which \`helm --wait\` (Helm 4) and Flux use. An object is InProgress while \`status.observedGeneration\` (0 until an operator has seen it) is not its generation, or while \`Reconciling\` is True. It is Failed while \`Stalled\` is True. Otherwise it is Current, except that a network whose \`Ready\` is not True, also a suspended one, stays InProgress.
`;

function nextSteps(): string {
  const entries = Object.entries(NEXT_STEPS).map(([action, { meaning, guide }]) => ({
    anchor: anchorOf("next", action),
    name: action,
    facts: [`[guide](../${guide})`],
    lines: [meaning],
  }));
  return `## Next steps

While a network is \`Stalled\`, \`status.nextSteps\` lists what you can do. Take the first step that is possible, because later steps may lose more. Then read the status again.

${entryList(entries)}`;
}

/** A reason with the same meaning in several conditions is listed under the first of them. */
function sectionsOf(kind: string, table: ConditionTable): string[] {
  const entryOf = (type: string, name: string): Entry => {
    const meaning = table[type]?.reasons[name] ?? "";
    const [, named] = /^As in (\w+)\.$/.exec(meaning) ?? [];
    if (named !== undefined && table[named]?.reasons[name] !== undefined) {
      return entryOf(named, name);
    }
    const first = Object.keys(table).find((other) => table[other]?.reasons[name] === meaning);
    return { anchor: anchorOf(kind, first ?? type, name), name, lines: [meaning] };
  };
  return Object.entries(table).flatMap(([type, { question, good, reasons }]) => {
    const entries = Object.keys(reasons).map((name) => entryOf(type, name));
    const own = entries.filter(({ anchor, name }) => anchor === anchorOf(kind, type, name));
    const shared = entries.filter((entry) => !own.includes(entry)).map(linkTo);
    return [
      `## ${kind}: ${type}\n\n${question} ${good} when healthy.\n\n${entryList(own)}`,
      ...(shared.length === 0 ? [] : [`Shared with other conditions: ${shared.join(", ")}.\n`]),
    ];
  });
}

export function conditionsReference(): string {
  return [
    pageHead("Conditions", "operator/src/api/conditions.ts", INTRO),
    ...sectionsOf("TimeCoinNetwork", NETWORK_CONDITIONS),
    nextSteps(),
    ...sectionsOf("TimeCoinNode", NODE_CONDITIONS),
    ...sectionsOf("TimeCoinChaos", CHAOS_CONDITIONS),
    ...sectionsOf("TimeCoinTask", TASK_CONDITIONS),
  ].join("\n");
}
