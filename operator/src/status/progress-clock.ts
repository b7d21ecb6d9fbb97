/**
 * Measures how long each network has been without progress. Progress is a stage that the network has not had since it
 * began to wait, so a pod that crashes and restarts in a loop makes none. Bound: MAX_STAGES for each network and goal.
 */

import { stateOfRun } from "../plan/backup/facts.ts";
import { type Facts, type MemberFacts, STALE_MS, type WorkerFacts } from "../plan/facts.ts";
import { validResponse } from "../plan/health/health.ts";

const MAX_STAGES = 10_000;

const GOALS = ["Ready", "Finished"] as const;
/** What a network waits for: to be Ready, or the end of a scaling step or a task. Each goal has its own time. */
export type Goal = (typeof GOALS)[number];

interface Progress {
  readonly stages: Set<string>;
  readonly atMs: number;
}

export class ProgressClock {
  readonly #networks = new Map<string, Progress>();

  /** The time since the last progress. `nowMs` is monotonic. */
  idleMs(network: string, facts: Facts, goal: Goal, nowMs: number): number {
    const current = stagesOf(facts);
    const last = this.#networks.get(`${goal} ${network}`) ?? {
      stages: new Set(current),
      // A restarted operator must not retract the report.
      atMs: isReportedIdle(facts, goal) ? Number.NEGATIVE_INFINITY : nowMs,
    };
    const { stages } = last;
    const hasProgressed =
      copyingPods(facts).length > 0 || current.some((stage) => !stages.has(stage));
    if (stages.size > MAX_STAGES) stages.clear();
    for (const stage of current) stages.add(stage);
    const atMs = hasProgressed ? nowMs : last.atMs;
    this.#networks.set(`${goal} ${network}`, { stages, atMs });
    return nowMs - atMs;
  }

  forget(network: string, goals: readonly Goal[] = GOALS): void {
    for (const goal of goals) this.#networks.delete(`${goal} ${network}`);
  }
}

function isReportedIdle({ network }: Facts, goal: Goal): boolean {
  const { observedGeneration, conditions = [] } = network.status;
  const wasReady = conditions.some(({ type, status }) => type === "Ready" && status === "True");
  if (observedGeneration !== network.generation || wasReady !== (goal === "Finished")) return false;
  return conditions.some(({ reason }) => reason === "NoProgress");
}

/** The pod of a task may copy blocks for hours, and reports nothing until it ends. */
export const copyingPods = ({ network, workers }: Facts): readonly WorkerFacts[] =>
  workers.filter(
    ({ task, hasPassed, hasFailed, deleting, message }) =>
      task === network.status.task?.uid && !(hasPassed || hasFailed || deleting) && message === "",
  );

function stagesOf(facts: Facts): readonly string[] {
  const { network, genesis, tasks, members } = facts;
  return [
    `spec ${network.uid} ${network.generation}`,
    `genesis ${genesis.state}`,
    `restore ${network.status.restore?.choice} ${network.status.restore?.hasData}`,
    ...tasks
      .filter(({ spec }) => spec.action !== "Backup")
      .map((task) => `task ${task.uid} ${task.status.step} ${stateOfRun(task).reason}`),
    ...members.flatMap((each) =>
      stagesOfMember(facts, each).map((stage) => `${each.member.name} ${each.claim?.uid} ${stage}`),
    ),
  ];
}

function stagesOfMember(facts: Facts, subject: MemberFacts): readonly string[] {
  const { identity, chainState, claim, pod, signer } = subject;
  const response = validResponse(facts, subject, STALE_MS);
  const { blocks = 0 } =
    (facts.genesis.state === "Present" && facts.genesis.genesis.inherited) || {};
  const isBehind =
    response !== undefined && (response.isCatchingUp === true || response.height < blocks);
  return [
    `${identity.state} ${chainState} ${claim?.capacityBytes}`,
    ...(pod?.running === true ? [`runs ${pod.templateHash}`] : []),
    ...(pod?.ready === true ? [`is ready ${pod.templateHash}`] : []),
    ...(signer?.pod?.ready === true ? [`has a signer ${signer.pod.templateHash}`] : []),
    ...(isBehind ? [`has block ${response.height}`] : []),
    ...(response?.joining === undefined ? [] : [`joins: ${response.joining}`]),
  ];
}
