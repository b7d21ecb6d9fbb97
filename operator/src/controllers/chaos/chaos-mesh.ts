/**
 * The NetworkChaos objects of a run whose faults say `via: ChaosMesh` (docs/design/experiments.md#chaos-mesh). The
 * runner only chooses among the faults of the spec and the members of the permit. For any other experiment nothing here
 * calls the API server.
 */

import { type ExperimentSpec, meshFaultsOf } from "@timecoin/chaos/plan/experiment";
import {
  MAX_TEXT,
  MESH_WAIT_MS,
  type MeshState,
  type MeshWish,
} from "@timecoin/chaos/plan/runner-protocol";
import { z } from "zod";
import type { TimeCoinChaos } from "../../api/chaos.ts";
import type { ConditionState } from "../../api/condition.ts";
import type { Manifest } from "../../api/manifest.ts";
import { NOT_BACKED_UP, RUNNER_LABEL } from "../../desired/labels.ts";
import { podName } from "../../desired/names.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { isAlreadyExists, isNotFound, KubeError } from "../../kube/errors.ts";
import { NETWORK_CHAOS as kind } from "../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import { apiVersionOf, type KubeObject } from "../../kube/types.ts";
import { ownedBy, runnerName } from "./manifests.ts";
import type { ChaosOptions, Run } from "./run.ts";

/** Added to a fault's duration for its start and its measurement. After that Chaos Mesh ends the fault itself. */
const MARGIN_MS = MESH_WAIT_MS + 30_000;

const usesMesh = (spec: ExperimentSpec | undefined): boolean =>
  spec !== undefined && meshFaultsOf(spec).length > 0;

const nameOf = (chaos: TimeCoinChaos, serial: number): string => `${runnerName(chaos)}-${serial}`;

/** The run's NetworkChaos objects, including those being deleted. */
export async function meshObjects(
  { http }: ChaosOptions,
  { spec, namespace, uid }: TimeCoinChaos,
): Promise<readonly KubeObject[]> {
  if (!usesMesh(spec)) return [];
  return (await http.list({ kind, namespace, labelSelector: `${RUNNER_LABEL}=${uid}` })).items;
}

/** Why this experiment cannot use Chaos Mesh; undefined if it can, or does not need it. */
export async function meshRefusal(
  options: ChaosOptions,
  chaos: TimeCoinChaos,
): Promise<Pick<ConditionState, "reason" | "message"> | undefined> {
  try {
    const action = { what: `look for Chaos Mesh in ${chaos.namespace}`, intent: chaos.uid };
    await options.backoff.run(action, () => meshObjects(options, chaos));
    return undefined;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    let why = `Chaos Mesh cannot be queried: ${error.message}. Fix that`;
    if (isNotFound(error)) why = "Chaos Mesh is not installed in this cluster. Install it";
    else if (error instanceof KubeError && error.code === "Forbidden")
      why = "the operator may not use Chaos Mesh. Set chaosMesh: true in the operator's chart";
    return { reason: "NoChaosMesh", message: `${why}, or remove via from the faults` };
  }
}

const MeshEntry = z.object({
  type: z.string(),
  status: z.string().optional(),
  message: z.string().optional(),
});
const MeshStatus = z.object({
  conditions: z.array(MeshEntry).catch([]),
  experiment: z
    .object({ containerRecords: z.array(z.object({ events: z.array(MeshEntry).catch([]) })) })
    .catch({ containerRecords: [] }),
});

export function meshStateOf({ metadata: { name = "" }, status = {} }: KubeObject): MeshState {
  const { conditions, experiment } = MeshStatus.parse(status);
  const failure = experiment.containerRecords
    .map(({ events }) => events.at(-1))
    .find((last) => last?.type === "Failed");
  return {
    serial: Number(name.split("-").at(-1)) || 0,
    isInjected: conditions.some((one) => one.type === "AllInjected" && one.status === "True"),
    problem: (failure?.message ?? "").trim().slice(0, MAX_TEXT / 2),
  };
}

/** @throws TerminalError if the runner requests more than the spec and the permit allow. */
function networkChaos(
  { chaos, spec, network }: Run,
  { serial, place, members }: MeshWish,
): Manifest {
  const planned = meshFaultsOf(spec)[place];
  const permitted = network.status.experiment?.members ?? [];
  const { delay, jitter = 0 } = planned?.fault.network ?? {};
  // Only traffic to members is delayed: probes, clients and the runner are not affected.
  const peers = permitted.filter((name) => delay !== undefined || !members.includes(name));
  // Chaos Mesh may read a selector without pods as one for all pods.
  const hasBothSides = members.length > 0 && peers.length > 0;
  if (planned === undefined || !hasBothSides || !members.every((name) => permitted.includes(name)))
    throw new TerminalError("the runner asked for a fault that its permit does not cover");
  const podsOf = (names: readonly string[]) => ({
    mode: "all",
    selector: { pods: { [chaos.namespace]: names.map((name) => podName(network.name, name)) } },
  });
  const metadata = ownedBy(chaos, nameOf(chaos, serial));
  return {
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, ...NOT_BACKED_UP, [RUNNER_LABEL]: chaos.uid },
    },
    spec: {
      ...podsOf(members),
      target: podsOf(peers),
      duration: `${planned.forMs + MARGIN_MS}ms`,
      ...(delay === undefined
        ? { action: "partition", direction: "both" }
        : {
            action: "delay",
            direction: "to",
            delay: { latency: `${delay}ms`, jitter: `${jitter}ms` },
          }),
    },
  };
}

async function remove({ http }: ChaosOptions, objects: readonly KubeObject[]): Promise<void> {
  for (const { metadata } of objects) {
    const { name = "", namespace = "", uid = "", deletionTimestamp } = metadata;
    if (deletionTimestamp !== undefined) continue;
    await http.delete({ kind, namespace, name }, { uid }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}

/** Creates the requested objects and deletes the others. A refusal is thrown, and ends the run. */
export async function keepMeshObjects(
  options: ChaosOptions,
  run: Run,
  found: readonly KubeObject[],
  requests: readonly MeshWish[] = [],
): Promise<void> {
  const wanted = requests.map((request) => networkChaos(run, request));
  const notIn = (others: readonly KubeObject[]) => (one: KubeObject) =>
    others.every(({ metadata }) => metadata.name !== one.metadata.name);
  try {
    await remove(options, found.filter(notIn(wanted)));
    for (const object of wanted.filter(notIn(found))) await options.http.create(kind, object);
  } catch (error) {
    if (isAlreadyExists(error)) return;
    if (isRefusal(error) || !(error instanceof KubeError)) throw error;
    // The webhook of Chaos Mesh may be unavailable. Each reconcile retries until the runner gives up.
    warn(options, run.chaos, describeRefusal(error));
  }
}

/** Deletes the faults after the verdict. One that cannot be listed or deleted ends when its duration expires. */
export async function endMeshFaults(options: ChaosOptions, chaos: TimeCoinChaos): Promise<void> {
  if (chaos.status.startTime === undefined) return;
  let found: readonly KubeObject[] = [];
  try {
    found = await meshObjects(options, chaos);
    await remove(options, found);
  } catch (error) {
    if (!isRefusal(error)) throw error;
    if (found.length > 0)
      warn(
        options,
        chaos,
        `a fault may still be active. Delete its NetworkChaos manually: ${error.message}`,
      );
  }
}

function warn({ events, reflectors }: ChaosOptions, chaos: TimeCoinChaos, note: string): void {
  const regarding = reflectors.TimeCoinChaos.store.get(`${chaos.namespace}/${chaos.name}`);
  const event = { type: "Warning", reason: "ChaosMeshFailed", action: "RunExperiment" } as const;
  if (regarding !== undefined) events.record({ regarding, note, ...event });
}
