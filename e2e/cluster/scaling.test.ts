// `kubectl scale` on a real cluster: a validator joins and one leaves, while payments go on and no other pod is
// touched.

import { describe, expect, it } from "vitest";
import { ToolingError } from "../tools/coded-error.ts";
import { Faucet } from "../tools/network/faucet.ts";
import { NetworkHandle } from "../tools/network/network-handle.ts";
import { waitFor } from "../tools/wait-for.ts";
import { smallNetwork, useCluster } from "./setup.ts";

const NAMESPACE = "scaling";
const READY_MS = 180_000;
const SCALED_MS = 300_000;

describe("a network of four validators", () => {
  const fixture = useCluster(NAMESPACE);
  const network = () => new NetworkHandle(fixture().kube, "demo");
  let faucet: Faucet;

  it("is Ready", async () => {
    const { kube, product } = fixture();
    faucet = await Faucet.ensure(kube, "demo");
    const genesis = { create: { allocations: faucet.allocations("1000000") } };
    const chain = { id: "demo", profile: "Devnet", genesis };
    await kube.apply(smallNetwork("demo", product, { chain }));
    await network().waitForCondition("Ready", "True", READY_MS);
  });

  /** A call may fail on its way through the API server. Then it is made once more, as a wallet does. */
  async function pay(): Promise<void> {
    try {
      await faucet.send(network(), Faucet.newAddress(), "1");
    } catch (error) {
      if (!(error instanceof ToolingError) || error.code !== "RUN_FAILED") throw error;
      await faucet.send(network(), Faucet.newAddress(), "1");
    }
  }

  /** Payments, one after the other, until `work` has ended. Each must become final. */
  async function payingDuring(work: () => Promise<void>): Promise<number> {
    const over = new AbortController();
    let payments = 0;
    const paying = async (): Promise<void> => {
      while (!over.signal.aborted) {
        await pay();
        payments += 1;
      }
    };
    const working = async (): Promise<void> => {
      try {
        await work();
      } finally {
        over.abort();
      }
    };
    await Promise.all([paying(), working()]);
    return payments;
  }

  async function scaleTo(replicas: number): Promise<void> {
    await fixture().kube.run(["scale", "tcn/demo", `--replicas=${replicas}`]);
    await waitFor(`${replicas} validators vote`, SCALED_MS, async () => {
      const statuses = [...(await network().nodeStatuses()).values()];
      const voting = statuses.filter(({ self }) => self.validator).length;
      const condition = await network().condition("Progressing");
      const isDone = condition?.status === "False" && statuses.length === replicas;
      return isDone && voting === replicas
        ? { done: undefined }
        : { waiting: `${voting} vote; ${condition?.message}` };
    });
  }

  it.each([5, 4])("has %i after kubectl scale, and nobody else is touched", async (replicas) => {
    const before = await network().lives();
    const payments = await payingDuring(() => scaleTo(replicas));
    expect(payments).toBeGreaterThan(0);
    const after = await network().lives();
    expect(Object.keys(after)).toHaveLength(replicas);
    const stayed = Object.entries(before).filter(([name]) => name in after);
    expect(Object.fromEntries(stayed.map(([name]) => [name, after[name]]))).toEqual(
      Object.fromEntries(stayed),
    );
    await network().waitForCondition("Ready", "True", READY_MS);
  });
});
