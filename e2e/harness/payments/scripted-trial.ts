// One payment under a fixed script of faults. No step depends on chance or on a timeout, so a script always gives the
// same verdict. After the script the lost submissions arrive, and the client follows the guide without faults.

import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { generateKey } from "@timecoin/sdk";
import type { ScriptedFault } from "./fault-proxy.ts";
import type { Call } from "./payment-clients.ts";
import {
  CALM_TIMEOUT_MS,
  MAX_CALM_CALLS,
  PaymentHistory,
  type Verdict,
} from "./payment-history.ts";
import { COIN, type TrialSetup } from "./payment-trial.ts";

interface ScriptedCall {
  readonly action: Call["action"];
  readonly fault?: ScriptedFault;
  /** The call has a timeout of 0, with which the SDK tries each step once. Otherwise it waits for its result. */
  readonly triesOnce?: true;
  /** The client is killed while its submission is on the way to the node. */
  readonly isKilled?: true;
}

export interface Script {
  readonly hasIdempotencyKey: boolean;
  readonly steps: readonly (ScriptedCall | "another process spends the coin")[];
}

/** Leaves a payment open that no node has seen. */
export const LOST_SEND: ScriptedCall = {
  action: "send",
  fault: "drop submissions",
  triesOnce: true,
};

export async function runScript(
  { network, proxy, client }: TrialSetup,
  script: Script,
): Promise<Verdict> {
  const [node] = network.direct;
  const key = generateKey();
  const order = { to: node.addressOf(generateKey()), amount: "1" };
  const history = new PaymentHistory(network, order, (log) => {
    // With both validators, a response would depend on how fast they exchange transactions.
    const [url] = network.urls.validators;
    return proxy.route(new SeededRandom(1), { ...network.urls, validators: [url, url] }, log);
  });
  const call = async ({ action, fault, triesOnce, isKilled }: ScriptedCall): Promise<void> => {
    history.route.script(fault);
    history.log.push(`${action}, with the fault: ${fault ?? "none"}`);
    const connection = proxy.connection(history.route);
    history.route.beforeRequest = (method) => {
      if (isKilled && method === "sendrawtransaction") connection.kill();
    };
    const terms: Call = {
      action,
      order,
      url: connection.url,
      pin: { genesisHash: node.genesisHash },
      key: { seed: [...key.seed], publicKey: [...key.publicKey] },
      fees: {},
      idempotencyKey: script.hasIdempotencyKey ? order.to : undefined,
      payment: history.open,
      timeoutMs: triesOnce ? 0 : CALM_TIMEOUT_MS,
      requestTimeoutMs: CALM_TIMEOUT_MS,
      abortAtRequest: undefined,
      killAtStoreStep: undefined,
    };
    history.add([await client(terms, connection)]);
    connection.kill();
  };

  await network.fund([node.addressOf(key)], COIN);
  for (const step of script.steps) {
    if (typeof step === "object") await call(step);
    else await node.send({ from: key, to: node.addressOf(key), amount: "1.5" });
  }
  await history.replay();
  for (let calls = 0; calls < MAX_CALM_CALLS && !history.isDecided; calls++)
    await call({
      action: script.hasIdempotencyKey || history.open === undefined ? "send" : "submit",
    });
  return await history.judge();
}
