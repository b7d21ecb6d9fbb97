// The programs of an earlier release as clients of a local network: its time-cli with a wallet, and its SDK.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import type * as Sdk from "@timecoin/sdk";
import { importFrom } from "../../compatibility/other-checkout.ts";
import type { LocalNetwork } from "../../tools/processes/local-network.ts";
import { run } from "../../tools/run-command.ts";

export const WAIT_MS = 120_000;
const WALLET = ["wallet.json", "--passphrase-file", "passphrase"] as const;

/** The `--json` output of a `time-cli` at the first node. Relative paths start at the network's directory. */
export async function timeCli(
  network: LocalNetwork,
  entry: string,
  args: readonly string[],
): Promise<Record<string, string>> {
  const command = [entry, "--json", "-r", rpcUrlOf(network.node(0).plan), ...args];
  const options = { cwd: network.directory, timeoutMs: WAIT_MS };
  return JSON.parse((await run(process.execPath, command, options)).stdout) as never;
}

export class OldClients {
  readonly #network: LocalNetwork;
  readonly #checkout: string;

  constructor(network: LocalNetwork, checkout: string) {
    this.#network = network;
    this.#checkout = checkout;
  }

  /** Gives the key in `keyFile` a single coin, and creates a wallet with funds. */
  async prepare(keyFile: string): Promise<void> {
    writeFileSync(join(this.#network.directory, "passphrase"), "a passphrase", { mode: 0o600 });
    const { address = "" } = await this.#timeCli("wallet", "create", ...WALLET);
    const { testnetAddress = "" } = await this.#timeCli("keys", "generate", keyFile);
    const payer = ["--key", this.#network.paths.accountKey("account-2")];
    await this.#timeCli("send", address, "40", ...payer);
    await this.#timeCli("send", testnetAddress, "2000", ...payer);
  }

  /** Whether the wallet pays, and `verify` proves that payment and each request from the genesis. */
  async paysByWallet(requests: readonly string[]): Promise<boolean> {
    const verify = (...args: readonly string[]) =>
      this.#timeCli("verify", ...args, "--genesis", this.#network.paths.genesis);
    const { txid = "" } = await this.#timeCli("send", this.#shop, "3", "--key", ...WALLET);
    const proven = [];
    for (const request of requests) proven.push((await verify(request))["txid"]);
    const { receivedFromOthers } = await verify(txid, "--address", this.#shop);
    return Number(receivedFromOthers) === 3 && proven.join() === requests.join();
  }

  /**
   * Whether a program reads the history of a key that has paid for `requests`, spends the change of the last one, and
   * proves all of them from the genesis.
   */
  async paysBySdk(keyFile: string, requests: readonly string[]): Promise<boolean> {
    const { rpcUrls, genesisText, directory } = this.#network;
    const sdk = await importFrom<typeof Sdk>(this.#checkout, "packages/sdk/src/index.ts");
    const chain = await sdk.connect(rpcUrls, { genesis: genesisText, timeoutMs: WAIT_MS });
    const from = sdk.parseKey(readFileSync(join(directory, keyFile), "utf8"));
    const { txid, height } = await chain.send({ from, to: this.#shop, amount: "5" });
    const signal = AbortSignal.timeout(WAIT_MS);
    const unseen = new Set([...requests, txid]);
    for await (const payment of chain.payments(chain.addressOf(from), { fromHeight: 1, signal })) {
      unseen.delete(payment.txid);
      if (payment.txid === txid) break;
    }
    let blocks = 0;
    for await (const _ of chain.blocks({ fromHeight: 1, signal })) if (++blocks === height) break;
    for (const request of requests) await chain.verify({ txid: request });
    const { receivedFromOthers } = await chain.verify({ txid, address: this.#shop });
    return Number(receivedFromOthers) === 5 && unseen.size === 0 && blocks === height;
  }

  get #shop(): string {
    return this.#network.plan.accounts[2]?.address ?? "";
  }

  #timeCli(...args: readonly string[]): Promise<Record<string, string>> {
    return timeCli(this.#network, join(this.#checkout, "node/src/time-cli.ts"), args);
  }
}
