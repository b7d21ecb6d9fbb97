// Who decides on the validators: one key up to rules version 2, and a quorum under version 3.

import { describe, expect, it } from "vitest";
import { GENESIS_HASH, VALIDATOR_KEYS, VALIDATORS, walletOf } from "../../test/ledger-fixtures.ts";
import { founder, keyOf, Ledger, signature } from "../../test/unsigned-ledger.ts";
import { fromHex, toHex } from "../codec/hex.ts";
import { decodeMemberRequest, encodeMemberRequest } from "../codec/member-request.ts";
import { ValidatorStateSchema } from "../codec/schemas.ts";
import {
  encodeValidatorState,
  validatorStateFromWire,
  validatorStateToWire,
} from "../codec/validator-state.ts";
import {
  admissionOf,
  memberVotePayload,
  registerPayload,
  withdrawPayload,
} from "../crypto/member-request.ts";
import { isTorsionFree } from "../crypto/pure-keys.ts";
import { verifySignature } from "../crypto/verify/verify.ts";
import type { Genesis } from "../genesis.ts";
import { MAX_MEMBER_APPROVALS } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { ADMISSION_BY_VOTE, type MemberChange } from "../types/member-votes.ts";
import type { RuleChange } from "../types/rules.ts";
import { NEVER } from "../types/validator-state.ts";
import { EPOCH_BLOCKS } from "./epochs.ts";
import { isProved } from "./member-proofs.ts";
import { memberProposalsOf } from "./member-votes.ts";
import { APPROVAL_MS } from "./rule-changes.ts";

const BY_VOTE = fromHex(ADMISSION_BY_VOTE, 32);
const HOLDER = walletOf(100).key;
const firstInput = { txid: keyOf("coin"), index: 0 };
const context = { genesisHash: GENESIS_HASH, firstInput };
const ADOPTION: RuleChange = {
  version: 3,
  activationHeight: 0,
  parameters: {},
  admissionKey: BY_VOTE,
};

const byVote = (parameters: Partial<Genesis["parameters"]> = {}) =>
  new Ledger({ rulesVersion: 3, admissionKey: BY_VOTE, minValidators: 3, ...parameters });
const byKey = () =>
  new Ledger({ rulesVersion: 2, admissionKey: HOLDER.publicKey, setChangesPerEpoch: 10 });

/** Candidate i has the vote key of wallet i, the node key of wallet 50 + i, and wallet 150 as its owner. */
const keysOf = (i: number) => ({
  publicKey: walletOf(i).key.publicKey,
  nodeKey: walletOf(50 + i).key.publicKey,
});
const OWNER = walletOf(150);
const admit = (i: number): MemberChange => ({ kind: "admit", ...keysOf(i) });
const nodeOf = (i: number) => VALIDATORS[i]?.nodeKey ?? new Uint8Array();
const remove = (nodeKey: Uint8Array): MemberChange => ({ kind: "remove", nodeKey });

const vote = (publicKey: Uint8Array, change: MemberChange, approves = true): MemberRequest => ({
  kind: "memberVote",
  publicKey,
  change,
  approves,
  signature,
});
const votes = (voters: number[], change: MemberChange) =>
  voters.map((i) => vote(founder(i), change));
const approveRules = (voters: number[], change: RuleChange) =>
  voters.map((i): MemberRequest => ({ kind: "approve", publicKey: founder(i), change, signature }));
const register = (i: number) =>
  decodeMemberRequest(
    registerPayload(walletOf(i).key, walletOf(50 + i).key, {
      ...context,
      owner: OWNER.address,
      admission: admissionOf(HOLDER, GENESIS_HASH, keysOf(i)),
    }),
  );
const ready = (ledger: Ledger, i: number): MemberRequest => ({
  kind: "ready",
  publicKey: keysOf(i).publicKey,
  blockHash: ledger.head.blockHash,
  signature,
});
const rotate = (publicKey: Uint8Array, newKey = keyOf("the thief's key")): MemberRequest => ({
  kind: "rotate",
  publicKey,
  newKey,
  signature,
  newSignature: signature,
});
const withdraw = (nodeKey: Uint8Array, owner = OWNER.key) =>
  decodeMemberRequest(withdrawPayload(owner, nodeKey, context));

const isSigned = (ledger: Ledger, request: MemberRequest, input = firstInput) =>
  isProved(request, input, { ...ledger.current, verify: verifySignature });
const memberWith = (ledger: Ledger, nodeKey: Uint8Array) =>
  ledger.state.members.find(({ validator }) => toHex(validator.nodeKey) === toHex(nodeKey));
const powers = (ledger: Ledger) => memberProposalsOf(ledger.state).map(({ power }) => power);

function join(ledger: Ledger, i: number): void {
  expect(isSigned(ledger, register(i))).toBe(true);
  ledger.next([register(i)]);
  ledger.next([ready(ledger, i)]);
}

function joined(parameters: Partial<Genesis["parameters"]> = {}): Ledger {
  const ledger = byVote({ setChangesPerEpoch: 5, ...parameters });
  ledger.next(votes([0, 1, 2], admit(0)));
  join(ledger, 0);
  ledger.next();
  return ledger;
}

describe("the holder of an admission key, as one of four parties", () => {
  it("gets a veto on the key's replacement with one more validator", () => {
    const ledger = byKey();
    join(ledger, 0);
    ledger.next(approveRules([1, 2, 3], ADOPTION));
    expect(ledger.state.rules?.scheduled).toBeUndefined();
  });

  it("changes the rules alone with six more", () => {
    const ledger = byKey();
    const own = [0, 1, 2, 3, 4, 5];
    for (const i of own) join(ledger, i);
    const change = { version: 2, activationHeight: 0, parameters: { slotReward: 1n } };
    const voters = [founder(0), ...own.map((i) => keysOf(i).publicKey)];
    ledger.next(voters.map((publicKey) => ({ kind: "approve", publicKey, change, signature })));
    expect(ledger.state.rules?.scheduled).toMatchObject({ parameters: change.parameters });
  });

  it("adds no validator once the others have adopted admission by vote, not even one that it has registered", () => {
    const ledger = byKey();
    ledger.next([register(0), ...approveRules([1, 2, 3], ADOPTION)]);
    expect(ledger.refusal(vote(founder(0), admit(0)))).toMatch(/needs rules version 3/);
    ledger.next();
    ledger.next([vote(founder(0), admit(0))]);
    expect(ledger.refusal(ready(ledger, 0))).toMatch(/have 1 of the 3 approvals/);
    expect(ledger.refusal(register(1))).toMatch(/have 0 of the 3 approvals/);
  });
});

describe("the key that selects admission by vote", () => {
  it("is the first hash of its text that is a valid key, so nobody has its secret", () => {
    const hashes = [0, 1, 2].map((i) => keyOf(`TIME/admission-by-vote/${i}`));
    expect(hashes.filter(isTorsionFree).map(toHex)).toEqual([ADMISSION_BY_VOTE]);
  });

  it("admits nobody under rules version 2", () => {
    expect(isSigned(new Ledger({ rulesVersion: 2, admissionKey: BY_VOTE }), register(0))).toBe(
      false,
    );
  });
});

describe("an admission", () => {
  it("needs a quorum for exactly these keys, and its approvals end with the join", () => {
    const ledger = byVote();
    const otherKey: MemberChange = { kind: "admit", ...keysOf(0), publicKey: keysOf(1).publicKey };
    ledger.next([...votes([0, 1], admit(0)), ...votes([2, 3], otherKey)]);
    expect(ledger.refusal(register(0))).toMatch(/have 2 of the 3 approvals/);
    ledger.next(votes([2], admit(0)));
    join(ledger, 0);
    expect(ledger.state.nextValidators).toHaveLength(5);
    expect(ledger.state.rules).not.toHaveProperty("memberApprovals");
    expect(ledger.refusal(vote(founder(3), admit(0)))).toMatch(/is or was a validator's/);
  });

  it.each<[string, (ledger: Ledger) => void]>([
    ["is revoked", (ledger) => ledger.next([vote(founder(0), admit(0), false)])],
    ["belongs to a replaced key", (ledger) => ledger.next([rotate(founder(0))])],
    ["has expired", (ledger) => ledger.next([], APPROVAL_MS)],
  ])("of a registered candidate stops if an approval %s", (_, end) => {
    const ledger = byVote();
    ledger.next(votes([0, 1, 2], admit(0)));
    ledger.next([register(0)]);
    expect(ledger.refusal(ready(ledger, 0))).toBeUndefined();
    end(ledger);
    expect(ledger.refusal(ready(ledger, 0))).toMatch(/of the 3 approvals/);
  });

  it("needs the quorum of the set that it joins", () => {
    const ledger = byVote({ setChangesPerEpoch: 2 });
    for (const i of [0, 1]) ledger.next(votes([0, 1, 2], admit(i)));
    join(ledger, 0);
    expect(ledger.refusal(register(1))).toMatch(/have 3 of the 4 approvals/);
    ledger.next([vote(keysOf(0).publicKey, admit(1))]);
    join(ledger, 1);
    expect(ledger.state.nextValidators).toHaveLength(6);
  });

  it("cannot be approved on a chain with an admission key", () => {
    const ledger = byVote({ admissionKey: HOLDER.publicKey });
    expect(ledger.refusal(vote(founder(0), admit(0)))).toMatch(/does not admit by vote/);
    expect(ledger.refusal(vote(founder(0), remove(nodeOf(3))))).toBeUndefined();
  });
});

describe("a removal", () => {
  it("happens in the block after its quorum, although the validator rotates its key", () => {
    const ledger = byVote();
    ledger.next(votes([0, 1], remove(nodeOf(3))));
    ledger.next([rotate(founder(3))]);
    expect(memberWith(ledger, nodeOf(3))?.until).toBe(NEVER);
    ledger.next(votes([2], remove(nodeOf(3))));
    ledger.next();
    expect(memberWith(ledger, nodeOf(3))?.until).toBe(ledger.head.height + 2);
    expect(ledger.state.nextValidators.map(({ publicKey }) => publicKey)).toEqual(
      [0, 1, 2].map(founder),
    );
    expect(powers(ledger)).toEqual([]);
  });

  it("waits for minValidators, and happens once a vote has lowered it", () => {
    const ledger = byVote({ minValidators: 4 });
    ledger.next(votes([0, 1, 2], remove(nodeOf(3))));
    ledger.next();
    const { delayedRemovals } = ledger.block();
    expect([...delayedRemovals.values()]).toEqual(["3 validators would be left, fewer than 4"]);
    ledger.vote({ version: 3, activationHeight: 0, parameters: { minValidators: 3n } });
    ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(3);
  });

  it.each([
    [3, 21, 3],
    [4, 19, 3],
    [4, 20, 4],
  ])("under rules %i, with another validator silent for %i blocks, leaves %i", (...row) => {
    const [version, silentBlocks, left] = row;
    const ledger = byVote({ rulesVersion: version, minValidators: 4 });
    ledger.next(votes([0, 1, 2], remove(nodeOf(3))));
    const activationHeight = 40;
    ledger.vote({ version, activationHeight, parameters: { minValidators: 3n } });
    while (ledger.head.height < activationHeight - 1 - silentBlocks) ledger.next();
    ledger.silent = founder(2);
    while (ledger.head.height < activationHeight) ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(left);
  });

  it("waits under rules 4 until the remaining validators sign", () => {
    const ledger = byVote({ rulesVersion: 4 });
    ledger.silent = founder(2);
    ledger.next(votes([0, 1, 2], remove(nodeOf(3))));
    ledger.next();
    expect([...ledger.block().delayedRemovals.values()]).toEqual([
      "the 3 validators that would stay need 3 for a block, and 2 have signed recently",
    ]);
    ledger.silent = founder(3);
    ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(4);
    ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(3);
  });

  it("counts an earlier removal of its block among those who leave", () => {
    const ledger = joined({ rulesVersion: 4, setChangesPerEpoch: 9 });
    ledger.silent = founder(0);
    for (let i = 0; i < 21; i++) ledger.next();
    for (const i of [1, 2]) ledger.next(votes([0, 1, 2], remove(nodeOf(i))));
    ledger.next([
      vote(founder(3), remove(nodeOf(1))),
      vote(keysOf(0).publicKey, remove(nodeOf(2))),
    ]);
    ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(4);
  });

  it("waits for the next epoch, and then comes before any request", () => {
    const ledger = joined({ setChangesPerEpoch: 1 });
    ledger.next(votes([0, 1, 2, 3], remove(keysOf(0).nodeKey)));
    while (ledger.head.height < EPOCH_BLOCKS) ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(5);
    expect(ledger.refusal({ kind: "exit", publicKey: founder(0), signature })).toMatch(
      /changed 1 times/,
    );
    ledger.next();
    expect(ledger.state.nextValidators).toHaveLength(4);
  });

  it("leaves the bond open to evidence, and then returns it", () => {
    const ledger = joined({ maxEvidenceAgeBlocks: 100, maxEvidenceAgeMs: 1_000 });
    ledger.next(votes([0, 1, 2, 3], remove(keysOf(0).nodeKey)));
    for (let i = 0; i < 102; i++) ledger.next();
    const culprits = [{ ...keysOf(0), power: 1 }];
    expect(ledger.block(culprits).after().burned).toBe(ledger.params.validatorBond / 20n);
    expect(ledger.coinsOf(OWNER.address)).toEqual([]);
    ledger.next();
    expect(ledger.coinsOf(OWNER.address)).toMatchObject([{ value: ledger.params.validatorBond }]);
  });
});

describe("the approvals", () => {
  it("of members and of rules do not end each other", () => {
    const ledger = byVote();
    const change = { version: 3, activationHeight: 9, parameters: { dust: 1n } };
    ledger.next([...votes([0, 1], admit(0)), ...approveRules([2], change)]);
    ledger.next(votes([0, 1, 2], remove(nodeOf(3))));
    ledger.next(approveRules([0, 1], change));
    expect(ledger.state.rules?.scheduled).toEqual(change);
    ledger.next(votes([2], admit(0)));
    while (ledger.head.height < 9) ledger.next();
    expect(ledger.current.dust).toBe(1n);
    expect(powers(ledger)).toEqual([3]);
  });

  it("of one validator are bounded, and take no room from others", () => {
    const ledger = byVote();
    for (let i = 0; i < MAX_MEMBER_APPROVALS; i++) ledger.next(votes([3], admit(i)));
    expect(ledger.refusal(vote(founder(3), admit(20)))).toMatch(/revoke one first/);
    expect(ledger.refusal(vote(founder(3), admit(0)))).toMatch(/approved this change already/);
    expect(ledger.refusal(vote(founder(0), admit(0), false))).toMatch(/does not approve/);
    expect(ledger.refusal(vote(keyOf("outsider"), admit(0)))).toMatch(
      /not that of a current validator/,
    );
    ledger.next([...votes([0], admit(20)), vote(founder(3), admit(0), false)]);
    expect(ledger.refusal(vote(founder(3), admit(20)))).toBeUndefined();
  });

  it("are stored with one encoding", () => {
    const ledger = byVote();
    ledger.next([...votes([0], admit(0)), ...votes([1], remove(nodeOf(3)))]);
    const wire = ValidatorStateSchema.deserialize(encodeValidatorState(ledger.state));
    expect(validatorStateFromWire(wire, 1)).toEqual(ledger.state);
    const { rules, ...rest } = validatorStateToWire(ledger.state);
    const empty = { ...rest, rules: rules && { ...rules, memberApprovals: [] } };
    expect(() => validatorStateFromWire(empty, 1)).toThrow(/is empty/);
  });

  it("are signed for one transaction, one change and one direction", () => {
    const ledger = byVote();
    const [voter = HOLDER] = VALIDATOR_KEYS;
    const request = decodeMemberRequest(
      memberVotePayload(voter, { change: admit(0), approves: true }, context),
    );
    if (request.kind !== "memberVote") throw new Error(request.kind);
    expect(isSigned(ledger, request)).toBe(true);
    expect(isSigned(ledger, request, { ...firstInput, index: 1 })).toBe(false);
    expect(isSigned(ledger, { ...request, approves: false })).toBe(false);
    expect(isSigned(ledger, { ...request, change: remove(keysOf(0).nodeKey) })).toBe(false);
  });

  it("of a candidate whose key is zeros do not read as the removal of its node", () => {
    const request = vote(founder(0), {
      kind: "admit",
      publicKey: new Uint8Array(32),
      nodeKey: nodeOf(1),
    });
    expect(decodeMemberRequest(encodeMemberRequest(request))).toEqual(request);
  });
});

describe("a withdrawal", () => {
  const { publicKey, nodeKey } = keysOf(0);

  it("needs the owner's signature for this validator and transaction", () => {
    const ledger = joined();
    expect(ledger.refusal(withdraw(nodeKey, HOLDER))).toMatch(/not that of the validator's owner/);
    expect(ledger.refusal(withdraw(nodeOf(0)))).toMatch(/not that of the validator's owner/);
    expect(ledger.refusal(withdraw(keyOf("no node")))).toMatch(/no validator has this node key/);
    expect(isSigned(ledger, withdraw(nodeKey))).toBe(true);
    expect(isSigned(ledger, withdraw(nodeKey), { ...firstInput, index: 1 })).toBe(false);
    const moved = { ...withdraw(nodeKey), nodeKey: nodeOf(0) } as MemberRequest;
    expect(isSigned(ledger, moved)).toBe(false);
  });

  it("succeeds in the block in which a thief rotates the key", () => {
    const ledger = joined();
    ledger.next([rotate(publicKey), withdraw(nodeKey)]);
    expect(memberWith(ledger, nodeKey)).toMatchObject({
      until: ledger.head.height + 2,
      owner: OWNER.address,
    });
  });

  it("has the limits of an exit, and needs rules version 3", () => {
    expect(joined({ minValidators: 5 }).refusal(withdraw(nodeKey))).toMatch(/fewer than 5/);
    expect(joined({ setChangesPerEpoch: 1 }).refusal(withdraw(nodeKey))).toMatch(/changed 1 times/);
    const older = byKey();
    join(older, 0);
    expect(older.refusal(withdraw(nodeKey))).toMatch(/needs rules version 3/);
  });
});
