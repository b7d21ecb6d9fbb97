import { describe, expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  NOW_MS,
  podOf,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import { networkStatus } from "../../status/network-status.ts";
import { nodeStatus } from "../../status/node-status.ts";
import type { Facts, ResponseFacts } from "../facts.ts";
import { healthOf, isChainHalted } from "./health.ts";
import { canEverStopOne, neededBeside, quorumOf, reserveOf, toleratedFaults } from "./quorum.ts";

function withResponses(
  count: number,
  change: (response: ResponseFacts) => ResponseFacts | undefined,
): Facts {
  return withMembers(healthyFacts(), (member, i) =>
    i < count && member.response !== undefined
      ? { ...member, response: change(member.response) }
      : member,
  );
}

const CRASHED = { ready: false, running: false, waiting: "CrashLoopBackOff" };

function withQuorate(facts: Facts, status: "True" | "False"): Facts {
  const lastTransitionTime = "2026-11-22T09:00:00Z";
  const condition = { type: "Quorate", status, reason: "", message: "", lastTransitionTime };
  return withStatus(facts, { chain: { genesisHash: GENESIS_HASH }, conditions: [condition] });
}

describe("quorum", () => {
  it.each([
    { n: 1, quorum: 1, faults: 0, reserve: 0, beside: 1, possible: false },
    { n: 3, quorum: 3, faults: 0, reserve: 0, beside: 3, possible: false },
    { n: 4, quorum: 3, faults: 1, reserve: 0, beside: 3, possible: true },
    { n: 6, quorum: 5, faults: 1, reserve: 0, beside: 5, possible: true },
    { n: 7, quorum: 5, faults: 2, reserve: 1, beside: 6, possible: true },
    { n: 100, quorum: 67, faults: 33, reserve: 1, beside: 68, possible: true },
  ])("of $n validators", ({ n, quorum, faults, reserve, beside, possible }) => {
    expect(quorumOf(n)).toBe(quorum);
    expect(toleratedFaults(n)).toBe(faults);
    expect(reserveOf(n)).toBe(reserve);
    expect(neededBeside(n)).toBe(beside);
    expect(canEverStopOne(n)).toBe(possible);
  });
});

describe("Quorate", () => {
  it("is True while enough members report fresh blocks", () => {
    const { Quorate, Ready, FaultTolerant } = assessed(healthyFacts()).conditions;
    expect([Quorate.reason, Ready.reason, FaultTolerant.reason]).toEqual([
      "CommitsFresh",
      "Ready",
      "ReserveHeld",
    ]);
  });

  it("is Unknown if fewer than a quorum respond, and too few of them report a fresh block", () => {
    expect(assessed(withResponses(2, () => undefined)).conditions.Quorate.reason).toBe(
      "CommitsFresh",
    );
    const { Quorate, FaultTolerant } = assessed(withResponses(3, () => undefined)).conditions;
    expect(Quorate).toMatchObject({ status: "Unknown", reason: "ProbesUnanswered" });
    expect(FaultTolerant.status).toBe("Unknown");
  });

  it("is False if no block was decided for too long", () => {
    const { Quorate, Ready } = assessed(
      withResponses(4, (response) => ({ ...response, commitAgeMs: 60_000 })),
    ).conditions;
    expect(Quorate).toMatchObject({ status: "False", reason: "NoRecentCommit" });
    expect(Ready.reason).toBe("NoRecentCommit");
  });

  it("says who waits for want of a sign state, and whether a block can come", () => {
    const stopNote = (lost: number): string => {
      let left = lost;
      const facts = withResponses(4, (response) => {
        left -= 1;
        return { ...response, commitAgeMs: 60_000, isStateLost: left >= 0 };
      });
      return assessed(facts).conditions.Quorate.message;
    };
    expect(stopNote(0)).not.toContain("sign states");
    expect(stopNote(1)).toContain("the sign state of val-0 is lost");
    expect(stopNote(1)).not.toContain("cannot decide");
    expect(stopNote(2)).toContain("the sign states of val-0, val-1 are lost");
    expect(stopNote(2)).toContain("the other 2 cannot decide any");
  });

  it("is False, however few respond, if too few validators run", () => {
    const quorateWith = (stopped: number) => {
      const facts = withMembers(
        withResponses(3, () => undefined),
        (each, i) =>
          i < stopped ? { ...each, pod: podOf("demo", each.member.name, CRASHED) } : each,
      );
      return assessed(withQuorate(facts, "True")).conditions.Quorate;
    };
    expect(quorateWith(1).status).toBe("Unknown");
    expect(quorateWith(2)).toMatchObject({
      status: "False",
      reason: "NoRecentCommit",
      message: expect.stringContaining("2 of 4 validators do not run"),
    });
  });

  it("does not take synced blocks for new ones while too few validators can sign", () => {
    const facts = withResponses(2, (response) => ({ ...response, isStateLost: true }));
    const { Quorate, Ready } = assessed(withQuorate(facts, "True")).conditions;
    expect([Quorate.status, Ready.status]).toEqual(["False", "False"]);
  });

  it("counts a validator whose key the chain has replaced only if its pod has a newer key", () => {
    const signsWith = (keys: object) => {
      const facts = withMembers(healthyFacts(), (member, i) =>
        i === 0 && member.pod !== undefined
          ? { ...member, isKeyCurrent: false, pod: { ...member.pod, ...keys } }
          : member,
      );
      return healthOf(facts).signing.has("val-0");
    };
    expect(signsWith({})).toBe(false);
    expect(signsWith({ nextKey: { number: 2, keyHash: "ab" } })).toBe(true);
    expect(signsWith({ keyNumber: 2 })).toBe(true);
  });

  it("does not believe f members alone that there are fresh blocks", () => {
    const facts = withResponses(3, (response) => ({ ...response, commitAgeMs: 60_000 }));
    expect(assessed(facts).conditions.Quorate.reason).toBe("NoRecentCommit");
  });

  it("does not count responses about another chain", () => {
    const facts = withResponses(3, (response) => ({ ...response, genesisHash: "00" }));
    expect(assessed(facts).conditions.Quorate.reason).toBe("ProbesUnanswered");
  });

  it("is True of a chain that goes on though its genesis is lost", () => {
    const status = { chain: { genesisHash: GENESIS_HASH, height: 1 } };
    const lost: Facts = { ...healthyFacts({ status }), genesis: { state: "Missing" } };
    const { Quorate, Ready } = assessed(lost).conditions;
    expect(Quorate.reason).toBe("CommitsFresh");
    expect(Ready.reason).toBe("GenesisMismatch");
  });

  it("is reported late if it was True, and at once if it becomes True", () => {
    const chainState = (commitAgeMs: number, before: "True" | "False") => {
      const facts = withResponses(4, (response) => ({ ...response, commitAgeMs }));
      return assessed(withQuorate(facts, before)).conditions.Quorate.status;
    };
    expect([chainState(20_000, "True"), chainState(60_000, "True")]).toEqual(["True", "False"]);
    expect([chainState(20_000, "False"), chainState(500, "False")]).toEqual(["False", "True"]);
  });

  it("counts no validator in the margin whose pod is not ready and has been silent for half a minute", () => {
    const reportedOf = (ready: boolean) => {
      const facts = withMembers(healthyFacts(), (member, index) =>
        index === 0 && member.pod !== undefined && member.response !== undefined
          ? {
              ...member,
              pod: { ...member.pod, ready },
              response: { ...member.response, ageMs: 31_000 },
            }
          : member,
      );
      const decision = assessed(facts);
      const [first] = facts.members.map((member) => nodeStatus(facts, member, decision));
      const signing = first?.conditions?.find(({ type }) => type === "Signing");
      return [networkStatus(facts, decision).quorum?.margin, signing?.reason];
    };
    expect(reportedOf(true)).toEqual([1, "SignedRecently"]);
    expect(reportedOf(false)).toEqual([0, "Unanswered"]);
  });

  it("leaves no negative margin beside it", () => {
    const facts = withResponses(3, (response) => ({ ...response, signedAgeMs: undefined }));
    const decision = assessed(facts);
    expect(decision.conditions.Quorate.status).toBe("True");
    expect(networkStatus(facts, decision).quorum).toMatchObject({ signing: 3, margin: 0 });
  });
});

describe("a network whose only RPC server finds no node", () => {
  const spec = { fullNodes: [{ name: "rpc", replicas: 1 }] };
  const pending = { ...CRASHED, waiting: "Unschedulable", noNode: "0/3 nodes are available" };
  const withServer = (servedBy: "All" | "FullNodes", pod: object, status = {}) =>
    withMembers(
      healthyFacts({ spec: { ...spec, expose: { rpc: { servedBy } } }, status }),
      (each) =>
        each.member.role === "FullNode"
          ? { ...each, pod: podOf("demo", "rpc-0", { ...pod, readyTurnedAtMs: NOW_MS }) }
          : each,
    );
  const running = networkStatus(healthyFacts(), assessed(healthyFacts()));

  it("is not Ready until that member is, and both objects quote the scheduler", () => {
    const facts = withServer("FullNodes", pending, running);
    const decision = assessed(facts);
    const cause = "rpc-0 finds no node (0/3 nodes are available)";
    expect(decision.conditions.Ready).toEqual({
      status: "False",
      reason: "NoRpcEndpoint",
      message: `Service demo-rpc has no endpoint: ${cause}`,
    });
    const [ofMember] = facts.members.slice(-1).map((each) => nodeStatus(facts, each, decision));
    expect(ofMember?.conditions?.[0]).toMatchObject({ reason: "Waiting", message: cause });
    const readyAfter = (pod: object) =>
      assessed(withServer("FullNodes", pod, networkStatus(facts, decision))).conditions.Ready
        .reason;
    expect([readyAfter({ ready: false }), readyAfter({})]).toEqual(["NoRpcEndpoint", "Ready"]);
  });

  it("is Ready if the validators serve too, or if the server only misses a probe", () => {
    const all = [
      withServer("All", pending, running),
      withServer("FullNodes", { ready: false }, running),
    ];
    expect(all.map((facts) => assessed(facts).conditions.Ready.reason)).toEqual(["Ready", "Ready"]);
  });
});

describe("FaultTolerant", () => {
  it("names the node that holds too many validators", () => {
    const facts = withMembers(healthyFacts(), (member) => ({
      ...member,
      pod: podOf("demo", member.member.name, { nodeName: "one" }),
    }));
    const { FaultTolerant, Ready } = assessed(facts).conditions;
    expect(FaultTolerant.reason).toBe("DomainTooLarge");
    expect(FaultTolerant.message).toContain("node one runs 4 of 4");
    expect(Ready.status).toBe("True");
  });

  it("has no reserve if one of four does not sign", () => {
    const facts = withResponses(1, (response) => ({ ...response, signedAgeMs: undefined }));
    expect(assessed(facts).conditions.FaultTolerant.reason).toBe("NoReserve");
  });

  it("says that three tolerate nothing", () => {
    const validators = { replicas: 3, allowNoFaultTolerance: true };
    const { FaultTolerant } = assessed(healthyFacts({ spec: { validators } })).conditions;
    expect(FaultTolerant.reason).toBe("TooFewValidators");
  });
});

it("a chain that decides blocks is not halted, though its status says so for a minute", () => {
  const reported = {
    type: "Quorate",
    status: "False",
    reason: "NoRecentCommit",
    message: "",
    lastTransitionTime: "2026-11-22T09:59:15Z",
  } as const;
  const facts = healthyFacts({ status: { conditions: [reported] } });
  expect(isChainHalted(facts, healthOf(facts))).toBe(false);
});

it("the height in the status is one that no single validator can raise", () => {
  const heightWith = (byzantine: number) => {
    const facts = withResponses(byzantine, (response) => ({ ...response, height: 9_000_000 }));
    return networkStatus(facts, assessed(facts)).chain?.height;
  };
  expect([heightWith(1), heightWith(2)]).toEqual([HEIGHT, 9_000_000]);
});

describe("one member of a chain with external validators", () => {
  function shared(change: Partial<ResponseFacts>): Facts {
    const from = { configMapRef: { name: "given" }, sha256: "0".repeat(64) };
    const chain = { id: "demo-1", profile: "Testnet", genesis: { from } } as const;
    const facts = withMembers(
      healthyFacts({ spec: { chain, validators: { replicas: 1 } } }),
      (each) => ({ ...each, response: each.response && { ...each.response, ...change } }),
    );
    return { ...facts, chain: { ...CHAIN, others: 3, othersSigning: 3 } };
  }

  it("does not take old blocks for new ones while it catches up", () => {
    expect(assessed(shared({})).conditions.Quorate.status).toBe("True");
    expect(assessed(shared({ isCatchingUp: true })).conditions.Quorate).toMatchObject({
      status: "Unknown",
      message: expect.stringContaining("val-0 must catch up"),
    });
  });

  it("is left to a drain only while the others decide blocks", () => {
    const needed = (commitAgeMs: number) => assessed(shared({ commitAgeMs })).budget.needed;
    expect([needed(500), needed(20_000)]).toEqual([0, 3]);
  });
});
