import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { addressOf } from "@timecoin/protocol/crypto/address";
import {
  blockHashOf,
  payoutIdOf,
  txidOf,
  validatorsHashOf,
  witnessIdOf,
} from "@timecoin/protocol/crypto/ids";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import {
  generateKeyPair,
  keyHashOf,
  signWithSeed,
  verifyPure,
} from "@timecoin/protocol/crypto/pure-keys";
import { formatGenesis, validatorSetOf } from "@timecoin/protocol/genesis";
import { isProved, requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { HEADER, TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import { PRECOMMIT, type Transaction } from "@timecoin/protocol/types/chain";
import { fail } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { FakeNode, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { CallScheduler } from "../rpc/call-scheduler.ts";
import { dispatch } from "../rpc/dispatch.ts";
import { RESPONSE_LIMITS, ResponseBuffer } from "../rpc/response-buffer.ts";
import { runCli } from "./program.ts";

const RICH_ADDRESS = addressOf(RICH.publicKey, "testnet");
const OTHER = generateKeyPair(new Uint8Array(32).fill(9));
const OTHER_ADDRESS = addressOf(OTHER.publicKey, "testnet");

let node: FakeNode;
let directory: string;
let seed: number;
let urls: string[];
let monotonicMs: number;
/** Replaces the node's response text, to play a broken or lying node. */
let distort: (text: string, method: string) => string;
/** Responds in place of the node. */
let intercept: (method: string) => string | undefined;

beforeEach(() => {
  node = new FakeNode();
  const made = mkdtempSync(join(tmpdir(), "timecoin-cli-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  directory = made;
  seed = 1;
  urls = [];
  monotonicMs = 0;
  distort = (text) => text;
  intercept = () => undefined;
});

const path = (name: string): string => join(directory, name);

const ignore = (): void => {};
async function respond(call: { method: string }, signal: AbortSignal): Promise<string> {
  const instead = intercept(call.method);
  if (instead !== undefined) return instead;
  const text = await dispatch(
    JSON.stringify(call),
    {
      client: "here",
      signal,
      takeWaitingSlot: () => ignore,
      buffer: new ResponseBuffer(RESPONSE_LIMITS).open(),
    },
    {
      api: node.api,
      log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      metrics: { count: ignore, gauge: ignore, observe: ignore },
      maxBatch: 1,
      monotonicMs: () => 0,
      turns: new CallScheduler(() => 0),
    },
  );
  return distort(text ?? "", call.method);
}

const fakeFetch = (async (url: string, init: { body: string; signal: AbortSignal }) => {
  urls.push(url);
  if (url.includes("dead")) throw new TypeError("fetch failed", { cause: new Error("refused") });
  const calls = JSON.parse(init.body);
  const texts = await Promise.all([calls].flat().map((call) => respond(call, init.signal)));
  return new Response(Array.isArray(calls) ? `[${texts.join()}]` : texts[0]);
}) as unknown as typeof fetch;

async function run(
  line: string,
  env: Record<string, string> = {},
  onOut: (text: string) => void = ignore,
) {
  let [out, err] = ["", ""];
  const io = {
    env,
    out: (text: string) => {
      out += text;
      onOut(text);
    },
    err: (text: string) => void (err += text),
    handedOver: () => undefined,
    fetch: fakeFetch,
    randomBytes: (sizeBytes: number) => new Uint8Array(sizeBytes).fill(seed++),
    // Set back all the time: no wait may depend on it.
    nowMs: () => 1_700_000_000_000 - monotonicMs,
    monotonicMs: () => monotonicMs,
    timedEntry: "",
    pause: async (delayMs: number) => {
      monotonicMs += delayMs;
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
  const code = await runCli(line === "" ? [] : line.split(" "), io, "1.2.3");
  return { code, out, err };
}

const SIGNED_WARNING = /^\{"warning":.*Anyone who has it can submit it.*\}\n$/;

/** Runs with --json and gives the parsed output. */
async function json(line: string): Promise<Record<string, unknown>> {
  const { code, out, err } = await run(`--json ${line}`);
  // A payment names its txid there before it waits.
  const expected = line.includes("--sign-only") ? SIGNED_WARNING : /^(\{"sent":.*\}\n)?$/;
  expect(err).toMatch(expected);
  expect(code).toBe(0);
  return JSON.parse(out) as Record<string, unknown>;
}

async function failure(line: string): Promise<[number, string]> {
  const { code, err, out } = await run(`--json ${line}`);
  expect(out).toBe("");
  const { error } = JSON.parse(err) as { error: { code: string; action: string } };
  expect(error.action).not.toBe("");
  return [code, error.code];
}

describe("keys", () => {
  it("are generated into private files, never over another, and never shown", async () => {
    const made = await run(`keys generate ${path("k.json")}`);
    expect(made.code).toBe(0);
    const text = readFileSync(path("k.json"), "utf8");
    const { seed: secret } = JSON.parse(text) as { seed: string };
    expect(made.out).not.toContain(secret);
    expect(statSync(path("k.json")).mode & 0o777).toBe(0o600);
    expect(await failure(`keys generate ${path("k.json")}`)).toEqual([3, "CLI_FILE_EXISTS"]);
    expect(readFileSync(path("k.json"), "utf8")).toBe(text);
    expect(await failure(`keys generate ${path("no/such/k.json")}`)).toEqual([3, "CLI_FILE"]);
  });

  it("show their public side", async () => {
    writeFileSync(path("rich.json"), formatSeed(RICH.seed), { mode: 0o644 });
    expect(await json(`keys show ${path("rich.json")}`)).toMatchObject({
      publicKey: toHex(RICH.publicKey),
      testnetAddress: RICH_ADDRESS,
    });
    expect((await run(`keys show ${path("rich.json")} --field testnetAddress`)).out).toBe(
      `${RICH_ADDRESS}\n`,
    );
    expect(await failure(`keys show ${path("rich.json")} --field seed`)).toEqual([2, "CLI_USAGE"]);
    expect(await json(`keys inspect ${path("rich.json")}`)).toMatchObject({
      intact: true,
      permissions: "others may read it: chmod 600",
    });
    expect((await run(`address ${toHex(RICH.publicKey)}`)).out).toBe(`${RICH_ADDRESS}\n`);
    expect((await run(`address ${path("rich.json")} --mainnet`)).out).toMatch(/^TIME1/);
    expect(await failure(`address ${"00".repeat(32)}`)).toEqual([2, "CLI_USAGE"]);
  });

  it("are refused when damaged, without a word of their contents", async () => {
    writeFileSync(path("bad.json"), formatSeed(RICH.seed).replace('"type"', '"tape"'));
    const { code, err } = await run(`keys inspect ${path("bad.json")}`);
    expect(code).toBe(3);
    expect(err).toMatch(/^error KEY_FILE_DAMAGED: .*\nnext: /);
    expect(err).not.toContain(toHex(RICH.seed));
  });
});

describe("files as people save them", () => {
  const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

  it.each([
    ["UTF-8 with a byte order mark", (text: string) => Buffer.from(`\uFEFF${text}`)],
    ["UTF-16 as PowerShell writes it", (text: string) => utf16(`\uFEFF${text}\r\n`)],
    ["UTF-16 without a mark", utf16],
    ["big-endian UTF-16", (text: string) => utf16(`\uFEFF${text}`).swap16()],
  ])("are read in %s", async (_how, encode) => {
    writeFileSync(path("k.json"), encode(formatSeed(RICH.seed)), { mode: 0o600 });
    expect((await run(`address ${path("k.json")}`)).out).toBe(`${RICH_ADDRESS}\n`);
    writeFileSync(path("g.json"), encode(formatGenesis(node.genesis)));
    expect((await run(`genesis hash ${path("g.json")}`)).out).toBe(`${toHex(node.genesisHash)}\n`);
  });
});

describe("values as people paste them", () => {
  it("may have space around them, and a hash may be in upper case or start with 0x", async () => {
    const body = { version: 1, inputs: [], outputs: [], payload: new Uint8Array() };
    node.commit([{ body, witnesses: [] }]);
    const txid = toHex(txidOf(body));
    expect(await json(`get-transaction 0x${txid.toUpperCase()}\r`)).toMatchObject({ txid });
    expect(await json(`wait-for-transaction ${txid} 1.5s`)).toMatchObject({ txid });
    expect(await json(`get-balance \t${RICH_ADDRESS}\r`)).toMatchObject({ address: RICH_ADDRESS });
    expect(await failure(`get-transaction ${txid.slice(1)}`)).toEqual([2, "CLI_USAGE"]);
  });

  it("get a note where a list is cut, and only there", async () => {
    for (let n = 0; n < 3; n++) node.fund(n, 1_000n);
    const cut = await run(`--json list-unspent ${RICH_ADDRESS} 2`);
    expect(JSON.parse(cut.out)).toHaveLength(2);
    expect(cut.err).toContain("only the first 2 are shown; there are more");
    expect(await json(`list-unspent ${RICH_ADDRESS} 3`)).toHaveLength(3);
  });
});

describe("genesis", () => {
  async function member(name: string): Promise<string> {
    await json(`keys generate ${path(`${name}-v.json`)}`);
    await json(`keys generate ${path(`${name}-n.json`)}`);
    const keys = `--validator-key ${path(`${name}-v.json`)} --node-key ${path(`${name}-n.json`)}`;
    const { code, err } = await run(
      `genesis member --name ${name} --chain-id c-1 ${keys} --out ${path(`${name}.json`)}`,
    );
    expect([code, err]).toEqual([
      0,
      expect.stringMatching(/^warning: .*address of this validator key.*--owner\n$/),
    ]);
    return path(`${name}.json`);
  }

  it("is made from members and allocations, by flags or YAML", async () => {
    const [a, b] = [await member("a"), await member("b")];
    const flags = `--member ${a} --member ${b} --allocation ${RICH_ADDRESS}=12.5`;
    const made = await json(`genesis create --chain-id c-1 ${flags} --out ${path("g.json")}`);
    expect((await run(`genesis hash ${path("g.json")}`)).out.trim()).toBe(made.genesisHash);
    expect(await json(`genesis inspect ${path("g.json")}`)).toMatchObject({
      chainId: "c-1",
      profile: "Testnet",
      supply: "12.5",
      validators: [{ name: "a" }, { name: "b" }],
      allocations: [{ address: RICH_ADDRESS, amount: "12.5" }],
    });
    const nonce = (JSON.parse(readFileSync(path("g.json"), "utf8")) as { nonce: string }).nonce;
    const source = `chainId: c-1\nprofile: Testnet\nnonce: "${nonce}"\nmembers: [a.json, b.json]\nparameters: {admissionKey: vote, rulesVersion: 4}\nallocations:\n- {address: ${RICH_ADDRESS}, amount: "12.5"}\n`;
    writeFileSync(path("g.yaml"), source);
    const again = await json(`genesis create --from ${path("g.yaml")} --out ${path("g2.json")}`);
    expect(again.genesisHash).toBe(made.genesisHash);
    expect(
      await failure(`genesis create --from ${path("g.yaml")} --out ${path("g.json")}`),
    ).toEqual([3, "CLI_FILE_EXISTS"]);
  });

  describe("of a Mainnet or Testnet", () => {
    const OWNER = addressOf(OTHER.publicKey, "mainnet");

    /** The summary of the genesis, or the error. */
    async function create(flags: string): Promise<unknown> {
      rmSync(path("g.json"), { force: true });
      const { code, err } = await run(`genesis create ${flags} --out ${path("g.json")}`);
      return code === 0 ? await json(`genesis inspect ${path("g.json")}`) : err;
    }

    it("admits by vote, and is open only on request", async () => {
      const flags = `--chain-id c-1 --member ${await member("a")}`;
      const open = { parameters: { admissionKey: null } };
      expect(await create(flags)).toMatchObject({ admitsByVote: true });
      expect(await create(`${flags} --rules-version 2`)).toMatch(
        /by vote\nnext: Pass --admission-key/,
      );
      expect(await create(`${flags} --admission-key Anyone`)).toMatchObject(open);
      expect(await create(`${flags} --profile Devnet`)).toMatchObject(open);
    });

    it("needs an owner for each member on Mainnet", async () => {
      const flags = `--chain-id c-1 --profile Mainnet --member ${await member("a")}`;
      expect(await create(flags)).toMatch(/GENESIS_INVALID.*--owner for: a\n/s);
      const entry = JSON.parse(readFileSync(path("a.json"), "utf8")) as object;
      writeFileSync(path("a.json"), JSON.stringify({ ...entry, owner: OWNER }));
      expect(await create(flags)).toMatchObject({
        admitsByVote: true,
        validators: [{ bondOf: OWNER }],
      });
    });

    it("never gives a source with a nonce another hash than 0.3.0 did", async () => {
      await member("a");
      const fixed = `nonce: "${"ab".repeat(32)}"\ntimeMs: 1700000000000`;
      writeFileSync(path("g.yaml"), `chainId: c-1\nprofile: Mainnet\nmembers: [a.json]\n${fixed}`);
      const from = `--from ${path("g.yaml")}`;
      expect(await create(from)).toMatch(/has no admission key, pass --admission-key anyone/);
      expect(await create(`${from} --admission-key anyone`)).toMatch(/pass --rules-version 3/);
      expect(await create(`${from} --admission-key anyone --rules-version 3`)).toMatchObject({
        genesisHash: "1a3299a4bed415904ea2fe34abae9d01c42dd05a70f9643424fcde5a513d2741",
      });
      expect(await create(`${from} --profile Testnet`)).toContain("cannot be used with");
    });
  });

  it("takes durations in its source, and asks for quotes around an amount", async () => {
    await member("a");
    const head = "chainId: c-1\nprofile: Testnet\nmembers: [a.json]\n";
    const create = `genesis create --from ${path("g.yaml")} --out ${path("g.json")}`;
    writeFileSync(path("g.yaml"), `${head}allocations: [{address: ${RICH_ADDRESS}, amount: 10}]`);
    expect((await run(create)).err).toContain(
      "allocations.0.amount: must be an amount of TIME in quotes",
    );
    writeFileSync(path("g.yaml"), `${head}parameters: {emptyBlockIntervalMs: 1m30s}`);
    await json(create);
    expect(JSON.parse(readFileSync(path("g.json"), "utf8"))).toMatchObject({
      parameters: { emptyBlockIntervalMs: 90_000 },
    });
  });

  it("refuses proofs for another chain and says what is wrong with a source", async () => {
    const a = await member("a");
    const create = (rest: string) => failure(`genesis create --out ${path("x.json")} ${rest}`);
    expect(await create(`--chain-id other --member ${a}`)).toEqual([3, "GENESIS_INVALID"]);
    expect(await create(`--chain-id c-1 --member ${path("none")}`)).toEqual([3, "CLI_FILE"]);
    expect(await create(`--chain-id c-1 --member ${a} --allocation x`)).toEqual([2, "CLI_USAGE"]);
    expect(await create("--chain-id c-1")).toEqual([2, "CLI_USAGE"]);
    writeFileSync(path("bad.yaml"), "chainId: [\n");
    expect(await create(`--from ${path("bad.yaml")}`)).toEqual([3, "GENESIS_INVALID"]);
    expect(existsSync(path("x.json"))).toBe(false);
  });
});

describe("send", () => {
  beforeEach(() => {
    writeFileSync(path("rich.json"), formatSeed(RICH.seed), { mode: 0o600 });
    node.utxos.push({
      outPoint: { txid: node.genesisHash, index: 0 },
      value: 10_000_000_000n,
      address: keyHashOf(RICH.publicKey),
      height: 0,
    });
  });

  const submitted = (): Transaction => {
    const [transaction] = [...node.pending.values()];
    if (transaction === undefined) throw new Error("nothing was submitted");
    return transaction;
  };

  it("builds, signs, submits and waits until it is final", async () => {
    const sending = json(`send ${OTHER_ADDRESS} 12.5 --key ${path("rich.json")}`);
    await expect.poll(() => node.listeners.size).toBe(1);
    const { body, witnesses } = submitted();
    node.commit([submitted()]);
    expect(await sending).toEqual({
      txid: toHex(txidOf(body)),
      from: RICH_ADDRESS,
      to: OTHER_ADDRESS,
      amount: "12.5",
      fee: "0.0999001",
      change: "87.4000999",
      inputs: 1,
      final: true,
      status: "final",
      height: 1,
      blockhash: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
      seconds: 0,
    });
    const [witness] = witnesses;
    const message = txSignBytes(node.genesisHash, txidOf(body));
    expect(witness && verifyPure(witness.signature, message, RICH.publicKey)).toBe(true);
  });

  it("returns at once with --no-wait, and submits nothing with --sign-only", async () => {
    const dry = await json(
      `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --sign-only --fee 2 --max-fee 2`,
    );
    expect(node.pending.size).toBe(0);
    expect(dry).toMatchObject({ fee: "2", submitted: false });
    expect(toHex(txidOf(decodeTransaction(fromHex(dry.hex as string)).body))).toBe(dry.txid);
    expect(
      await json(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`),
    ).toMatchObject({
      final: false,
    });
    expect(node.pending.size).toBe(1);
    // Its only coin is on the way, so the next payments spend the change.
    for (const size of [2, 3]) {
      await json(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`);
      const [earlier, later] = [...node.pending].slice(-2);
      expect(node.pending.size).toBe(size);
      expect(later?.[1].body.inputs.map(({ txid }) => toHex(txid))).toEqual([earlier?.[0]]);
    }
    const send = `send ${OTHER_ADDRESS} 1000000 --key ${path("rich.json")}`;
    expect((await run(send)).err).toContain("pending payments spend coins of");
    expect(await failure(send)).toEqual([5, "FUNDS_INSUFFICIENT"]);
    expect((await run(send)).err).not.toContain("Merge small coins");
    for (let n = 0; n < 10_000; n++) node.fund(100 + n, 546n);
    expect((await run(send)).err).toContain("Merge small coins");
  });

  it("names the txid and says that it is pending when it is not final in time", async () => {
    const line = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --timeout 0`;
    const { code, out, err } = await run(line);
    const txid = toHex(txidOf(submitted().body));
    expect(code).toBe(7);
    expect(out).toContain(`txid:      ${txid}\n`);
    expect(out).toMatch(/^final: +false$/m);
    expect(err).toMatch(/^pending PAYMENT_PENDING: .*\nnext: Do not pay again/);
    node.pending.clear();
    const json = await run(`--json ${line}`);
    const again = toHex(txidOf(submitted().body));
    expect(JSON.parse(json.out)).toMatchObject({ txid: again, final: false });
    expect(json.err.split("\n")[0]).toBe(JSON.stringify({ sent: { txid: again, isTaken: true } }));
    expect(json.code).toBe(7);
  });

  const BUSY =
    '{"jsonrpc":"2.0","id":1,"error":{"code":-12,"message":"the network is busy","data":{"code":"RPC_BUSY","action":"Retry","retryAfterMs":1000}}}';

  it("says once that the network is busy, and pays once when it has capacity", async () => {
    let attempts = 0;
    intercept = (method) => (method === "sendrawtransaction" && ++attempts <= 3 ? BUSY : undefined);
    const { code, err } = await run(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`);
    expect([code, attempts, node.pending.size]).toEqual([0, 4, 1]);
    expect(err.match(/warning: the network is busy/g)).toHaveLength(1);
    expect(monotonicMs).toBeGreaterThanOrEqual(3_000);
    expect(monotonicMs).toBeLessThanOrEqual(4_500);
  });

  it("leaves the payment open if the network is busy until --timeout", async () => {
    intercept = (method) => (method === "sendrawtransaction" ? BUSY : undefined);
    const { code, out, err } = await run(
      `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --timeout 10`,
    );
    expect([code, node.pending.size]).toEqual([4, 0]);
    expect(out).toMatch(/^hex: /m);
    expect(err).toMatch(/PAYMENT_UNKNOWN.*RPC_BUSY/);
    expect(monotonicMs).toBeLessThanOrEqual(10_000);
  });

  it("sends the same bytes again to a node that does not know the payment", async () => {
    const sent: Transaction[] = [];
    node.submit = (transaction) => {
      if (sent.push(transaction) === 2) node.commit([transaction]);
      return { ok: true, value: txidOf(transaction.body) };
    };
    intercept = (method) =>
      method === "waitfortransaction" ? BUSY.replace(',"retryAfterMs":1000', "") : undefined;
    const paid = await json(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`);
    expect(paid).toMatchObject({ final: true });
    expect(sent).toEqual([sent[0], sent[0]]);
  });

  it("prints the txid before it waits", async () => {
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`;
    const { out, code } = await run(send, {}, (text) => {
      // Nothing else makes a block here: a later txid would come after a time out.
      if (text.includes("txid:")) node.commit([submitted()]);
    });
    expect(code).toBe(0);
    expect(out).toContain("final:     true\n");
  });

  it.each([
    [
      "refuses to wait",
      '{"jsonrpc":"2.0","id":1,"error":{"code":-12,"message":"","data":{"code":"RPC_BUSY","action":"Retry"}}}',
    ],
    ["is cut off", ""],
    [
      "stops",
      '{"jsonrpc":"2.0","id":1,"error":{"code":-28,"message":"","data":{"code":"RPC_STOPPING","action":"Ask"}}}',
    ],
  ])("polls if the node %s, and reports no failure", async (_how, response) => {
    let asked = 0;
    distort = (text, method) => {
      if (method === "gettransactionfinality" && ++asked === 3) node.commit([submitted()]);
      return text;
    };
    intercept = (method) => (method === "waitfortransaction" ? response : undefined);
    const paid = await json(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`);
    expect(paid).toMatchObject({ final: true, height: 1 });
    expect(asked).toBe(4);
  });

  it("reports a payment as pending, not as failed, when the node is permanently gone", async () => {
    intercept = (method) => (/^(wait|gett)/.test(method) ? "<html>" : undefined);
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --timeout 1m1.5s`;
    const { code, err, out } = await run(send);
    expect([code, out.includes("txid:"), monotonicMs]).toEqual([7, true, 61_500]);
    expect(err).toMatch(/PAYMENT_PENDING: .*The node does not respond.*ask another node/);
  });

  it("says once that the node has gone while it waits, and that it is back", async () => {
    let asked = 0;
    intercept = (method) => {
      if (method === "gettransactionfinality" && ++asked === 5) node.commit([submitted()]);
      const isGone =
        method === "waitfortransaction" || (method === "gettransactionfinality" && asked < 4);
      if (isGone) throw new Error("refused");
      return undefined;
    };
    const { code, err } = await run(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`);
    expect(err).toMatch(/^the node does not respond \(.*refused\).*\nthe node responds again\n$/);
    expect(code).toBe(0);
  });

  it("asks no node that is behind for coins", async () => {
    node.api.isCaughtUp = () => false;
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`;
    expect(await failure(send)).toEqual([5, "NODE_BEHIND"]);
    expect(node.pending.size).toBe(0);
  });

  it("shows the bytes of what is not final yet", async () => {
    const sent = await json(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`);
    expect(decodeTransaction(fromHex(sent.hex as string))).toEqual(submitted());
  });

  it("finds a payment whose response was lost", async () => {
    distort = (text, method) => {
      if (method !== "sendrawtransaction") return text;
      node.commit([submitted()]);
      return "";
    };
    const { code, out, err } = await run(`send ${OTHER_ADDRESS} 1 --key ${path("rich.json")}`);
    expect([code, out.includes("final:     true\n")]).toEqual([0, true]);
    expect(err).toContain("looking for the payment");
  });

  it("advises a lookup, not a second payment, if a lost payment is not found", async () => {
    node.submit = () => fail("RPC_INTERNAL", "the disk is slow");
    intercept = (method) => (method === "waitfortransaction" ? "" : undefined);
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --timeout 1`;
    const { code, err, out } = await run(send);
    const [, txid = ""] = /^txid: +([0-9a-f]{64})$/m.exec(out) ?? [];
    expect(code).toBe(4);
    expect(err).toContain(`error PAYMENT_UNKNOWN`);
    expect(err).toContain(txid);
    expect(err).toContain("next: Do not pay again.");
  });

  it("refuses an absurd fee, names it, and takes the user's word for it", async () => {
    node.utxos.splice(0, 1, {
      outPoint: { txid: node.genesisHash, index: 0 },
      value: 20_000_000_000_000n,
      address: keyHashOf(RICH.publicKey),
      height: 0,
    });
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`;
    expect(await failure(send)).toEqual([5, "FEE_TOO_HIGH"]);
    expect((await run(send)).err).toContain(
      "the fee would be 199.80019981 TIME for a payment of 1 TIME",
    );
    expect(await failure(`${send} --max-fee 199.8`)).toEqual([5, "FEE_TOO_HIGH"]);
    expect(node.pending.size).toBe(0);
    expect(await json(`${send} --max-fee 200`)).toMatchObject({ fee: "199.80019981" });
  });

  it("refuses bad amounts, addresses and the wrong network", async () => {
    const key = `--key ${path("rich.json")}`;
    expect(await failure(`send ${OTHER_ADDRESS} 1e3 ${key}`)).toEqual([2, "AMOUNT_INVALID"]);
    expect(await failure(`send ${OTHER_ADDRESS} 0.00000001 ${key}`)).toEqual([5, "TX_DUST"]);
    expect(await failure(`send ${OTHER_ADDRESS} 0 ${key}`)).toEqual([2, "AMOUNT_INVALID"]);
    expect(await failure(`send ${OTHER_ADDRESS}x 1 ${key}`)).toEqual([2, "ADDRESS_LENGTH"]);
    const mainnet = addressOf(OTHER.publicKey, "mainnet");
    expect(await failure(`send ${mainnet} 1 ${key}`)).toEqual([2, "ADDRESS_NETWORK"]);
    const genesis = { ...node.genesis, nonce: new Uint8Array(32).fill(5) };
    writeFileSync(path("g.json"), formatGenesis(genesis));
    expect(await failure(`send ${OTHER_ADDRESS} 1 ${key} --genesis ${path("g.json")}`)).toEqual([
      5,
      "CLI_CHAIN_MISMATCH",
    ]);
  });

  it("does not believe a node that understates what an output is worth", async () => {
    const paid: Transaction = {
      body: {
        version: 1,
        inputs: [{ txid: node.genesisHash, index: 0 }],
        outputs: [{ value: 9_000_000_000n, address: keyHashOf(RICH.publicKey) }],
        payload: new Uint8Array(),
      },
      witnesses: [{ publicKey: RICH.publicKey, signature: new Uint8Array(64) }],
    };
    node.commit([paid]);
    const outPoint = { txid: txidOf(paid.body), index: 0 };
    const coin = { outPoint, value: 9_000_000_000n, address: keyHashOf(RICH.publicKey), height: 1 };
    node.utxos.splice(0, 1, coin);
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`;
    node.utxos.splice(0, 1, { ...coin, value: 1_000_000_000n });
    expect(await failure(send)).toEqual([4, "RPC_BAD_ANSWER"]);
    expect(node.pending.size).toBe(0);
    node.utxos.splice(0, 1, coin);
    expect(await json(send)).toMatchObject({ inputs: 1 });
  });

  it("pays from a coin whose transaction the node has dropped only where the node is trusted", async () => {
    node.utxos.splice(0, 1);
    node.fund(2, 1_000_000_000n);
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`;
    expect(await failure(send)).toEqual([5, "COIN_UNPROVEN"]);
    expect(node.pending.size).toBe(0);
    expect(await json(`${send} --trust-node`)).toMatchObject({ inputs: 1 });
  });

  it("takes no word for what a reward or a bond is worth, and needs none", async () => {
    const reward = { value: 9_000_000_000n, address: keyHashOf(RICH.publicKey), height: 1 };
    const outPoint = { txid: payoutIdOf(reward), index: 3 };
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --no-wait`;
    node.utxos.splice(0, 1, { outPoint, ...reward, value: 1_000_000_000n });
    expect(await failure(send)).toEqual([5, "COIN_UNPROVEN"]);
    node.utxos.splice(0, 1, { outPoint, ...reward });
    expect(await json(send)).toMatchObject({ inputs: 1 });
  });

  it("checks genesis outputs against the genesis file", async () => {
    writeFileSync(path("g.json"), formatGenesis(node.genesis));
    const send = `send ${OTHER_ADDRESS} 1 --key ${path("rich.json")} --genesis ${path("g.json")}`;
    expect(await failure(send)).toEqual([4, "RPC_BAD_ANSWER"]);
  });
});

describe("status", () => {
  it("prints the state in two lines, then ejected validators and a vote that is due", async () => {
    node.commit([]);
    const { out } = await run("status");
    const [chain, power, ...rest] = out.split("\n");
    expect(chain).toMatch(/ at block 1; round 0 of height 2: propose$/);
    expect(power).toBe("validators 1, power 1: quorum 1, tolerates 0");
    expect(rest).toEqual([expect.stringMatching(/^rules version 1: .* --rules-version 4/), ""]);
    const { validators } = node.api.consensus();
    const [validator] = validators;
    if (validator === undefined) throw new Error("there is one");
    node.ejected.push({ validator, height: 57 });
    const publicKey = toHex(validator.publicKey);
    const after = await run("status");
    expect(after.out.split("\n")[2]).toBe(
      `ejected: ${publicKey} (evidence in block 57, out from 59)`,
    );
    expect(await json("status")).toMatchObject({
      blocks: 1,
      validators: 1,
      quorumPower: 1,
      ejected: [{ publicKey, height: 57, outFrom: 59 }],
    });
  });

  it("shows no control character of a node's response, and no response of another form", async () => {
    distort = (text) => text.replace(/"step":"[^"]*"/, '"step":"\\u001b[2J"');
    const { out } = await run("status");
    expect(out).toContain("u{1b}");
    expect(out).not.toContain("\u001b");
    distort = (text, method) =>
      method === "getconsensusinfo" ? text.replace('"round":', '"rounds":') : text;
    expect(await failure("status")).toEqual([4, "RPC_BAD_ANSWER"]);
    expect(await failure("-r http://dead status")).toEqual([4, "RPC_UNREACHABLE"]);
  });
});

describe("trusted-block", () => {
  it("names the newest block as --trust takes it", async () => {
    expect(await failure("trusted-block")).toEqual([6, "RPC_NOT_FOUND"]);
    node.commit([]);
    const hash = toHex(node.api.head().blockHash);
    expect((await run("trusted-block")).out).toBe(`1:${hash}\n`);
    expect(await json("trusted-block")).toEqual({ height: 1, hash, trust: `1:${hash}` });
  });
});

describe("queries", () => {
  it("warn of a stale balance if the node is behind, and show no password of a URL", async () => {
    node.api.isCaughtUp = () => false;
    const { code, err } = await run(`get-balance ${RICH_ADDRESS}`);
    expect([code, err]).toEqual([
      0,
      expect.stringMatching(/^note: .* is still catching up at block 0/),
    ]);
    const secret = await run(`-r ftp://user:hunter2@host/ get-balance ${RICH_ADDRESS}`);
    expect([secret.code, secret.err.includes("hunter2")]).toEqual([2, false]);
  });

  it("print results for people and for programs", async () => {
    node.commit([]);
    expect((await run("get-block-count")).out).toBe("1\n");
    expect((await run("get-mempool-info")).out).toContain("minFeeSatoshi: 1000\n");
    expect((await run("get-peer-info")).out).toMatch(/^id +addr +linkIp +role/);
    expect((await run("get-raw-mempool")).out).toBe("(none)\n");
    const block = await json("get-block 1");
    expect(await json(`get-block ${String(block.hash)}`)).toEqual(block);
    expect((await run("validate-address nonsense")).out).toContain("isvalid: false");
  });

  it("fail with the code of the node and an exit code of the kind", async () => {
    expect(await failure("get-block 9")).toEqual([6, "RPC_NOT_FOUND"]);
    expect(await failure("get-balance x")).toEqual([2, "ADDRESS_PREFIX"]);
    expect(await failure("get-block x")).toEqual([2, "CLI_USAGE"]);
    expect((await run("get-block abc")).err).toContain(
      "a height, or a block hash of 64 hex digits",
    );
    expect(await failure("get-blok 1")).toEqual([2, "CLI_USAGE"]);
    expect(await failure("-r http://dead get-block-count")).toEqual([4, "RPC_UNREACHABLE"]);
    expect(await failure("-r ftp://x get-block-count")).toEqual([2, "CLI_USAGE"]);
    expect(await failure("load --key none.json --also node-2")).toEqual([2, "CLI_USAGE"]);
    distort = () => "<html>";
    expect(await failure("get-block-count")).toEqual([4, "RPC_BAD_ANSWER"]);
    distort = () => '{"jsonrpc":"2.0","id":1,"error":{"code":-99,"message":"new"}}';
    expect((await run("get-block-count")).err).toBe("error RPC -99: new\n");
  });

  it("find the node by flag, environment or default", async () => {
    await run("get-block-count");
    await run("get-block-count", { TIME_RPC_URL: "http://env" });
    await run("-r http://flag get-block-count", { TIME_RPC_URL: "http://env" });
    expect(urls).toEqual(["http://127.0.0.1:24101", "http://env", "http://flag"]);
  });

  it("let no control character of a node reach the terminal", async () => {
    distort = () =>
      JSON.stringify({ jsonrpc: "2.0", id: 1, result: { a: "\u001B[2Jx\u202E", "k\u0007": 1 } });
    expect((await run("get-network-info")).out).toMatch(/^[ -~\n]*$/);
    const error = { code: -1, message: "\u001B[2J", data: { code: "\u0007", action: "\u0007" } };
    distort = () => JSON.stringify({ jsonrpc: "2.0", id: 1, error });
    expect((await run("get-network-info")).err).toMatch(/^[ -~\n]*$/);
  });
});

describe("program", () => {
  it("prints help and version without failing", async () => {
    expect(await run("--version")).toEqual({ code: 0, out: "1.2.3\n", err: "" });
    const help = await run("send --help");
    expect([help.code, help.err]).toEqual([0, ""]);
    expect(help.out).toContain("--no-wait");
  });

  it("rejects a response to another request", async () => {
    for (const text of [
      "{}",
      "[]",
      '{"ok":true,"reason":"up"}',
      '{"jsonrpc":"2.0","id":2,"result":1}',
      '{"jsonrpc":"2.0","id":1}',
    ]) {
      distort = () => text;
      expect([text, await failure("get-block-count")]).toEqual([text, [4, "RPC_BAD_ANSWER"]]);
    }
  });

  it("says what is missing when there is no command", async () => {
    const { code, err } = await run("");
    expect(code).toBe(2);
    expect(err).toContain("Usage: time-cli");
    expect(err).toMatch(/error CLI_USAGE: no command was given\nnext: /);
  });

  it("reads no more of a file than a key can have", async () => {
    const { code, err } = await run("keys show /dev/zero");
    expect(code).toBe(3);
    expect(err).toContain("CLI_FILE: /dev/zero: holds more than");
  });

  it("complains once, with the next step", async () => {
    const { code, err } = await run("get-blok");
    expect(code).toBe(2);
    expect(err).toContain("Did you mean get-block?");
    expect(err).toMatch(/\nnext: Run the program with --help/);
  });
});

describe("validator", () => {
  const BOND = 100_000_000_000n;

  /** What a request sends: its payload's request, and what its inputs hold above outputs and fee. */
  async function sent(command: string) {
    const keys = `--key ${path("rich.json")} --validator-key ${path("v.json")}`;
    const made = await json(`validator ${command} ${keys} --sign-only`);
    const tx = decodeTransaction(fromHex(String(made["hex"])));
    const request = requestIn(tx.body.payload);
    const [firstInput] = tx.body.inputs;
    if (!request.ok || firstInput === undefined) throw new Error("it holds a request");
    const rules = { genesisHash: node.genesisHash, verify: verifyPure };
    expect(isProved(request.value, firstInput, rules)).toBe(true);
    return { made, request: request.value };
  }

  beforeEach(async () => {
    const { genesisHash: txid } = node;
    const address = keyHashOf(RICH.publicKey);
    for (const [index, value] of [2n * BOND, 100_000_000n].entries())
      node.utxos.push({ outPoint: { txid, index }, value, address, height: 0 });
    writeFileSync(path("rich.json"), formatSeed(RICH.seed), { mode: 0o600 });
    // Other keys than those of the node's genesis.
    seed = 31;
    for (const name of ["v", "n"]) await json(`keys generate ${path(`${name}.json`)}`);
  });

  it("registers with proofs of both keys, and locks the bond for the payer", async () => {
    const { made, request } = await sent(`register --node-key ${path("n.json")}`);
    expect(made).toMatchObject({ bond: "1000", submitted: false });
    expect(request).toMatchObject({ kind: "register", owner: keyHashOf(RICH.publicKey) });
    // A coin from which `ready` costs no share of the payer's whole change.
    expect(made).toMatchObject({ amount: "0.01" });
    const other = `register --node-key ${path("n.json")} --owner ${OTHER_ADDRESS}`;
    expect((await sent(other)).request).toMatchObject({ owner: keyHashOf(OTHER.publicKey) });
  });

  it("locks the bond of the tier that is asked for", async () => {
    const outPoint = { txid: node.genesisHash, index: 2 };
    const address = keyHashOf(RICH.publicKey);
    node.utxos.push({ outPoint, value: 11n * BOND, address, height: 0 });
    const { made, request } = await sent(`register --node-key ${path("n.json")} --tier Silver`);
    expect(made).toMatchObject({ bond: "10000" });
    expect(request).toMatchObject({ tier: "Silver" });
    expect((await run("validator register --tier silver")).err).toContain("Bronze, Silver, Gold");
  });

  it("of a genesis has a tier only with an owner", async () => {
    const keys = `--validator-key ${path("v.json")} --node-key ${path("n.json")}`;
    const member = `genesis member --name v --chain-id c ${keys} --tier Gold`;
    expect((await run(member)).err).toContain("--tier needs --owner");
    const own = addressOf(readKeyFile(path("v.json")).publicKey, "testnet");
    expect((await run(`${member} --owner ${own}`)).err).toContain(
      "the address of this validator key",
    );
    const { out, err } = await run(`${member} --owner ${OTHER_ADDRESS}`);
    expect(err).toBe("");
    expect(JSON.parse(out)).toMatchObject({ owner: OTHER_ADDRESS, tier: "Gold" });
  });

  it("brings the word of the admission key's holder where the network asks for it", async () => {
    await json(`keys generate ${path("a.json")}`);
    const [admissionKey, vote, link] = ["a", "v", "n"].map(
      (name) => readKeyFile(path(`${name}.json`)).publicKey,
    ) as [Uint8Array, Uint8Array, Uint8Array];
    const { parameters } = node.genesis;
    const genesis = { ...node.genesis, parameters: { ...parameters, admissionKey } };
    writeFileSync(path("open.json"), formatGenesis(genesis));
    const keys = `${toHex(vote)} ${toHex(link)}`;
    const admit = (key: string) =>
      run(`validator admit ${keys} --admission-key ${path(key)} --genesis ${path("open.json")}`);
    expect((await admit("v.json")).err).toContain("is not the admission key");
    const admission = (await admit("a.json")).out.trim();
    const named = `"admissionKey":"${toHex(admissionKey)}","members"`;
    distort = (text, method) =>
      method === "getvalidators" ? text.replace('"members"', named) : text;
    const register = `register --node-key ${path("n.json")}`;
    const { err } = await run(
      `validator ${register} --key ${path("rich.json")} --validator-key ${path("v.json")}`,
    );
    expect(err).toContain("--admission is missing");
    const { request } = await sent(`${register} --admission ${admission}`);
    expect(request).toMatchObject({ admission: fromHex(admission, 64) });
  });

  it("asks to vote and to leave for the fee alone", async () => {
    for (const kind of ["ready", "exit"]) {
      const { made, request } = await sent(kind);
      expect(request.kind).toBe(kind);
      expect(made).not.toHaveProperty("bond");
    }
  });

  it.each([
    ["rich", "n"],
    ["v", "rich"],
  ])("does not register the payer's key: %s and %s", async (vote, link) => {
    const keys = `--validator-key ${path(`${vote}.json`)} --node-key ${path(`${link}.json`)}`;
    const { err } = await run(`validator register --key ${path("rich.json")} ${keys}`);
    expect(err).toContain("must be neither --validator-key nor --node-key");
    expect(node.pending.size).toBe(0);
  });

  interface ReadyCase {
    /** A byte of the id of the validator's node. */
    readonly id?: string;
    readonly height?: number;
    /** The last height that each other validator has signed. */
    readonly signed?: readonly (number | undefined)[];
    readonly said: RegExp;
  }

  it.each([
    ["the asked one", { said: /^$/ }],
    ["a peer, and three others sign", { id: "ab", signed: [4, 4, 4], said: /^$/ }],
    ["a peer, and two others sign", { id: "ab", signed: [4, 4], said: /ABSENT.*would halt/ }],
    [
      "a peer, and one of four others is down",
      { id: "ab", signed: [4, 4, 4, undefined], said: /ABSENT.*would halt/ },
    ],
    ["a peer that is behind", { id: "ab", height: 99, said: /ABSENT.*95 blocks behind/ }],
    ["nowhere", { id: "cd", said: /VALIDATOR_NODE_ABSENT.*nor one of its peers/ }],
  ])("looks for the validator's node before ready: it is %s", async (_, row: ReadyCase) => {
    const { id, height = 4, signed = [], said } = row;
    node.signer = { publicKey: readKeyFile(path("v.json")).publicKey, isLost: false, signsFrom: 1 };
    const list = await json("validator status");
    const [first] = list["members"] as object[];
    const members = [
      { ...first, state: "registered", nodeId: id?.repeat(20) ?? node.api.nodeId },
      ...signed.map((lastSigned, i) => ({ ...first, publicKey: `0${i}`.repeat(32), lastSigned })),
    ];
    const response = JSON.stringify({
      jsonrpc: "2.0",
      id: 1,
      result: { ...list, height, members },
    });
    intercept = (method) => (method === "getvalidators" ? response : undefined);
    const keys = `--key ${path("rich.json")} --validator-key ${path("v.json")}`;
    expect((await run(`--json validator ready ${keys} --preview`)).err).toMatch(said);
  });

  /** The options for the validator of the node's genesis. */
  function founder(): string {
    writeFileSync(path("founder.json"), formatSeed(VALIDATOR.seed), { mode: 0o600 });
    return `--key ${path("rich.json")} --validator-key ${path("founder.json")}`;
  }

  it.each([
    ["has no sign state", { isLost: true }, "VALIDATOR_KEY_WAITS"],
    ["signs only above its first height", { signsFrom: 4 }, "VALIDATOR_KEY_WAITS"],
    ["is another one", { publicKey: OTHER.publicKey }, "VALIDATOR_NODE_ABSENT"],
    ["is missing", undefined, "VALIDATOR_NODE_ABSENT"],
  ])("sends no ready while the key of its node %s", async (_, change, code) => {
    const signer = { publicKey: VALIDATOR.publicKey, isLost: false, signsFrom: 3 };
    node.signer = change && { ...signer, ...change };
    expect(await failure(`validator ready ${founder()}`)).toEqual([5, code]);
    expect(node.pending.size).toBe(0);
    node.signer = signer;
    await json(`validator ready ${founder()} --sign-only`);
  });

  it.each<[string, (number | undefined)[], boolean, number?]>([
    ["two others are down", [90, 90, 90, 90, 89, undefined], true],
    ["one other is down", [90, 90, 90, 90, 90, undefined], false],
    ["two others have just failed", [99, 99, 99, 99, 98, 98], true, 4],
    ["one other has just failed", [99, 99, 99, 99, 99, 98], false, 5],
  ])("lets one of seven leave only if a quorum stays: %s", async (_, signed, isRefused, now) => {
    const list = await json("validator status");
    const [own] = list["members"] as object[];
    const others = signed.map((lastSigned, i) => ({
      ...own,
      publicKey: `0${i}`.repeat(32),
      lastSigned,
    }));
    const signedRecently = now && others.slice(0, now).map(({ publicKey }) => publicKey);
    const members = [{ ...own, lastSigned: 99 }, ...others];
    const result = { ...list, height: 100, signedRecently, members };
    intercept = (method) =>
      method === "getvalidators" ? JSON.stringify({ jsonrpc: "2.0", id: 1, result }) : undefined;
    const { code, err } = await run(`validator exit ${founder()} --preview`);
    const refusal = expect.stringMatching(/VALIDATOR_NEEDED.*6 validators.*need 5.*4 have signed/);
    expect([code, err]).toEqual(isRefused ? [5, refusal] : [0, ""]);
    await json(`validator exit ${founder()} --sign-only --force`);
  });

  it("warns before a rotation that leaves the rewards with the old key", async () => {
    const rotate = `validator rotate ${founder()} --new-key ${path("v.json")} --skip-node-check --preview`;
    const old = addressOf(VALIDATOR.publicKey, "testnet");
    const warned = { code: 0, err: expect.stringContaining(`keep going to ${old}`) };
    expect(await run(rotate)).toMatchObject(warned);
    distort = (text) => text.replace(`"rewardsTo":"${old}"`, `"rewardsTo":"${OTHER_ADDRESS}"`);
    expect(await run(rotate)).toMatchObject({ code: 0, err: "" });
  });

  it("shows who votes, and says of a key that it is not registered", async () => {
    const all = await run("validator status");
    expect(all.out).toContain("0 of 1; the next epoch begins at height 61\n");
    expect(all.out).toContain("a new validator locks 1000 TIME; no exit leaves fewer than 4");
    expect(all.out).toContain("active, votes from 0");
    const one = await run(`validator status --validator-key ${path("v.json")}`);
    expect(one.out).toContain("this key is not registered");
  });
});

it("verify blames the node, and not the trusted block, for a height that it cannot show", async () => {
  writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
  intercept = (method) =>
    method === "getblockcount" ? '{"jsonrpc":"2.0","id":1,"result":999999999}' : undefined;
  const { err } = await run(`verify --genesis ${path("genesis.json")}`);
  expect(err).toMatch(/CHAIN_UNPROVEN.*claims block 999999999/);
});

it("verify proves an old payment from a later trusted block, by parent hashes", async () => {
  writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
  const txid = toHex(txidOf(TRANSACTION.body));
  for (let height = 1; height <= 12; height++) node.commit([]);
  const [, second] = node.blocks;
  if (second === undefined) throw new Error("there is a block 2");
  node.blocks.length = 1;
  const header = { ...second.block.header, txRoot: merkleRoot([witnessIdOf(TRANSACTION)]) };
  node.blocks.push({ ...second, block: { ...second.block, header, transactions: [TRANSACTION] } });
  for (let height = 3; height <= 12; height++) node.commit([]);
  const trust = `12:${toHex(node.api.head().blockHash)}`;
  const verify = `verify ${txid} --genesis ${path("genesis.json")} --trust ${trust}`;
  // A year later.
  monotonicMs = -365 * 86_400_000;
  expect(await json(verify)).toMatchObject({
    final: true,
    height: 2,
    provenFrom: trust,
    blocksChecked: 11,
  });
  expect(await failure(verify.replace(/:\w+$/, `:${"ab".repeat(32)}`))).toEqual([
    5,
    "TRUST_MISMATCH",
  ]);
  const forged = { ...header, timestampMs: header.timestampMs + 1 };
  node.blocks[1] = {
    ...second,
    block: { ...second.block, header: forged, transactions: [TRANSACTION] },
  };
  expect(await failure(verify)).toEqual([5, "CHAIN_UNPROVEN"]);
});

it("verify leaves change out of what an address was paid, whoever the node says has signed", async () => {
  writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
  const outputs = [RICH, VALIDATOR, VALIDATOR].map(({ publicKey }) => ({
    address: keyHashOf(publicKey),
    value: 150_000_000n,
  }));
  const witnesses = TRANSACTION.witnesses.with(1, { ...RICH, signature: new Uint8Array(64) });
  const paid = { body: { ...TRANSACTION.body, outputs }, witnesses };
  node.commit([]);
  const first = node.blocks[0] ?? expect.unreachable();
  const header = { ...first.block.header, txRoot: merkleRoot([witnessIdOf(paid)]) };
  const show = (transaction: Transaction) =>
    node.blocks.splice(0, 1, {
      ...first,
      block: { ...first.block, header, transactions: [transaction] },
    });
  const verify = ({ publicKey }: typeof RICH) =>
    `verify ${toHex(txidOf(paid.body))} --genesis ${path("genesis.json")} --trust 1:${toHex(blockHashOf(header))} --address ${addressOf(publicKey, "testnet")}`;
  show(paid);
  expect(await json(verify(VALIDATOR))).toMatchObject({ received: "3", receivedFromOthers: "3" });
  expect(await json(verify(RICH))).toMatchObject({ received: "1.5", receivedFromOthers: "0" });
  const swept = `${verify(VALIDATOR)} --own-address ${addressOf(RICH.publicKey, "testnet")}`;
  expect(await json(swept)).toMatchObject({ received: "3", receivedFromOthers: "0" });
  show({ ...paid, witnesses: TRANSACTION.witnesses });
  expect(await failure(verify(RICH))).toEqual([5, "CHAIN_UNPROVEN"]);
  expect(await failure(verify(RICH).replace(/ \w{64}/, ""))).toEqual([2, "CLI_USAGE"]);
});

it("verify says so where the node has another genesis", async () => {
  const other = { ...node.genesis, timeMs: node.genesis.timeMs + 1 };
  writeFileSync(path("genesis.json"), formatGenesis(other));
  const { err } = await run(`verify --genesis ${path("genesis.json")}`);
  expect(err).toMatch(new RegExp(`CLI_CHAIN_MISMATCH.*genesis hash is ${toHex(node.genesisHash)}`));
});

it("verify refuses an old trusted block without --old-trust", async () => {
  writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
  const validators = validatorSetOf(node.genesis);
  const timestampMs = node.genesis.timeMs + 1;
  const verifyAt = (height: number, flag = "") => {
    const header = { ...HEADER, height, timestampMs, validatorsHash: validatorsHashOf(validators) };
    const vote = { type: PRECOMMIT, height, round: 0, blockHash: blockHashOf(header) } as const;
    const signatures = [signWithSeed(VALIDATOR.seed, voteSignBytes(node.genesisHash, vote))];
    const certificate = { ...vote, signers: [true], signatures };
    const hex = toHex(encodeLightBlock({ header, certificate, validators }));
    const genesisHash = toHex(node.genesisHash);
    intercept = (method) =>
      JSON.stringify({
        jsonrpc: "2.0",
        id: 1,
        result: method === "getblockcount" ? height : { hex, genesisHash },
      });
    return run(`verify --genesis ${path("genesis.json")}${flag}`);
  };
  // Two thirds of maxEvidenceAgeBlocks.
  expect((await verifyAt(80_640)).code).toBe(0);
  expect((await verifyAt(80_641)).err).toContain("TRUST_OLD");
  expect((await verifyAt(80_641, " --old-trust")).code).toBe(0);
  // The header is 1 ms younger than the genesis. The clock may be a minute and the chain's precision behind.
  monotonicMs = 60_499;
  expect((await verifyAt(5)).code).toBe(0);
  monotonicMs += 1;
  expect((await verifyAt(5, " --old-trust")).err).toMatch(/CHAIN_UNPROVEN.*in the future/);
  // A short chain with old stamps is refused by the clock of this machine.
  // A busy chain makes that many blocks in 67 minutes.
  monotonicMs = 1_700_000_000_000 - node.genesis.timeMs - 80_640 * 50;
  expect((await verifyAt(5)).code).toBe(0);
  monotonicMs -= 1;
  expect((await verifyAt(5)).err).toContain("TRUST_OLD");
});
