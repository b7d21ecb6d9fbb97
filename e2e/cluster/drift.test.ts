// Edits and deletions of a network's parts by somebody with kubectl, on a network at rest and during a
// rollout: in the end every part is as it was, or the API server has refused the edit, and the chain went on.

import { beforeAll, describe, expect, it } from "vitest";
import { EDITS, partsOf } from "../tools/network/edits.ts";
import { NetworkHandle } from "../tools/network/network-handle.ts";
import { waitFor } from "../tools/wait-for.ts";
import { smallNetwork, useCluster } from "./setup.ts";

const WAIT_MS = 180_000;

describe("a network that somebody edits", () => {
  const fixture = useCluster("drift");
  const network = () => new NetworkHandle(fixture().kube, "demo");
  let before: ReadonlyMap<string, string> = new Map();

  const parts = () => partsOf(fixture().kube);

  const isAsBefore = async (): Promise<void> => {
    await waitFor("every part is as it was", WAIT_MS, async () => {
      const now = await parts();
      const changed = [...before].filter(([name, part]) => now.get(name) !== part);
      return changed.length === 0
        ? { done: undefined }
        : { waiting: changed.map(([name]) => name).join(", ") };
    });
    await network().waitForCondition("Ready", "True", WAIT_MS);
    await network().waitForCondition("DisruptionBlocked", "False", WAIT_MS);
  };

  const editAll = async (): Promise<void> => {
    for (const args of EDITS) await fixture().kube.run(args, { allowFailure: true });
  };

  beforeAll(async () => {
    await fixture().kube.apply(smallNetwork("demo", fixture().product));
    await network().waitForCondition("Ready", "True", WAIT_MS);
    // Until all first pods have responded, their claims still change.
    await network().waitForHeight(5, WAIT_MS);
    await waitFor("the claims are settled", WAIT_MS, async () => {
      const claims = await fixture().kube.list("persistentvolumeclaims");
      const isOver = claims.every(
        ({ metadata }) => metadata.annotations?.["timecoin.dev/signs-for"],
      );
      return isOver ? { done: undefined } : { waiting: "a first start" };
    });
    before = await parts();
  });

  it("is as it was, and has lost nothing", async () => {
    expect(before.size).toBeGreaterThan(20);
    await editAll();
    await isAsBefore();
    const events = async () => JSON.stringify(await fixture().kube.list("events"));
    // A busy operator finds several edits at once, and names them in one event.
    await expect
      .poll(events)
      .toMatch(/repaired StatefulSet demo-val-0: .*spec\.replicas was changed/);
  });

  it("loses a field of its status that only a former name of the operator has", async () => {
    const { kube } = fixture();
    const former = "timecoin-operator-former";
    const input = JSON.stringify({
      apiVersion: "timecoin.dev/v1alpha1",
      kind: "TimeCoinNetwork",
      metadata: { name: "demo" },
      status: { expiresAt: "2030-01-01T00:00:00Z" },
    });
    const flags = ["--server-side", "--subresource=status", `--field-manager=${former}`];
    const written = await kube.run(["apply", ...flags, "-o", "json", "-f", "-"], { input });
    expect(written.stdout).toContain("expiresAt");
    const status = await waitFor("the field is gone", WAIT_MS, async () => {
      const now = (await network().object())?.status ?? {};
      return "expiresAt" in now ? { waiting: `${former} has it` } : { done: now };
    });
    expect(status).toHaveProperty("conditions");
  });

  it("replaces a pod whose image was set by hand", async () => {
    const { kube } = fixture();
    // The edits above may have left pods to replace.
    await network().waitForRest(WAIT_MS);
    await kube.run(["set", "image", "pod/demo-val-3-0", "timed=registry.invalid/mine:1"]);
    await waitFor("the pod is replaced", WAIT_MS, async () => {
      const pod = await kube.find("pod", "demo-val-3-0");
      return pod === undefined || JSON.stringify(pod.spec).includes("mine:1")
        ? { waiting: "no new pod" }
        : { done: undefined };
    });
    await isAsBefore();
  });

  it("is restored also if the edits happen during a rollout", async () => {
    const change = async (cpu: string) => {
      const resources = { requests: { cpu, memory: "96Mi" } };
      const change = JSON.stringify({ spec: { template: { resources } } });
      await fixture().kube.run(["patch", "tcn/demo", "--type=merge", "-p", change]);
    };
    const height = await network().waitForHeight(1, WAIT_MS);
    await change("51m");
    await network().waitForCondition("Progressing", "True", WAIT_MS);
    await editAll();
    await change("50m");
    await isAsBefore();
    await network().waitForHeight(height + 5, WAIT_MS);
  });
});
