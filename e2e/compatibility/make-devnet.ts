// Makes a stopped devnet with the command lines and the SDK of a checkout, and notes what they reported.
// It has two validators of the genesis and one that joined, so no block is decided unless all three sign.
// The one that joined has its key in a signer. The genesis inherits the state of an earlier devnet.

import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { adminUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import type * as Sdk from "@timecoin/sdk";
import { parse, stringify } from "yaml";
import { waitFor } from "../../tools/programs/wait-for.ts";
import type { LocalNode } from "../harness/processes/local-network.ts";
import { CheckoutDevnet, WAIT_MS } from "./checkout-devnet.ts";
import { DevnetSigner, SIGNER_FILES } from "./devnet-signer.ts";
import {
  type ClientFacts,
  type DevnetFacts,
  type KeyedPayment,
  STATE_FOLDER,
  WALLET,
} from "./fixtures.ts";
import { importFrom } from "./other-checkout.ts";

/** Below the ports that devnets choose: the saved addresses of peers must not lead to the nodes of another test. */
const BASE_PORT = 23_200;
const SIGNER_PORT = BASE_PORT + 6;
const INHERITED_AMOUNT = "77.5";
const TEN_YEARS_SECONDS = 10 * 365 * 86_400;

interface Config {
  keys: Record<string, string>;
  p2p: object;
  rpc: object;
  ops: object;
  admin?: object;
  store?: object;
}

class Ancestor extends CheckoutDevnet<[LocalNode]> {
  /** Runs a devnet for two blocks, and writes its state. Returns the address of an account. */
  async writeState(folder: string): Promise<string> {
    const flags = `-n 1 --accounts 1 --amount ${INHERITED_AMOUNT} --base-port ${BASE_PORT}`;
    const [address = ""] = await this.begin(flags, () => this.nodes[0].waitForHeight(2, WAIT_MS));
    const source = ["--data-dir", "node-1/data", "--genesis-file", "genesis.json"];
    await this.program("timed", ["state", "create", ...source, "--out", folder]);
    return address;
  }
}

class Maker extends CheckoutDevnet<[LocalNode, LocalNode, LocalNode]> {
  readonly #signer = new DevnetSigner(this.directory, SIGNER_PORT);

  async make(): Promise<DevnetFacts> {
    const [ancestor, state] = [`${this.directory}-ancestor`, `${this.directory}-state`];
    mkdirSync(ancestor);
    const heir = await new Ancestor(this.checkout, ancestor, 1, BASE_PORT).writeState(state);
    try {
      const flags = `-n 2 --block-interval 1500 --base-port ${BASE_PORT} --state ${state}`;
      const addresses = await this.begin(flags, () => this.nodes[0].waitForHeight(2, WAIT_MS));
      renameSync(state, join(this.directory, STATE_FOLDER));
      await this.#prepare();
      await this.#startSigner();
      for (const node of this.nodes) node.start();
      await Promise.all(this.nodes.map((node) => node.waitForHeight(2, WAIT_MS)));
      const txids = [];
      for (const amount of ["12.5", "0.001"])
        txids.push(await this.pay(addresses[1] ?? "", amount));
      await this.#vote();
      const final = await this.#payWithKey(addresses[1] ?? "", "7");
      txids.push(final.txid);
      await this.#changeValidators();
      await this.#ban();
      const clients = await this.#useClients(addresses[1] ?? "");
      const inherited = { address: heir, amount: INHERITED_AMOUNT };
      return { ...(await this.#stop([...addresses, heir], txids, final)), clients, inherited };
    } finally {
      await Promise.all([...this.nodes, this.#signer].map((each) => each.end("SIGKILL")));
    }
  }

  /** The first node gets a next key and a wallet. The third gets keys and a configuration like the second's. */
  async #prepare(): Promise<void> {
    const path = (file: string) => join(this.directory, file);
    const configOf = (name: string) =>
      parse(readFileSync(path(`${name}/config.yaml`), "utf8")) as Config;
    mkdirSync(path("node-3"));
    for (const file of ["node-1/next-key", "node-3/node-key", "node-1/wallet-key"])
      await this.timeCli("keys", "generate", `${file}.json`);
    const first = configOf("node-1");
    first.keys["nextValidatorKeyFile"] = "next-key.json";
    first.admin = { ...first.admin, walletKeyFile: "wallet-key.json", allowPayments: true };
    writeFileSync(path("node-1/config.yaml"), stringify(first));
    const { host, p2pPort } = this.nodes[2].plan;
    const third = configOf("node-2");
    third.p2p = { ...third.p2p, host, advertise: `${host}:${p2pPort}` };
    third.rpc = { ...third.rpc, host };
    third.ops = { ...third.ops, host };
    third.keys["validatorKeyFile"] = basename(SIGNER_FILES.reference);
    delete third.admin;
    writeFileSync(path("node-3/config.yaml"), stringify(third));
  }

  async #startSigner(): Promise<void> {
    const { identity, admin, key, reference } = SIGNER_FILES;
    mkdirSync(join(this.directory, "signer"));
    for (const file of [identity, admin, key]) await this.timeCli("keys", "generate", file);
    this.#signer.start(join(this.checkout, "node/src/timed.ts"));
    const write = ["signer", "key", ...this.#signer.adminFlags, "--out", reference];
    await waitFor("the signer responds", WAIT_MS, async () => ({
      done: await this.program("time-cli", write),
    }));
  }

  /** Pays with an idempotency key, so `time-cli` leaves a record of the payment beside the account's key. */
  async #payWithKey(
    address: string,
    amount: string,
    ...more: readonly string[]
  ): Promise<KeyedPayment> {
    const args = [
      address,
      amount,
      "--key",
      "accounts/account-1.json",
      "--idempotency-key",
      `order of ${amount}`,
    ];
    const { txid = "" } = await this.timeCli("send", ...args, ...more);
    return { args, txid };
  }

  /** One change takes effect, and another keeps an open approval. */
  async #vote(): Promise<void> {
    const vote = (node: string, ...args: readonly string[]) => {
      const keys = [
        "--key",
        "accounts/account-3.json",
        "--validator-key",
        `${node}/validator-key.json`,
      ];
      return this.timeCli("governance", ...args, ...keys);
    };
    const rules = () =>
      this.nodes[0].rpc<{ active: { since: number }; proposals: { id: string }[] }>("getrules");
    await vote("node-1", "propose", "--set", "minFee=0.002", "--set", "slotReward=50");
    await vote("node-2", "approve", (await rules()).proposals[0]?.id ?? "");
    await waitFor("the change is active", WAIT_MS, async () =>
      (await rules()).active.since > 0 ? { done: undefined } : { waiting: "scheduled" },
    );
    await vote("node-2", "propose", "--set", "slotReward=60");
  }

  /** `address` is that of the second account. */
  async #useClients(address: string): Promise<ClientFacts> {
    const [first] = this.nodes;
    writeFileSync(join(this.directory, "passphrase"), "fixture passphrase", { mode: 0o600 });
    const { address: walletAddress = "" } = await this.timeCli("wallet", "create", ...WALLET);
    await this.timeCli("wallet", "new-address", ...WALLET);
    await this.pay(walletAddress, "40");
    const from = ["--from", WALLET[0], "--out", "draft.json"];
    const { txid: draftTxid = "" } = await this.timeCli("draft-payment", address, "2", ...from);

    const { testnetAddress = "" } = await this.timeCli("keys", "show", "node-1/wallet-key.json");
    await this.pay(testnetAddress, "30");
    const args = [address, "4", "--request-id", "order-1"];
    const { txid = "" } = await this.timeCli("send-to-address", ...args, ...this.#admin());
    await first.rpc("waitfortransaction", [txid, 20_000]);

    const sdk = await importFrom<typeof Sdk>(this.checkout, "packages/sdk/src/index.ts");
    const network = await sdk.connect(rpcUrlOf(first.plan));
    const key = sdk.parseKey(readFileSync(join(this.directory, "accounts/account-2.json"), "utf8"));
    const prepared = await network.prepare({ from: key, to: testnetAddress, amount: "1.5" });
    const { payments } = await network.call("listpayments", { address });
    const [, last, ...rest] = payments;
    return {
      walletBalance: await this.timeCli("wallet", "balance", WALLET[0]),
      draftTxid,
      prepared,
      follower: { address, cursor: last?.blockCursor ?? "", rest: rest.map((each) => each.txid) },
      request: { args, txid },
    };
  }

  #admin(): readonly string[] {
    return ["--admin-url", adminUrlOf(this.nodes[0].plan), "--token-file", "node-1/admin-token"];
  }

  async #changeValidators(): Promise<void> {
    const request = (verb: string, keyFile: string, ...more: readonly string[]) =>
      this.timeCli(
        "validator",
        verb,
        "--key",
        "accounts/account-3.json",
        "--max-fee",
        "100",
        "--validator-key",
        keyFile,
        ...more,
      );
    await request("rotate", "node-1/validator-key.json", "--new-key", "node-1/next-key.json");
    await request("register", SIGNER_FILES.key, "--node-key", "node-3/node-key.json");
    const [first, , third] = this.nodes;
    await waitFor("the third node's key may sign", WAIT_MS, async () => ({
      done: await request("ready", SIGNER_FILES.key, "-r", rpcUrlOf(third.plan)),
    }));
    await waitFor("three validators sign", WAIT_MS, async () => {
      const height = await first.rpc<number>("getblockcount");
      const { signers } = await first.rpc<{ signers: unknown[] }>("getcommit", [height]);
      return signers.length === 3 ? { done: undefined } : { waiting: `${signers.length} sign` };
    });
  }

  async #ban(): Promise<void> {
    await this.timeCli(
      "set-ban",
      "192.0.2.0/24",
      `${TEN_YEARS_SECONDS}`,
      "--reason",
      "a fixture",
      ...this.#admin(),
    );
  }

  /** The first node stops last, with a payment that can no longer become final. */
  async #stop(
    addresses: readonly string[],
    txids: readonly string[],
    final: KeyedPayment,
  ): Promise<DevnetFacts> {
    const [first, ...others] = this.nodes;
    const signers = await Promise.all(
      this.nodes.map(async (node) => {
        const { publicKey, lastSignedHeight } = (await node.answer()).self;
        return { publicKey, lastSignedHeight };
      }),
    );
    for (const node of others) await node.end("SIGTERM");
    const signer = await this.timeCli("signer", "status", ...this.#signer.adminFlags);
    await this.#signer.end("SIGTERM");
    const open = await this.#payWithKey(addresses[1] ?? "", "3", "--no-wait");
    const { height, genesisHash } = await first.answer();
    const answers = await this.responses([
      ["getvalidators"],
      ["getbonds"],
      ["listbanned"],
      ["getrules"],
      ...addresses.map((address) => ["listpayments", address] as const),
      ...addresses.map((address) => ["getbalance", address] as const),
      ...txids.map((txid) => ["gettransaction", txid] as const),
      ...[1, height].map((each) => ["getblock", each] as const),
    ]);
    const blockHash = await first.rpc<string>("getblockhash", [height]);
    await first.end("SIGTERM");
    const backup = ["--genesis-file", "genesis.json", "--backup", "backup"];
    await this.program("timed", ["chain", "save", "-d", "node-1/data", ...backup]);
    return {
      stoppedAtMs: Date.now(),
      genesisHash,
      height,
      blockHash,
      signers,
      waitingTxid: open.txid,
      remoteSigner: { genesisHash: signer["genesisHash"], last: signer["last"] },
      keyedPayments: [final, open],
      answers,
    };
  }
}

/** `directory` is empty, and holds the devnet afterwards. */
export const makeDevnet = (checkout: string, directory: string): Promise<DevnetFacts> =>
  new Maker(checkout, directory, 3, BASE_PORT).make();
