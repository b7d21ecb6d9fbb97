// spec.rules against the real ledger: the vote, the rules of a new genesis, and images that lack the chain's rules.

import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { fundedMainnet, startFundedMainnet } from "../../../../test/funded-mainnet.ts";
import { entryOf } from "../../../../test/key-holder.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { saveFirstKeys } from "../../../../test/saved-keys.ts";
import { parseNetwork } from "../../../api/network.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

type Spec = Partial<NetworkSpecInput>;

const V2 = { rules: { version: 2 } };
const repository = "registry.example/timed";
const imageOf = (tag: string): Spec => ({ image: { repository, tag } });
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.cluster.newestRules
    .set("old", 0)
    .set("0.2.0", 2)
    .set("0.3.0", 3)
    .set("next", NEWEST_RULES + 1);
});
afterEach(() => bench.close());

const apply = (spec: Spec) => bench.applyNetwork({ spec: { upgrade: { canary: 0 }, ...spec } });

/** Returns the reason of Progressing. */
async function settle(spec: Spec): Promise<string> {
  apply(spec);
  await bench.settle();
  await bench.turns(2);
  return bench.condition("Progressing").reason;
}

const rules = () => parseNetwork(bench.object("TimeCoinNetwork", "demo")).network?.status.rules;
const paid = () => bench.cluster.chainOf("demo")?.requests.length;
const message = () => bench.condition("Progressing").message;
const genesis = () => bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"];
const images = () =>
  bench.names("StatefulSet").map((name) => {
    const [, tag] = /timed:([\w.]+)/.exec(JSON.stringify(bench.object("StatefulSet", name))) ?? [];
    return tag;
  });

describe("a new genesis", () => {
  it("has the newest version that the image has, and the spec's parameters", async () => {
    const parameters = { minFee: "0.00002", maxSilentBlocks: 500 };
    await settle({ rules: { version: 2, parameters, admissionKey: "0".repeat(64) } });
    const file = JSON.parse(genesis() ?? "");
    expect(file.parameters).toMatchObject({
      rulesVersion: 2,
      minFee: "2000",
      maxSilentBlocks: 500,
    });
    expect([file.type, file.parameters.admissionKey]).toEqual(["timecoin/genesis/2", undefined]);
    expect([paid(), bench.names("Pod").length, rules()?.waiting]).toEqual([0, 4, undefined]);
  });

  it("is readable for the rules-1 build if one member's image is old", async () => {
    const members = [{ name: "val-1", image: `${repository}:old` }];
    expect(await settle({ validators: { replicas: 4, members } })).toBe("Complete");
    expect(genesis()).not.toMatch(/rulesVersion|"type"/);
  });

  const create = { externalValidators: [entryOf(7)] };

  it.each<[string, Spec]>([
    ["no check is wanted", { upgrade: { prepare: false } }],
    ["the namespace rejects the check", {}],
    ["others run validators", { chain: { id: "demo-1", profile: "Testnet", genesis: { create } } }],
  ])("waits for spec.rules if %s", async (_, spec) => {
    bench.fake.admission = ({ metadata }) =>
      metadata.name?.includes("-check-") ? "minimum cpu usage per Container is 50m" : undefined;
    apply(spec);
    await bench.turns(6);
    expect(genesis()).toBeUndefined();
    expect(bench.condition("Stalled").message).toContain("Set spec.rules.version");
    apply({ ...spec, ...V2 });
    await bench.turns(6);
    expect(genesis()).toContain('"rulesVersion": 2');
  });

  it("waits for an image that can be pulled and has the spec's version", async () => {
    bench.cluster.brokenTags.add("typo");
    apply(imageOf("typo"));
    await bench.turns(4);
    expect([genesis(), message()]).toEqual([
      undefined,
      expect.stringContaining("ImagePullBackOff"),
    ]);
    expect([await settle({ ...imageOf("old"), ...V2 }), genesis()]).toEqual([
      "RulesRefused",
      undefined,
    ]);
    expect([await settle({}), rules()?.version]).toEqual(["Complete", NEWEST_RULES]);
  });

  it("of a later version still takes spec.rules that name version 2", async () => {
    await settle({});
    expect([await settle(V2), paid()]).toEqual(["Complete", 0]);
    expect(await settle({ rules: { version: 2, parameters: { minFee: "0.1" } } })).toBe("Complete");
    expect(rules()).toMatchObject({ version: NEWEST_RULES, parameters: { minFee: "0.1" } });
  });

  it("has version 2 with an image of 0.2.0, which cannot admit by vote", async () => {
    const byVote = { rules: { version: 3, admitByVote: true } };
    expect(await settle({ ...imageOf("0.2.0"), ...byVote })).toBe("RulesRefused");
    expect([await settle(imageOf("0.2.0")), rules()?.version]).toEqual(["Complete", 2]);
  });
});

it("keeps the genesis of version 3 that an image of 0.3.0 got, advises the vote, and votes only if asked", async () => {
  const advice = () => bench.condition("RulesOutdated");
  const V4 = { rules: { version: 4 } };
  expect(await settle({ ...imageOf("0.3.0"), ...V4 })).toBe("RulesRefused");
  expect([await settle(imageOf("0.3.0")), rules()?.version]).toEqual(["Complete", 3]);
  expect(advice()).toMatchObject({
    status: "True",
    reason: "UpgradeNeeded",
    message: expect.stringContaining(`replace ${repository}:0.3.0 with`),
  });
  apply({ ...imageOf("0.3.0"), ...V4 });
  await bench.turns(3);
  expect([bench.condition("Progressing").reason, paid()]).toEqual(["AwaitingSupport", 0]);

  const first = genesis();
  await settle({});
  bench.remove("ConfigMap", "demo-genesis");
  expect([await settle({}), genesis(), paid()]).toEqual(["Complete", first, 0]);
  expect(advice()).toMatchObject({
    reason: "VoteNeeded",
    message: expect.stringContaining('set spec.rules to {"version":4}'),
  });
  const states = ["Ready", "Reconciling", "Stalled"].map((type) => bench.condition(type).status);
  expect(states).toEqual(["True", "False", "False"]);

  expect([await settle(V4), rules()?.version, paid()]).toEqual(["Complete", 4, 3]);
  expect([advice().status, genesis()]).toEqual(["False", first]);
});

describe("a chain of version 1", () => {
  it("gets version 2 once every member can, for a quorum of fees, and never its old image again", async () => {
    const fullNodes = [{ name: "rpc", replicas: 1 }];
    await settle({ ...imageOf("old"), fullNodes });
    apply({ ...imageOf("old"), fullNodes, ...V2 });
    await bench.turns(3);
    expect(bench.condition("Progressing").reason).toBe("AwaitingSupport");
    expect(rules()?.waiting).toContain("5 members lack");
    apply({ fullNodes, ...V2 });
    for (let i = 0; i < 99 && paid() === 0; i++) await bench.turns(1);
    expect([bench.cluster.evicted.length, paid()]).toEqual([5, 1]);
    bench.restart();
    for (let i = 0; i < 3; i++) await bench.reconcile();
    expect(paid()).toBe(1);
    await bench.settle();
    expect([rules()?.version, paid()]).toEqual([2, 3]);
    expect(bench.events.map(({ reason }) => reason)).toEqual(
      expect.arrayContaining(["RulesApproved", "RulesActivated"]),
    );

    const members = [{ name: "val-0", image: `${repository}:old` }];
    for (const spec of [
      imageOf("old"),
      { ...imageOf("old"), upgrade: { prepare: false } },
      { validators: { replicas: 4, members } },
    ]) {
      expect(await settle({ fullNodes, ...spec })).toBe("PreparationFailed");
      expect(message()).toContain("only rules version 1, and the chain follows version 2");
    }
    expect([bench.cluster.evicted.length, images()]).toEqual([5, Array(5).fill("1.4.0")]);
  });

  it("names the approvals that external validators owe, and keeps its image from the first one on", async () => {
    const externalValidators = [7, 8].map(entryOf);
    for (const { publicKey } of externalValidators) bench.cluster.outsiders.set(publicKey, true);
    const chain = {
      id: "demo-1",
      profile: "Testnet",
      genesis: { create: { externalValidators } },
    } as const;
    await settle({ chain, rules: { version: 1 } });
    expect(rules()).toMatchObject({ version: 1, hasVotes: false });
    apply({ chain, ...V2 });
    await bench.turns(14);
    expect([paid(), rules()?.proposal?.missing]).toEqual([4, 1]);
    expect(bench.condition("Progressing").reason).toBe("AwaitingApprovals");
    expect(message()).toContain(`governance approve ${rules()?.proposal?.id}`);
    expect(await settle({ chain, ...imageOf("old") })).toBe("PreparationFailed");
  });
});

describe("an old manifest of a Mainnet", () => {
  const withRules = (more: object): Spec => ({ rules: { version: NEWEST_RULES, ...more } });

  async function rollBack(old: object, current: object): Promise<string> {
    await startFundedMainnet(bench, withRules(old));
    await bench.turns(2);
    expect(await settle(fundedMainnet(withRules(current)))).toBe("Complete");
    bench.restart();
    return await settle(fundedMainnet(withRules(old)));
  }

  it.each([
    ["a former admission key", { admissionKey: entryOf(7).publicKey }, { admitByVote: true }],
    [
      "a limit of silence",
      { parameters: { maxSilentBlocks: 100 } },
      { parameters: { maxSilentBlocks: 0 } },
    ],
  ])("brings back %s only with a new activation height", async (_, old, current) => {
    expect([await rollBack(old, current), paid()]).toEqual(["RulesRefused", 3]);
    expect(message()).toContain("set a new spec.rules.activationHeight");
    apply(fundedMainnet(withRules({ ...old, activationHeight: 9_000 })));
    await bench.turns(10);
    expect(bench.condition("Progressing").reason).toBe("AwaitingActivation");
  });

  it("brings back a fee, which the next vote can undo", async () => {
    const withFee = (minFee: string) => ({ parameters: { minFee } });
    expect(await rollBack(withFee("0.1"), withFee("0.2"))).toBe("Complete");
    expect(rules()?.parameters?.minFee).toBe("0.1");
  });
});

describe("a chain of version 2", () => {
  const withFee = (minFee: string, more = {}) => ({
    rules: { version: 2, parameters: { minFee }, ...more },
  });

  it("refuses what it cannot get, and pays nothing for it", async () => {
    await settle(V2);
    for (const [spec, words] of [
      [{ rules: { version: 1 } }, "Name 2 or more"],
      [withFee("0.1", { activationHeight: 2 }), "Name a later height"],
      [withFee("0.1", { admissionKey: "f".repeat(64) }), "not a valid public key"],
      [withFee("0.1", { admissionKey: ADMISSION_BY_VOTE }), "would admit nobody"],
    ] as const) {
      expect([await settle(spec), message()]).toEqual([
        "RulesRefused",
        expect.stringContaining(words),
      ]);
      expect([bench.condition("Stalled").status, bench.condition("Ready").status]).toEqual([
        "True",
        "True",
      ]);
    }
    expect(paid()).toBe(0);
  });

  it("can pay under the highest fee and dust, and does not undo a later vote", async () => {
    await settle(V2);
    await settle({ rules: { version: 2, parameters: { minFee: "1", dust: "1" } } });
    await settle(withFee("0.5"));
    const status = bench.object("TimeCoinNetwork", "demo")?.status ?? {};
    await settle(withFee("0.2"));
    expect(paid()).toBe(9);
    // As if others had cast the last vote.
    apply(withFee("0.5"));
    bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status }));
    await bench.turns(4);
    expect([paid(), message()]).toEqual([9, expect.stringContaining("overruled")]);
  });

  it("adopts admission by vote together with version 3", async () => {
    await settle(V2);
    expect(await settle({ rules: { version: 3, admitByVote: true } })).toBe("Complete");
    expect([rules(), paid()]).toMatchObject([{ version: 3, admitsByVote: true }, 3]);
    expect(JSON.stringify([rules(), bench.events])).not.toContain(ADMISSION_BY_VOTE);
  });

  it("reports a treasury that cannot pay", async () => {
    const chain = { id: "demo-1", profile: "Mainnet" } as const;
    apply({ chain, allowNoBackup: true, ...V2 });
    await saveFirstKeys(bench);
    await settle({ chain, ...V2 });
    expect(await settle({ chain, ...withFee("0.1") })).toBe("RulesRefused");
    expect(rules()?.waiting).toMatch(/Pay to TIME1/);
  });

  it("is not taken back to an image that lacks a scheduled version", async () => {
    await settle({});
    const stable = `${repository}:1.4.0`;
    await settle(imageOf("next"));
    const spec = {
      ...imageOf("next"),
      rules: { version: NEWEST_RULES + 1, activationHeight: 9_000 },
    };
    apply(spec);
    await bench.turns(10);
    expect(bench.condition("Progressing").reason).toBe("AwaitingActivation");
    expect([rules()?.scheduled, paid()]).toEqual([{ version: NEWEST_RULES + 1, height: 9_000 }, 3]);
    // As if the vote had overtaken the end of the upgrade, which then fails.
    const target = `${repository}:next`;
    const assigned = [{ image: target, members: ["val-0", "val-1", "val-2", "val-3"] }];
    const upgrade = { stable, target, assigned, stage: "Degraded", failure: "val-3 has crashed" };
    bench.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      status: { ...network.status, upgrade },
    }));
    expect([await settle(spec), message()]).toEqual([
      "Degraded",
      expect.stringContaining("No member returns"),
    ]);
    expect(await settle({})).toBe("ImageTooOld");
    expect([images(), bench.cluster.evicted.length]).toEqual([Array(4).fill("next"), 4]);
  });
});
