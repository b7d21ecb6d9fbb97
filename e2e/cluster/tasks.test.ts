// Each action of a TimeCoinTask on a real cluster, as the pages for operators describe it.

import type { GenesisFile } from "@timecoin/protocol/genesis";
import { beforeAll, describe, expect, it } from "vitest";
import { followGuide } from "../../tools/network/guides.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

describe("tasks on a network of four", () => {
  const fixture = useCluster("tasks");
  const network = () => new NetworkHandle(fixture().kube, "demo");
  const kubectl = async (...args: readonly string[]) =>
    await fixture().kube.run(args, { timeoutMs: WAIT_MS, allowFailure: true });
  const self = async (member: string) => (await network().nodeStatus(`demo-${member}-0`)).self;

  /** Where the commands fail, the error says what each task waits for. */
  async function follow(page: string, heading: string, run: object): Promise<string> {
    try {
      return await followGuide(fixture().kube, heading, {
        page,
        member: "",
        timeoutMs: WAIT_MS,
        ...run,
      });
    } catch (cause) {
      const { stdout } = await kubectl("get", "tct,pods", "-o", "wide");
      throw new Error(`${page}: ${String(cause)}\n${stdout}`, { cause });
    }
  }

  const approve = (task: string) => follow("tasks", "Approve a plan", { task });

  /** Returns what the API server has against the task. */
  async function create(name: string, fields: object): Promise<string> {
    const spec = { networkRef: { name: "demo" }, ...fields };
    const task = {
      apiVersion: "timecoin.dev/v1alpha1",
      kind: "TimeCoinTask",
      metadata: { name },
      spec,
    };
    const options = { input: JSON.stringify(task), allowFailure: true };
    return (await fixture().kube.run(["create", "-f", "-"], options)).stderr;
  }

  beforeAll(async () => {
    const { kube, product } = fixture();
    const genesis = { create: { emptyBlockInterval: "500ms" } };
    await kube.apply(
      smallNetwork("demo", product, { chain: { id: "demo", profile: "Devnet", genesis } }),
    );
    await network().waitForCondition("Ready", "True", WAIT_MS);
  });

  it("rotates a key, and guards both Secrets", async () => {
    const [before, lives] = [await self("val-2"), await network().lives()];
    await follow("guides/kubernetes/keys.md", "Rotate a validator's key", { member: "val-2" });
    // A second run must not report the success of the first.
    await expect(
      follow("guides/kubernetes/keys.md", "Rotate a validator's key", { member: "val-2" }),
    ).rejects.toThrow("has changed its key before");
    await fixture().kube.waitFor("val-2 drops its old key", WAIT_MS, async () => {
      const now = await self("val-2").catch(() => undefined);
      return now?.nextPublicKey === null ? { done: undefined } : { waiting: JSON.stringify(now) };
    });
    await network().waitForRest(WAIT_MS);
    const after = await self("val-2");
    expect(after.signState).toBe("kept");
    expect(after).toMatchObject({ nodeId: before.nodeId, validator: true, notSigning: null });
    expect(after.publicKey).not.toBe(before.publicKey);
    expect(await network().lives()).toEqual({ ...lives, "demo-val-2-0": expect.any(String) });
    for (const secret of ["demo-val-2-keys", "demo-val-2-keys-2"])
      expect((await kubectl("delete", "secret", secret, "--dry-run=server")).stderr).toContain(
        "is in use",
      );
  });

  it("moves the validators to signers and back, and none signs twice", async () => {
    for (const signer of [{}, null]) {
      if (signer === null) await network().patch({ validators: { signer } });
      else {
        await follow("signers", "Move a running network", { timeoutMs: WAIT_MS });
        const log = await follow("signers", "When a signer fails", { member: "val-2" });
        expect(log).toContain("signer listening");
      }
      await network().waitForRest(WAIT_MS);
      const statuses = await network().waitForMembers(4, WAIT_MS);
      for (const { self: own, validators } of statuses) {
        expect([own.signState, own.notSigning, validators.ejected]).toEqual(["kept", null, []]);
        expect(Boolean(own.signer)).toBe(signer !== null);
      }
      const isReference = ["grep", "-q", "key-reference", "/etc/timecoin/keys/validator.json"];
      expect((await kubectl("exec", "demo-val-2-0", "--", ...isReference)).exitCode).toBe(
        signer === null ? 1 : 0,
      );
    }
    await fixture().kube.waitFor("the signers are removed", WAIT_MS, async () => {
      const { stdout } = await kubectl(
        "get",
        "sts,svc,pods",
        "-l=timecoin.dev/signer-of",
        "-o=name",
      );
      return stdout === "" ? { done: undefined } : { waiting: stdout };
    });
  });

  it("refuses a task that cannot work, and every change but the approval", async () => {
    expect(await create("x", { action: "Snapshot", member: "val-0" })).toContain("need backup");
    expect(await create("x", { action: "RotateKey" })).toContain("needs one");
    const successor = { name: "next", chainId: "next" };
    expect(await create("x", { action: "RotateKey", member: "val-0", successor })).toContain(
      "only RecoverQuorum takes",
    );
    await create("y", { action: "RotateKey", member: "val-9" });
    const patch = ["patch", "tct/y", "--type=merge", "-p", '{"spec":{"member":"val-1"}}'];
    expect((await kubectl(...patch)).stderr).toContain("only approvedPlan can be changed");
  });

  it("backs up one member and restores another, which keeps its sign state", async () => {
    const saved = /saved (blocks 1 to \d+)/.exec(
      await follow("guides/kubernetes/backup.md", "Back up the chain", { member: "val-0" }),
    );
    const output = await follow("incidents/volumes.md", "Restore a member", {
      member: "val-2",
      variables: { SOURCE: "Backup" },
    });
    expect(output).toContain("a sign state too");
    const claim = await kubectl("get", "pvc/demo-backup-1", "-o=jsonpath={.metadata.annotations}");
    expect(claim.stdout).toContain(`last-hash":"${/has the hash (\w+)/.exec(output)?.[1]}"`);
    expect(output).toContain(`restored ${saved?.[1]};`);
    const back = await network().waitForSigning("demo-val-2-0", WAIT_MS);
    expect(back.self).toMatchObject({ signState: "kept", notSigning: null });
  });

  it("checks a backup before it deletes a claim for it", async () => {
    const backup = { claimName: "demo-backup-1" };
    await create("fresh", {
      action: "Restore",
      member: "val-0",
      source: "Backup",
      backup,
      newClaim: true,
    });
    expect(await approve("tct/fresh")).toContain("step: Check the backup");
    // Where a block is late, the task ends before its member signs. The next test needs this sign state.
    await network().waitForSigning("demo-val-0-0", WAIT_MS);
  });

  it("recovers the quorum after two validators have lost their claims", async () => {
    const claims = ["pvc/demo-val-1-data", "pvc/demo-val-3-data"];
    await kubectl("annotate", ...claims, "timecoin.dev/confirm-deletion=true");
    await kubectl("delete", ...claims, "--wait=false");
    await kubectl("delete", "pod/demo-val-1-0", "pod/demo-val-3-0");
    await kubectl("wait", "--for=delete", ...claims, "--timeout=60s");
    await create("recover", { action: "RecoverQuorum" });
    await follow("incidents/volumes.md", "Create an empty PVC by hand", { member: "val-1" });
    await create("refill", { action: "Restore", member: "val-3", source: "PeerSnapshot" });
    const state = "jsonpath={.status.conditions[0].reason}=Unsafe";
    expect((await kubectl("wait", "tct/recover", `--for=${state}`, "--timeout=60s")).exitCode).toBe(
      0,
    );
    await approve("tct/refill");
    const { height } = await network().nodeStatus("demo-val-0-0");
    // The command continues the task that is waiting.
    expect(await follow("incidents/halted-chain.md", "Recover the quorum", {})).toContain(
      `above height ${height}`,
    );
    await network().waitForHeight(height + 3, WAIT_MS);
  });

  it("ends the chain after two keys are lost, and its successor has the treasury's coins", async () => {
    const keys = ["secret/demo-val-0-keys", "secret/demo-val-1-keys"];
    await kubectl("annotate", ...keys, "timecoin.dev/confirm-deletion=true");
    await kubectl("delete", ...keys);
    await kubectl("delete", "pod/demo-val-0-0", "pod/demo-val-1-0");
    const { height } = await network().nodeStatus("demo-val-2-0");
    const output = await follow(
      "incidents/halted-chain.md",
      "Start a new chain from the last balances",
      {},
    );
    expect(output).toContain("uses the treasury in Secret demo-treasury");
    const task = `tct/${/^task (\S+): Done/m.exec(output)?.[1]}`;
    const last = await kubectl("get", task, "-o=jsonpath={.status.lastBlock.height}");
    expect(Number(last.stdout)).toBeGreaterThanOrEqual(height);
    const next = new NetworkHandle(fixture().kube, "demo-next");
    await next.waitForCondition("Ready", "True", WAIT_MS);
    expect((await next.object())?.status).toMatchObject({
      copiedFrom: { height: Number(last.stdout), payoutBlocks: 1 },
    });
    const genesis = await fixture().kube.find("configmap", "demo-next-genesis");
    const { state } = JSON.parse(genesis?.data?.["genesis.json"] ?? "") as GenesisFile;
    // The treasury's 120 coins stay apart.
    expect(state?.outputs).toBeGreaterThanOrEqual(120);
    expect(Number(state?.supply)).toBeGreaterThan(101_190);
    const pods = await kubectl("get", "pods", "-l=timecoin.dev/network=demo", "-o=name");
    expect(pods).toMatchObject({ exitCode: 0, stdout: "" });
  });
});
