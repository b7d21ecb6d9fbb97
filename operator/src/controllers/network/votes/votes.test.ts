// Votes on members against the real ledger: a network that holds a quorum, and a party that does not.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { ADMISSION_BY_VOTE, type MemberChange } from "@timecoin/protocol/types/member-votes";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { VAULT } from "../../../../test/fake-signers.ts";
import {
  chainOf,
  jointGenesis,
  networkIn,
  payTo,
  runFor,
  runUntil,
  voteAs,
} from "../../../../test/joint-chain.ts";
import { entryOf, importAs, seedsOf } from "../../../../test/key-holder.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { TaskBench } from "../../../../test/task-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { sha256Of } from "../../../observe/keys/genesis-reader.ts";

type Spec = Partial<NetworkSpecInput>;

const DAY_MS = 86_400_000;
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const status = () => networkIn(bench).status;
const paid = () => chainOf(bench).requests.length;
const voters = () => chainOf(bench).voters.length;
const approvals = () => chainOf(bench).head.validatorState.rules?.memberApprovals ?? [];
const risk = () => bench.condition("MembershipAtRisk");
const refusal = () => bench.condition("ScaleRefused");
const events = (reason: string) => bench.events.filter((each) => each.reason === reason);
const candidate = (number: number) => {
  const { publicKey, nodeKey } = entryOf(number);
  return { name: `val-${number}.east`, publicKey, nodeKey };
};
const idOf = (number: number) => nodeIdOf(fromHex(entryOf(number).nodeKey));

describe("a network that holds a quorum", () => {
  async function settle(spec: Spec = {}): Promise<void> {
    bench.applyNetwork({ spec: { rules: { version: 4, admitByVote: true }, ...spec } });
    await bench.settle();
    await runFor(bench, 4);
  }

  it.each<[string, Partial<Spec["validators"]>]>([
    ["groups", { groups: [{ name: "eu" }, { name: "us", tier: "Silver" }] }],
    ["keys in Vault", { signer: { vault: VAULT } }],
  ])("scales with %s, for a quorum of approvals", async (_, more) => {
    await settle({ validators: { ...more, replicas: 4 } });
    expect([status().rules?.admitsByVote, status().rules?.admissionKey]).toEqual([true, undefined]);
    await settle({ validators: { ...more, replicas: 6 } });
    expect([voters(), events("MemberApproved").length, paid()]).toEqual([6, 3 + 4, 7 + 4]);
    await settle({ validators: { ...more, replicas: 5 } });
    expect([voters(), paid(), status().doing]).toEqual([5, 12, "Complete"]);
    expect([status().votes, status().votedOut, risk().reason]).toEqual([
      undefined,
      undefined,
      "None",
    ]);
    expect(bench.events.filter(({ type }) => type === "Warning")).toEqual([]);
  });

  it("approves once across restarts, renews after a rotation and an expiry, and revokes", async () => {
    await settle();
    const votes = { admit: [candidate(7)] };
    bench.applyNetwork({ spec: { votes } });
    await runUntil(bench, () => paid() === 1);
    bench.restart();
    for (let i = 0; i < 3; i++) await bench.reconcile();
    expect(paid()).toBe(1);
    await settle({ votes });
    expect([paid(), status().votes]).toMatchObject([
      3,
      [{ kind: "Admit", name: "val-7.east", isWanted: true, approvals: 3, missing: 0 }],
    ]);

    const tasks = new TaskBench(bench);
    tasks.apply({ action: "RotateKey", member: "val-0" });
    await tasks.finish();
    await settle({ votes });
    expect([approvals().length, events("MemberApproved").length]).toEqual([3, 4]);

    chainOf(bench).grow(undefined, chainOf(bench).head.timestampMs + 8 * DAY_MS);
    expect(approvals()).toEqual([]);
    await runFor(bench, 12);
    expect([approvals().length, events("MemberApproved").length]).toEqual([3, 7]);

    await settle();
    expect([approvals(), events("ApprovalRevoked").length]).toEqual([[], 3]);
    expect(status().votes).toBeUndefined();
  });

  it("pays nothing for what the chain cannot do, and names the rules that it needs", async () => {
    const externalValidators = [entryOf(8)];
    bench.cluster.outsiders.set(entryOf(8).publicKey, true);
    const genesis = { create: { externalValidators } };
    const chain = { id: "demo-1", profile: "Testnet", genesis } as const;
    const votes = { admit: [candidate(7)], remove: [{ nodeId: idOf(8) }] };
    await settle({ chain, votes, rules: { version: 2 } });
    expect([paid(), status().votes?.map(({ waiting }) => waiting)]).toEqual([
      0,
      [
        expect.stringContaining('set spec.rules to {"version":3}'),
        expect.stringContaining('set spec.rules to {"version":3,"admitByVote":true}'),
      ],
    ]);
    await settle({ chain, votes });
    await runUntil(bench, () => voters() === 4 && status().votes?.[0]?.missing === 0);
    expect(status().votes).toMatchObject([{ name: "val-7.east" }]);
  });
});

describe("a party", () => {
  const NAMES = ["north", "south", "west"];
  let genesis: string;

  function apply(more: Spec = {}): void {
    const from = { configMapRef: { name: "given" }, sha256: sha256Of(genesis) };
    const chain = { id: "demo-1", profile: "Testnet", genesis: { from } } as const;
    const partners = NAMES.map((name, i) => ({ name, nodes: [idOf(i)] }));
    const consortium = { party: "own", partners };
    bench.applyNetwork({ spec: { chain, consortium, validators: { replicas: 1 }, ...more } });
  }

  /** The network runs the fourth validator of the genesis, and has a treasury without coins. */
  async function found(parameters: object = { admissionKey: ADMISSION_BY_VOTE }): Promise<void> {
    for (const i of NAMES.keys()) bench.cluster.outsiders.set(entryOf(i).publicKey, true);
    genesis = jointGenesis({ rulesVersion: 3, ...parameters });
    const metadata = { name: "given", namespace: "chain" };
    const data = { "genesis.json": genesis };
    await bench.createForeign("ConfigMap", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    const validators = { replicas: 1, keys: { source: "Import" } } as const;
    const chain = { id: "demo-1", profile: "Testnet", genesis: { awaited: {} } } as const;
    bench.applyNetwork({ spec: { chain, consortium: { party: "own" }, validators } });
    await importAs(bench, "val-0", seedsOf(3));
    await bench.converge();
    apply({ validators });
    await runUntil(bench, () => status().doing === "Complete");
  }

  async function fund(): Promise<void> {
    await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
    await payTo(bench, /Pay to (\w+)/.exec(refusal().message)?.[1] ?? "", 3_000n);
  }

  async function approveAs(numbers: readonly number[], change: MemberChange): Promise<void> {
    for (const number of numbers) {
      await voteAs(bench, number, change);
      bench.cluster.turn();
    }
  }

  const removal = (number: number) =>
    ({ kind: "remove", nodeKey: fromHex(entryOf(number).nodeKey) }) as const;

  it("waits for its partners' approvals, runs a task and a rollout meanwhile, and then joins", async () => {
    await found();
    expect(risk().reason).toBe("None");
    const fullNodes = [{ name: "rpc", replicas: 1 }];
    apply({ validators: { replicas: 2 }, fullNodes });
    await fund();
    await runUntil(bench, () => refusal().reason === "AwaitingAdmission" && paid() === 1);
    await runFor(bench, 4);
    const [vote] = status().votes ?? [];
    expect(refusal().message).toMatch(
      /2 more must come from north, south, west\. Send .* entry demo/,
    );
    expect([paid(), vote, vote?.shares?.[0]]).toMatchObject([
      1,
      { name: "val-1", party: "own", approvals: 1, missing: 2, missingFrom: NAMES },
      { party: "own", validators: 2, percent: 40 },
    ]);
    expect(["Ready", "Stalled"].map((type) => bench.condition(type).status)).toEqual([
      "True",
      "False",
    ]);

    const tasks = new TaskBench(bench);
    tasks.apply({ action: "Snapshot", member: "rpc-0", backup: { claimName: "copy" } });
    await tasks.finish();
    apply({ validators: { replicas: 2 }, fullNodes, logLevel: "debug" });
    bench.cluster.turnHolder = idOf(3);
    const isRolled = (name: string) => bench.cluster.evicted.includes(`demo-${name}-0`);
    await runUntil(bench, () => ["val-0", "val-1"].every(isRolled));

    const [publicKey, nodeKey] = [fromHex(vote?.publicKey ?? ""), fromHex(vote?.nodeKey ?? "")];
    await approveAs([0, 1], { kind: "admit", publicKey, nodeKey });
    await runUntil(bench, () => voters() === 5 && status().doing === "Complete");
    expect([paid(), status().votes]).toEqual([5, undefined]);
  });

  it("shows a removal that others propose, and what it waits for at the chain's minimum", async () => {
    await found({ admissionKey: ADMISSION_BY_VOTE, minValidators: 4 });
    await approveAs([0, 1], removal(2));
    await runFor(bench, 3);
    expect([paid(), status().votes]).toMatchObject([
      2,
      [{ kind: "Remove", party: "west", isWanted: false, missingFrom: ["own", "west"] }],
    ]);
    apply({ votes: { remove: [{ nodeId: idOf(2) }] } });
    await fund();
    await runUntil(bench, () => status().votes?.[0]?.missing === 0);
    const next = 'every party set spec.rules to {"version":3,"parameters":{"minValidators":3}}';
    expect([voters(), status().votes?.[0]?.waiting]).toEqual([4, expect.stringContaining(next)]);
    expect(bench.condition("Progressing").message).toContain(next);
  });

  it("reports that the ledger of rules version 4 waits for signers, and revokes nothing", async () => {
    await found({ rulesVersion: 4, admissionKey: ADMISSION_BY_VOTE });
    apply({ votes: { remove: [{ nodeId: idOf(2) }] } });
    await fund();
    await runUntil(bench, () => approvals().length === 1);
    bench.cluster.outsiders.set(entryOf(1).publicKey, false);
    for (let i = 0; i < 25; i++) bench.cluster.turn();
    await approveAs([0, 1], removal(2));
    await runFor(bench, 4);
    const why = "the 3 validators that would stay need 3 for a block, and 2 have signed recently";
    expect([voters(), paid(), status().votes?.[0]?.waiting]).toEqual([4, 3, why]);
    expect(bench.condition("Progressing").message).toContain(why);
    bench.cluster.outsiders.set(entryOf(1).publicKey, true);
    await runUntil(bench, () => voters() === 3);
  });

  it("is warned of an open chain, and is not replaced once it is voted out", async () => {
    await found({ maxEvidenceAgeBlocks: 100, maxEvidenceAgeMs: 1_000 });
    expect([risk().reason, risk().message]).toEqual([
      "AnyoneMayJoin",
      expect.stringContaining('{"version":3,"admitByVote":true}'),
    ]);
    const votes = { admit: [candidate(3)] };
    apply({ votes });
    // The operator sees none of the approvals.
    await approveAs([0, 1, 2], removal(3));
    for (let i = 0; i < 4; i++) bench.cluster.turn();
    await runFor(bench, 6);
    expect([voters(), status().doing, events("VotedOut")]).toMatchObject([
      3,
      "VotedOut",
      [{ type: "Warning", note: expect.stringContaining("val-0 was voted out") }],
    ]);
    for (let i = 0; i < 250; i++) chainOf(bench).grow();
    expect(chainOf(bench).head.validatorState.members).toHaveLength(3);
    bench.restart();
    await runFor(bench, 6);
    expect([paid(), bench.names("StatefulSet"), risk().reason, status().votes]).toEqual([
      3,
      ["demo-val-0"],
      "VotedOut",
      undefined,
    ]);
    expect(bench.condition("Stalled").status).toBe("False");

    apply({ validators: { replicas: 1, members: [{ name: "val-0", state: "Leave" }] } });
    await fund();
    await runUntil(bench, () => voters() === 4 && status().doing === "Complete");
    expect([bench.names("StatefulSet"), status().votedOut]).toEqual([["demo-val-1"], undefined]);
    expect(bench.names("Secret")).toContain("demo-val-0-keys");
    expect(bench.names("PersistentVolumeClaim")).toContain("demo-val-0-data");
  });

  it("is warned of a single admission key, and stays healthy", async () => {
    await found({ admissionKey: entryOf(9).publicKey });
    await runFor(bench, 2);
    const types = ["MembershipAtRisk", "Ready", "Reconciling", "Stalled"];
    expect(types.map((type) => bench.condition(type).reason)).toEqual([
      "SingleKeyAdmits",
      "Ready",
      "None",
      "None",
    ]);
  });
});
