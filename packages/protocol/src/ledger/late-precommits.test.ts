// Which late precommits a block may carry. two-ledgers.test.ts covers their rewards on random chains.

import { describe, expect, it } from "vitest";
import { Ledger } from "../../test/unsigned-ledger.ts";
import type { LatePrecommit } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { MAX_LATE_PRECOMMITS } from "../types/limits.ts";
import { firstRuleState } from "../types/rules.ts";
import { mayCarry, refuseLatePrecommits, selectLatePrecommits } from "./late-precommits.ts";

const ledger = new Ledger({ rulesVersion: 2 });
for (let i = 0; i < 3; i++) ledger.next();

const late = (height: number, validatorIndex: number, mark = 1): LatePrecommit => ({
  height,
  round: 0,
  validatorIndex,
  signature: new Uint8Array(64).fill(mark),
});
/** Only a signature with the default mark is valid. */
const rules = { params: ledger.params, verify: (signature: Uint8Array) => signature[0] === 1 };

/** A head of height 3, whose certificates of heights 1 and 2 lack the precommits of all `count` validators. */
function headWith(count: number): ChainHead {
  const uncounted = [1, 2].map((height) => ({ height, missing: Array(count).fill(true) }));
  const members = Array(count).fill(ledger.state.members[0]);
  const state = { ...ledger.state, members, rules: { ...firstRuleState(2), uncounted } };
  return { ...ledger.head, validatorState: state };
}

describe("late precommits", () => {
  it("are selected in order, each once, and without those that a block may not carry", () => {
    const head = headWith(4);
    const [forged, notMissing] = [late(1, 0, 9), late(3, 0)];
    const candidates = [late(2, 0), late(1, 3), forged, notMissing, late(1, 3), late(1, 1)];
    const selected = selectLatePrecommits(head, candidates, rules);
    expect(selected).toEqual([late(1, 1), late(1, 3), late(2, 0)]);
    expect(refuseLatePrecommits(head, selected, rules)).toBeUndefined();
  });

  it("are limited in a block, and the oldest are selected first", () => {
    const head = headWith(200);
    const all = [1, 2].flatMap((height) => Array.from({ length: 200 }, (_, i) => late(height, i)));
    const selected = selectLatePrecommits(head, all.toReversed(), rules);
    expect(selected).toEqual(all.slice(0, MAX_LATE_PRECOMMITS));
    expect(refuseLatePrecommits(head, selected, rules)).toBeUndefined();
    expect(refuseLatePrecommits(head, all.slice(0, MAX_LATE_PRECOMMITS + 1), rules)).toBe(
      "it has too many late precommits",
    );
  });

  it.each([[{ recentBlocks: [] }], [{ members: [] }]])(
    "are refused if the state lacks their block or their validator: %j",
    (lack) => {
      const head = headWith(4);
      const lacking = { ...head, validatorState: { ...head.validatorState, ...lack } };
      expect(mayCarry(head, late(1, 0), rules)).toBe(true);
      expect(mayCarry(lacking, late(1, 0), rules)).toBe(false);
    },
  );
});
