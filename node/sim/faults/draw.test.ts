// Each part of a plan is drawn independently and within what the protocol tolerates. Dead links leave the honest
// validators connected.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { describe, expect, it } from "vitest";
import { drawFaults, type FaultOptions } from "./draw.ts";
import type { FaultName, FaultPlan } from "./plan.ts";
import { CALM, FAULT_NAMES, shareOf } from "./weights.ts";

const seeds = Array.from({ length: 300 }, (_, i) => i + 1);
const plans = (options: Omit<FaultOptions, "seed">): readonly FaultPlan[] =>
  seeds.map((seed) => drawFaults({ seed, ...options }));

const isEmpty = (part: unknown): boolean =>
  part === 0 || (Array.isArray(part) && part.length === 0);

describe("a plan", () => {
  const drawn = plans({ nodes: 4 });

  it("is the same for the same seed, and differs between seeds", () => {
    expect(plans({ nodes: 4 })).toEqual(drawn);
    expect(new Set(drawn.map((plan) => JSON.stringify(plan))).size).toBe(seeds.length);
  });

  const independent = FAULT_NAMES.filter((name) => name !== "forwardLoss");

  it.each(independent)("has %s about as often as its weight specifies", (name) => {
    const share = drawn.filter((plan) => !isEmpty(plan[name])).length / seeds.length;
    // Few runs have an amnesia culprit. The other parts get a tolerance, because a drawn list may be empty.
    if (name === "forgets") expect(share).toBeLessThan(0.1);
    else {
      const expected = CALM * shareOf(name, true) + (1 - CALM) * shareOf(name, false);
      expect(Math.abs(share - expected)).toBeLessThan(0.09);
    }
  });

  it("loses forwards only in floods, and in most of those", () => {
    const eligible = drawn.filter(({ floods }) => floods.length > 0);
    const losing = drawn.filter(({ forwardLoss }) => forwardLoss > 0);
    expect(eligible).toEqual(expect.arrayContaining(losing));
    expect(losing.length).toBeGreaterThan(eligible.length / 2);
  });

  it("keeps all other parts if one is left out", () => {
    for (const [i, plan] of plans({ nodes: 4, without: ["deaths", "loss"] }).entries()) {
      expect([plan.deaths, plan.loss]).toEqual([[], 0]);
      expect(plan).toEqual({ ...drawn[i], deaths: [], loss: 0 });
    }
  });

  it("has only the requested faults", () => {
    const only: readonly FaultName[] = ["cuts", "deaths"];
    for (const plan of plans({ nodes: 7, only })) {
      const parts = FAULT_NAMES.filter((name) => !isEmpty(plan[name]));
      expect(parts.toSorted()).toEqual(["cuts", "deaths"]);
    }
  });

  it.each([3, 4, 5, 7, 13, 22])(
    "of %i nodes has at most f that are Byzantine or wiped",
    (nodes) => {
      for (const { culprits, wipes } of plans({ nodes })) {
        const faulty = new Set([
          ...culprits.map(({ index }) => index),
          ...wipes.map(({ machine }) => machine),
        ]);
        expect(faulty.size).toBe(culprits.length + wipes.length);
        expect(faulty.size).toBeLessThanOrEqual(faultyPower(nodes));
      }
    },
  );

  it("has from none to f wipes", () => {
    const counts = new Set(
      plans({ nodes: 10, always: ["wipes"] }).map(({ wipes }) => wipes.length),
    );
    expect([...counts].toSorted((a, b) => a - b)).toEqual([0, 1, 2, 3]);
  });
});

describe("permanently dead links", () => {
  it.each([4, 5, 7, 10, 22])(
    "leave the honest validators among %i connected in both directions",
    (nodes) => {
      for (const plan of plans({ nodes, only: ["deadLinks"] })) {
        const dead = new Set(plan.deadLinks.map(([from, to]) => `${from}-${to}`));
        const silent = new Set(plan.culprits.map(({ index }) => index));
        if (dead.size === 0) continue;
        expect(silent.size).toBeLessThanOrEqual(faultyPower(nodes));
        const honest = [...Array(nodes).keys()].filter((index) => !silent.has(index));
        const reached = new Set(honest.slice(0, 1));
        for (const from of reached) {
          for (const to of honest) {
            if (!dead.has(`${from}-${to}`) && !dead.has(`${to}-${from}`)) reached.add(to);
          }
        }
        expect(reached.size).toBe(honest.length);
      }
    },
  );

  it("often leave an honest validator with a single link", () => {
    const sparse = plans({ nodes: 7, only: ["deadLinks"] }).filter(
      ({ deadLinks, culprits }) =>
        culprits.every(({ index }) => index !== 0) &&
        deadLinks.filter(([, to]) => to === 0).length === 5,
    );
    expect(sparse.length).toBeGreaterThan(10);
  });
});
