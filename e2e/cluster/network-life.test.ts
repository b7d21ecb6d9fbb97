// From apply to a chain that commits, crashes that do not stop it, full nodes that join without a
// restart of any member, and a transaction that becomes final.

import { type ObjectReader, waitForNetwork } from "@timecoin/operator/internal/client/client";
import { describe, expect, it } from "vitest";
import { Faucet } from "../tools/network/faucet.ts";
import { KubeAccess } from "../tools/network/kube-access.ts";
import { NetworkHandle } from "../tools/network/network-handle.ts";
import { OPERATOR_NAMESPACE } from "../tools/network/operator-release.ts";
import { killPodProcesses } from "../tools/network/pod-processes.ts";
import { waitFor } from "../tools/wait-for.ts";
import { smallNetwork, useCluster } from "./setup.ts";

const NAMESPACE = "life";
const QUORATE_MS = 180_000;

describe("a network of four validators", () => {
  const fixture = useCluster(NAMESPACE);
  const network = () => new NetworkHandle(fixture().kube, "demo");
  let faucet: Faucet;

  const api: ObjectReader = {
    getNamespacedCustomObject: async ({ plural, name }) =>
      JSON.parse((await fixture().kube.run(["get", plural, name, "-o", "json"])).stdout),
    listNamespacedCustomObject: async ({ plural, labelSelector }) => ({
      items: await fixture().kube.list(plural, labelSelector),
    }),
  };
  const once = (until: "serving" | "caughtUp" | "ready") =>
    waitForNetwork(api, { namespace: NAMESPACE, name: "demo" }, { until, timeoutMs: QUORATE_MS });

  it("is Quorate after kubectl apply, with all four signing", async () => {
    const { kube, product } = fixture();
    faucet = await Faucet.ensure(kube, "demo");
    await kube.apply(
      smallNetwork("demo", product, {
        chain: {
          id: "demo",
          profile: "Devnet",
          genesis: { create: { allocations: faucet.allocations("1000000") } },
        },
      }),
    );
    await network().waitForCondition("Quorate", "True", QUORATE_MS);
    await once("ready");
    expect((await once("serving")).endpoints).toEqual({ rpc: "http://demo-rpc.life.svc:24101" });
    const statuses = await network().waitForMembers(4, QUORATE_MS);
    expect(new Set(statuses.map((status) => status.genesisHash)).size).toBe(1);
  });

  it("shows in kubectl get what an SRE asks first", async () => {
    const { stdout } = await fixture().kube.run(["get", "tcn", "demo"]);
    expect(stdout.split("\n")[0]?.split(/\s{2,}/)).toEqual(
      expect.arrayContaining([
        "NAME",
        "READY",
        "QUORATE",
        "MARGIN",
        "VALIDATORS",
        "HEIGHT",
        "VERSION",
        "AGE",
      ]),
    );
  });

  it("makes a transaction final on every node", async () => {
    const to = Faucet.newAddress();
    const sent = await faucet.send(network(), to, "12.5");
    await waitFor("the receiver's balance", 30_000, async () => {
      const { amount } = await network().rpc<{ amount: string }>("getbalance", [to]);
      return Number(amount) === 12.5 ? { done: undefined } : { waiting: amount };
    });
    expect(sent.height).toBeGreaterThan(0);
  });

  it("adds three full nodes without a restart of any running pod", async () => {
    const { kube } = fixture();
    const before = await network().lives();
    await kube.run([
      "patch",
      "timecoinnetworks",
      "demo",
      "--type=merge",
      "-p",
      JSON.stringify({ spec: { fullNodes: [{ name: "rpc", replicas: 3 }] } }),
    ]);
    await once("caughtUp");
    const following = async () =>
      [...(await network().nodeStatuses()).values()].filter(
        ({ sync, height }) => sync.state === "caughtUp" && height > 0,
      );
    await expect.poll(following).toHaveLength(7);
    const after = await network().lives();
    expect(Object.keys(after)).toHaveLength(7);
    expect(after).toEqual(expect.objectContaining(before));
  });

  it("goes on while a validator is killed with SIGKILL, which comes back and signs", async () => {
    const [victim] = (await network().pods()).filter((pod) => pod.metadata.name.includes("-val-2"));
    if (victim === undefined) throw new Error("there is no pod of val-2");
    const before = (await network().nodeStatus(victim.metadata.name)).height;
    await killPodProcesses(fixture().kube, victim);
    await network().waitForHeight(before + 5, 60_000);
    await waitFor("the killed validator signs again", 120_000, async () => {
      const status = await network().nodeStatus(victim.metadata.name);
      return status.self.lastSignedHeight > before
        ? { done: undefined }
        : { waiting: `signed ${status.self.lastSignedHeight}` };
    });
  });

  it("goes on while the operator is killed, which comes back and reports", async () => {
    const operator = new KubeAccess(fixture().kube.cluster, OPERATOR_NAMESPACE);
    const pods = await operator.list("pods", "app.kubernetes.io/name=timecoin-operator");
    expect(pods.length).toBeGreaterThan(0);
    const before = await network().waitForHeight(1, 60_000);
    for (const pod of pods) await killPodProcesses(operator, pod);
    await network().waitForHeight(before + 5, 60_000);
    await waitFor("the operator reports a later height", 300_000, async () => {
      const object = await network().object();
      const { chain } = (object?.status ?? {}) as { chain?: { height?: number } };
      return (chain?.height ?? 0) > before + 5
        ? { done: undefined }
        : { waiting: `height ${chain?.height}` };
    });
    await network().waitForCondition("Quorate", "True", 60_000);
    // Each later file that finds no available operator would install it, all at the same time.
    const available = ["wait", "deployment/timecoin-operator", "--for=condition=Available"];
    await operator.run([...available, "--timeout=120s"], { timeoutMs: QUORATE_MS });
  });
});
