// The time-cli of the previous release, with a wallet, as a client of a local network, and the vote for newer rules.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { type LocalNetwork, TIME_CLI } from "../../harness/processes/local-network.ts";

export const WAIT_MS = 120_000;
const WALLET = ["wallet.json", "--passphrase-file", "passphrase"] as const;

/** The `--json` output of a `time-cli` at the first node. Relative paths start at the network's directory. */
async function timeCli(
  network: LocalNetwork,
  entry: string,
  args: readonly string[],
): Promise<Record<string, string>> {
  const command = [entry, "--json", "-r", rpcUrlOf(network.node(0).plan), ...args];
  const options = { cwd: network.directory, timeoutMs: WAIT_MS };
  return JSON.parse((await run(process.execPath, command, options)).stdout) as never;
}

/** The first three validators approve, and the first account pays. Waits until every node follows the rules. */
export async function voteForRules(network: LocalNetwork, version: number): Promise<void> {
  const { paths, nodes } = network;
  const propose = ["governance", "propose", "--rules-version", `${version}`];
  for (const { plan } of nodes.slice(0, 3)) {
    const keys = [
      "--validator-key",
      paths.validatorKey(plan.name),
      "--key",
      paths.accountKey("account-1"),
    ];
    await timeCli(network, TIME_CLI, [...propose, ...keys]);
  }
  await waitFor("the new rules", WAIT_MS, async () => {
    const versions = await Promise.all(
      nodes.map(async (node) => (await node.answer()).rules?.version),
    );
    return versions.every((one) => one === version)
      ? { done: undefined }
      : { waiting: `the nodes follow the versions ${versions.join(", ")}` };
  });
}

export class OldClients {
  readonly #network: LocalNetwork;
  readonly #checkout: string;

  constructor(network: LocalNetwork, checkout: string) {
    this.#network = network;
    this.#checkout = checkout;
  }

  /** Creates a wallet with funds. */
  async prepare(): Promise<void> {
    writeFileSync(join(this.#network.directory, "passphrase"), "a passphrase", { mode: 0o600 });
    const { address = "" } = await this.#timeCli("wallet", "create", ...WALLET);
    const payer = ["--key", this.#network.paths.accountKey("account-2")];
    await this.#timeCli("send", address, "40", ...payer);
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

  get #shop(): string {
    return this.#network.plan.accounts[2]?.address ?? "";
  }

  #timeCli(...args: readonly string[]): Promise<Record<string, string>> {
    return timeCli(this.#network, join(this.#checkout, "node/src/time-cli.ts"), args);
  }
}
