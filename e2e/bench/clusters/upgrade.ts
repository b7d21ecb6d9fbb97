// cluster.upgrade: a network of the oldest supported release gets this checkout's charts and operator, then its node
// image, and then the old image again. The release comes from the history of this checkout, and uses its libraries.

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { installOperatorOf } from "../../compatibility/other-checkout.ts";
import { ensureCluster } from "../../tools/cluster/cluster.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { RELEASE } from "../earlier-checkout.ts";
import { settleUnder } from "../operator/upgrade-benchmarks.ts";
import { SETTLED_MS, SpreadNetwork } from "../operator/workers.ts";

const NAME = "upgrade";
const LATER_POD = `${NAME}-val-0-0`;
const GIT_MS = 120_000;

type Check = (what: string, holds: boolean) => void;

/** A clone, not an archive: the images carry their commit, and are built only once. */
export async function checkOutRelease(folder: string, commit = RELEASE): Promise<void> {
  const git = (...args: readonly string[]) => run("git", args, { timeoutMs: GIT_MS });
  await git("clone", "--quiet", "--shared", "--no-checkout", fromRoot(), folder);
  await git("-C", folder, "checkout", "--quiet", "--detach", commit);
  symlinkSync(fromRoot("node_modules"), join(folder, "node_modules"));
}

/** Four validators, and one address that gets 1 TIME at each stage. */
class PaidNetwork extends SpreadNetwork {
  readonly #receiver = Faucet.newAddress();
  readonly #heights = new Map<string, number>();

  /** Applies it with this image, and waits until the operator is done. Returns the reason of Progressing. */
  async runImage(image: InstalledProduct): Promise<string> {
    const allocations = (await Faucet.ensure(this.kube, this.name)).allocations("1000");
    const chain = { id: this.name, profile: "Devnet", genesis: { create: { allocations } } };
    // A canary would judge the pace of a busy machine, too.
    await this.kube.apply(smallNetwork(this.name, image, { chain, upgrade: { canary: 0 } }));
    const { reason } = await this.waitForRest(SETTLED_MS);
    if (reason === "Complete") await this.waitUntilHealthy();
    return reason;
  }

  /** Whether a new payment becomes final, all earlier ones are in their blocks, and the balance is their sum. */
  async paysAndRemembers(): Promise<boolean> {
    const faucet = await Faucet.ensure(this.kube, this.name);
    const payment = await faucet.send(this, this.#receiver, "1");
    this.#heights.set(payment.txid, payment.height);
    await waitFor("all members have the payment", SETTLED_MS, async () => {
      const heights = (await this.waitForMembers(4, SETTLED_MS)).map(({ height }) => height);
      return Math.min(...heights) >= payment.height
        ? { done: undefined }
        : { waiting: heights.join() };
    });
    for (const [txid, height] of this.#heights) {
      const found = await this.rpc<{ finality?: { height: number } }>("gettransaction", [txid]);
      if (found.finality?.height !== height) return false;
    }
    const { amount } = await this.rpc<{ amount: string }>("getbalance", [this.#receiver]);
    return amount === `${this.#heights.size}`;
  }

  /** Of all StatefulSets, without the annotation that is the hash of the rest. */
  async templates(): Promise<string> {
    const sets = await this.kube.list("statefulsets", `timecoin.dev/network=${this.name}`);
    return JSON.stringify(
      sets.map(({ spec }) => spec?.["template"]),
      (name, value: unknown) => (name === "timecoin.dev/template" ? undefined : value),
    );
  }

  /** The data of every Secret and of the genesis, and the identity of every claim and its volume. */
  async irreplaceable(): Promise<object> {
    const objects = await this.kube.list(
      "secret,configmap,pvc",
      `timecoin.dev/network=${this.name}`,
    );
    return objects.map(({ metadata, data, spec }) => [metadata.name, metadata.uid, data, spec]);
  }

  async signStates(): Promise<string> {
    const statuses = await this.waitForMembers(4, SETTLED_MS);
    return statuses.map(({ self }) => `${self.publicKey} ${self.signState}`).join();
  }
}

/** The operator of this checkout begins a network with the old image, whose node refuses unknown settings. */
async function beginsWith(kube: KubeAccess, image: InstalledProduct): Promise<boolean> {
  const validators = { replicas: 1, allowNoFaultTolerance: true };
  await kube.apply(smallNetwork("fresh", image, { validators }));
  const network = new NetworkHandle(kube, "fresh");
  await network.waitForCondition("Ready", "True", SETTLED_MS);
  const height = await network.waitForHeight(2, SETTLED_MS);
  await network.delete();
  return height >= 2;
}

async function upgrade(kube: KubeAccess, old: InstalledProduct, check: Check): Promise<void> {
  const network = new PaidNetwork(kube, NAME);
  await network.runImage(old);
  // The first pods of that release have `--init`, so the new operator replaces them. A later pod must stay.
  await kube.run(["delete", "pod", LATER_POD], { timeoutMs: SETTLED_MS });
  await network.waitUntilHealthy();
  check(`${RELEASE}: a payment is final`, await network.paysAndRemembers());
  const [templates, lives] = [await network.templates(), await network.lives()];
  const [objects, signStates] = [await network.irreplaceable(), await network.signStates()];
  const checkNothingLost = async (stage: string): Promise<void> => {
    check(
      `${stage}: payments and balance are kept, and a new payment is final`,
      await network.paysAndRemembers(),
    );
    check(
      `${stage}: the same keys, claims and genesis`,
      isDeepStrictEqual(await network.irreplaceable(), objects),
    );
    check(
      `${stage}: every validator has its sign state`,
      (await network.signStates()) === signStates,
    );
  };

  const current = await settleUnder(network, fromRoot());
  if (current.tag === old.tag) throw new Error(`this checkout has the node image of ${RELEASE}`);
  check("new operator: it begins a network with the old image", await beginsWith(kube, old));
  await checkNothingLost("new operator");
  check("new operator: no pod template changed", (await network.templates()) === templates);
  const kept = Object.entries(await network.lives()).filter(([pod, life]) => lives[pod] === life);
  check(
    "new operator: only the first pods restarted",
    kept.map(([pod]) => pod).join() === LATER_POD,
  );

  for (const [stage, image] of [
    ["new image", current],
    ["old image again", old],
  ] as const) {
    check(`${stage}: the rollout is Complete`, (await network.runImage(image)) === "Complete");
    await checkNothingLost(stage);
    const expected = templates.replaceAll(old.tag, image.tag);
    check(
      `${stage}: the pod templates differ in the image only`,
      (await network.templates()) === expected,
    );
  }
}

async function measure(say: Say): Promise<Measurement> {
  const progress = new Progress();
  const cluster = await ensureCluster({ yes: true, progress });
  const kube = new KubeAccess(cluster, NAME);
  const folder = mkdtempSync(join(tmpdir(), "timecoin-release-"));
  const outcomes = new Map<string, boolean>();
  try {
    await checkOutRelease(folder);
    await kube.ensureNamespace();
    await upgrade(kube, await installOperatorOf(folder, cluster, progress), (what, holds) => {
      say(`${holds ? "holds" : "FAILS"}: ${what}`);
      outcomes.set(what, holds);
    });
  } catch (error) {
    // The cluster is that of `npm start`, and must not keep the old operator.
    await installOperator(cluster, progress);
    throw error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await kube.run(["delete", "namespace", NAME, "--ignore-not-found"], { timeoutMs: SETTLED_MS });
  }
  const failed = [...outcomes].filter(([, holds]) => !holds).map(([what]) => what);
  return {
    figure: `${outcomes.size - failed.length} of ${outcomes.size} checks`,
    pass: failed.length === 0,
    detail:
      failed.length === 0 ? `from ${RELEASE} to this checkout` : `not so: ${failed.join("; ")}`,
  };
}

export const CLUSTER_UPGRADE: Benchmark = {
  name: "cluster.upgrade",
  target: "nothing is lost, the chain goes on, and a pod template changes only in its image",
  what: `a network of ${RELEASE} gets this checkout's CRDs, operator and node image, then the old image again`,
  measure,
};
