// cluster.upgrade: a network of an earlier release gets this checkout's charts and operator, then its node image, and
// then the old image again. It runs for the oldest supported release and for the previous one. The small form stops
// before the last rollout.

import { isDeepStrictEqual } from "node:util";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { type Check, Checklist } from "../checklist.ts";
import { PREVIOUS_RELEASE, RELEASE } from "../earlier-checkout.ts";
import { exactly, figure } from "../figure.ts";
import { settleUnder } from "../operator/upgrade-benchmarks.ts";
import { SETTLED_MS, SpreadNetwork, touchedPods } from "../operator/workers.ts";
import { onRelease } from "./on-release.ts";
import { untilAllHave } from "./steps.ts";

const NAME = "upgrade";
const VALIDATORS = 4;
const LATER_POD = `${NAME}-val-0-0`;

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
    await untilAllHave(this, VALIDATORS, payment.height);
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
    const statuses = await this.waitForMembers(VALIDATORS, SETTLED_MS);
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

interface UpgradeContext {
  readonly list: Checklist;
  readonly rollouts: number;
  /** The first pods of the release have `--init`, so the new operator replaces them. */
  readonly hasInit: boolean;
}

/** Returns the number of pods that the rollouts replaced. */
async function upgrade(
  kube: KubeAccess,
  old: InstalledProduct,
  { list, rollouts, hasInit }: UpgradeContext,
): Promise<number> {
  const check: Check = (what, ...values) => list.check(`from ${old.tag}, ${what}`, ...values);
  const network = new PaidNetwork(kube, NAME);
  await network.runImage(old);
  // A later pod never has `--init`, so the new operator must keep it.
  await kube.run(["delete", "pod", LATER_POD], { timeoutMs: SETTLED_MS });
  await network.waitUntilHealthy();
  check("old release: a payment is final", await network.paysAndRemembers());
  const [templates, lives] = [await network.templates(), await network.lives()];
  const [objects, signStates] = [await network.irreplaceable(), await network.signStates()];
  const checkStage = async (stage: string, { tag }: InstalledProduct): Promise<void> => {
    check(`${stage}: payments are kept, and a new one is final`, await network.paysAndRemembers());
    // Only the outcome is passed on, because a failed check prints its values.
    const isKept = isDeepStrictEqual(await network.irreplaceable(), objects);
    check(`${stage}: the same keys, claims and genesis`, isKept);
    check(`${stage}: every validator has its sign state`, await network.signStates(), signStates);
    const expected = templates.replaceAll(old.tag, tag);
    check(
      `${stage}: pod templates differ at most in the image`,
      await network.templates(),
      expected,
    );
  };
  const checkRestarts = async (note: Check) => {
    const first = Object.keys(lives).filter((pod) => hasInit && pod !== LATER_POD);
    note(
      "new operator: only pods with --init restart",
      touchedPods(lives, await network.lives()),
      first,
    );
  };
  if (hasInit) await list.control("no new operator", checkRestarts);

  const current = await settleUnder(network, fromRoot());
  check("new operator: it begins a network with the old image", await beginsWith(kube, old));
  await checkStage("new operator", old);
  await checkRestarts(check);
  let replaced = 0;
  for (const image of [current, old].slice(0, rollouts)) {
    const before = await network.lives();
    check(`image ${image.tag}: the rollout ends`, await network.runImage(image), "Complete");
    await checkStage(`image ${image.tag}`, image);
    replaced += touchedPods(before, await network.lives()).length;
  }
  return replaced;
}

async function measure(say: Say, rollouts: number): Promise<SmallRun> {
  const list = new Checklist(say);
  const releases = [RELEASE, PREVIOUS_RELEASE];
  let replaced = 0;
  for (const commit of releases) {
    const context = { list, rollouts, hasInit: commit === RELEASE };
    replaced += await onRelease(commit, NAME, (kube, old) => upgrade(kube, old, context));
  }
  const wanted = releases.length * rollouts * VALIDATORS;
  return list.result([figure("pods replaced by rollouts", replaced, exactly(wanted))]);
}

export const CLUSTER_UPGRADE: Benchmark = {
  name: "cluster.upgrade",
  target: "nothing is lost, the chain goes on, and a pod template changes only in its image",
  what: "networks of the oldest supported release and of the previous one get today's CRDs, operator and image, then the old image again",
  measure: (say) => measure(say, 2),
  small: (say) => measure(say, 1),
};
