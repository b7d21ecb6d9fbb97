/**
 * Measures how long each network has been without progress. Progress is a stage that the network has not had since it
 * was last Ready, so a pod that crashes and restarts in a loop makes none. Bound: MAX_STAGES for each served network.
 */

import { stateOfRun } from "../plan/backup/facts.ts";
import { type Facts, type MemberFacts, STALE_MS, type WorkerFacts } from "../plan/facts.ts";
import { validResponse } from "../plan/health/health.ts";

const MAX_STAGES = 10_000;

interface Progress {
  readonly stages: Set<string>;
  readonly atMs: number;
}

export class ProgressClock {
  readonly #networks = new Map<string, Progress>();

  /** The time since the last progress. `nowMs` is monotonic. */
  idleMs(network: string, facts: Facts, nowMs: number): number {
    const current = stagesOf(facts);
    const last = this.#networks.get(network) ?? {
      stages: new Set(current),
      // A restarted operator must not retract the report.
      atMs: isReportedIdle(facts) ? Number.NEGATIVE_INFINITY : nowMs,
    };
    const { stages } = last;
    const hasProgressed =
      copyingPods(facts).length > 0 || current.some((stage) => !stages.has(stage));
    if (stages.size > MAX_STAGES) stages.clear();
    for (const stage of current) stages.add(stage);
    const atMs = hasProgressed ? nowMs : last.atMs;
    this.#networks.set(network, { stages, atMs });
    return nowMs - atMs;
  }

  forget(network: string): void {
    this.#networks.delete(network);
  }
}

const isReportedIdle = ({ network: { status, generation } }: Facts): boolean =>
  status.observedGeneration === generation &&
  status.conditions?.some(({ reason }) => reason === "NoProgress") === true;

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
  return [
    `${identity.state} ${chainState} ${claim?.capacityBytes}`,
    ...(pod?.running === true ? [`runs ${pod.templateHash}`] : []),
    ...(pod?.ready === true ? [`is ready ${pod.templateHash}`] : []),
    ...(signer?.pod?.ready === true ? [`has a signer ${signer.pod.templateHash}`] : []),
    ...(response?.isCatchingUp === true ? [`has block ${response.height}`] : []),
    ...(response?.joining === undefined ? [] : [`joins: ${response.joining}`]),
  ];
}
