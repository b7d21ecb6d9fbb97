import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import { GRANTED, NAMESPACE } from "./kube-harness.ts";
import type { OperatorBench } from "./operator-bench.ts";
import { saveFirstKeys } from "./saved-keys.ts";

type Spec = Partial<NetworkSpecInput>;

const SEED = new Uint8Array(32).fill(9);

/** The spec of a Mainnet whose treasury can pay for requests. */
export function fundedMainnet({ validators = { replicas: 4 }, ...spec }: Spec): Spec {
  const allocations = [{ address: addressOf(publicKeyOf(SEED), "mainnet"), amount: "10000" }];
  return {
    chain: { id: "main-1", profile: "Mainnet", genesis: { create: { allocations } } },
    allowNoBackup: true,
    validators: { ...validators, membership: { treasurySecretRef: { name: "bank" } } },
    ...spec,
  };
}

export async function startFundedMainnet(bench: OperatorBench, spec: Spec): Promise<void> {
  await bench.createForeign("Secret", {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "bank", namespace: NAMESPACE, labels: GRANTED },
    data: { "treasury.json": btoa(formatSeed(SEED)) },
  });
  bench.applyNetwork({ spec: fundedMainnet(spec) });
  await saveFirstKeys(bench);
  await bench.converge();
}
