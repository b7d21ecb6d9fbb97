import { expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  healthyFacts,
  outdated,
  withMembers,
} from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { syncWait } from "../consortium/membership.ts";
import type { Facts, MemberFacts } from "../facts.ts";

const NO_SECRET: Partial<MemberFacts> = { identity: { state: "Missing" }, wanted: undefined };
const GONE: Partial<MemberFacts> = { ...NO_SECRET, pod: undefined, response: undefined };

/** The first validators get these changes, and their keys are declared lost. */
function declared(
  changes: readonly Partial<MemberFacts>[],
  replicas = 4,
  more: Partial<NetworkSpecInput> = {},
): Facts {
  const members = changes.map((_, i) => ({ name: `val-${i}`, keyLost: true }));
  const facts = healthyFacts({ spec: { validators: { replicas, members }, ...more } });
  return withMembers(facts, (each, i) => ({ ...each, ...changes[i] }));
}

it.each([
  ["the key works", [{}], []],
  ["the pod is only down", [{ pod: undefined, response: undefined }], []],
  ["a pod has the last copy", [NO_SECRET], ["RestoreKeys", "CopyKey", "DiscardKey"]],
  ["the other keys are no quorum", [GONE, GONE], ["RestoreKeys", "StartSuccessor"]],
  ["a pod can save the quorum", [GONE, NO_SECRET], ["RestoreKeys", "CopyKey", "DiscardKey"]],
])("a declaration changes nothing if %s", (_, changes, actions) => {
  const { scale, evict, conditions } = assessed(declared(changes));
  expect([scale, evict]).toEqual([undefined, undefined]);
  expect((conditions.Accepted.nextSteps ?? []).map(({ action }) => action)).toEqual(actions);
});

it.each([
  ["has neither a PVC nor a StatefulSet", { ...GONE, claim: undefined, workload: undefined }],
  ["has only its key from before a rotation", { isKeyCurrent: false, response: undefined }],
])("a validator is replaced if it %s after a restore", (_, change) => {
  const { scale, conditions } = assessed(declared([change]));
  expect([scale?.kind, conditions.Progressing.reason]).toEqual(["Add", "Scaling"]);
});

it("the other members are restarted as far as the quorum allows", () => {
  const permits = (replicas: number) =>
    assessed(withMembers(declared([GONE], replicas, { disruption: { reserve: 0 } }), outdated))
      .disruptions;
  expect(permits(7)).toMatchObject([{ member: "val-1" }]);
  expect(permits(4)).toEqual([]);
});

it("the advised rules keep what spec.rules has, except a height", () => {
  const rules = { version: 2, parameters: { dust: "0.1" }, activationHeight: 9 };
  const [step] = assessed(declared([GONE], 4, { rules })).conditions.ScaleRefused.nextSteps ?? [];
  expect(step?.value).toBe('{"version":2,"parameters":{"dust":"0.1","maxSilentBlocks":100}}');
});

it("a user who restores is not advised to begin again", () => {
  const facts = withMembers(healthyFacts(), (each) => ({ ...each, claim: undefined }));
  const spec = { ...facts.network.spec, restore: { requestedAt: "2026-11-22T09:00:00Z" } };
  const lastStep = (each: Facts) => assessed(each).conditions.Accepted.nextSteps?.at(-1)?.action;
  expect(lastStep(facts)).toBe("BeginAgain");
  expect(lastStep({ ...facts, network: { ...facts.network, spec } })).toBe("RestoreBackup");
});

it("no vote is advised while another validator needs a repair", () => {
  const facts = withMembers(declared([GONE], 7), (each, i) =>
    i === 1 ? { ...each, response: undefined } : each,
  );
  expect(assessed(facts).conditions.ScaleRefused.nextSteps).toBeUndefined();
});

it.each([
  ["our treasury", "RemovalNeedsVote"],
  ["a partner", "QuorumReserve"],
])("a join that waits for a silent external validator of %s reports %s", (owner, reason) => {
  const facts = withMembers(declared([], 5), (each, i) =>
    i === 4 ? { ...each, chainState: "Registered" } : each,
  );
  const validators = [
    { publicKey: "aa", nodeId: "a", owner: "our treasury", member: "val-0", isSigning: true },
    { publicKey: "bb", nodeId: "b", owner, member: undefined, isSigning: false },
  ];
  const chain = { ...CHAIN, others: 1, validators };
  expect(assessed({ ...facts, chain }).conditions.ScaleRefused.reason).toBe(reason);
});

it("a party keeps a keyless member that is missing only from the list of a syncing node", () => {
  const syncing = declared([{ ...GONE, chainState: "New" }], 5, { consortium: { party: "north" } });
  expect(assessed(syncing).scale).toBeUndefined();
  const synced = withMembers(syncing, (each) => ({ ...each, confirmsList: true }));
  expect(assessed(synced).scale).toEqual({ kind: "Remove", member: "val-0" });
});

it("a party that has lost its only key does not wait for its first sync", () => {
  const consortium = { party: "north", trustedBlock: `9:${"a".repeat(64)}` };
  const facts = declared([GONE], 1, { consortium });
  const network = { ...facts.network, status: {} };
  expect(syncWait({ ...facts, network })).toBeUndefined();
});
