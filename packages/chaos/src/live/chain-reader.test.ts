import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { afterEach, describe, expect, it } from "vitest";
import { twinMembers } from "../../test/chaos-twin.ts";
import { invariantsOf } from "../verdict/invariants.ts";
import type { Observations } from "../verdict/observations.ts";
import { unreadBlocksOf } from "../verdict/unread-blocks.ts";
import { ChainReader, type MemberUrl } from "./chain-reader.ts";

interface Question {
  readonly id: number;
  readonly method: string;
  readonly params: readonly number[];
}

const NOT_FOUND = { data: { code: "RPC_NOT_FOUND", action: "" } };
const CONVICTED_AT = 4;
const REWARDED_AT = 7;
const parameters = { ...sampleGenesis().parameters, slotReward: 700n };
const genesis = { ...sampleGenesis(), parameters };

/** What a member at this height answers; undefined for a block that it does not have. */
function answerTo(
  { method, params: [height = 0] }: Question,
  head: number,
  reward: bigint,
): unknown {
  const supply = { satoshi: head < REWARDED_AT ? "0" : String(reward) };
  if (method === "getblockchaininfo")
    return {
      blocks: head,
      baseHeight: 1,
      stateroot: `root ${head}`,
      supply,
      feePot: { satoshi: "0" },
    };
  const bond = { satoshi: head < CONVICTED_AT ? "1000" : "950" };
  if (method === "getvalidators")
    return { height: head, members: [{ publicKey: "culprit", bond }] };
  if (height > head) return undefined;
  const blockhash = height.toString(16).padStart(64, "0");
  if (method === "getblockhash") return blockhash;
  if (method === "getcommit") return { height, round: 0, blockhash, validators: 4, signers: [] };
  return {
    height,
    // Block 2 begins a slot, too, but nobody has earned anything yet.
    timeMs:
      genesis.timeMs +
      parameters.rewardSlotMs * (Number(height >= 2) + Number(height >= REWARDED_AT)),
    stateroot: `root ${height}`,
    tx: [`tx ${height}`],
    evidence: height === CONVICTED_AT ? [{ publicKey: "culprit" }] : [],
  };
}

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

/** The RPC of a member at this height. */
async function rpcAt(
  head: number,
  reward = parameters.slotReward,
  answer = answerTo,
): Promise<string> {
  const server = createServer((request, response) => {
    json(request).then(
      (questions) => {
        const answers = (questions as readonly Question[]).map((question) => {
          const result = answer(question, head, reward);
          return { id: question.id, ...(result === undefined ? { error: NOT_FOUND } : { result }) };
        });
        response.end(JSON.stringify(answers));
      },
      () => response.destroy(),
    );
  });
  servers.push(server);
  await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("reads the blocks of a member that has them all, although the first one is behind", async () => {
  const urls = [await rpcAt(3), await rpcAt(5), await rpcAt(4)];
  const positions = twinMembers(3).map((member, position) => ({
    member,
    url: urls[position] ?? "",
  }));
  const { contents, members } = await new ChainReader(genesis, twinMembers(3)).read(positions, 1);
  expect(contents.map(({ txids }) => txids)).toEqual([["tx 2"], ["tx 3"], ["tx 4"], ["tx 5"]]);
  expect(members.map(({ state }) => state.height)).toEqual([3, 5, 4]);
});

it("counts what a conviction has burned, for the members that have its block", async () => {
  const urls = [await rpcAt(3), await rpcAt(5)];
  const positions = twinMembers(2).map((member, position) => ({
    member,
    url: urls[position] ?? "",
  }));
  const reader = new ChainReader(genesis, twinMembers(2));
  await reader.startFrom(await rpcAt(1));
  const { members, startCoins } = await reader.read(positions, 1);
  expect([startCoins, ...members.map(({ state }) => state.coins)]).toEqual([1000n, 1000n, 1000n]);
});

it("counts nothing as burned where a validator of the genesis has no bond", async () => {
  const publicKey = toHex(genesis.validators[0]?.publicKey ?? new Uint8Array());
  const unbonded: typeof answerTo = (question, head, reward) => {
    const answer = answerTo(question, head, reward);
    const text = JSON.stringify(answer).replace("culprit", publicKey).replace('"950"', '"0"');
    return JSON.parse(text) as unknown;
  };
  const url = await rpcAt(5, 0n, unbonded);
  const positions = twinMembers(1).map((member) => ({ member, url }));
  const { members } = await new ChainReader(genesis, twinMembers(1)).read(positions, 1);
  expect(members.map(({ state }) => state.coins)).toEqual([0n]);
});

it.each([1n, 10n])(
  "counts the same for one that joined in the run with %i bonds",
  async (bonds) => {
    const bond = bonds * parameters.validatorBond;
    const joining: typeof answerTo = (question, head, reward) => {
      const answer = answerTo(question, head, reward) as object;
      const hasJoined = head > 1;
      if (question.method === "getblockchaininfo")
        return { ...answer, supply: { satoshi: String(hasJoined ? 0n : bond) } };
      if (question.method !== "getvalidators") return answer;
      const guest = { publicKey: "culprit", bond: { satoshi: String(bond - bond / 20n) } };
      return { ...answer, members: hasJoined ? [guest] : [] };
    };
    const reader = new ChainReader(genesis, twinMembers(1));
    await reader.startFrom(await rpcAt(1, 0n, joining));
    const url = await rpcAt(5, 0n, joining);
    const { members, startCoins } = await reader.read(
      twinMembers(1).map((member) => ({ member, url })),
      1,
    );
    expect([startCoins, members[0]?.state.coins]).toEqual([bond, bond]);
  },
);

it.each([1, 6, 7, 8])(
  "allows one reward for a new slot and no satoshi more, from height %i",
  async (from) => {
    const urls = [await rpcAt(6), await rpcAt(8), await rpcAt(8, parameters.slotReward + 1n)];
    const positions = twinMembers(3).map((member, position) => ({
      member,
      url: urls[position] ?? "",
    }));
    const reader = new ChainReader(genesis, twinMembers(3));
    await reader.startFrom(await rpcAt(from));
    const { members, startCoins } = await reader.read(positions, from);
    expect(members.map(({ state }) => state.coins - startCoins)).toEqual([0n, 0n, 1n]);
  },
);

const KEYS = [1, 2, 3, 4, 5].map((seed) => openSigningKey(new Uint8Array(32).fill(seed)));
const VALIDATORS = twinMembers(5).map((member, position) => ({
  ...member,
  publicKey: toHex(KEYS[position]?.publicKey ?? new Uint8Array()),
}));

/** The fifth validator votes at heights 2 and 3. The member always claims a set of four. */
const signedBy =
  (positions: readonly number[], unsigned = answerTo): typeof answerTo =>
  (question, head, reward) => {
    const answer = unsigned(question, head, reward);
    if (question.method === "getvalidators") {
      const members = VALIDATORS.map(({ publicKey }, position) => ({
        publicKey,
        bond: { satoshi: "0" },
        ...(position === 4 ? { from: 2, until: 4 } : { from: 1 }),
      }));
      return { height: head, members };
    }
    if (question.method !== "getcommit") return answer;
    const commit = answer as { height: number; round: number; blockhash: string };
    const vote = { ...commit, type: PRECOMMIT, blockHash: fromHex(commit.blockhash, 32) } as const;
    const signers = KEYS.filter((_, position) => positions.includes(position)).map((key) => ({
      publicKey: toHex(key.publicKey),
      signature: toHex(key.sign(voteSignBytes(genesisHashOf(genesis), vote))),
    }));
    return { ...commit, signers };
  };

it.each([
  [[0, 1, 2], 5, [true, false, false, true]],
  [[0, 1, 4], 5, [false, false, false, false]],
  [[0, 1, 2, 4], 5, [true, true, true, true]],
  // The experiment has not let the fifth one join.
  [[0, 1, 2, 4], 4, [true, false, false, true]],
])(
  "judges the signers %j by the set of each height, of %i known",
  async (positions, known, certified) => {
    const url = await rpcAt(4, 0n, signedBy(positions));
    const reader = new ChainReader(genesis, VALIDATORS.slice(0, known));
    const { members } = await reader.read(
      twinMembers(1).map((member) => ({ member, url })),
      0,
    );
    expect(members[0]?.blocks.map(({ isCertified }) => isCertified)).toEqual(certified);
  },
);

it.each([
  ["invents blocks without end", 2 ** 40, answerTo],
  [
    "never tells one state",
    5,
    (question: Question, head: number, reward: bigint) =>
      answerTo(question, head + Number(question.method === "getvalidators"), reward),
  ],
])("gives up on a member that %s", async (_what, head, answer) => {
  const urls = [await rpcAt(head, 0n, answer), await rpcAt(5)];
  const positions = twinMembers(2).map((member, position) => ({
    member,
    url: urls[position] ?? "",
  }));
  const { members } = await new ChainReader(genesis, twinMembers(2)).read(positions, 1);
  expect(members.map(({ member }) => member.name)).toEqual(["node-2"]);
});

describe("on a network that prunes", () => {
  const honest = signedBy([0, 1, 2, 3]);
  const forked = signedBy(
    [0, 1, 2, 3],
    (...request) =>
      JSON.parse(JSON.stringify(answerTo(...request)).replace('"0000', '"ffff')) as unknown,
  );

  /** By member: the outdated base heights that it reports before its real one. */
  const reportedBases = new Map<string, number[]>();

  /** A member with the blocks from `base` to `head`. */
  async function holding(
    name: string,
    base: number,
    head: number,
    answer = honest,
  ): Promise<MemberUrl> {
    const url = await rpcAt(head, parameters.slotReward, (request, ...rest) => {
      if ((request.params[0] ?? base) < base) return undefined;
      const result = answer(request, ...rest) as object;
      if (request.method !== "getblockchaininfo") return result;
      return { ...result, baseHeight: reportedBases.get(name)?.shift() ?? base };
    });
    return { member: { name, publicKey: name, nodeId: name, power: 1 }, url };
  }

  /** A run from block 6 on, which follows some members in turn and reads others at its end. */
  async function runWith(
    followed: readonly Promise<MemberUrl>[],
    atEnd: readonly Promise<MemberUrl>[],
  ) {
    const reader = new ChainReader(genesis, VALIDATORS);
    await reader.startFrom((await holding("a", 1, 5)).url);
    for (const source of followed) await reader.follow(await source, 5, 5_000);
    const urls = await Promise.all(atEnd);
    const chain = await reader.read(urls, 5);
    const members = urls.map(({ member }) => member);
    const head = [{ atMs: 0, height: 6 }];
    const seen = { chain, members, head, heights: { a: head } } as unknown as Observations;
    const open = invariantsOf(seen).filter(({ result }) => result !== "Pass");
    return {
      responding: chain.members.length,
      blocks: chain.contents.length,
      unread: unreadBlocksOf(seen),
      open: open.map(({ name, result }) => `${name} ${result}`),
    };
  }
  const COMPLETE = { responding: 2, blocks: 25, unread: [], open: [] };

  it("has the blocks that all members have pruned, or skipped by a snapshot", async () => {
    const followed = [holding("a", 1, 12), holding("b", 10, 22)];
    expect(await runWith(followed, [holding("a", 20, 30), holding("b", 29, 30)])).toEqual(COMPLETE);
  });

  it("fills a gap from an archive, even from one that lags", async () => {
    expect(await runWith([], [holding("a", 20, 30), holding("b", 1, 25)])).toEqual(COMPLETE);
  });

  it("reads a member that prunes meanwhile, but not one that lacks a block it should hold", async () => {
    const withBases = (...reported: number[]) => {
      reportedBases.set("late", reported);
      return runWith([], [holding("late", 20, 30), holding("b", 1, 30)]);
    };
    expect(await withBases(8)).toEqual(COMPLETE);
    expect(await withBases(8, 8)).toMatchObject({ responding: 1, unread: [] });
  });

  it("requests each block once during the run, and goes on after a failure", async () => {
    const requested: unknown[] = [];
    const counting: typeof answerTo = (request, ...rest) => {
      if (request.method === "getblock") requested.push(request.params[0]);
      return honest(request, ...rest);
    };
    await runWith(
      [holding("a", 1, 7, counting), holding("b", 1, 8, () => null), holding("c", 1, 9, counting)],
      [],
    );
    expect(requested).toEqual([5, 6, 7, 8, 9]);
  });

  it("names the blocks that nobody has, and does not take their reward for a violation", async () => {
    const run = await runWith([holding("a", 1, 6)], [holding("a", 20, 30), holding("b", 22, 30)]);
    expect(run).toMatchObject({
      unread: [{ from: 7, to: 19 }],
      open: ["CoinsConserved NotMeasured"],
    });
  });

  it.each([
    ["that both members hold", 25, 30],
    ["that the other member has pruned", 8, 12],
  ])("finds a fork at heights %s", async (_where, base, head) => {
    const run = await runWith(
      [holding("a", 1, 22)],
      [holding("a", 20, 30), holding("b", base, head, forked)],
    );
    expect(run.open).toContain("NoFork Fail");
  });

  it("verifies the certificates of pruned blocks", async () => {
    const run = await runWith(
      [holding("a", 1, 12, signedBy([0]))],
      [holding("a", 13, 30), holding("b", 13, 30)],
    );
    expect(run.open).toEqual(["NoFork Fail"]);
  });

  it("does not count followed blocks that all members have lost", async () => {
    const run = await runWith([holding("a", 1, 35)], [holding("a", 20, 30), holding("b", 20, 30)]);
    expect(run).toEqual(COMPLETE);
  });
});
