// What deletion leaves, and what it never takes: keys, treasury, genesis and claims stay; applied again the chain
// goes on; without the claims it waits, and on request it is a new chain of the same members.

import { toHex } from "@timecoin/protocol/codec/hex";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { describe, expect, it } from "vitest";
import { blocksOf, followGuide, runCommands } from "../../tools/network/guides.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

/** Kubernetes collects the objects of every member alike, so one is enough. */
const SINGLE = { replicas: 1, allowNoFaultTolerance: true };

describe("deleting a network", () => {
  const fixture = useCluster("deletion");
  const network = () => new NetworkHandle(fixture().kube, "kept");
  const selector = "timecoin.dev/network=kept";
  let genesisHash = "";
  let heightBefore = 0;
  let publicKeys: readonly string[] = [];

  const members = () => network().waitForMembers(1, WAIT_MS);
  const keysOf = (statuses: readonly NodeStatus[]) =>
    statuses.map(({ self }) => self.publicKey ?? "").sort();

  const spec = { validators: SINGLE, chain: { id: "kept", profile: "Testnet" } };
  const apply = async (): Promise<void> => {
    await fixture().kube.apply(smallNetwork("kept", fixture().product, spec));
    await network().waitForCondition("Quorate", "True", WAIT_MS);
  };

  it("removes everything but key Secrets, treasury, genesis and claims", async () => {
    await apply();
    await network().waitForHeight(5, WAIT_MS);
    const statuses = await members();
    publicKeys = keysOf(statuses);
    genesisHash = statuses[0]?.genesisHash ?? "";
    heightBefore = Math.max(...statuses.map((status) => status.height));
    await network().delete();
    const { kube } = fixture();
    await fixture().kube.waitFor("the owned objects are collected", WAIT_MS, async () => {
      const kinds = [
        "statefulsets",
        "services",
        "poddisruptionbudgets",
        "networkpolicies",
        "timecoinnodes",
      ];
      const left = (await Promise.all(kinds.map((kind) => kube.list(kind, selector)))).flat();
      return left.length === 0
        ? { done: undefined }
        : { waiting: left.map((object) => object.metadata.name).join() };
    });
    const secrets = await kube.list("secrets", selector);
    expect(secrets.map(({ metadata }) => metadata.name).sort()).toEqual([
      "kept-treasury",
      "kept-val-0-keys",
    ]);
    expect(await kube.list("persistentvolumeclaims", selector)).toHaveLength(1);
    expect(await kube.find("configmap", "kept-genesis")).toBeDefined();
  });

  it("continues the same chain when it is applied again", async () => {
    await apply();
    await network().waitForHeight(heightBefore + 1, WAIT_MS);
    for (const status of await members()) expect(status.genesisHash).toBe(genesisHash);
  });

  it("waits if all claims are gone, and on request makes a new genesis with the same identities", async () => {
    const { kube } = fixture();
    await network().delete();
    await kube.run(["delete", "persistentvolumeclaims", "-l", selector, "--wait=true"], {
      timeoutMs: WAIT_MS,
    });
    await kube.apply(smallNetwork("kept", fixture().product, spec));
    const reason = 'jsonpath={.status.conditions[?(@.type=="Accepted")].reason}';
    await expect
      .poll(async () => (await kube.run(["get", "tcn", "kept", "-o", reason])).stdout)
      .toBe("StateLost");
    const [request] = blocksOf("incidents/halted-chain.md", "Begin again");
    await runCommands(kube, `NETWORK=kept\n${request}`, { member: "val-0", timeoutMs: WAIT_MS });
    await network().waitForCondition("Quorate", "True", WAIT_MS);
    await network().waitForHeight(1, WAIT_MS);
    const statuses = await members();
    for (const status of statuses) expect(status.genesisHash).not.toBe(genesisHash);
    expect(keysOf(statuses)).toEqual(publicKeys);
  });

  it("keeps a network that was made with Delete, in the way that the refusal names", async () => {
    const { kube, product } = fixture();
    const doomed = new NetworkHandle(kube, "doomed");
    const withPolicy = (deletionPolicy: string) =>
      smallNetwork("doomed", product, {
        validators: { ...SINGLE, keys: { deletionPolicy } },
        template: {
          resources: { requests: { cpu: "50m", memory: "96Mi" } },
          storage: { deletionPolicy },
        },
      });
    const parts = async () => {
      const all = await kube.list("secrets,pvc,configmaps", "timecoin.dev/network=doomed");
      return all.map(({ metadata }) => metadata.deletionTimestamp ?? metadata.uid);
    };
    await network().delete();
    await kube.apply(withPolicy("Delete"));
    await doomed.waitForCondition("Ready", "True", WAIT_MS);
    const [before, lives] = [await parts(), await doomed.lives()];
    await expect(kube.apply(withPolicy("Retain"))).rejects.toThrow();
    await kube.run(["delete", "tcn", "doomed", "--cascade=orphan"], { timeoutMs: WAIT_MS });
    await kube.apply(withPolicy("Retain"));
    await doomed.waitForCondition("Ready", "True", WAIT_MS);
    expect(await doomed.lives()).toEqual(lives);
    await doomed.delete();
    expect(await parts()).toEqual(before);
  });

  it("guards the treasury that the spec names, and the guides find its key", async () => {
    const { kube, product } = fixture();
    const follow = (page: string, heading: string, variables = {}) =>
      followGuide(kube, heading, { page, member: "val-0", variables, timeoutMs: WAIT_MS });
    const refusalOf = async (name: string) =>
      (await kube.run(["delete", "secret", name, "--dry-run=server"], { allowFailure: true }))
        .stderr;
    await follow("guides/kubernetes/scaling.md", "Use your own key");
    await kube.run(["create", "secret", "generic", "unrelated"]);
    const membership = { treasurySecretRef: { name: "bank" } };
    const validators = { ...SINGLE, membership };
    await kube.apply(smallNetwork("demo", product, { validators }));
    await fixture().kube.waitFor("the genesis is made", WAIT_MS, async () =>
      (await kube.find("configmap", "demo-genesis")) ? { done: undefined } : { waiting: "none" },
    );
    expect(await refusalOf("bank")).toContain("bank is in use by TimeCoinNetwork demo");
    expect(await refusalOf("demo-val-0-keys")).toContain("is in use");
    expect(await refusalOf("unrelated")).toBe("");
    expect(await follow("guides/kubernetes/keys.md", "Save the keys")).toContain(
      "added Secret bank",
    );
    const keyOf = (byte: number) => toHex(publicKeyOf(new Uint8Array(32).fill(byte)));
    const keys = { VALIDATOR_KEY: keyOf(1), NODE_KEY: keyOf(2) };
    expect(
      await follow("guides/production/admission.md", "Admit an external validator", keys),
    ).toMatch(/^[0-9a-f]{128}$/m);
    await kube.run(["annotate", "secret/bank", "timecoin.dev/confirm-deletion=true"]);
    expect(await refusalOf("bank")).toBe("");
  });
});
