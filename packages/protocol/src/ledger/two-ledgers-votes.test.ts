// Votes on members and withdrawals, through applyBlock and through the naive ledger (test/two-ledgers.ts).

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type BlockPlan, EMPTY_BLOCK } from "../../test/block-plans.ts";
import { ADOPTION, backing, memberVotePlans, together } from "../../test/member-vote-plans.ts";
import { ADMISSION_KEY, emptyBlocks, requesting, SETTINGS, voting } from "../../test/rule-plans.ts";
import { playAll, TwoLedgers } from "../../test/two-ledgers.ts";

const BY_VOTE = { rulesVersion: 3, admissionKey: SETTINGS.byVote.admissionKey };
const ADMIT = { kind: "admit", whom: 4 } as const;
const REGISTER = requesting({ kind: "register", who: 4 });
const READY = requesting({ kind: "ready", who: 4 });
const removing = (whom: number, positions?: readonly number[]) =>
  backing({ kind: "remove", whom }, positions);
const withdrawing = (who: number) => requesting({ kind: "withdraw", who });

/** The cases that the chains of a fixed seed must reach: why blocks were invalid, and what valid ones did. */
const VOTE_CASES = [
  ["member before version 3", "withdraw before version 3", "admission where a key admits"],
  ["vote of no validator", "vote again", "nothing to revoke", "two wishes of a key", "tx payload"],
  ["removal of no member", "admission of used keys", "withdraw of no owner", "withdraw"],
  ["register without votes", "ready without votes", "too few", "too many changes"],
  ["version 3 is activated", "admission by vote is adopted", "a member joins by vote"],
  ["a member is voted out", "a removal waits", "a member is withdrawn", "a vote is revoked"],
  ["a vote ends with its key", "a vote outlasts an activation", "a vote meets a scheduled change"],
  ["a bond is released under version 3"],
].flat();

describe("two ledgers that vote on members", () => {
  /** The chains begin with each version, and half of them may change twice in an epoch. */
  function casesIn(plans: readonly BlockPlan[], kind: number): string[] {
    const ledgers = new TwoLedgers({
      rulesVersion: 1 + (kind % 3),
      minValidators: 3,
      setChangesPerEpoch: kind % 2 === 0 ? 6 : 2,
    });
    for (const plan of plans) {
      if (kind % 4 === 0) ledgers.build(plan);
      ledgers.play(plan);
    }
    return [...ledgers.cases];
  }

  it("agree on random chains", async () => {
    const reached = (await fc.sample(memberVotePlans, { numRuns: 12, seed: 1 })).flatMap(casesIn);
    expect(VOTE_CASES.filter((name) => !reached.includes(name))).toEqual([]);
    const agree = fc.property(memberVotePlans, fc.nat(11), (all, kind) => void casesIn(all, kind));
    await fc.assert(agree, { numRuns: 3 });
  });

  it("agree that a member of the old admission key needs votes from the activation height on", () => {
    const readyAfter = (blocks: number): string | undefined => {
      const ledgers = new TwoLedgers({ rulesVersion: 2, admissionKey: ADMISSION_KEY.publicKey });
      const adoption = voting({ version: 3, settings: "byVote", ahead: 4 });
      playAll(ledgers, REGISTER, adoption, emptyBlocks(blocks));
      return ledgers.play(READY);
    };
    expect([2, 3].map(readyAfter)).toEqual([undefined, "ready without votes"]);
    const ledgers = new TwoLedgers({ rulesVersion: 2 });
    playAll(ledgers, REGISTER, ADOPTION, EMPTY_BLOCK, backing(ADMIT), READY);
  });

  it("agree that the key of admission by vote admits nobody under version 2", () => {
    expect(new TwoLedgers({ ...BY_VOTE, rulesVersion: 2 }).play(REGISTER)).toBe("tx payload");
  });

  it("agree that a vote ends with the first block that is 7 days later", () => {
    const registerAfter = (stepMs: number): string | undefined => {
      const ledgers = new TwoLedgers(BY_VOTE);
      playAll(ledgers, backing(ADMIT), { ...EMPTY_BLOCK, stepMs });
      return ledgers.play({ ...REGISTER, stepMs: 2 });
    };
    expect(registerAfter(604_799_999)).toBeUndefined();
    expect(registerAfter(604_800_000)).toBe("register without votes");
  });

  it("agree that each validator has 16 votes", () => {
    const ledgers = new TwoLedgers(BY_VOTE);
    const admitting = (whom: number, who = 0) => backing({ kind: "admit", whom }, [who]);
    const sixteen = Array.from({ length: 16 }, (_, i) => admitting(5 + i));
    playAll(ledgers, sixteen);
    expect([admitting(4), removing(1, [0])].map((plan) => ledgers.play(plan))).toEqual([
      "too many votes",
      "too many votes",
    ]);
    playAll(ledgers, admitting(4, 1), backing({ ...ADMIT, whom: 5, revokes: true }, [0]));
    playAll(ledgers, admitting(4));
  });

  it("agree that a replaced key stops counting in the next block", () => {
    const ledgers = new TwoLedgers(BY_VOTE);
    const rotation = requesting({ kind: "rotate", who: 3 });
    playAll(ledgers, backing({ ...ADMIT, whom: 5 }, [1, 2, 3]), rotation);
    expect(ledgers.play(requesting({ kind: "register", who: 5 }))).toBe("register without votes");
  });

  it("agree that a waiting removal takes the first change of the next epoch", () => {
    const ledgers = new TwoLedgers({ rulesVersion: 3, minValidators: 2 });
    playAll(ledgers, REGISTER, READY, EMPTY_BLOCK, removing(0, [0, 1, 2, 3]), emptyBlocks(56));
    expect([ledgers.validators, ledgers.cases.has("a removal waits")]).toEqual([5, true]);
    expect(ledgers.play(requesting({ kind: "exit", who: 1 }))).toBe("too many changes");
    playAll(ledgers, EMPTY_BLOCK);
    expect(ledgers.validators).toBe(4);
  });

  it("agree on two removals of which minValidators allows one", () => {
    const ledgers = new TwoLedgers({ rulesVersion: 3, setChangesPerEpoch: 6 });
    const lower = voting({ version: 3, settings: "three", ahead: 0 });
    playAll(ledgers, removing(3), removing(2), lower, emptyBlocks(3));
    expect(ledgers.validators).toBe(3);
  });

  it.each([
    [19, 3],
    [20, 4],
  ])("agree on a removal under version 4 after %i blocks without a signer", (silent, left) => {
    const ledgers = new TwoLedgers({ rulesVersion: 4, minValidators: 3 });
    // The first validator is absent from block 2, and the fourth from all later ones.
    playAll(
      ledgers,
      emptyBlocks(2).map((plan) => ({ ...plan, absent: 0 })),
    );
    playAll(ledgers, emptyBlocks(silent - 1), removing(0, [1, 2, 3]), EMPTY_BLOCK);
    expect(ledgers.validators).toBe(left);
    playAll(ledgers, { ...EMPTY_BLOCK, absent: 0 }, EMPTY_BLOCK);
    expect(ledgers.validators).toBe(3);
  });

  it("agree under version 4 that a newcomer counts once it has signed, and a candidate never", () => {
    const ledgers = new TwoLedgers({ rulesVersion: 4, minValidators: 3, setChangesPerEpoch: 6 });
    const signed = (plan: BlockPlan) => ({ ...plan, absent: -1 });
    playAll(ledgers, requesting({ kind: "register", who: 5 }), removing(5), EMPTY_BLOCK);
    expect(ledgers.cases).toContain("a member is voted out");
    playAll(ledgers, REGISTER, READY, removing(0, [0, 1, 2, 3]), EMPTY_BLOCK);
    expect([ledgers.validators, ledgers.cases.has("a removal waits")]).toEqual([5, true]);
    playAll(ledgers, emptyBlocks(2).map(signed));
    expect(ledgers.validators).toBe(4);
  });

  it("agree on a withdrawal beside the member's own request", () => {
    const faultOf = (before: readonly BlockPlan[], ...plans: BlockPlan[]): string | undefined => {
      const ledgers = new TwoLedgers({ rulesVersion: 3, minValidators: 3, setChangesPerEpoch: 6 });
      playAll(ledgers, before);
      return ledgers.play(together(...plans));
    };
    const [register, ready, rotate] = [
      requesting({ kind: "register", who: 5 }),
      requesting({ kind: "ready", who: 5 }),
      requesting({ kind: "rotate", who: 5 }),
    ];
    expect(faultOf([register, ready], rotate, withdrawing(5))).toBeUndefined();
    expect(faultOf([register, ready], withdrawing(5), rotate)).toBe("rotate");
    expect(faultOf([], register, withdrawing(5))).toBeUndefined();
    expect(faultOf([register], ready, withdrawing(5))).toBeUndefined();
    expect(faultOf([register], ready, withdrawing(5), withdrawing(0))).toBe("too few");
  });
});
