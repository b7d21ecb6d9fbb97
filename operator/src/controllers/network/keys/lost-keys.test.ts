import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { afterEach, beforeEach, expect, it } from "vitest";
import { VAULT } from "../../../../test/fake-signers.ts";
import {
  BANK_ADDRESS,
  chainOf,
  networkIn,
  payTo,
  runFor,
  runUntil,
} from "../../../../test/joint-chain.ts";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";

type Spec = Partial<NetworkSpecInput>;

const RULES = { version: 2, parameters: { maxSilentBlocks: 100 } };
let bench: OperatorBench;
let spec: Spec;

beforeEach(async () => {
  bench = await OperatorBench.start();
  spec = {};
});
afterEach(() => bench.close());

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
  await runUntil(
    bench,
    () => status().doing === "Complete" && chainOf(bench).voters.length === count,
  );
  expect(bench.names("StatefulSet")).not.toContain(`demo-${name}`);
  expect(["Ready", "Stalled"].map((type) => bench.condition(type).status)).toEqual([
    "True",
    "False",
  ]);
  expect(bench.cluster.stalls).toEqual([]);
}

it("replaces one of four validators at the chain's minimum, while a rollout waits", async () => {
  await start();
  loseKey("val-3");
  await awaitStep("DeclareKeyLost");
  expect(bench.condition("DisruptionBlocked").reason).toBe("None");
  declareLost("val-3", { template: { settings: { "consensus.assumeRuleSupport": true } } });
  expect(await awaitStep("SetRules")).toBe(JSON.stringify(RULES));
  await runFor(bench, 10);
  expect(chainOf(bench).voters).toHaveLength(4);
  apply({ rules: RULES });
  await passSilenceLimit();
  await expectReplaced("val-3", 4);
  expect(bench.condition("Progressing").message).toContain("back to 0");
  expect(bench.events.find(({ reason }) => reason === "ValidatorAdded")?.note).toContain(
    "save-keys",
  );
});

it("replaces one of five with signers, also after a suspension", async () => {
  await start({ validators: { replicas: 5, signer: {} } });
  loseKey("val-1", "val-1-signer");
  declareLost("val-1", { rules: RULES, suspend: true });
  await runUntil(bench, () => bench.condition("Ready").reason === "Suspended");
  expect(bench.names("Pod")).not.toContain("demo-val-1-0");
  apply({ suspend: false });
  await runUntil(bench, () => bench.condition("Quorate").status === "True");
  bench.cluster.stalls.length = 0;
  await passSilenceLimit();
  await expectReplaced("val-1", 5);
});

it("replaces a validator whose key was deleted in Vault", async () => {
  await start({ validators: { replicas: 4, signer: { vault: VAULT } } });
  declareLost("val-0");
  await runFor(bench, 3);
  expect(hasEvent("ValidatorAdded")).toBe(false);
  const { vault } = bench.cluster.signers;
  vault.delete([...vault.keys()].find((name) => name.includes("val-0")) ?? "");
  apply({ rules: RULES });
  await passSilenceLimit();
  await expectReplaced("val-0", 4);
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
    metadata: { name, namespace: "chain" },
    data,
  });

it("replaces a registered newcomer, although the treasury is lost too", async () => {
  const create = { allocations: [{ address: BANK_ADDRESS, amount: "5000" }] };
  await start({ chain: { id: "demo-1", profile: "Testnet", genesis: { create } } });
  apply({ validators: { replicas: 5 } });
  await runUntil(bench, () => hasEvent("ValidatorRegisters"));
  loseKey("val-4");
  bench.remove("Secret", "demo-treasury");
  declareLost("val-4");
  await awaitStep("ReplaceTreasury");
  await createSecret("demo-treasury", {
    "treasury.json": btoa(formatSeed(new Uint8Array(32).fill(7))),
  });
  apply({ rules: JSON.parse(await awaitStep("SetRules")) as Spec["rules"] });
  await payTo(bench, await awaitStep("FundTreasury"), 2_000n);
  await expectReplaced("val-4", 5);
  expect(status().rules?.parameters?.maxSilentBlocks).toBe(0);
});
