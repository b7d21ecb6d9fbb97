import { expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  genesisOf,
  healthyFacts,
  outdated,
  withMembers,
} from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { syncWait } from "../consortium/membership.ts";
import type { ChainMember, Facts, MemberFacts } from "../facts.ts";
import { ownRemovals } from "../membership/keyless-removal.ts";

const NO_SECRET: Partial<MemberFacts> = { identity: { state: "Missing" }, wanted: undefined };
const GONE: Partial<MemberFacts> = { ...NO_SECRET, pod: undefined, response: undefined };

const TREASURY = "our treasury";
const EXTERNAL = "b".repeat(40);

/** The first validators get these changes, and their keys are declared lost. */
function declared(
  changes: readonly Partial<MemberFacts>[],
  replicas = 4,
  more: Partial<NetworkSpecInput> = {},
): Facts {
  const lost = changes.map((_, i) => ({ name: `val-${i}`, keyLost: true }));
  const validators = { replicas, members: lost, ...more.validators };
  const facts = healthyFacts({ spec: { ...more, validators } });
  const members = genesisOf(replicas).validators.map(
    ({ publicKey, nodeID }, i): ChainMember => ({
      publicKey,
      nodeId: nodeID,
      owner: TREASURY,
      state: changes[i]?.chainState ?? "Voting",
    }),
  );
  const listed = { ...facts, chain: { ...CHAIN, members }, bondOwners: [TREASURY] };
  return withMembers(listed, (each, i) => ({ ...each, ...changes[i] }));
}

function underVersion3({ network, ...facts }: Facts): Facts {
  const rules = { version: 3, since: 0, hasVotes: true };
  return { ...facts, network: { ...network, status: { ...network.status, rules } } };
}

/** Adds a validator that is no member. */
function withExternal(facts: Facts, owner: string, isSigning = false): Facts {
  const own = { publicKey: "aa", nodeId: "a", owner: TREASURY, member: "val-0", isSigning: true };
  const other = { publicKey: "bb", nodeId: EXTERNAL, owner, member: undefined, isSigning };
  const members = [...(facts.chain?.members ?? []), { ...other, state: "Voting" } as const];
  const signing = { othersSigning: Number(isSigning), othersSigningNow: Number(isSigning) };
  return {
    ...facts,
    chain: { ...CHAIN, ...signing, others: 1, validators: [own, other], members },
  };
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
  [TREASURY, "RemovalNeedsVote", ["RemoveValidator"]],
  ["a partner", "QuorumReserve", undefined],
])("a join that waits for a silent external validator of %s reports %s", (owner, reason, steps) => {
  const facts = withMembers(declared([], 5), (each, i) =>
    i === 4 ? { ...each, chainState: "Registered" } : each,
  );
  const { scale, conditions } = assessed(underVersion3(withExternal(facts, owner)));
  const { reason: found, nextSteps } = conditions.ScaleRefused;
  expect([scale, found, nextSteps?.map(({ action }) => action)]).toEqual([
    undefined,
    reason,
    steps,
  ]);
});

it("withdraws lost keys without a reserve, which only their exits bring back", () => {
  const facts = underVersion3(declared([GONE, GONE, GONE], 10));
  expect(assessed(facts).scale).toMatchObject({ kind: "Withdraw", member: "val-0" });
});

it("withdraws a validator of spec.votes.remove if the treasury owns it, and in turn if it signs", () => {
  const stepFor = (owner: string, isSigning: boolean, more = {}) => {
    const facts = declared([], 4, { votes: { remove: [{ nodeId: EXTERNAL }] }, ...more });
    return assessed(underVersion3(withExternal(facts, owner, isSigning))).scale?.kind;
  };
  const party = { consortium: { party: "north" } };
  expect(stepFor("a partner", false)).toBeUndefined();
  expect(stepFor(TREASURY, true)).toBe("Withdraw");
  expect(stepFor(TREASURY, false, party)).toBe("Withdraw");
  expect(stepFor(TREASURY, true, party)).toBeUndefined();
});

it("withdraws no signing validator that the reserve needs", () => {
  const facts = withMembers(
    declared([], 7, { votes: { remove: [{ nodeId: EXTERNAL }] } }),
    (each, i) => (i < 2 ? { ...each, response: undefined } : each),
  );
  expect(assessed(underVersion3(withExternal(facts, TREASURY, true))).scale).toBeUndefined();
});

it("under Manual, names the command and neither withdraws nor votes", () => {
  const validators = { replicas: 5, membership: { mode: "Manual" } } as const;
  const facts = underVersion3(declared([GONE], 5, { validators }));
  const { scale, conditions } = assessed(facts);
  expect([scale?.kind, ownRemovals({ ...facts, bondOwners: [] })]).toEqual(["Add", []]);
  expect(conditions.Progressing.message).toContain("time-cli validator withdraw");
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

it("a party keeps its last validator that can run, until another is there or all have left", () => {
  const stepOf = (changes: readonly Partial<MemberFacts>[], isLeaving: boolean) => {
    const consortium = { party: "north", leaving: isLeaving };
    const facts = withMembers(declared([GONE], 2, { consortium }), (each, i) => ({
      ...each,
      ...changes[i],
    }));
    return assessed({ ...facts, chain: facts.chain && { ...facts.chain, others: 4 } }).scale;
  };
  const left = { chainState: "Left" } as const;
  expect(stepOf([{}, left], false)).toEqual({ kind: "Add", group: "val" });
  expect(stepOf([{}, left], true)).toBeUndefined();
  expect(stepOf([left, left], true)).toEqual({ kind: "Remove", member: "val-0" });
});

it("a rollout returns its permit to a removal if the validator without a key has no pod", () => {
  const facts = withMembers(declared([GONE]), (each, i) => (i === 1 ? outdated(each) : each));
  const podUID = facts.members[1]?.pod?.uid ?? "";
  const permit = {
    id: `rollout-1-val-1-${podUID.slice(0, 8)}`,
    kind: "Rollout",
    member: "val-1",
    podUID,
    since: "2027-03-01T10:00:00Z",
    deadline: "2027-03-01T10:10:00Z",
  } as const;
  const written = withMembers(facts, ({ workload, wanted, ...each }) => ({
    ...each,
    wanted,
    workload: workload && wanted && { ...workload, intent: wanted.intent },
  }));
  const status = { ...facts.network.status, disruptions: [permit] };
  const { disruptions, conditions } = assessed({
    ...written,
    network: { ...facts.network, status },
  });
  expect([disruptions, conditions.DisruptionBlocked.reason]).toEqual([[], "QuorumReserve"]);
});

it("reports a silent former member once the first PVCs are gone, also without spec.restore", () => {
  const facts = underVersion3(withExternal(declared([]), TREASURY));
  const restored = withMembers(facts, ({ claim, ...each }) => ({
    ...each,
    claim: claim && { ...claim, uid: "new" },
  }));
  const stepOf = (each: Facts) => assessed(each).conditions.ScaleRefused.nextSteps?.[0]?.action;
  expect([facts, restored].map(stepOf)).toEqual([undefined, "RemoveValidator"]);
});
