// Random chains of blocks, honest and not, through applyBlock and through the naive ledger (test/two-ledgers.ts).

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type BlockPlan, blockPlan, EMPTY_BLOCK, memberPlan } from "../../test/block-plans.ts";
import {
  ADMISSION_KEY,
  type ClaimPlan,
  emptyBlocks,
  requesting,
  rulePlans,
  voting,
} from "../../test/rule-plans.ts";
import { playAll, TwoLedgers } from "../../test/two-ledgers.ts";

const version = fc.constantFrom(1, 2, 3, 4);

describe("two ledgers", () => {
  it("give the same verdict and the same root on random chains", async () => {
    let accepted = 0;
    let played = 0;
    let convicted = 0;
    await fc.assert(
      fc.property(
        fc.array(blockPlan, { minLength: 1, maxLength: 6 }),
        version,
        (plans, rulesVersion) => {
          const ledgers = new TwoLedgers({ rulesVersion });
          for (const plan of plans) ledgers.play(plan);
          accepted += ledgers.accepted;
          convicted += ledgers.convicted;
          played += plans.length;
        },
      ),
      { numRuns: 120 },
    );
    // The generator is useful only if it makes plenty of both kinds.
    expect(accepted).toBeGreaterThan(played / 10);
    expect(accepted).toBeLessThan((played * 9) / 10);
    expect(convicted).toBeGreaterThan(0);
  });

  it("agree that what buildBlock makes is valid, whatever the candidates", async () => {
    let convicted = 0;
    await fc.assert(
      fc.property(
        fc.array(blockPlan, { minLength: 1, maxLength: 4 }),
        version,
        (plans, rulesVersion) => {
          const ledgers = new TwoLedgers({ rulesVersion });
          for (const plan of plans) {
            ledgers.build(plan);
            const txs = plan.txs.slice(0, 4).map((tx) => ({ ...tx, fault: "none" as const }));
            const evidence = plan.evidence
              .filter(({ age }) => ledgers.convicted === 0 && age <= ledgers.accepted)
              .slice(0, 1)
              .map((piece) => ({ ...piece, fault: "none" as const }));
            ledgers.play({ ...plan, fault: "none", txs, evidence });
          }
          expect(ledgers.accepted).toBe(plans.length);
          convicted += ledgers.convicted;
        },
      ),
      { numRuns: 40 },
    );
    expect(convicted).toBeGreaterThan(0);
  });

  it("agree over three epochs of failed slots and ejections", () => {
    const ledgers = new TwoLedgers({ rewardSlotMs: 25 });
    for (let height = 1; height <= 190; height++) {
      // A phase of round 0 alone, then one in which nearly every height fails somewhere.
      const commitRound = height % 90 < 40 ? 0 : (height * height) % 7;
      const isGuilty = height === 70 || height === 131;
      const evidence = isGuilty
        ? [{ fault: "none", culprit: height % 4, kind: "doublePrecommit", age: 2 } as const]
        : [];
      ledgers.play({ ...EMPTY_BLOCK, commitRound, evidence });
      expect(ledgers.accepted).toBe(height);
    }
    expect(ledgers.convicted).toBe(2);
    expect(ledgers.earned).toBe(7n * 1_000_003n);
  });

  it.each([
    ["takes the bond of its tier", "none", 1],
    ["is refused with one bond", "oneBond", 0],
    ["is refused where its keys have signed for another tier", "otherTier", 0],
  ] as const)("agree that a Gold validator %s", (_case, fault, accepted) => {
    const ledgers = new TwoLedgers();
    const request = { fault, kind: "register", who: 4, back: 0, tier: "Gold" } as const;
    const tx = { fault: "none", picks: [0], outputs: 1, to: 0, fee: 0, request } as const;
    ledgers.play({ fault: "none", txs: [tx], round: 0, stepMs: 1, evidence: [], commitRound: 0 });
    expect(ledgers.accepted).toBe(accepted);
  });

  it("agree on who leaves because it has signed nothing for too long", () => {
    const ledgers = new TwoLedgers({ maxSilentBlocks: 50, minValidators: 3, rewardSlotMs: 25 });
    for (let height = 1; height <= 65; height++) {
      // The fourth never signs. Its time is over with the first block of the second epoch.
      ledgers.play(EMPTY_BLOCK);
      expect(ledgers.accepted).toBe(height);
      expect(ledgers.validators).toBe(height < 61 ? 4 : 3);
    }
  });

  it.each([
    ["anybody may join under version 1", undefined, 1],
    ["only the admitted may under version 2", ADMISSION_KEY.publicKey, 2],
  ])("agree while validators come and go, where %s", async (_case, admissionKey, rulesVersion) => {
    const seen = {
      accepted: 0,
      played: 0,
      convicted: 0,
      released: 0,
      earned: 0n,
      most: 0,
      least: 4,
      tiers: new Set<number>(),
    };
    await fc.assert(
      fc.property(fc.array(memberPlan, { minLength: 30, maxLength: 50 }), (plans) => {
        const ledgers = new TwoLedgers({
          minValidators: 3,
          setChangesPerEpoch: 6,
          rewardSlotMs: 7,
          admissionKey,
          rulesVersion,
          maxEvidenceAgeMs: 4,
        });
        for (const plan of plans) {
          ledgers.play(plan);
          seen.most = Math.max(seen.most, ledgers.validators);
          seen.least = Math.min(seen.least, ledgers.validators);
        }
        seen.accepted += ledgers.accepted;
        seen.convicted += ledgers.convicted;
        seen.released += ledgers.released;
        seen.earned += ledgers.earned;
        for (const bonds of ledgers.tiers) seen.tiers.add(bonds);
        seen.played += plans.length;
      }),
      { numRuns: 10, seed: 1 },
    );
    expect(seen.accepted).toBeGreaterThan(seen.played / 10);
    expect(seen.accepted).toBeLessThan((seen.played * 9) / 10);
    expect(seen.convicted).toBeGreaterThan(0);
    expect(seen.released).toBeGreaterThan(0);
    expect(seen.earned > 0n).toBe(true);
    expect(seen.tiers).toEqual(new Set([1, 10, 100]));
    expect(seen.most).toBeGreaterThan(4);
    expect(seen.least).toBeLessThan(4);
  });
});

const TO_VERSION_2 = voting({ version: 2, settings: "nothing", ahead: 0 });

/** The cases that the chains of a fixed seed must reach: why blocks were invalid, and what valid ones did. */
const RULE_CASES = [
  ["approval again", "approval of an older version", "approval of no change"],
  ["approval of no validator", "approval of the scheduled change", "approval too late"],
  ["an approval misses its height", "a scheduled change is replaced", "version 2 is activated"],
  ["parameters change under version 1", "parameters change under version 2", "version"],
  ["a second change is activated", "dust", "fee", "fee share", "fee by weight"],
  ["a late precommit counts", "late but not uncounted", "late order", "late signature"],
  ["a reward absorbs the last", "a reward follows a spent one"],
  ["a past header is reported", "a future header is reported", "report under version 1"],
  ["report of a possible header", "report of the future", "report too old"],
  ["evidence too old", "time keeps evidence valid", "time holds a bond"],
  ["a bond is released under version 2"],
].flat();

describe("two ledgers whose rules change", () => {
  /** Every third chain begins with version 2. In every fourth, buildBlock makes each block too. */
  function casesIn(plans: readonly BlockPlan[], kind: number): string[] {
    const rulesVersion = kind % 3 === 2 ? 2 : 1;
    const ledgers = new TwoLedgers({ rulesVersion, minValidators: 3, setChangesPerEpoch: 6 });
    for (const plan of plans) {
      if (kind % 4 === 0) ledgers.build(plan);
      ledgers.play(plan);
    }
    return [...ledgers.cases];
  }

  it("agree on random chains that cross activations", async () => {
    const reached = (await fc.sample(rulePlans, { numRuns: 14, seed: 1 })).flatMap(casesIn);
    expect(RULE_CASES.filter((name) => !reached.includes(name))).toEqual([]);
    const agree = fc.property(rulePlans, fc.nat(11), (plans, kind) => void casesIn(plans, kind));
    await fc.assert(agree, { numRuns: 3 });
  });

  it("agree that an approval counts for less than 7 days", () => {
    const change = { version: 2, settings: "nothing", ahead: 0 } as const;
    const activates = (stepMs: number): boolean => {
      const ledgers = new TwoLedgers();
      playAll(ledgers, voting(change, [0, 1]), { ...voting(change, [2]), stepMs }, EMPTY_BLOCK);
      return ledgers.cases.has("version 2 is activated");
    };
    expect([604_799_999, 604_800_000].map(activates)).toEqual([true, false]);
  });

  it("agree on who may register while the admission key comes and goes", () => {
    const ledgers = new TwoLedgers();
    const stranger = (who: number) => requesting({ kind: "register", who, fault: "notAdmitted" });
    playAll(ledgers, voting({ version: 1, settings: "closed", ahead: 0 }), stranger(4));
    expect(ledgers.play(stranger(5))).toBe("tx payload");
    playAll(ledgers, voting({ version: 1, settings: "open", ahead: 0 }));
    expect(ledgers.play(stranger(5))).toBe("tx payload");
    playAll(ledgers, EMPTY_BLOCK, stranger(5));
  });

  it("agree that a precommit may be 20 blocks late", () => {
    const ledgers = new TwoLedgers({ rulesVersion: 2 });
    playAll(ledgers, emptyBlocks(23));
    const carrying = (fault: "none" | "old") => ({
      ...EMPTY_BLOCK,
      late: [{ fault, pick: 0, round: 1 }],
    });
    expect(ledgers.play(carrying("old"))).toBe("late but not uncounted");
    playAll(ledgers, carrying("none"));
    expect(ledgers.cases).toContain("the oldest late precommit counts");
  });

  it.each([
    ["a founder without a bond", [], 3],
    ["a validator that its own key owns", ["register", "ready"], 4],
  ] as const)("agree that the owner follows the key of %s", (_case, kinds, who) => {
    const joining = kinds.map((kind) => requesting({ kind, who }));
    const rotating = [...joining, ...emptyBlocks(2), requesting({ kind: "rotate", who })];
    const [first, later] = [new TwoLedgers({ rulesVersion: 2 }), new TwoLedgers()];
    playAll(first, rotating, emptyBlocks(4, 2_000));
    expect(first.cases).toContain("the owner follows a rotation");
    const vote = voting({ version: 2, settings: "nothing", ahead: 0 }, [0, 1, 2, 3]);
    playAll(later, rotating, vote, emptyBlocks(4, 2_000));
    expect(later.cases).toContain("the owner follows at an activation");
  });

  it.each([
    [1, 1, "an old block"],
    [2, 1, undefined],
    [2, 2_000, "an old block"],
  ])(
    "agree on a ready request for an old block: version %i, %i ms a block",
    (rulesVersion, stepMs, fault) => {
      const ledgers = new TwoLedgers({ rulesVersion });
      playAll(ledgers, requesting({ kind: "register", who: 4 }), emptyBlocks(21, stepMs));
      // The genesis is the first checkpoint.
      expect(ledgers.play(requesting({ kind: "ready", who: 4, back: 22 }))).toBe(fault);
    },
  );

  it.each([
    ["has not passed", 400, 4],
    ["has passed", 1_000, 3],
  ])("agree on a silent validator whose time %s since the activation", (_case, stepMs, size) => {
    const ledgers = new TwoLedgers({ maxSilentBlocks: 50, minValidators: 3 });
    playAll(ledgers, TO_VERSION_2, emptyBlocks(61, stepMs));
    expect(ledgers.validators).toBe(size);
  });

  it("agree on the order of reports and exits in one block", () => {
    const claim: ClaimPlan = { age: 0, wrong: "validators", afterMs: 0 };
    const report = (who: number) => requesting({ kind: "report", who, claim });
    const exit = (who: number) => requesting({ kind: "exit", who });
    const faultOf = (...plans: BlockPlan[]): string | undefined =>
      new TwoLedgers({ rulesVersion: 2, minValidators: 3 }).play({
        ...EMPTY_BLOCK,
        txs: plans.flatMap(({ txs }) => txs),
      });
    expect(faultOf(exit(0), report(0))).toBeUndefined();
    expect(faultOf(exit(0), report(1))).toBeUndefined();
    expect(faultOf(report(0), exit(0))).toBe("exit");
    expect(faultOf(report(0), exit(1))).toBe("too few");
    expect(faultOf(report(0), report(0))).toBe("report again");
    expect(faultOf(report(4))).toBe("report of no member");
    expect(faultOf(...[0, 1, 2].map(report))).toBeUndefined();
    expect(faultOf(...[0, 1, 2, 3].map(report))).toBe("report against all");
  });
});
