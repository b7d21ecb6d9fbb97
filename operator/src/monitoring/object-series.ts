/**
 * The series of networks, members, experiments and tasks. They are derived from the stored objects at each scrape, so
 * a series ends with its object, and says what `kubectl get` says. Pure.
 */

import { parseChaos, type TimeCoinChaos } from "../api/chaos.ts";
import type { Condition } from "../api/condition.ts";
import { TASK_CONDITIONS } from "../api/conditions.ts";
import { type NetworkHead, parseNetwork } from "../api/network.ts";
import { NodeSpecSchema, parseNode } from "../api/node.ts";
import { readStatus } from "../api/read-status.ts";
import { StoredObjectSchema } from "../api/schema-parts.ts";
import { TaskSpecSchema, TaskStatusSchema } from "../api/task.ts";
import type { KubeObject } from "../kube/types.ts";
import type { OBJECT_METRICS, ObjectMetricName } from "./metric-table.ts";
import { mutingOf } from "./muting.ts";

export type Series = {
  [Name in ObjectMetricName]: readonly [
    name: Name,
    labels: Readonly<Record<(typeof OBJECT_METRICS)[Name]["labels"][number], string>>,
    value: number,
  ];
}[ObjectMetricName];

export interface StoredObjects {
  readonly networks: readonly KubeObject[];
  readonly members: readonly KubeObject[];
  readonly experiments: readonly KubeObject[];
  readonly tasks: readonly KubeObject[];
}

/** Stored objects never change, so each is parsed once. */
function once<T>(parse: (object: KubeObject) => T): (object: KubeObject) => T {
  const parsed = new WeakMap<KubeObject, T>();
  return (object) => {
    if (!parsed.has(object)) parsed.set(object, parse(object));
    return parsed.get(object) as T;
  };
}

const networkOf = once(parseNetwork);
const experimentOf = once(parseChaos);
const memberSeriesOf = once((object) => [...memberSeries(object)]);
const taskSeriesOf = once((object) => [...taskSeries(object)]);

/** Leaves out the networks of other operators, with all that belongs to them. */
export function objectSeries(objects: StoredObjects, operatorClass: string): readonly Series[] {
  const networks = objects.networks.map(networkOf);
  const foreign = new Set(
    networks.flatMap(({ network }) =>
      network === undefined || network.spec.operatorClass === operatorClass
        ? []
        : [`${network.namespace}/${network.name}`],
    ),
  );
  const experiments = objects.experiments.flatMap((object) => experimentOf(object) ?? []);
  const tasks = objects.tasks.flatMap(taskSeriesOf);
  return [
    ...networks.flatMap((parsed) => [...networkSeries(parsed), ...partySeries(parsed)]),
    ...networks.flatMap(({ network }) =>
      network === undefined
        ? []
        : [...plannedStops(network, tasks), ...runningSeries(network, experiments)],
    ),
    ...objects.members.flatMap(memberSeriesOf),
    ...experiments.flatMap((experiment) => [...experimentSeries(experiment)]),
    ...tasks,
  ].filter(([, labels]) => !foreign.has(`${labels.namespace}/${labels.timecoin_dev_network}`));
}

const pairOf = (namespace: string, network: string) => ({
  namespace,
  timecoin_dev_network: network,
});
const conditionLabels = ({ type, status, reason }: Condition) => ({ type, status, reason });
const secondsOf = (time: string): number => Date.parse(time) / 1_000;

function* networkSeries(parsed: ReturnType<typeof parseNetwork>): Generator<Series> {
  if (parsed.network === undefined || parsed.network.deleting) return;
  const { namespace, name, spec, status, createdAtMs } = parsed.network;
  const pair = pairOf(namespace, name);
  const profile = parsed.ok ? parsed.network.spec.chain.profile : "";
  yield ["network_info", { ...pair, profile, version: status.version?.current ?? "" }, 1];
  for (const condition of status.conditions ?? [])
    yield ["network_condition", { ...pair, ...conditionLabels(condition) }, 1];
  const observed =
    status.observedAt === undefined ? createdAtMs / 1_000 : secondsOf(status.observedAt);
  yield ["network_observed_timestamp_seconds", pair, observed];
  yield ["network_suspended", pair, Number(spec.suspend)];
  yield ["network_paused", pair, Number(parsed.ok && parsed.network.spec.paused)];
  const { last, continuous } = status.backup ?? {};
  if (continuous !== undefined) yield ["backup_lag_seconds", pair, continuous.lagSeconds];
  if (last !== undefined) {
    yield ["backup_verified_timestamp_seconds", pair, secondsOf(last.verifiedAt)];
    yield ["backup_height", pair, last.height];
    yield ["backup_size_bytes", pair, last.sizeBytes];
  }
  if (status.quorum === undefined) return;
  yield ["network_validators", pair, status.quorum.total];
  yield ["network_quorum_reserve", pair, status.quorum.reserve];
}

/** The first series comes from the spec, because the status has no parties while no member knows the validators. */
function* partySeries(parsed: ReturnType<typeof parseNetwork>): Generator<Series> {
  if (!parsed.ok || parsed.network.deleting) return;
  const { namespace, name, spec, status } = parsed.network;
  if (spec.consortium === undefined) return;
  const pair = pairOf(namespace, name);
  yield ["network_party_info", { ...pair, party: spec.consortium.party }, 1];
  const { parties = [], turn } = status.consortium ?? {};
  for (const { name: party, kind, validators, signing } of parties) {
    yield ["party_validators", { ...pair, party, kind }, validators];
    yield ["party_signing", { ...pair, party, kind }, signing];
  }
  if (turn?.ownAt !== undefined)
    yield ["network_own_turn_timestamp_seconds", pair, secondsOf(turn.ownAt)];
}

/** A stop that has gone wrong is no longer planned, so that the member's alerts fire. */
function* plannedStops(network: NetworkHead, tasks: readonly Series[]): Generator<Series> {
  const { namespace, name, status } = network;
  const stop = (member: string, cause: string): Series => [
    "member_planned_stop",
    { ...pairOf(namespace, name), timecoin_dev_member: member, cause },
    1,
  ];
  const isBlocked = status.conditions?.some(
    (condition) => condition.type === "DisruptionBlocked" && condition.status === "True",
  );
  if (isBlocked !== true)
    yield* (status.disruptions ?? []).map(({ member }) => stop(member, "Rollout"));
  const hasFailed = tasks.some(
    ([metric, labels]) =>
      metric === "task_condition" &&
      labels.namespace === namespace &&
      labels.task === status.task?.name &&
      labels.reason === "Failed",
  );
  if (!hasFailed) yield* (status.task?.members ?? []).map((member) => stop(member, "Task"));
}

function* runningSeries(
  { namespace, name, status: { experiment: permit } }: NetworkHead,
  experiments: readonly TimeCoinChaos[],
): Generator<Series> {
  if (permit === undefined) return;
  const pair = pairOf(namespace, name);
  yield ["experiment_running", { ...pair, experiment: permit.name }, 1];
  const spec = experiments.find(({ uid }) => uid === permit.uid)?.spec;
  for (const [alert, isMuted] of spec === undefined ? [] : mutingOf(spec))
    yield ["experiment_muted_alert", { ...pair, alert }, Number(isMuted)];
}

function* memberSeries(object: KubeObject): Generator<Series> {
  const spec = NodeSpecSchema.safeParse(object["spec"]).data;
  if (spec === undefined) return;
  const pair = pairOf(object.metadata.namespace ?? "", spec.networkRef.name);
  const labels = { ...pair, timecoin_dev_member: spec.member };
  for (const condition of parseNode(object).status.conditions ?? []) {
    yield ["member_condition", { ...labels, ...conditionLabels(condition) }, 1];
    if (condition.reason === "Fenced")
      yield ["member_planned_stop", { ...labels, cause: "Fence" }, 1];
  }
}

function* experimentSeries({ namespace, name, spec, status }: TimeCoinChaos): Generator<Series> {
  const network = status.network ?? spec?.networkRef?.name ?? "";
  const labels = { ...pairOf(namespace, network), experiment: name };
  for (const condition of status.conditions ?? [])
    yield ["experiment_condition", { ...labels, ...conditionLabels(condition) }, 1];
  const { verdict, completionTime: time } = status;
  if (verdict !== undefined && time !== undefined)
    yield ["experiment_completion_timestamp_seconds", { ...labels, verdict }, secondsOf(time)];
}

function* taskSeries(object: KubeObject): Generator<Series> {
  const stored = StoredObjectSchema.safeParse(object).data;
  const spec = TaskSpecSchema.safeParse(stored?.spec).data;
  if (stored === undefined || spec === undefined) return;
  const { namespace, name } = stored.metadata;
  const labels = { ...pairOf(namespace, spec.networkRef.name), task: name };
  const { status } = readStatus(TaskStatusSchema, TASK_CONDITIONS, stored.status);
  for (const condition of status.conditions ?? [])
    yield ["task_condition", { ...labels, ...conditionLabels(condition) }, 1];
  if (status.completionTime === undefined) return;
  const result = status.conditions?.find(({ type }) => type === "Succeeded")?.reason ?? "";
  const ended = { ...labels, action: spec.action, result };
  yield ["task_completion_timestamp_seconds", ended, secondsOf(status.completionTime)];
}
