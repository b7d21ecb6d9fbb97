import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { BackupBench } from "../../../../test/backup-bench.ts";
import { BenchKubectl } from "../../../../test/bench-kubectl.ts";
import { VAULT } from "../../../../test/fake-signers.ts";
import {
  BANK_ADDRESS,
  chainOf,
  networkIn,
  payTo,
  rotateAsThief,
  runFor,
  runUntil,
  silenceKeyOf,
} from "../../../../test/joint-chain.ts";
import { GRANTED } from "../../../../test/kube-harness.ts";
import type { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { fileIn } from "../../../observe/keys/key-custody.ts";

type Spec = Partial<NetworkSpecInput>;

const RULES = { version: 2, parameters: { maxSilentBlocks: 100 } };
let world: BackupBench;
let bench: OperatorBench;
let spec: Spec;

beforeEach(async () => {
  world = await BackupBench.start();
  ({ bench } = world);
  spec = {};
});
afterEach(() => world.close());

function apply(change: Spec): void {
  spec = { ...spec, ...change };
  bench.applyNetwork({ spec });
}

async function start(first: Spec = {}): Promise<void> {
  apply(first);
  await bench.converge();
}

const declareLost = (name: string, more: Spec = {}): void =>
  apply({
    validators: { replicas: 4, ...spec.validators, members: [{ name, keyLost: true }] },
    ...more,
  });

function loseKey(name: string, pod = name): void {
  bench.remove("Secret", `demo-${name}-keys`);
  bench.remove("Pod", `demo-${pod}-0`);
  bench.restart();
}

const status = () => networkIn(bench).status;
const hasEvent = (reason: string): boolean => bench.events.some((each) => each.reason === reason);

/** Runs until the status offers this step, and returns the step's value. */
async function awaitStep(action: string): Promise<string> {
  const find = () => status().nextSteps?.find((each) => each.action === action);
  await runUntil(bench, () => find() !== undefined);
  return find()?.value ?? "";
}

async function passSilenceLimit(): Promise<void> {
  await runUntil(bench, () => status().rules?.parameters?.maxSilentBlocks === 100);
  await runFor(bench, 8);
  for (let i = 0; i < 180; i++) bench.cluster.turn();
}

async function expectReplaced(name: string, count: number): Promise<void> {
  const isGone = () => !bench.names("StatefulSet").includes(`demo-${name}`);
  await runUntil(bench, () => status().doing === "Complete" && isGone());
  expect(chainOf(bench).voters).toHaveLength(count);
  expect(["Ready", "Stalled"].map((type) => bench.condition(type).status)).toEqual([
    "True",
    "False",
  ]);
  expect(bench.cluster.stalls).toEqual([]);
}

const withdrawals = () => bench.events.filter(({ reason }) => reason === "ValidatorWithdrawn");
const FUNDED = { create: { allocations: [{ address: BANK_ADDRESS, amount: "5000" }] } };
const WITH_BANK: Spec = { chain: { id: "demo-1", profile: "Testnet", genesis: FUNDED } };

it("withdraws one of four validators after its replacement has joined, while a rollout waits", async () => {
  await start();
  loseKey("val-3");
  await awaitStep("DeclareKeyLost");
  expect(bench.condition("DisruptionBlocked").reason).toBe("None");
  declareLost("val-3", { template: { settings: { "consensus.assumeRuleSupport": true } } });
  await expectReplaced("val-3", 4);
  const steps = bench.events.filter(({ reason }) => reason.startsWith("Validator"));
  expect(steps.map(({ reason }) => reason.replace("Validator", "")).join()).toBe(
    "Added,Registers,Begins,Withdrawn,Removed",
  );
  expect(steps[0]?.note).toContain("save-keys");
  expect(bench.condition("Progressing").message).toMatch(/remove its keyLost$/);
});

it("withdraws one of five with signers first, also after a suspension", async () => {
  await start({ validators: { replicas: 5, signer: {} } });
  loseKey("val-1", "val-1-signer");
  declareLost("val-1", { suspend: true });
  await runUntil(bench, () => bench.condition("Ready").reason === "Suspended");
  expect(bench.names("Pod")).not.toContain("demo-val-1-0");
  apply({ suspend: false });
  await runUntil(bench, () => bench.condition("Quorate").status === "True");
  bench.cluster.stalls.length = 0;
  await expectReplaced("val-1", 5);
});

it("replaces a validator whose key was deleted in Vault, on a chain that admits by vote", async () => {
  const rules = { version: 3, admitByVote: true };
  await start({ rules, validators: { replicas: 4, signer: { vault: VAULT } } });
  const { vault } = bench.cluster.signers;
  vault.delete([...vault.keys()].find((name) => name.includes("val-0")) ?? "");
  declareLost("val-0");
  await expectReplaced("val-0", 4);
});

it("votes out a founder of a Devnet, which has no bond", async () => {
  await start({ chain: { id: "demo-1", profile: "Devnet" } });
  loseKey("val-3");
  declareLost("val-3");
  await expectReplaced("val-3", 4);
  expect(withdrawals()).toEqual([]);
});

it("reports a key that a thief has rotated, and withdraws the validator while the thief signs", async () => {
  await start(WITH_BANK);
  const secret = bench.object("Secret", "demo-val-2-keys");
  const file = secret && fileIn(secret, "validator.json");
  if (file?.ok !== true) throw new Error("val-2 has no key");
  const thief = await rotateAsThief(chainOf(bench), openSigningKey(file.seed));
  bench.cluster.outsiders.set(thief, true);
  const signing = () => JSON.stringify(bench.object("TimeCoinNode", "demo-val-2")?.status);
  await runUntil(bench, () => {
    bench.elapse(20_000);
    return signing().includes("stolen-key.md");
  });
  expect(await new BenchKubectl(world).plugin("declare-lost demo val-2 --yes")).toMatch(/^0 /);
  await expectReplaced("val-2", 4);
  const { members } = chainOf(bench).head.validatorState;
  const stolen = members.find(({ validator }) => toHex(validator.publicKey) === thief);
  expect([stolen?.convictedAt, withdrawals().length]).toEqual([0, 1]);
  expect(new Set(members.map(({ owner }) => toHex(owner))).size).toBe(1);
});

it("advises rules version 3 on an older chain, and then withdraws the validator", async () => {
  await start({ rules: { version: 2 } });
  loseKey("val-3");
  declareLost("val-3");
  expect(await awaitStep("SetRules")).toBe('{"version":3}');
  apply({ rules: { version: 3 } });
  await expectReplaced("val-3", 4);
  expect(status().rules).toMatchObject({ version: 3, parameters: { maxSilentBlocks: 0 } });
});

it("advises a limit of silence if the image lacks rules version 3", async () => {
  bench.cluster.newestRules.set("1.4.0", 2);
  await start();
  silenceKeyOf(bench, "val-3");
  loseKey("val-3");
  declareLost("val-3");
  expect(await awaitStep("SetRules")).toBe(JSON.stringify(RULES));
  await runFor(bench, 10);
  expect(chainOf(bench).voters).toHaveLength(4);
  apply({ rules: RULES });
  await passSilenceLimit();
  await expectReplaced("val-3", 4);
  expect(bench.condition("Progressing").message).toContain("back to 0");
});

describe("a mistaken declaration", () => {
  it("removes no validator whose key is in Vault, whatever keeps it from signing", async () => {
    await start({ validators: { replicas: 5, signer: { vault: VAULT } } });
    bench.remove("Pod", "demo-val-1-0");
    declareLost("val-1");
    await bench.probe();
    await bench.reconcile();
    await runFor(bench, 8);
    expect([withdrawals(), status().voidKeyLost]).toEqual([[], ["val-1"]]);
  });

  it("is void once the validator signs, so a later loss of its Secret needs a new one", async () => {
    await start({ validators: { replicas: 5 } });
    declareLost("val-1");
    await runUntil(bench, () => status().voidKeyLost !== undefined);
    loseKey("val-1");
    await awaitStep("DeclareKeyLost");
    expect(withdrawals()).toEqual([]);
    expect(bench.condition("Accepted").message).toContain("remove the void keyLost of val-1");
    apply({ validators: { replicas: 5 } });
    await bench.reconcile();
    declareLost("val-1");
    await expectReplaced("val-1", 5);
  });
});

it("keeps a validator whose key is found after the declaration", async () => {
  await start();
  const { voters } = chainOf(bench);
  const data = bench.object("Secret", "demo-val-3-keys")?.data ?? {};
  loseKey("val-3");
  declareLost("val-3");
  await runUntil(bench, () => hasEvent("ValidatorRegisters"));
  await createSecret("demo-val-3-keys", data);
  await expectReplaced("val-4", 4);
  expect(chainOf(bench).voters).toEqual(voters);
});

const createSecret = (name: string, data: Record<string, string>): Promise<void> =>
  bench.createForeign("Secret", {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name, namespace: "chain", labels: GRANTED },
    data,
  });

const createTreasury = (name: string): Promise<void> =>
  createSecret(name, { "treasury.json": btoa(formatSeed(new Uint8Array(32).fill(7))) });

async function loseNewcomer(): Promise<void> {
  await start(WITH_BANK);
  apply({ validators: { replicas: 5 } });
  await runUntil(bench, () => hasEvent("ValidatorRegisters"));
  loseKey("val-4");
  declareLost("val-4");
}

const lockedBonds = (): number =>
  chainOf(bench).head.validatorState.members.filter(({ until }) => until === NEVER).length;

it("withdraws a registered newcomer with the first treasury, while another one pays", async () => {
  await loseNewcomer();
  await createTreasury("bank");
  const membership = { treasurySecretRef: { name: "bank" } };
  apply({ validators: { replicas: 5, ...spec.validators, membership } });
  await payTo(bench, await awaitStep("FundTreasury"), 2_000n);
  await expectReplaced("val-4", 5);
  expect([lockedBonds(), withdrawals().length]).toEqual([5, 1]);
});

it("votes out a registered newcomer if the treasury is lost too", async () => {
  await loseNewcomer();
  bench.remove("Secret", "demo-treasury");
  await awaitStep("ReplaceTreasury");
  await createTreasury("demo-treasury");
  apply({ rules: JSON.parse(await awaitStep("SetRules")) as Spec["rules"] });
  await payTo(bench, await awaitStep("FundTreasury"), 2_000n);
  await expectReplaced("val-4", 5);
  expect([lockedBonds(), withdrawals().length]).toEqual([5, 0]);
});
