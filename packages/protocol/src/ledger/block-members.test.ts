import { describe, expect, it } from "vitest";
import { ledgerWorld, VALIDATORS, walletOf } from "../../test/ledger-fixtures.ts";
import type { Validator } from "../types/chain.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { MAX_MEMBERS } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { membersAt, presentSetsOf } from "../types/member-sets.ts";
import { type Tier, tierOfBond } from "../types/tiers.ts";
import { type Member, NEVER, type ValidatorState } from "../types/validator-state.ts";
import { BlockMembers, bondsOf } from "./block-members.ts";
import { leadsFrom } from "./epochs.ts";
import { outPointKey } from "./utxo-view.ts";
import { leadersOf } from "./validator-state.ts";

const world = ledgerWorld();
const { params } = world;
const SIGNATURE = new Uint8Array(64);
const AGE = params.maxEvidenceAgeBlocks;
const keyOf = (i: number): Uint8Array => walletOf(i).key.publicKey;
const first = VALIDATORS[0] as Validator;

const register = (i: number, nodeKey = keyOf(i + 50), tier: Tier = "Bronze"): MemberRequest => ({
  kind: "register",
  tier,
  publicKey: keyOf(i),
  nodeKey,
  owner: walletOf(i).address,
  signature: SIGNATURE,
  nodeSignature: SIGNATURE,
  admission: SIGNATURE,
});
const ready = (publicKey: Uint8Array, blockHash = world.head.blockHash): MemberRequest => ({
  kind: "ready",
  publicKey,
  blockHash,
  signature: SIGNATURE,
});
const exit = (publicKey: Uint8Array): MemberRequest => ({
  kind: "exit",
  publicKey,
  signature: SIGNATURE,
});

/** The chain's end at `height` with these members besides the four of the genesis. */
function headAt(
  height: number,
  more: readonly Partial<Member>[] = [],
  state: Partial<ValidatorState> = {},
): ChainHead {
  const joined = more.map((member, i) => ({
    validator: { publicKey: keyOf(i), nodeKey: keyOf(i + 50), power: 1 },
    from: 0,
    until: NEVER,
    leadsFrom: 0,
    convictedAt: 0,
    bond: params.validatorBond,
    owner: walletOf(i).address,
    ...member,
  }));
  const members = [...world.head.validatorState.members, ...joined].sort((a, b) =>
    Buffer.compare(a.validator.publicKey, b.validator.publicKey),
  );
  const validatorState = {
    ...world.head.validatorState,
    members,
    ...presentSetsOf(members, height),
    ...state,
  };
  return { ...world.head, height, validatorState };
}

const blockOn = (
  head: ChainHead,
  over: { culprits?: readonly Validator[]; coins?: readonly Utxo[]; params?: typeof params } = {},
) => {
  const coins = new Map((over.coins ?? []).map((utxo) => [outPointKey(utxo.outPoint), utxo]));
  const view = { utxo: (at: Utxo["outPoint"]) => coins.get(outPointKey(at)) };
  return new BlockMembers({ head, view, params, culprits: [], ...over });
};

const reasonOf = (block: BlockMembers, request: MemberRequest): string => {
  const verdict = block.take(request);
  return verdict.ok ? "taken" : verdict.reason;
};
const memberOf = (block: BlockMembers, key: Uint8Array) =>
  block.after().members.find(({ validator }) => validator.publicKey === key);

describe("a join", () => {
  it("locks the bond, and acts two heights after the node is ready", () => {
    const block = blockOn(headAt(9));
    expect(reasonOf(block, register(0))).toBe("taken");
    expect(memberOf(block, keyOf(0))).toMatchObject({ from: NEVER, until: NEVER, leadsFrom: 121 });
    expect(bondsOf(block.after().members)).toBe(params.validatorBond);
    const next = blockOn(headAt(9, [{ from: NEVER }]));
    expect(reasonOf(next, ready(keyOf(0)))).toBe("taken");
    expect(memberOf(next, keyOf(0))).toMatchObject({ from: 12, until: NEVER });
    expect(next.after().setChanges).toBe(1);
  });

  it("takes no key that is in use, nor one key twice", () => {
    const block = blockOn(headAt(9, [{}]));
    const used = "one of its keys is or was a validator's or its node's";
    expect(reasonOf(block, register(0))).toBe(used);
    expect(reasonOf(block, register(1, keyOf(0)))).toBe(used);
    expect(reasonOf(block, register(1, keyOf(50)))).toBe(used);
    expect(reasonOf(block, register(1, keyOf(1)))).toBe("both keys are the same");
    expect(reasonOf(block, register(1))).toBe("taken");
    expect(reasonOf(block, register(2, keyOf(51)))).toBe(used);
    expect(reasonOf(block, ready(keyOf(1)))).toMatch(/another request of this key/);
  });

  it("names one of the last 20 blocks", () => {
    const recentBlocks = Array.from({ length: 19 }, (_, i) => new Uint8Array(32).fill(i + 1));
    const head = headAt(40, [{ from: NEVER }], { recentBlocks });
    expect(reasonOf(blockOn(head), ready(keyOf(0), recentBlocks[18]))).toBe("taken");
    const older = new Uint8Array(32).fill(20);
    expect(reasonOf(blockOn(head), ready(keyOf(0), older))).toMatch(/none of the last 20 blocks/);
    expect(reasonOf(blockOn(head), ready(keyOf(3)))).toBe("its key is not registered");
    expect(reasonOf(blockOn(head), ready(first.publicKey))).toMatch(/ready before/);
  });

  it("is refused if there are as many members as there may be", () => {
    const [member] = headAt(9, [{}]).validatorState.members;
    const members = Array.from({ length: MAX_MEMBERS }, () => member as Member);
    const head = headAt(9, [], { members });
    expect(reasonOf(blockOn(head), register(0))).toMatch(/1024 members/);
    const room = headAt(9, [], { members: members.slice(1) });
    expect(reasonOf(blockOn(room), register(0))).toBe("taken");
  });
});

describe("an exit", () => {
  it("acts two heights later and leaves the least number", () => {
    expect(reasonOf(blockOn(headAt(9)), exit(first.publicKey))).toMatch(/3 validators would be/);
    const block = blockOn(headAt(9, [{}]));
    expect(reasonOf(block, exit(first.publicKey))).toBe("taken");
    expect(memberOf(block, first.publicKey)).toMatchObject({ from: 0, until: 12 });
    const next = blockOn(headAt(9, [{ until: 20 }]));
    expect(reasonOf(next, exit(keyOf(0)))).toMatch(/leaves already/);
    expect(reasonOf(next, exit(keyOf(1)))).toBe("its key is no validator's");
  });

  it("gains nothing from a join of the same block, whatever their order", () => {
    const head = headAt(9, [{ from: NEVER }]);
    const rules = { params: { ...params, setChangesPerEpoch: 9 } };
    const requests = [ready(keyOf(0)), exit(first.publicKey)];
    for (const inOrder of [requests, requests.toReversed()]) {
      const block = blockOn(head, rules);
      const verdicts = inOrder.map((request) => reasonOf(block, request));
      expect(verdicts.toSorted()).toEqual(["3 validators would be left, fewer than 4", "taken"]);
    }
  });

  it("is free for a member that was never ready", () => {
    const block = blockOn(headAt(9, [{ from: NEVER }], { setChanges: 1 }));
    expect(reasonOf(block, exit(keyOf(0)))).toBe("taken");
    expect(block.after()).toMatchObject({ setChanges: 1 });
    expect(memberOf(block, keyOf(0))).toMatchObject({ from: NEVER, until: 12 });
  });
});

describe("the changes of an epoch", () => {
  it("are at most one, or a tenth of the set, and begin again with the next", () => {
    const two = [{ from: NEVER }, { from: NEVER }];
    const block = blockOn(headAt(9, two));
    expect(reasonOf(block, ready(keyOf(0)))).toBe("taken");
    expect(reasonOf(block, ready(keyOf(1)))).toMatch(/changed 1 times in this epoch/);
    for (const [height, verdict] of [
      [58, /changed 1 times/],
      [59, /changed 1 times/],
      [60, /taken/],
    ] as const)
      expect(reasonOf(blockOn(headAt(height, two, { setChanges: 1 })), ready(keyOf(0)))).toMatch(
        verdict,
      );
    const many = Array.from({ length: 16 }, () => ({}));
    const large = headAt(9, many, { setChanges: 1 });
    expect(reasonOf(blockOn(large), exit(keyOf(0)))).toBe("taken");
    const smaller = headAt(9, many.slice(1), { setChanges: 1 });
    expect(reasonOf(blockOn(smaller), exit(keyOf(0)))).toMatch(/changed 1 times/);
  });
});

describe("a conviction", () => {
  it("burns a twentieth of the bond, comes first, and counts as no change", () => {
    const head = headAt(9, [{}]);
    const culprit = { publicKey: keyOf(0), nodeKey: keyOf(50), power: 1 };
    const block = blockOn(head, { culprits: [culprit] });
    const burned = params.validatorBond / 20n;
    expect(block.after()).toMatchObject({ burned, setChanges: 0 });
    expect(block.after().members.find(({ convictedAt }) => convictedAt === 10)).toMatchObject({
      until: 12,
      bond: params.validatorBond - burned,
    });
    expect(reasonOf(block, exit(first.publicKey))).toMatch(/3 validators would be left/);
    expect(reasonOf(block, exit(keyOf(0)))).toMatch(/leaves already/);
  });

  it("reaches who has left, and gives it no more time", () => {
    const culprit = { publicKey: keyOf(0), nodeKey: keyOf(50), power: 1 };
    const block = blockOn(headAt(30, [{ until: 20 }]), { culprits: [culprit] });
    const convicted = block.after().members.find(({ convictedAt }) => convictedAt === 31);
    expect(convicted).toMatchObject({ until: 20 });
  });
});

describe("a change of key", () => {
  const rotate = (publicKey: Uint8Array, newKey: Uint8Array): MemberRequest => ({
    kind: "rotate",
    publicKey,
    newKey,
    signature: SIGNATURE,
    newSignature: SIGNATURE,
  });

  it("acts two heights later, and leaves the old key to be convicted", () => {
    const block = blockOn(headAt(9, [{}]));
    expect(reasonOf(block, rotate(keyOf(0), keyOf(5)))).toBe("taken");
    expect(reasonOf(block, exit(keyOf(5)))).toMatch(/another request of this key/);
    const { members, setChanges } = block.after();
    expect(setChanges).toBe(0);
    const keysAt = (height: number) =>
      membersAt(members, height).map(({ publicKey }) => publicKey.join());
    expect(keysAt(11)).toContain(keyOf(0).join());
    expect(keysAt(11)).not.toContain(keyOf(5).join());
    expect(keysAt(12)).toContain(keyOf(5).join());
    expect(keysAt(12)).not.toContain(keyOf(0).join());
    for (const height of [11, 12]) expect(keysAt(height)).toHaveLength(5);
  });

  it("is made once in the time for which evidence convicts, and marks the old key after that", () => {
    const changed = [{ former: { publicKey: keyOf(7), until: 20 } }];
    const last = blockOn(headAt(20 + AGE - 2, changed));
    expect(reasonOf(last, rotate(keyOf(0), keyOf(5)))).toMatch(/can still convict/);
    expect(last.after().marks).toEqual([]);
    const { marks, members } = blockOn(headAt(20 + AGE - 1, changed)).after();
    expect(marks).toHaveLength(1);
    expect(members.some(({ former }) => former !== undefined)).toBe(false);
    expect(
      reasonOf(blockOn(headAt(9, [{}]), { coins: marks }), rotate(keyOf(0), keyOf(7))),
    ).toMatch(/is or was a validator's/);
  });

  it("is for a member that votes, and for a key that nobody has", () => {
    const block = blockOn(headAt(9, [{ from: NEVER }, { until: 20 }, {}]));
    expect(reasonOf(block, rotate(keyOf(0), keyOf(5)))).toMatch(/does not vote yet, or leaves/);
    expect(reasonOf(block, rotate(keyOf(1), keyOf(5)))).toMatch(/does not vote yet, or leaves/);
    expect(reasonOf(block, rotate(keyOf(2), keyOf(51)))).toMatch(/is or was a validator's/);
    expect(reasonOf(block, rotate(keyOf(9), keyOf(5)))).toBe("its key is no validator's");
  });
});

describe("a bond", () => {
  it("is free in the block after the last that can convict, with marks for both keys", () => {
    const last = blockOn(headAt(20 + AGE - 2, [{ until: 20 }])).after();
    expect(last).toMatchObject({ marks: [], released: [], members: { length: 5 } });
    const { marks, released, members } = blockOn(headAt(20 + AGE - 1, [{ until: 20 }])).after();
    expect(members).toHaveLength(4);
    expect(marks.map(({ value, height }) => [value, height])).toEqual([
      [0n, 20 + AGE],
      [0n, 20 + AGE],
    ]);
    expect(released).toEqual([{ value: params.validatorBond, address: walletOf(0).address }]);
    const later = { coins: marks };
    const used = "one of its keys is or was a validator's or its node's";
    expect(reasonOf(blockOn(headAt(9), later), register(0, keyOf(9)))).toBe(used);
    expect(reasonOf(blockOn(headAt(9), later), register(9, keyOf(50)))).toBe(used);
    expect(reasonOf(blockOn(headAt(9), later), register(9, keyOf(10)))).toBe("taken");
  });
});

it.each([
  ["Bronze", 1_000_000n],
  ["Silver", 10_000_000n],
  ["Gold", 100_000_000n],
] as const)("%s has one vote, and loses and gets back a share of its own bond", (tier, bond) => {
  const block = blockOn(headAt(9));
  block.take(register(0, keyOf(50), tier));
  const member = memberOf(block, keyOf(0)) as Member;
  expect(member).toMatchObject({ bond, validator: { power: 1 } });
  const head = headAt(20 + AGE - 1, [{ bond: member.bond, until: 20 }]);
  const { burned, released } = blockOn(head, { culprits: [member.validator] }).after();
  expect(burned).toBe(bond / 20n);
  expect(released).toEqual([{ value: bond - burned, address: walletOf(0).address }]);
  expect(tierOfBond(bond - burned, params.validatorBond)).toBe(tier);
});

describe("a newcomer", () => {
  it("leads from the first epoch whose seed block lies above its registration", () => {
    expect([1, 59, 60, 119, 120].map(leadsFrom)).toEqual([121, 121, 181, 181, 241]);
  });

  it("is no leader before, unless the others may all be faulty", () => {
    const newcomer = { leadsFrom: 121 };
    const indexOf = ({ validatorState }: ChainHead) =>
      validatorState.validators.findIndex(({ publicKey }) => publicKey === keyOf(0));
    const head = headAt(99, [newcomer]);
    expect(leadersOf(head.validatorState, 100)).toHaveLength(4);
    expect(leadersOf(head.validatorState, 100)).not.toContain(indexOf(head));
    const later = headAt(120, [newcomer]);
    expect(leadersOf(later.validatorState, 121)).toHaveLength(5);
    // Four newcomers and one of before: it may be the one that is faulty.
    const few = headAt(99, [newcomer, newcomer, newcomer, newcomer]).validatorState;
    const members = few.members.filter(
      ({ validator, leadsFrom: leads }) => leads > 0 || validator.publicKey === first.publicKey,
    );
    const left = { ...few, members, ...presentSetsOf(members, 99) };
    expect(leadersOf(left, 100)).toHaveLength(5);
  });
});
