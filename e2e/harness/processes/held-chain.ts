// A real network whose chain no longer moves, so that a test knows the result of every RPC call. Of four validators one
// never runs, and one is stopped after a final payment. A second payment, from the first one's change, stays pending.
// A fifth node has a validator key that is not registered.

import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCli } from "@timecoin/node/cli/program";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { formatTime } from "@timecoin/protocol/codec/amount";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { callAdmin } from "@timecoin/sdk/client/admin-client";
import { createRpcClient, requestOf, resultOf } from "@timecoin/sdk/client/rpc-client";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "./free-port.ts";
import { type LocalNetwork, LocalNode, TIMED } from "./local-network.ts";

const WAIT_MS = 120_000;
const STEADY_POLLS = 6;
/** Each payment pays 1 TIME and this fee. */
export const FEE = 2_000n;

export type Params = readonly unknown[] | Readonly<Record<string, unknown>>;

export interface CliResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/** A node, through its RPC port or with the admin token. */
export interface Endpoint {
  readonly node: LocalNode;
  call(method: string, params: Params): Promise<unknown>;
  /** Runs `time-cli --json` in this process. */
  cli(...args: readonly string[]): Promise<CliResult>;
}

interface Coin {
  readonly txid: string;
  readonly vout: number;
  readonly satoshi: string;
}

interface Payment {
  readonly txid: string;
  readonly hex: string;
  readonly unsigned: string;
  readonly spent: Coin;
  readonly change: Coin;
}

export interface HeldChain extends Readonly<Record<"payer" | "wallet" | "shop", string>> {
  readonly open: Endpoint;
  readonly admin: Endpoint;
  /** Of the node that is no validator, with the token. */
  readonly outsider: Endpoint;
  /** A running validator that no call needs, with the token. */
  readonly spare: Endpoint;
  readonly final: Payment;
  readonly pending: Payment;
  /** Valid, and known to no node. */
  readonly unsent: Payment;
  readonly finalHeight: number;
  readonly height: number;
  readonly bestHash: string;
  readonly genesisHash: string;
  /** Node ids. */
  readonly self: string;
  readonly absent: string;
}

async function cliWith(env: Record<string, string>, args: readonly string[]): Promise<CliResult> {
  const printed = { out: "", err: "" };
  const io = {
    env,
    out: (text: string) => void (printed.out += text),
    err: (text: string) => void (printed.err += text),
    handedOver: () => undefined,
    fetch,
    randomBytes,
    nowMs: () => Date.now(),
    monotonicMs: () => performance.now(),
    pause: (delayMs: number) => new Promise<void>((resolve) => setTimeout(resolve, delayMs)),
    timedEntry: TIMED,
  };
  return { exitCode: await runCli(["--json", ...args], io, "test"), ...printed };
}

function openEndpoint(node: LocalNode): Endpoint {
  const url = rpcUrlOf(node.plan);
  const client = createRpcClient(url, { timeoutMs: WAIT_MS });
  return {
    node,
    call: (method, params) => client.call(method, params),
    cli: (...args) => cliWith({ TIME_RPC_URL: url }, args),
  };
}

/** Configures the admin API, with the account's key as the wallet. */
export async function adminEndpoint(
  network: LocalNetwork,
  node: LocalNode,
  account: string,
): Promise<Endpoint> {
  const port = await freePort();
  const tokenFile = join(network.directory, "admin-token");
  writeFileSync(tokenFile, "t".repeat(40), { mode: 0o600 });
  const walletKeyFile = network.paths.accountKey(account);
  node.editConfig("admin", () => ({ tokenFile, port, walletKeyFile, allowPayments: true }));
  const url = `https://127.0.0.1:${port}`;
  const env = {
    TIME_RPC_URL: rpcUrlOf(node.plan),
    TIME_ADMIN_URL: url,
    TIME_ADMIN_TOKEN_FILE: tokenFile,
  };
  return {
    node,
    async call(method, params) {
      const body = requestOf(method, params);
      const target = { url, tokenFile, nodeId: undefined };
      return resultOf(
        JSON.stringify(await callAdmin(target, { method: "POST", path: "/rpc", body })),
        url,
      );
    },
    cli: (...args) => cliWith(env, args),
  };
}

/** It takes the ports of the validator that never runs, with keys and data of its own. */
function outsiderOf(network: LocalNetwork): LocalNode {
  const { paths } = network;
  const plan = { ...network.node(3).plan, name: "outsider" };
  mkdirSync(paths.nodeDirectory(plan.name));
  for (const file of [paths.validatorKey(plan.name), paths.nodeKey(plan.name)])
    writeFileSync(file, formatSeed(new Uint8Array(randomBytes(32))), { mode: 0o600 });
  writeFileSync(paths.config(plan.name), readFileSync(paths.config(network.node(3).plan.name)));
  return new LocalNode(plan, network.directory);
}

/** Created by the node, and signed here. */
async function payment(network: LocalNetwork, spent: Coin, to: string): Promise<Payment> {
  const key = readKeyFile(network.paths.accountKey("account-1"));
  const satoshi = BigInt(spent.satoshi) - 100_000_000n - FEE;
  const outputs = { [to]: 1, [addressOf(key.publicKey, "testnet")]: formatTime(satoshi) };
  const unsigned = await network.node(0).rpc<string>("createrawtransaction", [[spent], outputs]);
  const { body } = decodeTransaction(fromHex(unsigned));
  const hex = toHex(encodeTransaction(signTransfer(body, key, genesisHashOf(network.genesis))));
  const txid = toHex(txidOf(body));
  return { txid, hex, unsigned, spent, change: { txid, vout: 1, satoshi: String(satoshi) } };
}

/** Stops a validator, which leaves no quorum. Returns the height at which the running nodes stay. */
async function hold(leaving: LocalNode, running: readonly LocalNode[]): Promise<number> {
  await leaving.end("SIGTERM");
  // Its last precommit may still decide a block, so one observation is not enough.
  const seen: number[] = [];
  const stays = async () => {
    const statuses = await Promise.all(running.map((node) => node.answer()));
    seen.push(...statuses.map(({ height, sync }) => (sync.state === "caughtUp" ? height : 0)));
    const [height = 0, ...others] = seen.slice(-STEADY_POLLS * running.length);
    const isSteady =
      seen.length >= STEADY_POLLS * running.length && others.every((one) => one === height);
    return isSteady && height > 0 ? { done: height } : { waiting: `${height}, ${others.join()}` };
  };
  return await waitFor("one height on all nodes", WAIT_MS, stays, 250);
}

/** @param network has four validators and rules version 2. The caller removes it, and ends the outsider's node. */
export async function holdChain(network: LocalNetwork): Promise<HeldChain> {
  const node = network.node(0);
  const admin = await adminEndpoint(network, node, "account-2");
  const spare = await adminEndpoint(network, network.node(1), "account-2");
  const outsider = await adminEndpoint(network, outsiderOf(network), "account-1");
  for (const one of [node, spare.node, network.node(2), outsider.node]) one.start();
  await node.waitForHeight(4, WAIT_MS);
  const [payer = "", wallet = ""] = network.plan.accounts.map(({ address }) => address);
  const shop = addressOf(generateKeyPair(new Uint8Array(randomBytes(32))).publicKey, "testnet");
  const [first, second] = await node.rpc<[Coin, Coin]>("listunspent", [payer]);
  const final = await payment(network, first, shop);
  await node.rpc("sendrawtransaction", [final.hex]);
  const { height: finalHeight } = await node.rpc<{ height: number }>("waittransactionfinality", [
    final.txid,
    25,
  ]);
  await outsider.node.waitForHeight(finalHeight + 1, WAIT_MS);
  const height = await hold(network.node(2), [node, spare.node, outsider.node]);
  const pending = await payment(network, final.change, shop);
  await node.rpc("sendrawtransaction", [pending.hex]);
  return {
    open: openEndpoint(node),
    admin,
    spare,
    outsider,
    payer,
    wallet,
    shop,
    final,
    pending,
    finalHeight,
    height,
    unsent: await payment(network, second, shop),
    bestHash: await node.rpc<string>("getblockhash", [height]),
    genesisHash: toHex(genesisHashOf(network.genesis)),
    self: network.nodeIdOf(node),
    absent: network.nodeIdOf(network.node(3)),
  };
}
