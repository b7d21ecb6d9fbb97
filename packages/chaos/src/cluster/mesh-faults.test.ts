import { expect, it } from "vitest";
import { twinMembers } from "../../test/chaos-twin.ts";
import { VirtualClock } from "../../test/virtual-clock.ts";
import { ExperimentSpec, meshFaultsOf } from "../plan/experiment.ts";
import { MeshFaults } from "./mesh-faults.ts";

const via = { target: { count: 1 }, via: "ChaosMesh" };
const CUT = { ...via, partition: {} };
const SLOW = { ...via, network: { delay: "100ms", jitter: "5ms", direction: "Egress" } };
const step = (faults: object[], more = {}) => ({ name: "a", for: "5s", faults, ...more });

function world() {
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const spec = ExperimentSpec.parse({ steps: [step([SLOW, CUT])] });
  const fault = meshFaultsOf(spec)[1]?.fault ?? expect.unreachable();
  const later = () => clock.sleep(1_000, new AbortController().signal);
  const hit = { fault, members: twinMembers(1) };
  return { mesh: new MeshFaults({ spec, clock, stop }), hit, later, stop };
}

it("begins once Chaos Mesh has injected, and ends once the object is gone", async () => {
  const { mesh, hit, later } = world();
  const done: string[] = [];
  const begun = mesh.begin(hit).then(() => done.push("begun"));
  mesh.states = [{ serial: 1, isInjected: false, problem: "" }];
  await later();
  expect([mesh.wishes, done]).toEqual([
    [{ serial: 1, place: 1, members: [hit.members[0]?.name] }],
    [],
  ]);
  mesh.states = [{ serial: 1, isInjected: true, problem: "" }];
  await begun;
  const ended = mesh.end(hit).then(() => done.push("ended"));
  await later();
  expect([mesh.wishes, done]).toEqual([[], ["begun"]]);
  mesh.states = [];
  await ended;
});

it("stops the run with the words of Chaos Mesh where it does not inject, and takes the wish back", async () => {
  const { mesh, hit, stop } = world();
  mesh.states = [{ serial: 1, isInjected: false, problem: "no netem" }];
  await expect(mesh.begin(hit)).rejects.toMatchObject({ code: "CHAOS_FAULT" });
  await mesh.end(hit);
  expect([stop.signal.reason, mesh.wishes]).toEqual([expect.stringContaining("no netem"), []]);
});

it.each([
  ["makes only", [step([{ ...via, process: { action: "Kill" } }])]],
  ["makes only", [step([{ ...via, partition: { direction: "Egress" } }])]],
  ["makes only", [step([{ ...via, partition: { from: "AllButNeighbours" } }])]],
  ["makes only", [step([{ ...via, network: { delay: "1ms" } }])]],
  ["makes only", [step([{ ...via, network: { ...SLOW.network, lossPermille: 1 } }])]],
  ["its own step", [step([SLOW], { change: "Rollout" })]],
  ["its own step", [step([CUT, { target: { count: 1 }, process: { action: "Pause" } }])]],
  ["cannot be measured", [step([CUT, { ...CUT, via: undefined }])]],
  ["a Join", [step([{ ...SLOW, via: undefined }], { name: "b", change: "Join" }), step([CUT])]],
])("refuses what Chaos Mesh would make otherwise than it is written: %s", (words, steps) => {
  expect(ExperimentSpec.safeParse({ steps }).error?.message).toContain(words);
});
