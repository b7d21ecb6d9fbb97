/** A fenced validator stays fenced when the spec changes its state to Leave: its key must not sign again. */
import type { TimeCoinNetwork } from "../api/network.ts";
import { workloadName } from "../desired/names.ts";
import { FENCE_GATE } from "../desired/pod-template.ts";
import type { KubeObject } from "../kube/types.ts";
import { listIn, objectIn, textIn } from "./object-facts.ts";

/** Such a validator has two entries in the result: `Leave`, and `Stop`. Its StatefulSet is the record of its fence. */
export function withKeptFences(
  network: TimeCoinNetwork,
  statefulSets: ReadonlyMap<string, KubeObject>,
): TimeCoinNetwork {
  const { spec } = network;
  const { members } = spec.validators;
  const kept = members
    .filter(({ state }) => state === "Leave")
    .filter(({ name }) => hasFence(statefulSets.get(workloadName(network.name, name))))
    .map((entry) => ({ ...entry, state: "Stop" as const }));
  const validators = { ...spec.validators, members: [...members, ...kept] };
  return { ...network, spec: { ...spec, validators } };
}

function hasFence(statefulSet: KubeObject | undefined): boolean {
  const podSpec = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  return listIn(podSpec, "schedulingGates").some((gate) => textIn(gate, "name") === FENCE_GATE);
}
