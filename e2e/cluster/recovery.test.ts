// The procedures that docs/incidents/README.md lists, each run as printed on a network that has lost
// just that. And what an edit or a deletion of a child comes to on a real API server.

import { randomUUID } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { holdsKeys } from "../../tools/cluster/kind/kind-cluster.ts";
import { followGuide } from "../../tools/network/guides.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

const NAMESPACE = "recovery";
const CONFIRMED = "timecoin.dev/confirm-deletion=true";

describe("a network that loses parts of itself", () => {
  const fixture = useCluster(NAMESPACE);
  const network = () => new NetworkHandle(fixture().kube, "demo");
  const kubectl = async (...args: readonly string[]) =>
    await fixture().kube.run(args, { timeoutMs: WAIT_MS, allowFailure: true });

  beforeAll(async () => {
    const { kube, product } = fixture();
    // Larger than the prepared volumes, so that the provisioner creates these and deletes them with their claims.
    const resources = { requests: { cpu: "50m", memory: "96Mi" }, limits: { memory: "512Mi" } };
    const template = { resources, storage: { size: "2Gi" } };
    await kube.apply(smallNetwork("demo", product, { template }));
    await network().waitForCondition("Ready", "True", WAIT_MS);
  });

  const follow = async (
    page: string,
    heading: string,
    member: string,
    variables = {},
  ): Promise<string> =>
    await followGuide(fixture().kube, heading, { page, member, variables, timeoutMs: WAIT_MS });

  const signsAgain = (pod: string) => network().waitForSigning(pod, WAIT_MS);

  it("refuses to delete a key or a claim in use, and names what confirms it", async () => {
    for (const object of [
      "secret/demo-val-2-keys",
      "secret/demo-treasury",
      "pvc/demo-val-2-data",
    ]) {
      const { exitCode, stderr } = await kubectl("delete", object, "--wait=false");
      expect(exitCode).not.toBe(0);
      expect(stderr).toContain("timecoin.dev/confirm-deletion");
    }
  });

  it("takes no other word for a confirmation, and no foreign owner for one", async () => {
    const key = "secret/demo-val-0-keys";
    const isRefused = async () =>
      (await kubectl("delete", key, "--dry-run=server")).stderr.includes("is in use");
    const patch = async (metadata: object) =>
      await fixture().kube.run(["patch", key, "--type=merge", "-p", JSON.stringify({ metadata })]);
    await patch({ annotations: { "timecoin.dev/confirm-deletion": "false" } });
    expect(await isRefused()).toBe(true);
    const { name, uid } = (await fixture().kube.find("configmap", "demo-genesis"))?.metadata ?? {};
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name, uid }];
    await patch({ annotations: null, ownerReferences });
    expect(await isRefused()).toBe(true);
    const other = { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinNetwork", name: "other" };
    // No such network exists, so the garbage collector tries to delete the key.
    await patch({ ownerReferences: [{ ...other, uid: randomUUID() }] });
    expect(await isRefused()).toBe(true);
    await patch({ ownerReferences: null });
  });

  it("gets back a treasury from the saved keys, and guards it again", async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-keys-"));
    const variables = { KEYS: join(folder.path, "keys.json") };
    await kubectl("annotate", "secret/demo-treasury", CONFIRMED);
    expect(await follow("guides/kubernetes/keys.md", "Save the keys", "", variables)).toContain(
      "4 of 4 validator keys",
    );
    await kubectl("delete", "secret/demo-treasury");
    expect(
      await follow("incidents/deleted-objects.md", "From your saved keys", "", variables),
    ).toContain("created Secret demo-treasury");
    const { stderr } = await kubectl("delete", "secret/demo-treasury", "--dry-run=server");
    expect(stderr).toContain("is in use");
  });

  it("restarts all members, but none whose claim is being deleted until its volume is saved", async () => {
    const before = await network().lives();
    await kubectl("annotate", "pvc/demo-val-2-data", CONFIRMED);
    await kubectl("delete", "pvc/demo-val-2-data", "--wait=false");
    const blocked = await network().waitForCondition("DisruptionBlocked", "True", WAIT_MS);
    expect(blocked.reason).toBe("DataAtRisk");
    const restarted = async () =>
      Object.entries(await network().lives()).flatMap(([pod, life]) =>
        life === before[pod] ? [] : [pod],
      );
    const saveVolume = async (): Promise<number> => {
      await fixture().kube.waitFor("the three others have restarted", WAIT_MS, async () => {
        const pods = await restarted();
        return pods.length >= 3 ? { done: undefined } : { waiting: `only ${pods.join()}` };
      });
      for (const pod of await restarted()) await signsAgain(pod);
      expect(await restarted()).toEqual(["demo-val-0-0", "demo-val-1-0", "demo-val-3-0"]);
      const { height } = await network().nodeStatus("demo-val-2-0");
      await follow(
        "incidents/volumes.md",
        "Keep the volume of a PVC that is being deleted",
        "val-2",
      );
      return height;
    };
    const restart = { page: "configure", member: "", timeoutMs: WAIT_MS };
    const [height] = await Promise.all([
      saveVolume(),
      followGuide(fixture().kube, "Restart", restart),
    ]);
    expect((await signsAgain("demo-val-2-0")).height).toBeGreaterThan(height);
    await network().waitForRest(WAIT_MS);
    expect(await restarted()).toHaveLength(4);
    await network().waitForCondition("DisruptionBlocked", "False", WAIT_MS);
    await network().waitForCondition("Ready", "True", WAIT_MS);
  });

  it("gets back a key that only its pod has", async () => {
    await kubectl("annotate", "secret/demo-val-1-keys", CONFIRMED);
    await kubectl("delete", "secret/demo-val-1-keys");
    const refused = await network().waitForCondition("Accepted", "False", WAIT_MS);
    expect(refused.reason).toBe("KeyMissing");
    await follow("incidents/deleted-objects.md", "From a running pod", "val-1");
    const secret = await kubectl("get", "secret/demo-val-1-keys", "-o=jsonpath={.immutable}");
    expect(secret.stdout).toBe("true");
    const { stderr } = await kubectl("delete", "secret/demo-val-1-keys", "--dry-run=server");
    expect(stderr).toContain("timecoin.dev/confirm-deletion");
    await network().waitForCondition("Accepted", "True", WAIT_MS);
  });

  it("gets back a genesis that only its pods have", async () => {
    const genesisOf = async () =>
      (await fixture().kube.find("configmap", "demo-genesis"))?.data?.["genesis.json"];
    const pause = async (paused: boolean) => {
      await kubectl("patch", "tcn", "demo", "--type=merge", "-p", `{"spec":{"paused":${paused}}}`);
      await fixture().kube.waitFor("the operator has seen it", WAIT_MS, async () => {
        const { metadata, status } = (await network().object()) ?? {};
        return status?.["observedGeneration"] === metadata?.generation
          ? { done: undefined }
          : { waiting: "it has not" };
      });
    };
    const before = await genesisOf();
    // An operator that is at work puts the genesis back by itself.
    await pause(true);
    await kubectl("delete", "configmap/demo-genesis");
    await follow("incidents/deleted-objects.md", "Restore the genesis", "val-0");
    await pause(false);
    expect(await genesisOf()).toEqual(before);
    // The new pod also mounts the key that the previous test has restored.
    await kubectl("delete", "pod/demo-val-1-0");
    await signsAgain("demo-val-1-0");
  });

  it("continues after a validator has lost its claim permanently", async () => {
    await kubectl("annotate", "pvc/demo-val-3-data", CONFIRMED);
    await kubectl("delete", "pvc/demo-val-3-data", "--wait=false");
    await kubectl("delete", "pod/demo-val-3-0");
    const refused = await network().waitForCondition("Accepted", "False", WAIT_MS);
    expect(refused.reason).toBe("StateLost");
    await follow("incidents/volumes.md", "Give a validator a new PVC", "val-3");
    await signsAgain("demo-val-3-0");
    await network().waitForCondition("Ready", "True", WAIT_MS);
  });

  // e2e/release/drain.test.ts runs both on several workers, the second with one that is switched off.
  it.each([
    ["incidents/workers.md", "Finish a drain that does not end"],
    ["incidents/workers.md", "With local disks"],
  ])("gives a validator an empty claim: %s", async (page, heading) => {
    const claimUid = async () =>
      (await fixture().kube.find("pvc", "demo-val-2-data"))?.metadata.uid;
    const before = await claimUid();
    await follow(page, heading, "val-2");
    await signsAgain("demo-val-2-0");
    expect(await claimUid()).not.toBe(before);
  });

  it("keeps its cluster from being recreated, although no Secret has a label", async () => {
    const { kube } = fixture();
    await kube.run(["label", "secrets", "--all", "timecoin.dev/network-"]);
    expect(await holdsKeys(kube.cluster)).toBe(true);
  });
});
