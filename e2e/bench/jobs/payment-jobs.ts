// The jobs of an application on a running chain. Each has a new network of one validator with the default settings.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { connect, parseKey } from "@timecoin/sdk";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { withRunningDaemons } from "../../harness/processes/compiled-daemon.ts";
import type { LocalNetwork } from "../../harness/processes/local-network.ts";
import type { Programs } from "./compile.ts";
import { type Cost, runClient, WAIT_MS } from "./cost.ts";
import type { JobGroup } from "./job-group.ts";

/** A transaction has at most 511 receivers. */
const ROWS = 50;
const PAYMENTS = 200;
/** A node accepts 2,048 by default. */
const SUBSCRIBERS = 200;
/** The payments that each subscriber receives. */
const EVENTS = 20;

type Job = (network: LocalNetwork, programs: Programs, input: number) => Promise<Cost>;

const newAddress = (): string => addressOf(randomBytes(32), "testnet");

const sendMany: Job = async (network, { timeCli }, rows) => {
  const [node, csv] = [network.node(0), join(network.directory, "receivers.csv")];
  const receivers = Array.from({ length: rows }, newAddress);
  writeFileSync(csv, receivers.map((address, index) => `${address},${index + 1}\n`).join(""));
  const command = ["send-many", "--csv", csv, "--key", network.paths.accountKey("account-1")];
  const { cost } = await runClient(node, [
    timeCli,
    "--json",
    "-r",
    rpcUrlOf(node.plan),
    ...command,
  ]);
  const client = await connect(network.rpcUrls);
  for (const [index, address] of receivers.entries())
    assert.equal(await client.balance(address), `${index + 1}`);
  return cost;
};

const pay: Job = async (network, programs, payments) => {
  const [node, to, key] = [network.node(0), newAddress(), network.paths.accountKey("account-1")];
  const { cost, result } = await runClient(node, [
    programs.pay,
    rpcUrlOf(node.plan),
    key,
    to,
    `${payments}`,
  ]);
  assert.equal(result, payments);
  assert.equal(await (await connect(network.rpcUrls)).balance(to), `${payments}`);
  return cost;
};

/** Returns the txids in their order. */
async function payWhenSubscribed(
  network: LocalNetwork,
  to: string,
  subscribers: number,
): Promise<readonly string[]> {
  await waitFor(`${subscribers} subscribers`, WAIT_MS, async () => {
    const count = metricSum(await network.node(0).metrics(), "timecoin_rpc_subscribers");
    return count >= subscribers ? { done: undefined } : { waiting: `${count}` };
  });
  const [client, from] = [await connect(network.rpcUrls), parseKey(network.payerKeyText)];
  const txids: string[] = [];
  while (txids.length < EVENTS) txids.push((await client.send({ from, to, amount: "1" })).txid);
  return txids;
}

const subscribe: Job = async (network, programs, subscribers) => {
  const [node, to] = [network.node(0), newAddress()];
  const args = [programs.subscribe, rpcUrlOf(node.plan), to, `${subscribers}`, `${EVENTS}`];
  const [{ cost, result }, txids] = await Promise.all([
    runClient(node, args),
    payWhenSubscribed(network, to, subscribers),
  ]);
  assert.deepEqual(result, Array(subscribers).fill(txids));
  return cost;
};

export const runPaymentJobs: JobGroup = async ({ programs, size }) => {
  const measure = async (job: Job, input: number, unit: string) => {
    const cost = await withRunningDaemons({ validators: 1 }, 1, (network) =>
      job(network, programs, input),
    );
    return { input, unit, ...cost };
  };
  return [
    { job: "time-cli send-many", ...(await measure(sendMany, size(ROWS), "rows")) },
    { job: "payments by the SDK", ...(await measure(pay, size(PAYMENTS), "payments")) },
    { job: "subscriptions", ...(await measure(subscribe, size(SUBSCRIBERS), "subscribers")) },
  ];
};
