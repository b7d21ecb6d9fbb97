// Plans for random chains whose validators vote on members, under rules version 3 (block-plans.ts).

import * as fc from "fast-check";
import { type BlockPlan, EMPTY_BLOCK, orNone, type RequestPlan } from "./block-plans.ts";
import { contents, emptyBlocks, paced, requesting, voting } from "./rule-plans.ts";

/** A vote on the validator `whom`, numbered as the `who` of other requests. */
export interface MotionPlan {
  readonly kind: "admit" | "remove";
  readonly whom: number;
  readonly revokes?: boolean;
  /** An admission names the next validator's key beside the node key of `whom`. */
  readonly isMismatched?: boolean;
}

export const ADOPTION: BlockPlan = voting({ version: 3, settings: "byVote", ahead: 0 });

/** One block with the requests of several. */
export const together = (...plans: readonly BlockPlan[]): BlockPlan => ({
  ...EMPTY_BLOCK,
  txs: plans.flatMap(({ txs }) => txs),
});

/** A block in which the validators at these positions vote. */
export const backing = (motion: MotionPlan, positions: readonly number[] = [0, 1, 2]): BlockPlan =>
  together(...positions.map((who) => requesting({ kind: "memberVote", who, motion })));

const anybody = fc.nat(6);
const candidate = fc.integer({ min: 4, max: 6 });

const motionPlan: fc.Arbitrary<MotionPlan> = fc.record({
  kind: fc.constantFrom("admit", "remove"),
  whom: anybody,
  revokes: fc.constantFrom(false, false, true),
  isMismatched: fc.constantFrom(false, false, false, true),
});

const vote: fc.Arbitrary<BlockPlan> = fc
  .record({
    motion: motionPlan,
    who: fc.nat(4),
    fault: orNone(["otherSigner", "otherInput", "short", "stranger", "flipped", "malformed"], 2),
  })
  .map((request) => requesting({ ...request, kind: "memberVote" }));

const requestOf = (who: number): fc.Arbitrary<BlockPlan> =>
  fc
    .record({
      kind: fc.constantFrom<RequestPlan["kind"]>(
        ...(["register", "ready", "exit", "rotate", "withdraw", "withdraw"] as const),
      ),
      fault: orNone(["otherSigner", "otherInput", "stranger", "stranger"], 2),
    })
    .map((request) => requesting({ ...request, who }));

/** The votes of a quorum or of fewer, over two blocks. One voter may then revoke, vote again or change its key. */
const campaign = (motion: MotionPlan): fc.Arbitrary<BlockPlan[]> =>
  fc
    .record({
      voters: fc.shuffledSubarray([0, 1, 2, 3], { minLength: 2 }),
      after: fc.constantFrom("nothing", "nothing", "nothing", "revoke", "again", "rotate"),
    })
    .map(({ voters: [first = 0, ...others], after }) => {
      const second = {
        nothing: [],
        revoke: [backing({ ...motion, revokes: true }, [first])],
        again: [backing(motion, [first])],
        rotate: [requesting({ kind: "rotate", who: 3 })],
      }[after];
      return [backing(motion, [first]), ...second, backing(motion, others)];
    });

const admission: fc.Arbitrary<BlockPlan[]> = fc
  .tuple(candidate, fc.boolean())
  .chain(([who, isRevoked]) =>
    campaign({ kind: "admit", whom: who }).map((votes) => [
      ...votes,
      requesting({ kind: "register", who, fault: "notAdmitted" }),
      ...(isRevoked ? [backing({ kind: "admit", whom: who, revokes: true }, [0])] : []),
      requesting({ kind: "ready", who }),
    ]),
  );

/** The block after the votes may hold a request that competes with the removal. */
const removal: fc.Arbitrary<BlockPlan[]> = anybody.chain((whom) =>
  fc
    .tuple(campaign({ kind: "remove", whom }), fc.oneof(requestOf(whom), anybody.chain(requestOf)))
    .map(([votes, request]) => [...votes, request, EMPTY_BLOCK]),
);

/** Requests about one member meet in a block, in any order. */
const meeting: fc.Arbitrary<BlockPlan> = anybody
  .chain((whom) =>
    fc.tuple(
      requestOf(whom),
      requestOf(whom),
      motionPlan.map((motion) => backing({ ...motion, whom }, [0])),
    ),
  )
  .chain((plans) => fc.shuffledSubarray(plans, { minLength: 2 }))
  .map((plans) => together(...plans));

const ruleVote: fc.Arbitrary<BlockPlan> = fc
  .record({
    settings: fc.constantFrom("byVote", "byVote", "sets", "dear", "closed"),
    version: fc.constantFrom<3 | "same">(3, 3, "same"),
    ahead: fc.constantFrom(0, 3, 5),
  })
  .map((change) => voting(change, [0, 1, 2, 3]));

const episode: fc.Arbitrary<Partial<BlockPlan>[]> = fc.oneof(
  { weight: 3, arbitrary: admission },
  { weight: 3, arbitrary: removal },
  { weight: 2, arbitrary: fc.tuple(ruleVote) },
  { weight: 4, arbitrary: fc.tuple(vote) },
  { weight: 3, arbitrary: fc.tuple(meeting) },
  { weight: 2, arbitrary: fc.tuple(anybody.chain(requestOf)) },
  { weight: 3, arbitrary: fc.tuple(contents) },
);

const episodes = (count: number): fc.Arbitrary<BlockPlan[]> =>
  fc.array(episode.chain(paced), { minLength: count, maxLength: count }).map((all) => all.flat());

/** Some blocks under the rules of the genesis, a vote for admission by vote, and many more blocks. */
export const memberVotePlans: fc.Arbitrary<BlockPlan[]> = fc
  .tuple(episodes(3), fc.constantFrom(0, 4), admission, episodes(22))
  .map(([before, ahead, first, after]) => [
    ...before,
    voting({ version: 3, settings: "byVote", ahead }, [0, 1, 2, 3]),
    ...emptyBlocks(ahead === 0 ? 1 : 2),
    ...first,
    ...after,
  ]);
