import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { VoteTimes } from "./vote-times.ts";

const BLOCK = new Uint8Array(32).fill(1);
const OTHER = new Uint8Array(32).fill(2);
const NIL = new Uint8Array(32);

const voteOf = (height: number, changed: Partial<Vote> = {}): Vote => ({
  type: PREVOTE,
  height,
  round: 0,
  blockHash: BLOCK,
  validatorIndex: 1,
  signature: new Uint8Array(64),
  ...changed,
});

/** What is measured of "v" after its votes came `latenessMs` after this node's own. */
function delayAfter(latenessMs: readonly number[]): number | undefined {
  const times = new VoteTimes();
  for (const [i, ms] of latenessMs.entries()) {
    times.voted(voteOf(i + 1), 1_000);
    times.heard(voteOf(i + 1), "v", 1_000 + ms);
  }
  return times.delayMs("v");
}

describe("VoteTimes", () => {
  it("is the lateness of the votes, smoothed as round trips are", () => {
    expect(delayAfter([])).toBeUndefined();
    expect(delayAfter([100, 100, 100])).toBe(100);
    expect(delayAfter([100, 900, 100, 900, 100, 900, 100, 900, 100])).toBe(100);
    expect(delayAfter([...Array<number>(9).fill(100), ...Array<number>(5).fill(400)])).toBe(400);
  });

  it("lies between the least and the greatest of the last nine, but for four deviations", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(3_000), { minLength: 1, maxLength: 30 }), (latenessMs) => {
        const last = latenessMs.slice(-9);
        const delayMs = delayAfter(latenessMs) ?? -1;
        const [least, most] = [Math.min(...last), Math.max(...last)];
        expect(delayMs).toBeGreaterThanOrEqual(least);
        expect(delayMs).toBeLessThanOrEqual(most + 4 * (most - least));
      }),
    );
  });

  it("measures a vote for an earlier step, and keeps that while its validator stays", () => {
    const times = new VoteTimes();
    for (const height of [1, 2]) times.voted(voteOf(height), 1_000);
    times.heard(voteOf(1), "07", 1_100);
    times.follow([{ publicKey: Uint8Array.of(7), nodeKey: Uint8Array.of(7), power: 1 }]);
    expect(times.delayMs("07")).toBe(100);
  });

  it.each<Partial<Vote>>([{ type: PRECOMMIT }, { round: 1 }, { height: 2 }])(
    "takes a vote before its own as not waited for: %j",
    (later) => {
      const times = new VoteTimes();
      times.voted(voteOf(1), 1_000);
      times.heard(voteOf(1, later), "v", 5_000);
      expect(times.delayMs("v")).toBe(0);
    },
  );

  it.each([
    ["nil", voteOf(1, { blockHash: NIL }), voteOf(1, { blockHash: NIL })],
    ["for another block", voteOf(1), voteOf(1, { blockHash: OTHER })],
    ["of an earlier round", voteOf(1, { round: 1 }), voteOf(1)],
    ["of an earlier step", voteOf(1, { type: PRECOMMIT }), voteOf(1)],
    ["of a place before the own ones", voteOf(2), voteOf(1)],
  ])("learns nothing of a vote %s", (_, own, vote) => {
    const times = new VoteTimes();
    times.voted(own, 1_000);
    times.heard(vote, "v", 5_000);
    expect(times.delayMs("v")).toBeUndefined();
  });

  it("learns nothing without own votes, and forgets who has left", () => {
    const times = new VoteTimes();
    times.heard(voteOf(1), "v", 5_000);
    expect(times.delayMs("v")).toBeUndefined();
    times.voted(voteOf(1), 1_000);
    times.heard(voteOf(1), "v", 1_100);
    times.follow([]);
    expect(times.delayMs("v")).toBeUndefined();
  });
});
