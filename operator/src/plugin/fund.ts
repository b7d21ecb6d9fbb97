/** `fund`: asks the network's faucet for test coins, through a port forward with the user's own rights. It reads no Secret. */

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { orThrow } from "@timecoin/protocol/types/errors";
import { FAUCET_PORT, FAUCET_RESPONSE_MS } from "@timecoin/runtime/daemon/faucet-settings";
import { requestFunds } from "@timecoin/sdk/client/faucet-client";
import type { TimeCoinNetwork } from "../api/network.ts";
import { FAUCET_LABEL } from "../desired/labels.ts";
import { podFactsOf } from "../observe/object-facts.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";
import type { Output } from "./output.ts";
import { listBy, NETWORKS, networkBy } from "./view.ts";

export interface FundRequest {
  readonly network: string;
  readonly address: string;
  readonly amount: string | undefined;
}

/** The forward outlasts the request, so that a lost response is reported as a timeout. */
const FORWARD_MS = FAUCET_RESPONSE_MS + 20_000;

function refuseWithoutFaucet({ name, namespace, spec }: TimeCoinNetwork): void {
  if (spec.chain.profile === "Mainnet")
    throw new PluginError("PLUGIN_USAGE", `${name} is a Mainnet, which cannot have a faucet`);
  if (spec.faucet !== undefined) return;
  const patch = `kubectl patch tcn ${name} -n ${namespace} --type=merge -p '{"spec": {"faucet": {}}}'`;
  throw new PluginError("PLUGIN_NO_FAUCET", `${name} has no faucet. To switch it on: ${patch}`);
}

export async function fund(kubectl: Kubectl, request: FundRequest): Promise<Output> {
  const network = await networkBy(kubectl, ["get", NETWORKS, request.network]);
  refuseWithoutFaucet(network);
  const address = request.address.trim();
  orThrow(decodeAddress(address, "testnet"), "the address ");
  const amount =
    request.amount === undefined
      ? undefined
      : formatTime(orThrow(parseTime(request.amount.trim()), "the amount "));
  const pods = await listBy(kubectl, ["pods", `--selector=${FAUCET_LABEL}=${network.name}`]);
  const pod = pods.map(podFactsOf).find(({ ready }) => ready);
  const { faucet } = network.status;
  const state = faucet?.ready === false ? `${faucet.reason}: ${faucet.message}` : undefined;
  const notReady = new PluginError(
    "PLUGIN_FAUCET_NOT_READY",
    `the faucet of ${network.name} is not ready: ${state ?? "it has no ready pod"}`,
  );
  if (pod === undefined) throw notReady;
  // The status may be out of date, so the faucet is asked anyway. Only the operator knows why it has no coins.
  const funding = await kubectl
    .forward(
      pod.name,
      FAUCET_PORT,
      (url) => requestFunds(url, { address, amount }, { timeoutMs: FAUCET_RESPONSE_MS }),
      FORWARD_MS,
    )
    .catch((error: { readonly code?: string }) => {
      throw error.code === "FAUCET_EMPTY" && state !== undefined ? notReady : error;
    });
  const { txid, height } = funding;
  const line = `paid ${funding.amount} TIME to ${address}: transaction ${txid} is final in block ${height}`;
  return { value: funding, lines: [line] };
}
