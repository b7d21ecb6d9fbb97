// What the two benchmarks of disks share: a network with fast blocks, payments on it, and a retention that takes effect.

import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../../harness/network/small-network.ts";
import { countFinal, countLost, OfferedLoad } from "../comparison/offered-load.ts";
import type { PaymentMaker } from "../comparison/signed-payments.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { Payer, payingNetwork } from "../stress/stress-network.ts";

export const READY_MS = 600_000;
/** Sent one by one, so that each starts a block. */
const TX_PER_SEC = 40;
/** The most payments that are pending at once. */
const CHAINS = 2_000;

export interface PayingNetworkOptions {
  /** The retention that the run uses. It decides the interval between snapshots. */
  readonly retainBlocks: number;
  readonly storage: object;
  readonly spec?: object;
  /** By default, each payment adds an unspent output. */
  readonly maker?: PaymentMaker;
}

export class PayingNetwork implements Disposable {
  readonly handle: NetworkHandle;
  readonly gateway: KubeGateway;
  readonly #load: OfferedLoad;

  private constructor(handle: NetworkHandle, gateway: KubeGateway, load: OfferedLoad) {
    this.handle = handle;
    this.gateway = gateway;
    this.#load = load;
  }

  static async start(
    kube: KubeAccess,
    product: InstalledProduct,
    { retainBlocks, storage, spec, maker }: PayingNetworkOptions,
  ): Promise<PayingNetwork> {
    const payer = new Payer();
    const create = {
      blockInterval: "10ms",
      emptyBlockInterval: "100ms",
      allocations: payer.allocations,
    };
    // Headers are kept for the evidence age of a week, which no run outlasts.
    const store = { snapshotEveryBlocks: retainBlocks / 3, keepHeaders: false };
    await kube.apply(
      smallNetwork("demo", product, {
        chain: { id: "demo", profile: "Devnet", genesis: { create } },
        template: { ...SMALL_TEMPLATE, storage, settings: { store } },
        ...spec,
      }),
    );
    const handle = new NetworkHandle(kube, "demo");
    await handle.waitForCondition("Ready", "True", READY_MS);
    const gateway = await KubeGateway.open(handle);
    try {
      const [paying, urls] = [await payingNetwork(handle, gateway, payer), [gateway.rpcUrl]];
      const load = new OfferedLoad(urls, await paymentsOn(paying, urls, CHAINS, { maker }));
      return new PayingNetwork(handle, gateway, load);
    } catch (error) {
      gateway.close();
      throw error;
    }
  }

  /** Pays for this long, and waits for the payments. Returns how many became final, and how many accepted ones did not. */
  async pay(
    seconds: number,
    txPerSec = TX_PER_SEC,
  ): Promise<{ readonly final: number; readonly lost: number }> {
    this.#load.prepare(txPerSec * seconds);
    this.#load.skipBlocks();
    const inBatch = Math.ceil(txPerSec / TX_PER_SEC);
    const offer = { mode: "even", txPerSec, seconds, inBatch } as const;
    const outcome = await this.#load.send({ ...offer, drainMs: 60_000, pollMs: 500 });
    return { final: countFinal(outcome), lost: countLost(outcome) };
  }

  /** Pays until `work` has ended, for at most this long. Nothing can be paid afterwards. */
  async payDuring<T>(seconds: number, work: () => Promise<T>) {
    const stop = (): void => this.#load.stop();
    const [result, payments] = await Promise.all([work().finally(stop), this.pay(seconds)]);
    return { result, payments };
  }

  [Symbol.dispose](): void {
    this.gateway.close();
  }
}
