/** A network and its members for the console, from the objects that the operator wrote. */
import type {
  Condition,
  Consortium,
  MemberFacts,
  MemberVote,
  NetworkSummary,
  OperatorWork,
  Quorum,
} from "@timecoin/console/api";
import { NETWORK_CONDITIONS } from "../../api/conditions.ts";
import { nodeIdIn } from "../../api/consortium-spec.ts";
import { isFresh } from "../../api/heartbeat.ts";
import { withoutKstatus } from "../../api/kstatus.ts";
import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { regionOfValidator } from "../../controllers/shared/validators.ts";
import { podName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { textIn } from "../../observe/object-facts.ts";
import type { Target } from "../kubectl.ts";
import { partiesOf, turnText } from "../parties.ts";
import { planOf, verbOf } from "../preview.ts";
import { forCluster, nextStepLines, withoutNextSteps } from "../suggestions.ts";
import { conditionIn, type MemberView, warningsOf } from "../view.ts";
import { explainAbsence } from "./absence.ts";
import { helpFor } from "./help.ts";

/** These need attention, but are no failure. */
const NOT_FAILURES: ReadonlySet<string> = new Set([
  "Progressing",
  "DisruptionBlocked",
  "FaultTolerant",
  "StorageAtRisk",
  "RulesOutdated",
  "BackedUp",
  "KeysSaved",
]);
/** A risk that the parties may have chosen. */
const WARNINGS: ReadonlySet<string> = new Set(["SingleKeyAdmits", "AnyoneMayJoin"]);
const WANTED: ReadonlySet<string> = new Set([
  "AwaitingGenesis",
  "Creating",
  "NotStarted",
  "Suspending",
  "Suspended",
  "Resuming",
  "Restoring",
]);

function conditionsOf({ status }: TimeCoinNetwork): readonly Condition[] {
  const conditions = withoutKstatus(status.conditions ?? []);
  return Object.entries(NETWORK_CONDITIONS).flatMap(([type, { good }]): Condition[] => {
    const found = conditionIn({ conditions }, type);
    if (found === undefined || found.reason === "NotApplicable") return [];
    const { status: value, reason, message } = found;
    const isOpen =
      value === "Unknown" || NOT_FAILURES.has(type) || WANTED.has(reason) || WARNINGS.has(reason);
    const isBusy = (type === "Progressing" && value === "True") || reason === "AwaitingTurn";
    const otherwise = isBusy ? "busy" : isOpen ? "open" : "bad";
    return [{ type, status: value, reason, message, tone: value === good ? "good" : otherwise }];
  });
}

const isStale = ({ status: { observedAt } }: TimeCoinNetwork): boolean =>
  observedAt === undefined || !isFresh(observedAt, Date.now());

/** While no block is decided, the status still counts the signers of the last ones. Only a shortfall is known then. */
function knownQuorum(network: TimeCoinNetwork): Quorum | undefined {
  if (network.status.quorum === undefined) return undefined;
  const { total, needed, signing, reserve } = network.status.quorum;
  const quorate = conditionIn(network.status, "Quorate")?.status;
  const isKnown =
    !isStale(network) && (quorate === "True" || (quorate === "False" && signing < needed));
  return { total, needed, reserve, signing: isKnown ? signing : 0, unknown: isKnown ? 0 : total };
}

export function summaryOf(network: TimeCoinNetwork): NetworkSummary {
  const { name, namespace, spec, status } = network;
  const { observedAt } = status;
  return {
    id: `${namespace}/${name}`,
    name,
    namespace,
    chainId: spec.chain.id,
    profile: spec.chain.profile,
    conditions: conditionsOf(network).map((condition) =>
      condition.tone === "good" && isStale(network) ? { ...condition, tone: "unknown" } : condition,
    ),
    quorum: knownQuorum(network),
    reportAgeMs:
      observedAt === undefined ? undefined : Math.max(0, Date.now() - Date.parse(observedAt)),
    height: status.chain?.height,
    version: status.version,
    doing: status.doing,
    warning: warningsOf(network)[0]?.replace(/^warning: /, ""),
  };
}

/** A network that cannot be read stays in the list, with the reason. */
export function summaryIn(object: KubeObject): NetworkSummary {
  const parsed = parseNetwork(object);
  if (parsed.ok) return summaryOf(parsed.network);
  const { name = "", namespace = "" } = object.metadata;
  return {
    id: `${namespace}/${name}`,
    name,
    namespace,
    chainId: "",
    profile: "",
    conditions: [],
    warning: parsed.reason,
  };
}

export function consortiumOf(network: TimeCoinNetwork): Consortium | undefined {
  const { spec, status } = network;
  if (spec.consortium === undefined) return undefined;
  const { party, partners = [] } = spec.consortium;
  return {
    party,
    partners: partners.map(({ name, nodes }) => ({ name, nodeIds: nodes.map(nodeIdIn) })),
    parties: partiesOf(status).map((each) =>
      isStale(network) ? { ...each, signing: undefined } : each,
    ),
    turn: turnText(status, Date.now()),
  };
}

export const memberVotesOf = ({ status }: TimeCoinNetwork): readonly MemberVote[] =>
  (status.votes ?? []).map(({ shares = [], ...vote }) => ({ ...vote, shares }));

export function memberFactsOf(
  network: TimeCoinNetwork,
  members: readonly MemberView[],
  pods: readonly KubeObject[],
): readonly MemberFacts[] {
  const podsByName = new Map(pods.map((pod) => [pod.metadata.name, pod]));
  return members.map((member) => {
    const { name, role, group, publicKey, nodeID, image } = member;
    const pod = podsByName.get(podName(network.name, name));
    return {
      name,
      role,
      publicKey,
      nodeId: nodeID,
      region: role === "Validator" ? regionOfValidator(network, name, group) : undefined,
      worker: textIn(pod?.spec, "nodeName") || undefined,
      imageTag: /:([\w][\w.-]*)(@|$)/.exec(image ?? "")?.[1],
      absence: explainAbsence({ status: network.status, member, pod, nowMs: Date.now() }),
    };
  });
}

/** Without a change in sight, the plan is empty, and its objects need not be read. */
export const hasWork = ({ status }: TimeCoinNetwork): boolean =>
  conditionIn(status, "Progressing")?.reason !== "Complete";

/** How a note of the plan begins if the next member may not stop. */
const WAITS = /^\S+ waits: /;

/**
 * The status says RollingOut also while no member can be stopped. DisruptionBlocked follows only after a minute, if the
 * cause may pass.
 */
function doingOf({ status }: TimeCoinNetwork, isWaiting: boolean): string {
  const doing = status.doing ?? conditionIn(status, "Progressing")?.reason ?? "No status yet";
  const blocked = conditionIn(status, "DisruptionBlocked");
  const isBlocked = blocked?.status === "True";
  if (!isBlocked && !isWaiting) return doing;
  const state = isBlocked && blocked.reason !== "AwaitingTurn" ? "Blocked" : "Waiting";
  return doing.replace("RollingOut", `Rollout${state}`).replace("RollingBack", `Rollback${state}`);
}

/** @param objects of FACT_KINDS; undefined if they were not read. */
export function operatorWorkOf(
  network: TimeCoinNetwork,
  members: readonly MemberView[],
  objects: readonly KubeObject[] | undefined,
  target: Target = {},
): OperatorWork {
  const { status } = network;
  const { steps = [], obstacles: notes = [] } =
    objects === undefined ? {} : planOf(network, members, objects);
  const stopped = (status.disruptions ?? []).map(({ member }) => member);
  // A member whose pod is replaced has left the plan, but keeps the permit until it signs again.
  const returning = stopped
    .filter((member) => !steps.some(({ subject }) => subject === member))
    .map((subject) => ({
      action: "wait for",
      subject,
      why: "it has a new pod, and must sign before the next one stops",
    }));
  const progressing = conditionIn(status, "Progressing");
  const obstacles = conditionsOf(network).filter(
    ({ type, tone }) => tone !== "good" && type !== "Progressing" && type !== "KeysSaved",
  );
  const doing = progressing?.message ?? "";
  const reasons = obstacles.map(({ message }) => message).filter(Boolean);
  // The plan and the conditions often give one reason, which is shown once.
  const isSaid = (note: string): boolean =>
    doing.includes(note.replace(WAITS, "")) || reasons.some((reason) => note.includes(reason));
  const repeated = reasons.find((reason) => doing.endsWith(reason)) ?? "";
  const experiment = status.experiment && [
    `Experiment ${status.experiment.name} is running, so members may fail on purpose.`,
  ];
  const shown = (message: string): string => forCluster(withoutNextSteps(message, status), target);
  const keys = conditionIn(status, "KeysSaved");
  const unsaved = keys?.status === "False" ? [keys.message] : [];
  const remarks = experiment ?? (stopped.length > 0 ? [] : notes.filter((note) => !isSaid(note)));
  return {
    doing: doingOf(network, stopped.length === 0 && notes.some((note) => WAITS.test(note))),
    message: shown(doing.slice(0, doing.length - repeated.length).replace(/[:;] $/, "")),
    obstacles: obstacles.map((each) => ({ ...each, message: shown(each.message) })),
    steps: [...returning, ...steps].map((step) => ({
      ...step,
      action: verbOf(step),
      isCurrent: stopped.includes(step.subject),
    })),
    notes: [...remarks, ...nextStepLines(status), ...unsaved].map(shown),
    help: helpFor(network, members, target),
  };
}
