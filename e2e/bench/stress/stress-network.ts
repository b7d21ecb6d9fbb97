// The network that `npm run stress` starts: e2e/networks with the requested members, and with coins for the
// load, which belong to a key of this run.

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { parse } from "yaml";
import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import type { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { PREPARED_CLASS } from "../../harness/network/prepared-volumes.ts";
import type { PayingNetwork } from "../../harness/processes/spread-coins.ts";
import { FULL_PACE_VALIDATORS, type Members } from "./targets.ts";

export const NAME = "stress";
const AMOUNT = "1000000";

interface NetworkFile {
  readonly spec: {
    readonly chain: { readonly genesis: { readonly create: object } };
    readonly template: {
      readonly storage: object;
      readonly resources: { readonly requests: object };
    };
  };
}

/** The account that owns the coins of the genesis. */
export class Payer {
  readonly #seed = randomBytes(32);

  get keyText(): string {
    return formatSeed(this.#seed);
  }

  get allocations(): readonly object[] {
    const { publicKey } = generateKeyPair(this.#seed);
    return [{ address: addressOf(publicKey, "testnet"), amount: AMOUNT }];
  }
}

/** What two cores carry beside Kubernetes: a block every 6 s for 100 validators. The files have the pace for 50. */
function paceOf(validators: number): object {
  if (validators <= FULL_PACE_VALIDATORS) return {};
  const interval = `${Math.ceil((2 * validators) / 25) - 2}s`;
  return { blockInterval: interval, emptyBlockInterval: interval };
}

interface PodOptions {
  readonly product: InstalledProduct;
  /** Whether the PVCs bind to volumes that were created beforehand. */
  readonly isPrepared: boolean;
  /** Replaces the CPU request of the file. */
  readonly cpu?: string;
}

export function stressNetwork(
  { validators, fullNodes }: Members,
  payer: Payer,
  { product, isPrepared, cpu }: PodOptions,
): object {
  const name = fullNodes === 0 ? "stress-50.yaml" : "stress-100.yaml";
  const text = readFileSync(fromRoot("e2e/networks", name), "utf8");
  const { spec, ...object } = parse(text) as NetworkFile;
  const { chain, template } = spec;
  const create = { ...chain.genesis.create, ...paceOf(validators), allocations: payer.allocations };
  const storage = { ...template.storage, ...(isPrepared ? { className: PREPARED_CLASS } : {}) };
  const requests = { ...template.resources.requests, ...(cpu === undefined ? {} : { cpu }) };
  return {
    ...object,
    spec: {
      ...spec,
      image: product,
      chain: { ...chain, genesis: { create } },
      validators: { replicas: validators, allowNoFaultTolerance: validators < 4 },
      ...(fullNodes === 0 ? {} : { fullNodes: [{ name: "follow", replicas: fullNodes }] }),
      template: { ...template, storage, resources: { ...template.resources, requests } },
    },
  };
}

/** The network as the load generator sees it. */
export async function payingNetwork(
  network: NetworkHandle,
  gateway: KubeGateway,
  payer: Payer,
): Promise<PayingNetwork> {
  const genesis = await network.kube.find("configmap", `${network.name}-genesis`);
  return {
    genesisText: genesis?.data?.["genesis.json"] ?? "",
    payerKeyText: payer.keyText,
    node: () => ({ rpc: (method, params) => gateway.rpc(method, params) }),
  };
}
