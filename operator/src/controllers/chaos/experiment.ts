/**
 * One reconcile of a TimeCoinChaos object: find its network, refuse it or wait for the permit, follow its runner, and
 * write the status. A verdict is written once, under a resourceVersion precondition, and never changed.
 */

import { isDeepStrictEqual } from "node:util";
import type { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { CHAOS_KIND, type ChaosStatus, parseChaos, type TimeCoinChaos } from "../../api/chaos.ts";
import { API_VERSION, type ParsedNetwork, parseNetwork } from "../../api/network.ts";
import { isRehearsal } from "../../api/rehearsal-name.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { EXPERIMENT_LABEL } from "../../desired/labels.ts";
import type { Reconcile, ReconcileResult, Source } from "../../kube/controller/controller.ts";
import { keyOf } from "../../kube/controller/store.ts";
import { keepsFailing } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { Reflectors } from "../../observe/stores.ts";
import { isRestored } from "../../observe/task/run-record.ts";
import { experimentRefusal } from "../../plan/permits/experiments.ts";
import { applyStatus } from "../shared/apply-status.ts";
import { keepFinalStatus } from "../shared/final-status.ts";
import { keepRecord } from "../shared/run-record.ts";
import { endMeshFaults, meshRefusal } from "./chaos-mesh.ts";
import { endRestoredExperiment } from "./restored.ts";
import type { ChaosOptions, Run } from "./run.ts";
import { endRunner, followRunner, startRunner } from "./runner.ts";
import { scheduleState } from "./schedule.ts";
import {
  experimentKstatus,
  inconclusive,
  type RunState,
  refused,
  statusOf,
  unfinished,
  whyNoPermit,
  withConditions,
} from "./states.ts";

const FOLLOW_MS = 1_000;
const SCHEDULE_MS = 5_000;
const END_AGAIN_MS = 60_000;

export const experimentSources = (reflectors: Reflectors): Source[] => [
  { reflector: reflectors.TimeCoinChaos, keysOf: (object) => [keyOf(object)] },
  {
    reflector: reflectors.Pod,
    keysOf: ({ metadata: { namespace, labels } }) =>
      labels?.[EXPERIMENT_LABEL] === undefined ? [] : [`${namespace}/${labels[EXPERIMENT_LABEL]}`],
  },
  // Reconciles wait until this cache has synced: a run would otherwise seem to have lost its network.
  { reflector: reflectors.TimeCoinNetwork, keysOf: () => [] },
];

export function experimentReconcile(options: ChaosOptions): Reconcile {
  return async (key) => {
    const stored = options.reflectors.TimeCoinChaos.store.get(key);
    const chaos = parseChaos(stored);
    if (stored === undefined || chaos === undefined) return {};
    const networks = networksFor(options.reflectors, chaos);
    const isForeign = ({ network }: ParsedNetwork) =>
      network?.spec.operatorClass !== options.operatorClass;
    if (networks.length > 0 && networks.every(isForeign)) return {};
    // A schedule continues after a restore.
    const isRun = stored.spec?.["schedule"] === undefined;
    if (isRun && isRestored(stored)) {
      await endRestoredExperiment(options, chaos, stored);
      return {};
    }
    const object = isRun ? await keepRecord(options, KINDS.TimeCoinChaos, stored) : stored;
    if (chaos.status.verdict !== undefined) {
      const result = await afterVerdict(options, chaos, object);
      const { status } = chaos;
      const kstatus = experimentKstatus(status.conditions ?? []);
      await keepFinalStatus(options, { kind: KINDS.TimeCoinChaos, object, status, kstatus });
      return result;
    }
    const state = await nextState(options, chaos, networks);
    const status = statusOf(chaos, state, rfc3339(options.clock.epochMs()));
    if (!isDeepStrictEqual(status, chaos.status)) {
      const { resourceVersion = "" } = object.metadata;
      const metadata = { name: chaos.name, namespace: chaos.namespace, resourceVersion };
      await applyStatus(options.http, KINDS.TimeCoinChaos, {
        apiVersion: API_VERSION,
        kind: CHAOS_KIND,
        metadata,
        status,
      });
      recordEvents(options, object, chaos.status, state);
    }
    return { requeueAfterMs: chaos.spec?.schedule === undefined ? FOLLOW_MS : SCHEDULE_MS };
  };
}

/** The status is final, so a runner that cannot be stopped is reported by an Event. */
async function afterVerdict(
  options: ChaosOptions,
  chaos: TimeCoinChaos,
  regarding: KubeObject,
): Promise<ReconcileResult> {
  await endMeshFaults(options, chaos);
  try {
    await endRunner(options, chaos);
    return {};
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const note = `Job ${chaos.status.job} cannot be deleted, so its faults may still be active. Delete it manually: ${describeRefusal(error)}`;
    const event = { type: "Warning", reason: "RunnerNotEnded", action: "EndRunner" } as const;
    options.events.record({ regarding, note, ...event });
    return { requeueAfterMs: END_AGAIN_MS };
  }
}

/** The network that the experiment names, or else all networks of its namespace but the copies of rehearsals. */
function networksFor(reflectors: Reflectors, chaos: TimeCoinChaos): readonly ParsedNetwork[] {
  const name = chaos.status.network ?? chaos.spec?.networkRef?.name;
  return reflectors.TimeCoinNetwork.store
    .all()
    .filter(({ metadata }) => metadata.namespace === chaos.namespace)
    .filter(({ metadata: { name: own = "" } }) =>
      name === undefined ? !isRehearsal(own) : own === name,
    )
    .map(parseNetwork)
    .filter(({ network }) => network?.deleting === false);
}

async function nextState(
  options: ChaosOptions,
  chaos: TimeCoinChaos,
  networks: readonly ParsedNetwork[],
): Promise<RunState> {
  const { spec, namespace } = chaos;
  if (spec === undefined)
    return refused({ reason: "InvalidExperiment", message: chaos.specFaults });
  const { schedule } = spec;
  if (schedule !== undefined) return await scheduleState(options, { chaos, spec, schedule });
  const [parsed, other] = networks;
  if (other !== undefined) {
    const message = `namespace ${namespace} has ${networks.length} networks: name one in spec.networkRef`;
    return refused({ reason: "NetworkMissing", message });
  }
  if (parsed?.ok !== true) {
    const message =
      parsed === undefined
        ? `namespace ${namespace} has no TimeCoinNetwork ${spec.networkRef?.name ?? "to run on"}`
        : `network ${parsed.network?.name} cannot be read: ${parsed.reason}`;
    const Accepted = { status: "Unknown", reason: "NetworkMissing", message } as const;
    return withConditions(withoutPermit(options, chaos, spec, message), { Accepted });
  }
  const { network } = parsed;
  const state = await stateOn(options, { chaos, spec, network });
  return { ...state, fields: { ...state.fields, network: network.name } };
}

async function stateOn(options: ChaosOptions, run: Run): Promise<RunState> {
  const { chaos, spec, network } = run;
  const hasStarted = chaos.status.startTime !== undefined;
  const refusal =
    experimentRefusal(network, spec) ??
    (hasStarted ? undefined : await meshRefusal(options, chaos));
  if (refusal !== undefined)
    return hasStarted ? inconclusive("PermitLost", refusal.message) : refused(refusal);
  if (network.status.experiment?.uid !== chaos.uid || (spec.abort && !hasStarted)) {
    const lost = `network ${network.name} revoked the permit: the permit expired, the network was paused, suspended, fenced or changed, or a member's data is at risk`;
    return withoutPermit(options, chaos, spec, hasStarted ? lost : whyNoPermit(network));
  }
  try {
    return await (hasStarted ? followRunner(options, run) : startRunner(options, run));
  } catch (error) {
    // A quota or an admission policy may refuse the Job or the report.
    if (!isRefusal(error)) throw error;
    // The runner keeps its verdict until the report can be stored.
    if (hasStarted && !spec.abort && keepsFailing(error))
      return unfinished("Running", `the report cannot be stored: ${describeRefusal(error)}`);
    return inconclusive("RunnerFailed", describeRefusal(error));
  }
}

function withoutPermit(
  { clock }: ChaosOptions,
  chaos: TimeCoinChaos,
  spec: ExperimentSpec,
  why: string,
): RunState {
  if (chaos.status.startTime !== undefined) return inconclusive("PermitLost", why);
  if (spec.abort) return inconclusive("Aborted", "spec.abort was set before the run began");
  return clock.epochMs() - chaos.createdAtMs > spec.deadline
    ? inconclusive("DeadlineExceeded", `it could not begin within spec.deadline: ${why}`)
    : unfinished("Waiting", why);
}

function recordEvents(
  { events }: ChaosOptions,
  regarding: KubeObject,
  before: ChaosStatus,
  { fields, conditions }: RunState,
): void {
  const { startTime, step, resolved = [], verdict } = fields;
  const event = { regarding, type: "Normal", action: "RunExperiment" } as const;
  if (startTime !== undefined)
    events.record({ ...event, reason: "Started", note: conditions.Complete.message });
  if (step !== undefined && !isDeepStrictEqual(step, before.step)) {
    const faults = resolved
      .filter((row) => row.step === step.name && row.repetition === step.repetition)
      .map(({ kind, members }) => `${kind} at ${members.join(", ")}`);
    const note = `step ${step.name}, run ${step.repetition}: ${faults.join("; ")}`;
    events.record({ ...event, reason: "StepStarted", note });
  }
  if (verdict === undefined) return;
  const type = verdict === "Passed" ? "Normal" : "Warning";
  const reason = conditions.Accepted.status === "False" ? "Refused" : verdict;
  events.record({ ...event, type, reason, note: conditions.Passed.message });
}
