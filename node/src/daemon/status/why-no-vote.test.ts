import { ledgerWorld } from "@timecoin/protocol/test/ledger-fixtures";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { whyNoVote } from "./node-status.ts";

it("explains why a key has no vote", () => {
  const [founder] = ledgerWorld().head.validatorState.members as [Member];
  const say = (change: Partial<Member>) => whyNoVote({ ...founder, ...change }, 50);
  expect(whyNoVote(undefined, 50)).toContain("not in the chain's validator set");
  expect(say({ from: NEVER })).toContain("time-cli validator ready");
  expect(say({ from: 51 })).toContain("from height 51 on");
  expect(say({ until: 50 })).toContain("stopped voting at height 50");
  expect(say({ until: 50, convictedAt: 48 })).toContain("the evidence is in block 48");
});
