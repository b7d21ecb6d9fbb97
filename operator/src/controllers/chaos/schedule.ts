/**
 * One reconcile of a TimeCoinChaos object with a schedule (docs/design/experiments.md#schedules): create the run that
 * is due, delete old ones, and report the last verdict. A run is named after its minute, so a repeated reconcile
 * creates no duplicate.
 */

import type { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { nextCronTime, type Schedule } from "@timecoin/chaos/plan/schedule";
import { CHAOS_KIND, MAX_CHAOS_NAME, parseChaos, type TimeCoinChaos } from "../../api/chaos.ts";
import { API_VERSION } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { SCHEDULE_LABEL } from "../../desired/labels.ts";
import { isAlreadyExists, isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { ownedBy } from "./manifests.ts";
import { adopt } from "./restored.ts";
import type { ChaosOptions } from "./run.ts";
import { type RunState, refused, unfinished, withConditions } from "./states.ts";

const MINUTE_MS = 60_000;
/** A run that is later than this is skipped, because nobody expects faults by then. */
const MAX_LATE_MINUTES = 5;
/** A dash and the minutes since 1970. */
const SUFFIX_LENGTH = 9;

interface Scheduled {
  readonly chaos: TimeCoinChaos;
  readonly spec: ExperimentSpec;
  readonly schedule: Schedule;
}

export async function scheduleState(
  options: ChaosOptions,
  scheduled: Scheduled,
): Promise<RunState> {
  const { chaos, spec, schedule } = scheduled;
  const maxLength = MAX_CHAOS_NAME - SUFFIX_LENGTH;
  if (chaos.name.length > maxLength) {
    const message = `the name of a schedule must have at most ${maxLength} characters`;
    return refused({ reason: "InvalidExperiment", message });
  }
  const runs = runsOf(options, chaos);
  const open = runs.find(({ status }) => status.verdict === undefined);
  const minute = spec.abort ? undefined : dueMinute(scheduled, options.clock.epochMs());
  const isHeld = schedule.concurrency === "Forbid" && open !== undefined;
  try {
    await adoptRuns(options, chaos);
    if (minute !== undefined && !isHeld) await createRun(options, scheduled, minute);
    await deleteOld(options, runs, schedule.historyLimit);
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const message = `its runs cannot be created or deleted: ${describeRefusal(error)}`;
    const Accepted = { status: "False", reason: "Refused", message } as const;
    return withConditions(unfinished("Scheduled", message), { Accepted, ...lastVerdict(runs) });
  }
  const next = spec.abort
    ? "spec.abort is set, so it creates no runs"
    : `it creates a run at "${schedule.cron}", in UTC`;
  const message = open === undefined ? next : `${next}; ${open.name} has not finished`;
  const fields = minute === undefined ? {} : { lastScheduleTime: rfc3339(minute * MINUTE_MS) };
  return withConditions(unfinished("Scheduled", message, fields), {
    Accepted: {
      status: "True",
      reason: "Valid",
      message: "each run is checked when it is created",
    },
    ...lastVerdict(runs),
  });
}

/** A restore removes owner references. Once adopted, these runs count toward the history limit again. */
async function adoptRuns({ http, reflectors }: ChaosOptions, chaos: TimeCoinChaos): Promise<void> {
  const isOrphan = ({ metadata: { name = "", namespace, labels, ownerReferences } }: KubeObject) =>
    namespace === chaos.namespace &&
    labels?.[SCHEDULE_LABEL] === chaos.name &&
    name.replace(/-\d+$/, "") === chaos.name &&
    name !== chaos.name &&
    ownerReferences === undefined;
  for (const run of reflectors.TimeCoinChaos.store.all().filter(isOrphan))
    await adopt(http, chaos, KINDS.TimeCoinChaos, run);
}

/** The newest first. An object of another namespace can name any owner. */
const runsOf = (
  { reflectors }: ChaosOptions,
  { uid, namespace }: TimeCoinChaos,
): readonly TimeCoinChaos[] =>
  reflectors.TimeCoinChaos.store
    .all()
    .filter(({ metadata }) => metadata.namespace === namespace)
    .filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid === uid)
    .flatMap((object) => parseChaos(object) ?? [])
    .toSorted((a, b) => b.name.localeCompare(a.name));

/** The latest scheduled minute that has had no run yet, in minutes since 1970. */
function dueMinute({ chaos, schedule }: Scheduled, nowMs: number): number | undefined {
  const { lastScheduleTime } = chaos.status;
  const afterMs = lastScheduleTime === undefined ? chaos.createdAtMs : Date.parse(lastScheduleTime);
  const oldestMs = (Math.floor(nowMs / MINUTE_MS) - MAX_LATE_MINUTES) * MINUTE_MS;
  let due: number | undefined;
  let nextMs = nextCronTime(schedule.cron, Math.max(afterMs, oldestMs));
  for (; nextMs !== undefined && nextMs <= nowMs; nextMs = nextCronTime(schedule.cron, nextMs))
    due = nextMs / MINUTE_MS;
  return due;
}

/** Its seed is that of the schedule plus its minute, so that each run hits other members. */
async function createRun(
  { http }: ChaosOptions,
  { chaos, spec }: Scheduled,
  minute: number,
): Promise<void> {
  const { schedule: _, ...written } = chaos.writtenSpec as JsonObject;
  const labels = { [SCHEDULE_LABEL]: chaos.name };
  const run = {
    apiVersion: API_VERSION,
    kind: CHAOS_KIND,
    metadata: { ...ownedBy(chaos, `${chaos.name}-${minute}`), labels },
    spec: { ...written, seed: (spec.seed + minute) % Number.MAX_SAFE_INTEGER },
  };
  await http.create(KINDS.TimeCoinChaos, run).catch((error: unknown) => {
    if (!isAlreadyExists(error)) throw error;
  });
}

/** The limit applies to each verdict separately, so that passed runs do not push out the report of a failed one. */
async function deleteOld(
  { http }: ChaosOptions,
  runs: readonly TimeCoinChaos[],
  limit: number,
): Promise<void> {
  const finished = runs.filter(({ status }) => status.verdict !== undefined);
  for (const alike of Map.groupBy(finished, ({ status }) => status.verdict).values()) {
    for (const { name, namespace, uid } of alike.slice(limit)) {
      const ref = { kind: KINDS.TimeCoinChaos, namespace, name };
      await http.delete(ref, { uid, propagation: "Background" }).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
    }
  }
}

function lastVerdict(runs: readonly TimeCoinChaos[]): Partial<RunState["conditions"]> {
  const last = runs.find(({ status }) => status.verdict !== undefined);
  const passed = last?.status.conditions?.find(({ type }) => type === "Passed");
  const reason = last?.status.verdict;
  if (reason === undefined)
    return {
      Passed: { status: "Unknown", reason: "NoVerdict", message: "no run has finished yet" },
    };
  const status = reason === "Passed" ? "True" : "False";
  return { Passed: { status, reason, message: `${last?.name}: ${passed?.message}` } };
}
