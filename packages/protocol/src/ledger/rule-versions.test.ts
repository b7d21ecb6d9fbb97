// The vote on the rules, and what version 2 corrects. two-ledgers.test.ts covers the same rules on random chains.

import { describe, expect, it } from "vitest";
import { sampleGenesis, transfer, walletOf } from "../../test/ledger-fixtures.ts";
import { founder, keyOf, Ledger, signature } from "../../test/unsigned-ledger.ts";
import { transactionSizeBytes } from "../codec/chain.ts";
import { toHex } from "../codec/hex.ts";
import { decodeMemberRequest, encodeMemberRequest } from "../codec/member-request.ts";
import { ValidatorStateSchema } from "../codec/schemas.ts";
import { encodeValidatorState, validatorStateFromWire } from "../codec/validator-state.ts";
import { changeIdOf } from "../crypto/ids.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import { MAX_TX_OUTPUTS } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { firstRuleState, type RuleChange, rulesVersionOf } from "../types/rules.ts";
import { NEVER } from "../types/validator-state.ts";
import { readyHashOf, releaseTimeOf } from "./horizons.ts";
import { trustPeriodOf } from "./light-client.ts";
import { minimumFee, requiredFee } from "./params.ts";
import { APPROVAL_MS } from "./rule-changes.ts";
import { checkSpend, identify } from "./validate-transaction.ts";

const changeOf = (change: Partial<RuleChange> = {}): RuleChange => ({
  version: 2,
  activationHeight: 0,
  parameters: {},
  ...change,
});
const approve = (i: number, change = changeOf()): MemberRequest => ({
  kind: "approve",
  publicKey: founder(i),
  change,
  signature,
});
const register: MemberRequest = {
  kind: "register",
  tier: "Bronze",
  publicKey: keyOf("a"),
  nodeKey: keyOf("n"),
  owner: walletOf(1).address,
  signature,
  nodeSignature: signature,
  admission: signature,
};
const ready = (blockHash: Uint8Array): MemberRequest => ({
  kind: "ready",
  publicKey: keyOf("a"),
  blockHash,
  signature,
});

describe("a change of the rules", () => {
  it("needs more than two thirds, and applies exactly from its height", () => {
    const ledger = new Ledger();
    const change = changeOf({ activationHeight: 10, parameters: { minFee: 7n } });
    ledger.next([approve(0, change), approve(1, change), approve(2, changeOf())]);
    expect(ledger.state.rules?.scheduled).toBeUndefined();
    ledger.next([approve(2, change)]);
    expect(ledger.state.rules).toMatchObject({ scheduled: change, approvals: [] });
    while (ledger.head.height < 8) ledger.next();
    expect(ledger.current).toMatchObject({ rulesVersion: 1, minFee: 1_000n, feePermille: 1 });
    ledger.next();
    expect(ledger.current).toMatchObject({ rulesVersion: 2, minFee: 7n, feePermille: 0 });
  });

  it.each([0, 1, 2, 3])("leads from version %i to version 4", (rulesVersion) => {
    const ledger = new Ledger({ rulesVersion });
    ledger.vote(changeOf({ version: 4 }));
    ledger.next();
    expect(ledger.current).toMatchObject({ rulesVersion: 4, feePermille: 0 });
    const wire = ValidatorStateSchema.deserialize(encodeValidatorState(ledger.state));
    expect(validatorStateFromWire(wire, ledger.head.height)).toEqual(ledger.state);
  });

  it("keeps what earlier changes set, and the state survives its encoding", () => {
    const ledger = new Ledger({ admissionKey: keyOf("first") });
    ledger.vote(changeOf({ version: 1, parameters: { dust: 1n }, admissionKey: founder(0) }));
    ledger.vote(changeOf({ parameters: { minValidators: 2n } }));
    expect(ledger.current).toMatchObject({ dust: 1n, minValidators: 2, admissionKey: founder(0) });
    ledger.vote(changeOf({ admissionKey: new Uint8Array(32) }));
    expect(ledger.current.admissionKey).toBeUndefined();
    ledger.silent = founder(3);
    ledger.next([approve(0, changeOf({ version: 9 }))]);
    const wire = ValidatorStateSchema.deserialize(encodeValidatorState(ledger.state));
    expect(validatorStateFromWire(wire, ledger.head.height)).toEqual(ledger.state);
  });

  it("has one approval for each validator, which ends after a week or at its height", () => {
    const ledger = new Ledger();
    for (let fee = 1n; fee < 9n; fee++)
      ledger.next([approve(0, changeOf({ parameters: { minFee: fee } }))]);
    ledger.next([approve(1, changeOf({ activationHeight: ledger.head.height + 3 }))]);
    expect(ledger.state.rules?.approvals).toHaveLength(2);
    ledger.next();
    expect(ledger.state.rules?.approvals).toHaveLength(1);
    ledger.next([], APPROVAL_MS);
    expect(ledger.state.rules?.approvals).toEqual([]);
  });

  it("is cancelled by a vote for the active rules", () => {
    const ledger = new Ledger();
    ledger.vote(changeOf({ activationHeight: 8 }));
    ledger.vote(changeOf({ version: 1 }));
    while (ledger.head.height < 10) ledger.next();
    expect(ledger.state.rules).toMatchObject({ active: { version: 1 }, scheduled: undefined });
  });

  it("is refused if it cannot or need not happen", () => {
    const ledger = new Ledger({ rulesVersion: 2 });
    const change = changeOf({ parameters: { dust: 5n } });
    ledger.next([approve(0, change)]);
    const refusals = [
      { ...approve(0, change), publicKey: keyOf("nobody") },
      approve(1, changeOf({ version: 1 })),
      approve(1, { ...change, activationHeight: 3 }),
      approve(1, changeOf({ parameters: { dust: 546n } })),
      approve(0, change),
    ].map((request) => ledger.refusal(request));
    expect(refusals).toEqual([
      "its key is not that of a current validator",
      expect.stringContaining("must name 2 or more"),
      expect.stringContaining("too soon"),
      "these rules are active already",
      "its key has approved this change already",
    ]);
  });

  it("leads from version 0 to version 2 or later, never to version 1", () => {
    const ledger = new Ledger();
    ledger.head = { ...ledger.head, validatorState: { ...ledger.state, rules: firstRuleState(0) } };
    expect(ledger.refusal(approve(0, changeOf({ version: 1 })))).toContain("must name 2 or more");
    expect(ledger.refusal(approve(0))).toBeUndefined();
  });

  it("has one encoding, within the bounds of its parameters", () => {
    const change = changeOf({ parameters: { minFee: 5n, dust: 6n }, admissionKey: founder(0) });
    const payload = encodeMemberRequest(approve(0, change));
    expect(decodeMemberRequest(payload)).toEqual(approve(0, change));
    expect(toHex(changeIdOf(changeOf({ parameters: { minFee: 20_000n } })))).toBe(
      "5c6700f684664dcd4edb0fb65b30697112945fc7c524192c3d4ceab0150773e9",
    );
    const second = payload.length - 33 - 9;
    expect(() => decodeMemberRequest(payload.with(second, 0))).toThrow("not in order");
    expect(() => decodeMemberRequest(payload.with(second, 99))).toThrow("does not exist");
    expect(() => decodeMemberRequest(payload.with(second + 8, 1))).toThrow("dust must be");
  });
});

describe("fees of version 2", () => {
  const { current: params } = new Ledger({ rulesVersion: 2 });
  const { address } = walletOf(0);

  function spend(inputs: number, values: readonly bigint[], fee: bigint) {
    const total = values.reduce((sum, value) => sum + value, fee);
    const coins = Array.from({ length: inputs }, (_, index) => ({
      outPoint: { txid: keyOf("coin"), index },
      value: index === 0 ? total - BigInt(inputs - 1) : 1n,
      address,
      height: 0,
    }));
    const tx = transfer(
      coins,
      values.map((value) => ({ value, address })),
    );
    return { tx, ...checkSpend(identify(tx), { utxo: ({ index }) => coins[index] }, params) };
  }

  it.each([1, 7, 490])(
    "are what an older wallet pays for %i inputs, whatever the change",
    (inputs) => {
      const values = [100_000_000n, 99_900_000_000n];
      expect(minimumFee(100_000_000_000n, params)).toBe(params.minFee);
      expect(spend(inputs, values, params.minFee).ok).toBe(true);
    },
  );

  it.each([
    [1, MAX_TX_OUTPUTS],
    [300, 301],
  ])("grow with the bytes and new outputs of %i inputs and %i outputs", (inputs, outputs) => {
    const values = Array.from({ length: outputs }, () => params.dust);
    const { tx, ...cheap } = spend(inputs, values, params.minFee);
    expect(cheap).toMatchObject({ code: "TX_FEE_TOO_LOW" });
    const due = BigInt(transactionSizeBytes(tx) + 1_000 * (outputs - inputs - 1));
    expect(requiredFee({ inputs, outputs, outputsSum: 0n }, params)).toBe(due);
    expect([due - 1n, due].map((fee) => spend(inputs, values, fee).ok)).toEqual([false, true]);
  });
});

describe("time limits of version 2", () => {
  /** Block time from the end of a validator's vote until its bond is paid back. */
  function heldMs(blockMs: number, rulesVersion: number): number {
    const limits = { maxEvidenceAgeBlocks: 100, maxEvidenceAgeMs: 80_000 };
    const ledger = new Ledger({ rulesVersion, ...limits, setChangesPerEpoch: 2 });
    ledger.next([register]);
    ledger.next([ready(ledger.head.blockHash)]);
    ledger.next([{ kind: "exit", publicKey: keyOf("a"), signature }]);
    const until = ledger.head.height + 2;
    const leftAtMs = ledger.head.timestampMs;
    const statedMs = releaseTimeOf(ledger.head, until, ledger.params) ?? 0;
    while (ledger.coinsOf(walletOf(1).address).length === 0) ledger.next([], blockMs);
    expect(ledger.head.timestampMs).toBeGreaterThanOrEqual(statedMs);
    return ledger.head.timestampMs - leftAtMs;
  }

  it("hold a bond for its blocks and for its time", () => {
    expect(heldMs(50, 1)).toBe(102 * 50);
    expect(heldMs(1_000, 2)).toBe(102 * 1_000);
    expect(heldMs(50, 2)).toBeGreaterThan(80_000);
    expect(heldMs(50, 2)).toBeLessThan(91_000);
  });

  it("state when a bond's time ends: the evidence age after the checkpoint that follows its last vote", () => {
    const { head } = new Ledger();
    const checkpoints = [20, 30].map((height) => ({
      ...head,
      height,
      timestampMs: height * 1_000,
    }));
    const statedMs = (until: number, version = 2) => {
      const rules = { ...firstRuleState(version), evidenceHorizon: { height: 10, checkpoints } };
      const validatorState = { ...head.validatorState, rules };
      return releaseTimeOf({ ...head, validatorState }, until, { maxEvidenceAgeMs: 80_000 });
    };
    expect([11, 20, 21].map((until) => statedMs(until))).toEqual([100_000, 100_000, 110_000]);
    // The next checkpoint is due an eighth of the age after the last one.
    expect(statedMs(31)).toBe(120_000);
    for (const none of [statedMs(10), statedMs(NEVER), statedMs(20, 1)])
      expect(none).toBeUndefined();
    expect(releaseTimeOf(head, 20, {})).toBeUndefined();
  });

  it.each([
    [1, 0, 10_000],
    [2, 100_000, 120_000],
  ])(
    "under version %i remove a silent validator of a busy chain after %i to %i ms",
    (rulesVersion, least, most) => {
      const ledger = new Ledger({ rulesVersion, maxSilentBlocks: 100, minValidators: 3 });
      for (let i = 0; i < 10; i++) ledger.next();
      ledger.silent = ledger.state.validators[3]?.publicKey;
      const downAtMs = ledger.head.timestampMs;
      while (ledger.state.members[3]?.until === NEVER) ledger.next();
      expect(ledger.head.timestampMs - downAtMs).toBeGreaterThan(least);
      expect(ledger.head.timestampMs - downAtMs).toBeLessThan(most);
    },
  );

  it("keep a ready request valid for more than 25 s of a busy chain, but not for 31", () => {
    const ledger = new Ledger({ rulesVersion: 2 });
    ledger.next([register]);
    for (let i = 0; i < 100; i++) ledger.next();
    const request = ready(readyHashOf(ledger.head));
    for (let i = 0; i < 500; i++) ledger.next();
    expect(ledger.refusal(request)).toBeUndefined();
    for (let i = 0; i < 120; i++) ledger.next();
    expect(ledger.refusal(request)).toContain("no recent checkpoint");
  });

  it("give the trust period a floor of days, by the rules of the trusted block", () => {
    const { parameters } = sampleGenesis();
    const hours = (ms: number) => Math.round(ms / 3_600_000);
    expect(hours(trustPeriodOf(parameters, { version: 2 }).ms)).toBe(1);
    expect(hours(trustPeriodOf(parameters, { version: 3 }).ms)).toBe(112);
    expect(hours(trustPeriodOf({ ...parameters, rulesVersion: 2 }).ms)).toBe(112);
  });
});

describe("rewards of version 2", () => {
  const REWARDS = { slotReward: 100_000_000n, rewardSlotMs: 1_000, maxEvidenceAgeBlocks: 100 };
  const rotate: MemberRequest = {
    kind: "rotate",
    publicKey: founder(1),
    newKey: keyOf("new"),
    signature,
    newSignature: signature,
  };
  const balanceOf = (ledger: Ledger, key: Uint8Array) =>
    ledger.coinsOf(keyHashOf(key)).reduce((sum, { value }) => sum + value, 0n);

  it("are one output for each owner, with the sum that version 1 pays in many", () => {
    const [before, after] = [1, 2].map((rulesVersion) => {
      const ledger = new Ledger({ ...REWARDS, rulesVersion });
      for (let i = 0; i < 200; i++) ledger.next();
      return ledger;
    }) as [Ledger, Ledger];
    expect([before.outputs.size, after.outputs.size]).toEqual([40, 4]);
    expect(balanceOf(after, founder(2))).toBe(balanceOf(before, founder(2)));
    expect(after.head.supply).toBe(before.head.supply);
  });

  it.each([
    ["under version 2", 2, 0],
    ["just before the activation", 1, 0],
    ["so long before the activation that the state has forgotten it", 1, 150],
  ])("never go to a key that was replaced %s", (_when, rulesVersion, blocks) => {
    const ledger = new Ledger({ ...REWARDS, rulesVersion });
    ledger.next([rotate]);
    for (let i = 0; i < blocks; i++) ledger.next();
    if (rulesVersion === 1) ledger.vote(changeOf());
    expect(rulesVersionOf(ledger.state)).toBe(2);
    const earned = balanceOf(ledger, founder(1));
    for (let i = 0; i < 450; i++) ledger.next();
    expect(balanceOf(ledger, founder(1))).toBe(earned);
    expect(balanceOf(ledger, keyOf("new"))).toBeGreaterThan(5n * REWARDS.slotReward);
  });
});
