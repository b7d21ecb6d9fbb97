import { listDigest } from "@timecoin/protocol/crypto/members-digest";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/kube-virtual-clock.ts";
import { type Clock, systemClock } from "../../kube/clock.ts";
import { FRESH_MS } from "../../plan/facts.ts";
import { NodeCollector, type NodeProbe } from "./collector.ts";
import type { NodeResponse } from "./node-probe.ts";

const RESPONSE: NodeResponse = {
  genesisHash: "9f",
  height: 1,
  lastCommitAtMs: undefined,
  lastSignedHeight: undefined,
  isStateLost: false,
};

const targets = (count: number) =>
  Array.from({ length: count }, (_, i) => ({
    member: `val-${i}`,
    podUID: `uid-${i}`,
    address: `10.0.0.${i}`,
    port: 1,
    rpcPort: 2,
  }));

function bench(probe: Partial<NodeProbe> = {}, clock: Clock = systemClock) {
  const changes: string[] = [];
  const collector = new NodeCollector({
    clock,
    probe: {
      status: async () => RESPONSE,
      firstStart: async () => false,
      safety: async () => undefined,
      finality: () => Promise.resolve(undefined),
      rpc: () => {
        throw new Error("no status has a list hash");
      },
      ...probe,
    },
    onChange: (key) => changes.push(key),
  });
  return { collector, changes };
}

describe("NodeCollector", () => {
  it("asks at most 32 at a time, and all in the end", async () => {
    let running = 0;
    let most = 0;
    const { collector } = bench({
      status: async () => {
        most = Math.max(most, ++running);
        await Promise.resolve();
        running--;
        return RESPONSE;
      },
    });
    collector.track("n", targets(50));
    await collector.askRound("n");
    expect(most).toBe(32);
    expect(collector.responseOf("n", "val-49", "uid-49")?.status).toEqual(RESPONSE);
  });

  it("asks a network while the members of another one hang", async () => {
    const hanging = Promise.withResolvers<undefined>();
    let asked = 0;
    const { collector } = bench({
      status: async () => (++asked <= 32 ? hanging.promise : RESPONSE),
    });
    collector.track("silent", targets(32));
    collector.track("n", targets(4));
    const silent = collector.askRound("silent");
    await collector.askRound("n");
    expect(collector.responseOf("n", "val-3", "uid-3")?.status).toEqual(RESPONSE);
    hanging.resolve(undefined);
    await silent;
  });

  it("keeps the chain's height at the first response of a pod that is behind", async () => {
    const heights = [50, 50, 9_999, 7];
    const { collector } = bench({
      status: async ({ address }) => ({
        ...RESPONSE,
        height: heights[Number(address.at(-1))] ?? 0,
      }),
    });
    collector.track("n", targets(4));
    await collector.askRound("n");
    heights.fill(60);
    await collector.askRound("n");
    expect(collector.responseOf("n", "val-3", "uid-3")?.firstHeight).toBe(50);
  });

  it.each([
    [
      [500, 20],
      [["now"], []],
    ],
    [
      [500, 499, 9_999, 20],
      [["now"], ["now"], ["now"], []],
    ],
  ])("ignores the signers reported by a member that is behind: %j", async (heights, reported) => {
    const { collector } = bench({
      status: async ({ address }) => {
        const height = heights[Number(address.at(-1))] ?? 0;
        return { ...RESPONSE, height, signedRecently: [height === 20 ? "long ago" : "now"] };
      },
    });
    collector.track("n", targets(heights.length));
    await collector.askRound("n");
    expect(collector.signedRecently("n", Number.POSITIVE_INFINITY)).toEqual(reported);
  });

  it("keeps a list for a new leader only while members confirm it", async () => {
    const list = {
      height: 1,
      members: [],
      validatorBond: { satoshi: "1" },
      minValidators: 1,
      setChanges: 0,
      maxSetChanges: 1,
      nextEpoch: 61,
    };
    const clock = new VirtualClock();
    let isReached = true;
    const { collector } = bench(
      {
        status: async () => (isReached ? { ...RESPONSE, membersHash: listDigest([]) } : undefined),
        rpc: (): RpcClient => ({ url: "", call: async () => list }),
      },
      clock,
    );
    collector.track("n", targets(4));
    await collector.askRound("n");
    collector.forgetOutdated();
    expect(collector.listOf("n")).toMatchObject(list);
    isReached = false;
    await clock.advance(11_000);
    await collector.askRound("n");
    collector.forgetOutdated();
    expect([collector.listOf("n"), collector.hasAsked("n")]).toEqual([undefined, false]);
  });

  it("pays through the same member while it is up to date, whoever has the most blocks", async () => {
    let first = { height: 10, lastCommitAtMs: 20_000 };
    const others = { height: 11, lastCommitAtMs: 22_000 };
    const { collector } = bench({
      status: async ({ address }) => ({
        ...RESPONSE,
        ...(address === "10.0.0.0" ? first : others),
        membersHash: listDigest([]),
      }),
      rpc: ({ address }): RpcClient => ({ url: address, call: async () => undefined }),
    });
    collector.track("n", targets(4));
    await collector.askRound("n");
    expect(collector.clientOf("n")?.url).toBe("10.0.0.0");
    first = { height: 5, lastCommitAtMs: 10_000 };
    await collector.askRound("n");
    expect(collector.clientOf("n")?.url).toBe("10.0.0.1");
  });

  it("counts a silent member as responding for a minute", async () => {
    let nowMs = 0;
    const { collector } = bench(
      {
        status: async ({ address }) => (nowMs > 0 && address === "10.0.0.0" ? undefined : RESPONSE),
        rpc: ({ address }): RpcClient => ({ url: address, call: async () => undefined }),
      },
      { ...systemClock, monotonicMs: () => nowMs },
    );
    collector.track("n", targets(2));
    const counts: number[] = [];
    for (nowMs of [0, 60_000, 60_001]) {
      await collector.askRound("n");
      counts.push(collector.respondingClientsOf("n").length);
    }
    expect(counts).toEqual([2, 2, 1]);
  });

  it("gives no response of another pod of the member", async () => {
    const { collector } = bench();
    collector.track("n", targets(1));
    await collector.askRound("n");
    expect(collector.responseOf("n", "val-0", "uid-of-the-next")).toBeUndefined();
  });

  it("says whether it has asked: a first silence means nothing", async () => {
    const { collector } = bench({ status: async () => undefined });
    collector.track("n", targets(4));
    expect(collector.hasAsked("n")).toBe(false);
    await collector.askRound("n");
    expect(collector.hasAsked("n")).toBe(true);
    collector.track("empty", []);
    expect(collector.hasAsked("empty")).toBe(true);
  });

  it("asks for the safety of a stop only if the arbiter needs it", async () => {
    let asked = 0;
    const { collector } = bench({
      safety: async () => {
        asked++;
        return { safe: true, reason: "" };
      },
    });
    collector.track("n", targets(4));
    await collector.askRound("n");
    expect(asked).toBe(0);
    collector.attend("n", "Arbiter");
    await collector.askRound("n");
    expect(asked).toBe(4);
  });

  it("at rest reports only first responses, and every round when attentive", async () => {
    let response: NodeResponse | undefined;
    const { collector, changes } = bench({ status: async () => response });
    collector.track("n", targets(1));
    await collector.askRound("n");
    collector.attend("n", "Relaxed");
    await collector.askRound("n");
    expect(changes).toHaveLength(1);
    response = RESPONSE;
    await collector.askRound("n");
    await collector.askRound("n");
    expect(changes).toHaveLength(2);
  });

  it("keeps the last response of a pod that misses a request, with the time of that one", async () => {
    let response: NodeResponse | undefined = RESPONSE;
    const { collector } = bench({ status: async () => response });
    collector.track("n", targets(1));
    await collector.askRound("n");
    const first = collector.responseOf("n", "val-0", "uid-0");
    response = undefined;
    await collector.askRound("n");
    expect(collector.responseOf("n", "val-0", "uid-0")).toEqual(first);
  });

  it("remembers when a pod signed with the others, however fast the chain is", async () => {
    const nowMs = Date.now();
    const responses: Record<string, Partial<NodeResponse>> = {
      "10.0.0.0": { height: 900, lastSignedHeight: 900, lastCommitAtMs: nowMs },
      "10.0.0.1": { height: 700, lastSignedHeight: 700, lastCommitAtMs: nowMs - 500 },
      "10.0.0.2": { height: 900, lastSignedHeight: 700, lastCommitAtMs: nowMs },
      "10.0.0.3": { height: 700, lastSignedHeight: 700, lastCommitAtMs: nowMs - 60_000 },
    };
    const { collector } = bench({
      status: async ({ address }) => ({ ...RESPONSE, ...responses[address] }),
    });
    collector.track("n", targets(4));
    await collector.askRound("n");
    const signs = [0, 1, 2, 3].map(
      (i) => collector.responseOf("n", `val-${i}`, `uid-${i}`)?.signedAtMs !== undefined,
    );
    expect(signs).toEqual([true, true, false, false]);
  });

  it("has young responses for the arbiter, although one member hangs", async () => {
    let nowMs = 0;
    const status: NodeProbe["status"] = async ({ address }, budgetMs) => {
      if (!address.endsWith(".3")) return RESPONSE;
      nowMs += budgetMs;
      return undefined;
    };
    const { collector } = bench({ status }, { ...systemClock, monotonicMs: () => nowMs });
    collector.track("n", targets(4));
    collector.attend("n", "Arbiter");
    await collector.askRound("n");
    const ageMs = nowMs - (collector.responseOf("n", "val-0", "uid-0")?.askedAtMs ?? Number.NaN);
    expect(ageMs).toBeGreaterThan(0);
    expect(ageMs).toBeLessThan(FRESH_MS);
  });

  it("forgets a network", async () => {
    const { collector } = bench();
    collector.track("n", targets(1));
    await collector.askRound("n");
    collector.forget("n");
    expect(collector.responseOf("n", "val-0", "uid-0")).toBeUndefined();
  });
});
