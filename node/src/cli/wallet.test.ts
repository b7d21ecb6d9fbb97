// The wallet's commands against a node in memory. e2e/process/wallet-guide.test.ts runs them on a real chain.

import {
  cpSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { keysOfPhrase } from "@timecoin/sdk/keys/phrase";
import { formatWallet, newSeal } from "@timecoin/sdk/keys/wallet-file";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { runInMemory } from "../../test/memory-cli.ts";
import type { CliIo } from "./cli-io.ts";

const TIME = 100_000_000n;
const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";
const PASSPHRASE = "fixture passphrase";
const keyAt = keysOfPhrase(PHRASE);
const addressAt = (index: number): string => addressOf(keyAt(index).publicKey, "testnet");
const TO = addressOf(NODE.publicKey, "testnet");
const SEAL = newSeal(PASSPHRASE, 10);

let node: LedgerNode;
let directory: string;
/** Responds in place of the node. */
let intercept: (method: string, params: Record<string, unknown>) => unknown;

const path = (name: string): string => join(directory, name);
const read = (name: string): string => readFileSync(path(name), "utf8");
const write = (name: string, text: string | Buffer): void => writeFileSync(path(name), text);

beforeEach(() => {
  const made = mkdtempSync(join(tmpdir(), "timecoin-wallet-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  [node, directory, intercept] = [new LedgerNode(), made, () => undefined];
  write("w", formatWallet({ phrase: PHRASE, keys: [0, 1, 2].map(keyAt) }, SEAL));
  write("genesis", formatGenesis(node.genesis));
  write("pass", `\ufeff${PASSPHRASE} \r\n`);
});

/** @name is a file in the test's directory. */
function run(line: string, more: Partial<CliIo> = {}) {
  const args = line.split(" ").map((word) => (word.startsWith("@") ? path(word.slice(1)) : word));
  const io = { env: { TIME_PASSPHRASE_FILE: path("pass") }, ...more };
  return runInMemory(args, { node, intercept: (method, params) => intercept(method, params), io });
}

async function json<T = Record<string, unknown>>(line: string, more?: Partial<CliIo>): Promise<T> {
  const { code, out, err } = await run(`--json ${line}`, more);
  expect(code, err).toBe(0);
  return JSON.parse(out) as T;
}

/** The exit code, and the error's code and message. */
async function failure(line: string, more?: Partial<CliIo>): Promise<string> {
  const { code, err } = await run(line, more);
  return `${code} ${err.replace(/^error /, "")}`;
}

const typing = (...answers: string[]): Partial<CliIo> => ({
  env: {},
  askHidden: () => Promise.resolve(answers.shift() ?? ""),
});
const piping = (text: string): Partial<CliIo> => ({
  readInput: () => Promise.resolve(Buffer.from(text)),
});

/** These addresses have had payments. The history begins with block `completeFrom`. */
function withHistory(indexes: readonly number[], completeFrom = 0): void {
  const [paid, page] = [indexes.map(addressAt), { completeFrom, completeTo: 9, height: 9 }];
  intercept = (method, { address }) =>
    method === "listpayments"
      ? { ...page, payments: paid.filter((each) => each === address) }
      : undefined;
}

describe("a wallet file", () => {
  it("is private, is never overwritten, and shows its phrase on a terminal only", async () => {
    expect(await failure("wallet create @new", typing("12345678", "12345679"))).toMatch(
      /^2 .*differ/,
    );
    expect(await failure("wallet create @new", typing("short"))).toMatch(/^2 .*at least 8/);
    const { err } = await run("wallet create @new", typing("12345678", "12345678"));
    const address = addressOf(keysOfPhrase(err.slice(err.indexOf("1.")))(0).publicKey, "testnet");
    expect(await json("wallet addresses @new", { env: {} })).toEqual([address]);
    expect(statSync(path("new")).mode & 0o777).toBe(0o600);
    // The file appears while the passphrase is typed.
    const askHidden = () => Promise.resolve(write("late", "mine") ?? "12345678");
    expect(await failure("wallet create @late", { env: {}, askHidden })).toMatch(
      /^3 CLI_FILE_EXISTS/,
    );
    expect([read("late"), readdirSync(directory).toSorted()]).toEqual([
      "mine",
      ["genesis", "late", "new", "pass", "w"],
    ]);
  });

  it("takes no secret as an argument, and repeats none that is given as one", async () => {
    for (const line of [
      `wallet restore ${PHRASE}`,
      "wallet show-phrase @w --passphrase-file sausage",
      "wallet show-phrase @w --passphrase sausage",
      "wallet show-phrase @w --passphrase=sausage",
    ]) {
      const { code, err } = await run(line);
      expect([code > 1, err.includes("sausage")], line).toEqual([true, false]);
    }
    expect(await failure("wallet show-phrase @w", { env: {} })).toMatch(/^2 .*--passphrase-file/);
    expect(await failure("wallet restore @r --phrase-file - --passphrase-file -")).toMatch(
      /only one secret/,
    );
    expect(await failure(`send ${TO} 1 --key @w`, typing("wrong"))).toMatch(/^2 PASSPHRASE_WRONG/);
  });

  it("repeats no secret that is given in place of its file, or as a list of receivers", async () => {
    const [token, key] = ["sausage".repeat(6), formatSeed(NODE.seed)];
    write("phrase", PHRASE);
    write("key", key);
    for (const args of [
      ["get-balance", "--token-file", token],
      ["send", TO, "1", "--key", key],
      ["send", TO, "1", "--key", PHRASE],
      ["send-many", "--csv", path("phrase"), "--key", path("w")],
      ["send-many", "--csv", path("key"), "--key", path("w")],
    ]) {
      const { err } = await runInMemory(args, { node });
      expect(err).toMatch(/^error (CLI_FILE|RECEIVERS_INVALID)/);
      expect(err).not.toMatch(new RegExp(`sausage|${toHex(NODE.seed).slice(0, 8)}|seed`));
    }
  });

  it("loses no address to commands that run at once, or to a new passphrase", async () => {
    symlinkSync(path("w"), path("link"));
    const added = await Promise.all(
      ["w", "link", "w"].map((name) => json<string[]>(`wallet new-address @${name}`)),
    );
    expect(added.flat().toSorted()).toEqual([3, 4, 5].map(addressAt).toSorted());
    const readInput = async () => {
      await json("wallet new-address @w");
      return Buffer.from("another passphrase\n");
    };
    await json("wallet change-passphrase @link --new-passphrase-file -", { readInput });
    expect(await json("wallet addresses @w --verify", typing("another passphrase"))).toHaveLength(
      7,
    );
    expect(lstatSync(path("link")).isSymbolicLink()).toBe(true);
  });

  it("stays as it is while it is locked, or if its passphrase changed meanwhile", async () => {
    write("w.lock", "");
    expect(await failure("wallet new-address @w")).toMatch(/^3 WALLET_FILE_BUSY.*w\.lock/);
    rmSync(path("w.lock"));
    const other = formatWallet({ phrase: PHRASE, keys: [keyAt(0)] }, newSeal("other", 10));
    const askHidden = () => Promise.resolve(write("w", other) ?? PASSPHRASE);
    expect(await failure("wallet new-address @w", { env: {}, askHidden })).toMatch(
      /another passphrase/,
    );
    expect([read("w"), readdirSync(directory).length]).toEqual([other, 3]);
  });

  describe("that is restored", () => {
    async function restore(flags: string, more?: Partial<CliIo>) {
      const line = `--json wallet restore @r --phrase-file -${flags}`;
      const { out, err } = await run(line, { ...piping(PHRASE.toUpperCase()), ...more });
      return { ...(JSON.parse(out || "{}") as object), err };
    }

    it("has the coins behind a gap, and goes on after the last emptied address", async () => {
      for (const index of [0, 30]) node.reward(keyAt(index), BigInt(index + 5) * TIME);
      withHistory([0, 30, 61]);
      expect(await restore("")).toMatchObject({
        addresses: 62,
        searched: 1_062,
        err: expect.stringMatching(/^[^\n]*after the first 62 look unused[^\n]*\n$/),
      });
      expect(await json("wallet balance @r")).toMatchObject({ amount: "40" });
      expect(await json("wallet new-address @r")).toEqual([addressAt(62)]);
      expect(read("r")).toContain("timecoin/wallet/1");
    });

    it("has a shop's coins on both sides of index 1,000, and can spend them", async () => {
      for (const index of [0, 999, 1_020]) node.reward(keyAt(index), 10n * TIME);
      withHistory([]);
      expect(await restore("")).toMatchObject({ addresses: 1_021 });
      expect(read("r")).toContain("timecoin/wallet/2");
      expect(await json(`send ${TO} all --key @r --no-wait`)).toMatchObject({ inputs: 3 });
    });

    it("needs --gap at a node that lacks history, and ends there", async () => {
      for (const index of [2, 8, 12]) node.reward(keyAt(index), TIME);
      withHistory([5], 4);
      expect(await restore("")).toEqual({
        err: expect.stringMatching(/HISTORY_INCOMPLETE.*--gap/),
      });
      expect(await restore(" --gap 3")).toMatchObject({
        address: addressAt(0),
        addresses: 9,
        searched: 12,
      });
    });

    it("needs --gap on a successor, which does not know what was emptied before it", async () => {
      withHistory([]);
      const history = intercept;
      const chain = { profile: "Testnet", caughtUp: true, inheritsState: true };
      intercept = (method, params) =>
        method === "getblockchaininfo" ? chain : history(method, params);
      expect(await restore("")).toEqual({ err: expect.stringMatching(/it continues.*--gap/) });
    });

    it("needs --count without a node", async () => {
      const fetch = () => Promise.reject(new TypeError("fetch failed"));
      const refused = { err: expect.stringMatching(/RPC_UNREACHABLE.*--count/) };
      expect(await restore("", { fetch })).toEqual(refused);
      expect(await restore(" --count 20", { fetch })).toMatchObject({ addresses: 20 });
    });
  });

  it("of version 2 opens, and gets no address that a restore would miss", async () => {
    cpSync(new URL("../../../fixtures/wallet-2.json", import.meta.url), path("large"));
    node.reward(keyAt(1), TIME);
    expect(await json("wallet new-address @large")).toEqual([addressAt(1_001)]);
    expect(await failure("wallet new-address @large")).toMatch(/^2 .*a restore would miss/);
  });

  it("of version 1 signs a draft of version 1", async () => {
    for (const name of ["wallet-1.json", "draft-1.json"])
      cpSync(new URL(`../../../fixtures/${name}`, import.meta.url), path(name));
    const sign = "sign-payment @draft-1.json --key @wallet-1.json --genesis @genesis";
    expect(await json(sign)).toMatchObject({
      receivers: [{ address: TO, amount: "12" }],
      change: [{ address: addressAt(0) }],
      inputs: 2,
      hex: expect.stringContaining(toHex(keyAt(1).publicKey)),
    });
  });
});

describe("a payment from a wallet", () => {
  const PAY = "--key @w --no-wait";

  it("spends the pending change of a coin at a later address, down to nothing", async () => {
    node.reward(keyAt(2), 10n * TIME);
    write("list", Buffer.from(`\ufeffaddress;amount\r\n${TO};1,5\r\n${TO};2\r\n`, "utf16le"));
    await json(`send ${TO} 1 ${PAY}`);
    expect(await json(`send-many --csv @list ${PAY}`)).toMatchObject({
      amount: "3.5",
      receivers: 2,
    });
    await json(`send ${TO} ALL --gap 5 ${PAY}`);
    node.settle();
    expect(await json("wallet balance @w", { env: {} })).toMatchObject({ amount: "0" });
    write("key", formatSeed(NODE.seed));
    expect(await json("wallet balance @key")).toMatchObject({
      amount: expect.stringMatching(/^9\.97/),
      addresses: [{ address: TO, height: node.blocks.length }],
    });
  });

  it("of `all` leaves no coins at addresses that the file does not list", async () => {
    for (const index of [0, 30]) node.reward(keyAt(index), 10n * TIME);
    withHistory([0, 30]);
    const all = `send ${TO} all ${PAY}`;
    const refusal = await failure(all);
    expect(refusal).toMatch(/^2 CLI_USAGE: nothing was sent: 10 TIME /);
    expect(refusal).toContain(`wallet new-address ${path("w")} --count 28`);
    await json("wallet new-address @w --count 28");
    expect(await json(`${all} --gap 5`)).toMatchObject({ inputs: 2 });
  });

  it("of `all` ignores emptied addresses, and needs --gap at a node that lacks history", async () => {
    node.reward(keyAt(0), 10n * TIME);
    withHistory([0, 4], 5);
    const all = `send ${TO} all ${PAY}`;
    expect(await failure(all)).toMatch(/HISTORY_INCOMPLETE.*--gap/s);
    expect(await json(`${all} --gap 5`)).toMatchObject({ inputs: 1 });
  });

  it("merges the smallest coins, of one address or of all", async () => {
    node.reward(keyAt(0), TIME);
    node.reward(keyAt(1), 2n * TIME, 3n * TIME, 9n * TIME);
    // The rewards are of blocks 0 to 3.
    while (node.blocks.length < 3) node.settle();
    expect(await failure(`merge-utxos -m 5 ${PAY}`)).toMatch(/^5 NOTHING_TO_MERGE/);
    expect(await failure(`merge-utxos -a ${TO} ${PAY}`)).toMatch(/^5 KEY_NOT_OWNER/);
    expect(await json(`merge-utxos -x 2 -a ${addressAt(1)} ${PAY}`)).toMatchObject({
      to: addressAt(1),
      amount: "4.99500499",
    });
    node.settle();
    expect(await json(`merge-utxos ${PAY}`)).toMatchObject({ to: addressAt(0), inputs: 3 });
  });

  it("is never made by the node in place of a key, or against an option", async () => {
    expect(await failure(`send ${TO} 1`)).toMatch(/^2 .*--key/);
    expect(await failure(`send-to-address ${TO} 1`)).toMatch(/^2 .*--token-file/);
    expect(await failure(`send-to-address ${TO} 1 --preview`)).toMatch(
      /^2 .*--preview needs --key/,
    );
    expect(await failure(`send-to-address ${TO} 1 --dry-run`)).toMatch(
      /^2 .*--dry-run needs --key/,
    );
    expect(await failure(`send-to-address ${TO} 1 --sign-only`)).toMatch(/^2 .*needs --key/);
    expect(await failure(`send ${TO} 1 ${PAY} --token-file a`)).toMatch(/^2 .*--token-file/);
    expect(await failure(`send-many ${TO} 1 ${TO} ${PAY}`)).toMatch(/^2 CLI_USAGE/);
  });

  it("registers no validator whose key is one of the wallet's", async () => {
    write("vote", formatSeed(keyAt(2).seed));
    write("node", formatSeed(VALIDATOR.seed));
    const register = `validator register --validator-key @vote --node-key @node ${PAY}`;
    expect(await failure(register)).toMatch(/^2 .*must be neither/);
    expect(await failure(register.replace("@vote", "@w"))).toMatch(/^3 .*it is a wallet file/);
    write("vote", formatSeed(RICH.seed));
    node.reward(keyAt(1), 1_001n * TIME);
    expect(await json(register)).toMatchObject({ from: addressAt(1), bond: "1000" });
  });
});

describe("signing offline", () => {
  const offline = { fetch: () => Promise.reject(new Error("there is no node")) };
  const SIGN = "sign-payment @draft --key @w --genesis @genesis";
  const sign = (more = "") => failure(SIGN + more, offline);

  /** Spends a reward and the output of a transaction. */
  async function draft(): Promise<string> {
    node.reward(RICH, 20n * TIME);
    node.reward(keyAt(0), 5n * TIME);
    write("rich", formatSeed(RICH.seed));
    await json(`send ${addressAt(1)} 10 --key @rich --no-wait`);
    node.settle();
    await json(`draft-payment ${TO} 12 --from ${addressAt(0)} --from @w --out @draft`, { env: {} });
    return read("draft");
  }

  it("shows the payment before it asks for the passphrase, and gives a valid transaction", async () => {
    await draft();
    const declined = await run(SIGN, { ...offline, ...typing("") });
    expect(declined.out).toMatch(
      new RegExp(`fee: +0\\.015?.*${TO} +12\\n.*change.*${addressAt(0)} +2\\.98`, "s"),
    );
    const { txid, hex } = await json<{ txid: string; hex: string }>(SIGN, offline);
    expect(await json(`send-raw-transaction ${hex}`)).toBe(txid);
  });

  it("drafts `all` of a wallet file only for addresses that the user has limited it to", async () => {
    for (const index of [0, 30]) node.reward(keyAt(index), 10n * TIME);
    const all = `draft-payment ${TO} all`;
    expect(await failure(`${all} --from @w --out @draft`)).toMatch(/^2 CLI_USAGE.*--listed-only/s);
    expect(await json(`${all} --from @w --listed-only --out @draft`)).toMatchObject({ inputs: 1 });
    expect(await json(`${all} --from ${addressAt(30)} --out @other`)).toMatchObject({ inputs: 1 });
  });

  it("refuses a draft that hides a fee", async () => {
    const text = await draft();
    const file = JSON.parse(text) as { transaction: string };
    const { body } = decodeTransaction(fromHex(file.transaction));
    const outputs = body.outputs.slice(0, 1);
    const withoutChange = toHex(encodeTransaction({ body: { ...body, outputs }, witnesses: [] }));
    const costly = text.replace(file.transaction, withoutChange);
    const understated = costly.replace('"amount": "5"', '"amount": "2"');
    for (const [edited, error] of [
      [costly, /^5 FEE_TOO_HIGH: the fee is 3 TIME/],
      [costly.replace('"amount": "10"', '"amount": "7"'), /^3 DRAFT_INVALID.*another value/],
      [understated, /^5 DRAFT_UNPROVEN/],
      [JSON.stringify({ ...file, proofs: [] }), /^5 DRAFT_UNPROVEN/],
      [text.replace(addressAt(1), addressAt(2)), /^3 DRAFT_INVALID.*owner/],
      [text.replace(addressAt(1), TO), /^5 KEY_NOT_OWNER/],
      [text.replace("draft/1", "draft/3"), /^3 DRAFT_INVALID.*another release/],
      [text.slice(0, 200), /^3 DRAFT_INVALID/],
      [withoutChange, /^3 DRAFT_INVALID.*--raw/],
    ] as const) {
      write("draft", edited);
      expect(await sign()).toMatch(error);
    }
    write("draft", understated);
    expect(await sign(" --trust-draft")).toMatch(/^0 warning: nothing proves the value of 1/);
  });

  it("never lets the draft choose the network", async () => {
    write("draft", (await draft()).replace(toHex(node.genesisHash), "ab".repeat(32)));
    expect(await sign()).toMatch(/CLI_CHAIN_MISMATCH/);
    expect(await failure("sign-payment @draft --key @w")).toMatch(/^2 CLI_USAGE: give --genesis/);
  });

  it("builds no transaction from outputs that name an address twice", async () => {
    const inputs = JSON.stringify([{ txid: "ab".repeat(32), vout: 0 }]);
    expect(await failure(`create-raw-transaction ${inputs} {"${TO}":"1","${TO}":"2"}`)).toMatch(
      /^2 .*twice/,
    );
  });

  it("signs a transaction that was built elsewhere", async () => {
    node.reward(keyAt(1), TIME);
    const outputs = [{ address: keyHashOf(NODE.publicKey), value: 99_000_000n }];
    const inputs = node.utxos.map(({ outPoint }) => outPoint);
    const body = { version: 1, inputs, outputs, payload: new Uint8Array() };
    const raw = `draft-payment --raw ${toHex(encodeTransaction({ body, witnesses: [] }))} --out @draft`;
    expect(await failure(`${raw} --from ${TO}`)).toMatch(/^5 TX_INPUT_MISSING/);
    await json(`${raw} --from @w`);
    expect(await json(`${SIGN} --out @hex`)).toMatchObject({ fee: "0.01" });
    await json(`send-raw-transaction ${read("hex").trim()}`);
    expect([...node.pending.values()].map((tx) => tx.body.outputs[0]?.value)).toEqual([
      99_000_000n,
    ]);
  });
});
