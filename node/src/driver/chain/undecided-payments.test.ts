import { toHex } from "@timecoin/protocol/codec/hex";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { KEEP_BLOCKS, MAX_UNDECIDED, UndecidedPayments } from "./undecided-payments.ts";

describe("the ids of undecided payments", () => {
  it("leave when their block is committed, or after KEEP_BLOCKS", () => {
    const undecided = new UndecidedPayments();
    undecided.validated(["a", "b"], 1);
    undecided.committed(["a"], KEEP_BLOCKS);
    expect([undecided.has("a"), undecided.has("b")]).toEqual([false, true]);
    undecided.committed([], KEEP_BLOCKS + 1);
    expect(undecided.has("b")).toBe(false);
  });

  it("are bounded, and the oldest leave first", () => {
    const undecided = new UndecidedPayments();
    const ids = Array.from({ length: MAX_UNDECIDED + 2 }, (_, i) => String(i));
    undecided.validated(ids, 1);
    expect(ids.filter((id) => !undecided.has(id))).toEqual(["0", "1"]);
  });
});

describe("a node", () => {
  function setUp() {
    const network = new DriverNetwork();
    network.start();
    const [leader, follower] = [network.at(0), network.at(1)];
    const payments = [0, 1, 2].map((i) => network.payment(i, 9));
    const [a, b, c] = payments as [Transaction, Transaction, Transaction];
    /** The follower's verdict on a block of `round`, and the signatures that it verified for it. */
    const judge = (round: number, candidates: ReturnType<DriverNetwork["checked"]>) => {
      const { block, blockHash } = leader.node.chain.build(round, 0, { candidates, evidence: [] });
      const before = follower.verifications;
      const refusal = follower.node.chain.judge(block, toHex(blockHash));
      return [refusal, follower.verifications - before];
    };
    const checked = (...some: Transaction[]) => network.checked(leader, some);
    return { follower, judge, checked, a, b, c };
  }

  it("verifies a payment of an undecided block neither in the next block nor at admission", () => {
    const { follower, judge, checked, a, b, c } = setUp();
    expect(judge(0, checked(a, b))).toEqual([undefined, 2]);
    expect(judge(1, checked(c, a))).toEqual([undefined, 1]);
    const before = follower.verifications;
    expect(
      follower.node.mempool.admit({ tx: b, ...idsOf(b) }, follower.store, {
        height: 0,
        timestampMs: 0,
      }).ok,
    ).toBe(true);
    expect(follower.verifications).toBe(before);
  });

  it("does not take the payments of an invalid block for verified", () => {
    const { follower, judge, checked, a, b } = setUp();
    const forged = {
      ...a,
      witnesses: a.witnesses.map((one) => ({ ...one, signature: new Uint8Array(64) })),
    };
    const candidates = checked(a).map((one) => ({ ...one, tx: forged, ...idsOf(forged) }));
    expect(judge(0, checked(a, b))).toEqual([undefined, 2]);
    for (const round of [1, 2])
      expect(judge(round, candidates)).toEqual([expect.stringContaining("TX_SIGNATURE"), 1]);
    expect(follower.node.chain.hasVerified(idsOf(forged).id)).toBe(false);
  });
});
