// Random chains of blocks, honest and not, through applyBlock and through the naive ledger (test/two-ledgers.ts).

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { blockPlan, memberPlan } from "../../test/block-plans.ts";
import { ADMISSION_KEY } from "../../test/planned-blocks.ts";
import { TwoLedgers } from "../../test/two-ledgers.ts";

describe("two ledgers", () => {
  it("give the same verdict and the same root on random chains", () => {
    let accepted = 0;
    let played = 0;
    let convicted = 0;
    fc.assert(
      fc.property(fc.array(blockPlan, { minLength: 1, maxLength: 6 }), (plans) => {
        const ledgers = new TwoLedgers();
        for (const plan of plans) ledgers.play(plan);
        accepted += ledgers.accepted;
        convicted += ledgers.convicted;
        played += plans.length;
      }),
      { numRuns: 150 },
    );
    // The generator is useful only if it makes plenty of both kinds.
    expect(accepted).toBeGreaterThan(played / 10);
    expect(accepted).toBeLessThan((played * 9) / 10);
    expect(convicted).toBeGreaterThan(0);
  });

  it("agree that what buildBlock makes is valid, whatever the candidates", () => {
    let convicted = 0;
    fc.assert(
      fc.property(fc.array(blockPlan, { minLength: 1, maxLength: 4 }), (plans) => {
        const ledgers = new TwoLedgers();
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
      }),
      { numRuns: 60 },
    );
    expect(convicted).toBeGreaterThan(0);
  });

  it("agree over three epochs of failed slots and ejections", () => {
    const ledgers = new TwoLedgers({ rewardSlotMs: 25 });
    const none = { fault: "none", txs: [], round: 0, stepMs: 1 } as const;
    for (let height = 1; height <= 190; height++) {
      // A phase of round 0 alone, then one in which nearly every height fails somewhere.
      const commitRound = height % 90 < 40 ? 0 : (height * height) % 7;
      const isGuilty = height === 70 || height === 131;
      const evidence = isGuilty
        ? [{ fault: "none", culprit: height % 4, kind: "doublePrecommit", age: 2 } as const]
        : [];
      ledgers.play({ ...none, commitRound, evidence });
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
    const empty = { fault: "none", txs: [], round: 0, stepMs: 1, evidence: [] } as const;
    for (let height = 1; height <= 130; height++) {
      // The fourth never signs. Its time is over with the first block of the second epoch.
      ledgers.play({ ...empty, commitRound: 0 });
      expect(ledgers.accepted).toBe(height);
      expect(ledgers.validators).toBe(height < 61 ? 4 : 3);
    }
  });

  it.each([
    ["anybody may join", undefined],
    ["only the admitted may", ADMISSION_KEY.publicKey],
  ])("agree while validators come and go, where %s", (_case, admissionKey) => {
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
    fc.assert(
      fc.property(fc.array(memberPlan, { minLength: 30, maxLength: 50 }), (plans) => {
        const ledgers = new TwoLedgers({
          minValidators: 3,
          setChangesPerEpoch: 6,
          rewardSlotMs: 7,
          admissionKey,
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
      { numRuns: 25 },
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
