/** The command that helps in a network's present state. Its names are DNS labels, so they need no quotes. */
import type { OperatorWork } from "@timecoin/console/api";
import { NETWORK_CONDITIONS } from "../../api/conditions.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { Target } from "../kubectl.ts";
import { clusterFlags } from "../suggestions.ts";
import { conditionIn, type MemberView, warningsOf } from "../view.ts";

type Row = readonly [reasons: readonly string[], purpose: string, command: string | undefined];

/** A status can be written by whoever may update the object, so a name from it is checked like any other input. */
const plain = (name: string | undefined): string | undefined =>
  name !== undefined && /^[a-z0-9][a-z0-9.-]*$/.test(name) ? name : undefined;

/** The first row that has a present reason and a command applies. */
function rowsOf(
  { name, spec, status }: TimeCoinNetwork,
  members: readonly MemberView[],
): readonly Row[] {
  const withReason = (...reasons: readonly string[]): string | undefined =>
    plain(
      members.find((member) => reasons.includes(conditionIn(member, "Ready")?.reason ?? ""))?.name,
    );
  const [fenced, crashing] = [withReason("Fenced"), withReason("Crashing", "Halted", "DiskFull")];
  const failing = withReason("Waiting", "NotReady", "NoPeers");
  const [experiment, task] = [plain(status.experiment?.name), plain(status.task?.name)];
  // In a consortium, each validator first waits for a turn.
  const timeout = spec.consortium === undefined ? "30m" : "24h";
  const unset = (field: string): string =>
    `patch tcn ${name} --type=merge -p '{"spec":{"${field}":false}}'`;
  const sick = [
    "MemberFailing",
    "NoRecentCommit",
    "NoReserve",
    "QuorumReserve",
    "MemberNotStarting",
    "MemberCatchingUp",
    "Degraded",
  ];
  return [
    [["Paused"], "Let the operator go on", unset("paused")],
    [["Suspended"], "Start the members again", unset("suspend")],
    [["AwaitingGenesis"], "Print this party's entry", `timecoin consortium entry ${name}`],
    [["Held"], "Give the image to all members", `timecoin promote ${name}`],
    [
      ["ExperimentRunning"],
      "End the experiment early",
      experiment && `patch tcx ${experiment} --type=merge -p '{"spec":{"abort":true}}'`,
    ],
    [
      ["TaskRunning", "RunningTask"],
      "See the task's progress",
      task && `timecoin task ${task} --follow`,
    ],
    [["EvictionRefused"], "See which budget blocks the eviction", "get pdb"],
    [
      ["PreparationFailed", "RolledBack", "ImageTooOld"],
      "See why the image failed, then set spec.image back",
      `describe tcn ${name}`,
    ],
    [sick, `See why ${crashing} ended`, crashing && `timecoin logs ${name} ${crashing} --previous`],
    [sick, `Read the log of ${failing}`, failing && `timecoin logs ${name} ${failing}`],
    [sick, `Let ${fenced} run again`, fenced && `timecoin fence ${name} ${fenced} --lift`],
    [
      ["Preparing", "RollingOut"],
      "Wait until the rollout is over",
      `wait tcn/${name} --for=condition=Progressing=False --timeout=${timeout}`,
    ],
    [
      ["NoRecentCommit", "ProbesUnanswered"],
      "Collect the members' logs and states",
      `timecoin diagnose ${name}`,
    ],
  ];
}

export function helpFor(
  network: TimeCoinNetwork,
  members: readonly MemberView[],
  target: Target,
): OperatorWork["help"] {
  const cluster = clusterFlags(target);
  const { name, namespace, status } = network;
  if (warningsOf(network).some((warning) => warning.includes("no operator")))
    return {
      purpose: "See whether the operator runs",
      command: `kubectl get pods -A -l app.kubernetes.io/name=timecoin-operator${cluster}`,
    };
  const conditions = Object.entries(NETWORK_CONDITIONS).flatMap(([type, { good }]) => {
    const condition = conditionIn(status, type);
    // Their messages have the next step.
    if (["KeysSaved", "MembershipAtRisk", "RulesOutdated"].includes(type)) return [];
    if (type === "BackedUp" && condition?.status === "Unknown") return [];
    return condition === undefined ? [] : [{ ...condition, isGood: condition.status === good }];
  });
  const present = new Set(conditions.map(({ reason }) => reason));
  const row = rowsOf(network, members).find(
    ([reasons, , command]) =>
      command !== undefined && reasons.some((reason) => present.has(reason)),
  );
  const isWell = conditions.every(({ type, isGood }) => isGood || type === "FaultTolerant");
  if (row === undefined && isWell) return undefined;
  const [, purpose = "See the conditions and events", command = `describe tcn ${name}`] = row ?? [];
  return { purpose, command: `kubectl ${command} -n ${namespace}${cluster}` };
}
