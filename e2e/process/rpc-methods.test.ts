// Every RPC method and its command against a real node: results, the OpenRPC document, and bad input.
// A new method needs one row in `calls`.

import { readFileSync } from "node:fs";
import { methodNamed, RPC_METHODS } from "@timecoin/node/rpc/method-table";
import { OpenRpcDocument } from "@timecoin/node/rpc/open-rpc";
import { documentFaults, valueFaults } from "@timecoin/node/test/open-rpc-checks";
import { readSection } from "@timecoin/protocol/test/manual";
import { ERRORS } from "@timecoin/protocol/types/errors";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  adminEndpoint,
  type Endpoint,
  FEE,
  type HeldChain,
  holdChain,
  type Params,
} from "../harness/processes/held-chain.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";

const inDocs = (path: string): URL => new URL(`../../docs/${path}`, import.meta.url);
const file = JSON.parse(readFileSync(inDocs("reference/openrpc.json"), "utf8")) as {
  methods: { name: string; errors: { data: object }[] }[];
};
const published = OpenRpcDocument.parse(file);

let network: LocalNetwork;
let chain: HeldChain;
/** The wallet returns only final payments, so it needs a chain that makes blocks. */
let running: LocalNetwork;
let paying: Endpoint;
let document: ReturnType<typeof OpenRpcDocument.parse>;

beforeAll(async () => {
  network = await LocalNetwork.create(4, {
    emptyBlockIntervalMs: 500,
    rulesVersion: 2,
    minValidators: 1,
  });
  running = await LocalNetwork.create(1);
  paying = await adminEndpoint(running, running.node(0), "account-2");
  paying.node.start();
  chain = await holdChain(network);
  await paying.node.waitForHeight(1, 60_000);
  document = OpenRpcDocument.parse(await chain.open.call("rpc.discover", []));
});
afterAll(async () => {
  await network.remove();
  await running.remove();
  await chain.outsider.node.end("SIGKILL");
});

/** The command is undefined if it must not repeat the call. `expected` is matched as by toMatchObject. */
type Call = readonly [
  method: string,
  params: Params,
  command: string | undefined,
  expected: unknown,
  at?: Endpoint,
];

const UNKNOWN = "ab".repeat(32);
const fee = { satoshi: String(FEE) };
const containing = (text: string): unknown => expect.stringContaining(text);
const anyOf = (type: unknown): unknown => expect.any(type);
const including = (...items: readonly object[]): unknown =>
  expect.arrayContaining(items.map((item): unknown => expect.objectContaining(item)));

// biome-ignore format: a table
function chainCalls({ height, bestHash, genesisHash, final, finalHeight, self }: HeldChain): Call[] {
  const txouts = network.genesis.allocations.length + 1;
  return [
    ["getblockchaininfo", [], "get-blockchain-info", { chain: "test", blocks: height, genesisHash }],
    ["getblockcount", [], "get-block-count", height],
    ["getbestblockhash", [], "get-best-block-hash", bestHash],
    ["getblockhash", [0], "get-block-hash 0", genesisHash],
    ["getblock", [finalHeight], `get-block ${finalHeight}`, { tx: [final.txid], nTx: 1 }],
    ["getblock", [finalHeight, 2], `get-block ${finalHeight} 2`, { tx: [{ vin: [{ address: chain.payer }] }] }],
    ["getblock", [bestHash, true], undefined, { hash: bestHash, tx: anyOf(Array) }],
    ["getblock", [bestHash, false], undefined, expect.stringMatching(/^([0-9a-f]{2}){200,}$/)],
    ["getblockheader", [bestHash], `get-block-header ${height}`, { hash: bestHash, height, confirmations: 1 }],
    ["getblockheader", [1, false], undefined, expect.stringMatching(/^([0-9a-f]{2}){200,}$/)],
    ["gettxoutsetinfo", [], "get-tx-out-set-info", { height, bestblock: bestHash, txouts, total_satoshi: String(2n * 10n ** 14n - FEE) }],
    ["getcommit", [1], "get-commit 1", { height: 1, validators: 4 }],
    ["getlightblock", [1], "get-light-block 1", { hex: anyOf(String) }],
    ["getrules", [], "get-rules", { active: { version: 2 } }],
    ["getbonds", [], "get-bonds", { bonds: [], total: { amount: "0" } }],
    ["getevidence", [], "get-evidence", []],
    ["getnetworkinfo", [], "get-network-info", { nodeId: self }],
    ["getpeerinfo", [], "get-peer-info", including({ id: network.nodeIdOf(network.node(1)) })],
    ["listbanned", [], "list-banned", []],
    ["getconsensusinfo", [], "get-consensus-info", { type: "BFT", quorumPower: 3 }],
    ["uptime", [], "uptime", anyOf(Number)],
    ["help", [], "rpc-help", containing("\nlistunspent [minconf] [maxconf] [addresses]\n")],
    ["help", ["gettxout"], "rpc-help get-tx-out", containing("gettxout <txid> <n> [includeMempool]")],
    ["rpc.discover", [], "rpc-discover", { methods: RPC_METHODS.map(({ name }) => ({ name })) }],
  ];
}

// biome-ignore format: a table
function coinCalls({ admin, wallet, payer, shop, final, pending, height, finalHeight }: HeldChain): Call[] {
  const confirmations = height - finalHeight + 1;
  const paid = { txid: final.txid, vout: 0, address: shop, amount: "1", confirmations };
  const walletCoins = network.genesis.allocations.slice(network.genesis.allocations.length / 2).map(() => ({ address: wallet }));
  return [
    ["validateaddress", [shop], `validate-address ${shop}`, { isvalid: true }],
    ["getbalance", [shop], `get-balance ${shop}`, { address: shop, amount: "1", height }],
    ["getbalance", [], "get-balance", { address: wallet, amount: "1000000" }, admin],
    ["listunspent", { address: shop }, `list-unspent ${shop}`, [paid]],
    ["listunspent", [], "list-unspent", walletCoins, admin],
    ["listunspent", [1, 9_999_999], "list-unspent 1 9999999", walletCoins, admin],
    ["listunspent", [null, null, [shop, shop]], `list-unspent 1 9999999 ${shop} ${shop}`, [paid]],
    ["listunspent", { minconf: confirmations + 1, addresses: [shop] }, undefined, []],
    ["listunspent", [0, confirmations, [shop, payer]], `list-unspent 0 ${confirmations} ${shop} ${payer}`, [paid, { ...final.change, spentByPending: true }, { ...pending.change, confirmations: 0 }]],
    ["selectcoins", [[shop], "1000"], undefined, { coins: [{ txid: final.txid }], balanceSatoshi: "100000000" }],
    ["listpayments", [shop], `list-payments ${shop}`, { payments: [{ txid: final.txid, from: [payer], fee }] }],
    ["findreference", [UNKNOWN.slice(32)], `find-reference ${UNKNOWN.slice(32)}`, { addresses: [], hasMore: false }],
    ["gettxout", [final.txid, 0], `get-tx-out ${final.txid} 0`, { address: shop, amount: "1", confirmations }],
    ["gettxout", [final.txid, 1], `get-tx-out ${final.txid} 1`, null],
    ["gettxout", [final.txid, 1, false], undefined, { satoshi: final.change.satoshi }],
    ["gettxout", [pending.txid, 0], undefined, { address: shop, confirmations: 0 }],
    ["gettxout", [pending.txid, 0, false], undefined, null],
  ];
}

// biome-ignore format: a table
function transactionCalls({ payer, shop, final, pending, unsent, finalHeight }: HeldChain): Call[] {
  const shown = { txid: final.txid, status: "final", fee, vin: [{ address: payer }] };
  const inputs = [{ txid: final.spent.txid, vout: final.spent.vout }];
  const outputs = [{ [shop]: 1 }, { [payer]: Number(final.change.satoshi) / 1e8 }];
  const forged = `${unsent.hex.slice(0, -128)}${final.hex.slice(-128)}`;
  const tested = [unsent.hex, forged, unsent.unsigned, pending.hex, final.hex];
  const refusals = ["TX_SIGNATURE", "TX_WITNESS_COUNT", "TX_KNOWN", "TX_KNOWN"].map((code) => ({ allowed: false, "reject-reason": code }));
  return [
    ["gettransaction", [final.txid], `get-transaction ${final.txid}`, shown],
    ["gettransaction", [pending.txid], undefined, { status: "pending", fee }],
    ["getrawtransaction", [final.txid, false], `get-raw-transaction ${final.txid}`, final.hex],
    ["getrawtransaction", [final.txid, 1], `get-raw-transaction -v ${final.txid}`, shown],
    ["getrawtransaction", [final.txid, 2], undefined, shown],
    ["waitfortransaction", [final.txid], `wait-for-transaction ${final.txid}`, { status: "final" }],
    ["gettransactionfinality", [final.txid], `get-transaction-finality ${final.txid}`, { finalized: true, height: finalHeight }],
    ["gettransactionfinality", [pending.txid], undefined, { finalized: false, in_mempool: true }],
    ["getpayment", [payer, null, "rent"], `get-payment ${payer} rent`, { status: "unknown", payer }],
    ["waittransactionfinality", [final.txid, 300], `wait-transaction-finality ${final.txid}`, { finalized: true }],
    ["sendrawtransaction", [final.hex], `send-raw-transaction ${final.hex}`, final.txid],
    ["sendrawtransaction", [final.hex, 0], undefined, final.txid],
    ["sendrawtransaction", [final.hex, 1], undefined, final.txid],
    ["sendrawtransaction", [final.hex, "0.10", 0], undefined, final.txid],
    ["createrawtransaction", [inputs, outputs], `create-raw-transaction ${JSON.stringify(inputs)} ${JSON.stringify(outputs)}`, final.unsigned],
    ["decoderawtransaction", [final.unsigned], `decode-raw-transaction ${final.unsigned}`, { txid: final.txid, vin: inputs, vout: [{ address: shop, amount: "1" }, { address: payer }] }],
    ["estimatefee", [], "estimate-fee", { fee: { satoshi: "1000" }, size: final.hex.length / 2 }],
    ["estimatefee", [5, 1, 3], "estimate-fee 5 1 3", { fee: { satoshi: "1238" } }],
    ["testmempoolaccept", [tested], `test-mempool-accept ${tested.join(" ")}`, [{ txid: unsent.txid, allowed: true, fee }, ...refusals]],
    ["testmempoolaccept", [[unsent.hex], 0.1], undefined, [{ allowed: true }]],
    ["testmempoolaccept", [[unsent.hex], 1e-8], undefined, [{ allowed: false, "reject-reason": "FEE_TOO_HIGH" }]],
    // These also show that testmempoolaccept has admitted nothing.
    ["getmempoolinfo", [], "get-mempool-info", { size: 1 }],
    ["getrawmempool", [], "get-raw-mempool", [pending.txid]],
    ["getrawmempool", [false], "get-raw-mempool 5", [pending.txid]],
    ["getrawmempool", [true], "get-raw-mempool -v", { [pending.txid]: { fee, size: pending.hex.length / 2 } }],
  ];
}

// biome-ignore format: a table
function validatorCalls({ admin, outsider, self, absent, height, shop }: HeldChain): Call[] {
  const beats = (verified: boolean) => [1, 2].map((back) => ({ sequence: height - back, verified, witness_count: 3 }));
  return [
    ["getvalidators", [], "get-validators", { members: including({ nodeId: self, state: "active" }) }],
    ["masternodelist", [], "masternode-list", { total: 4, masternodes: including({ address: self, is_active: true }, { address: absent, is_active: false }) }],
    ["masternodestatus", [], "masternode-status", { status: "active", address: self }],
    ["masternodestatus", [], undefined, { status: "Not a masternode" }, outsider],
    ["getattestationstats", [4], "get-attestation-stats 4", { total_heartbeats: 16, missed_heartbeats: 4, unique_masternodes: 3, verification_rate: 75, truncated: false }],
    ["getheartbeathistory", [self, 2], `get-heartbeat-history ${self} 2`, { latest_sequence: height - 1, recent_heartbeats: beats(true) }],
    ["getheartbeathistory", [absent, 2], undefined, { total_verified_heartbeats: 0, recent_heartbeats: beats(false) }],
    // From here on, calls add pending transactions.
    ["readyvalidator", [], undefined, { status: "done" }, admin],
    ["exitvalidator", { force: true }, undefined, { status: "sent" }, admin],
    ["registervalidator", [], undefined, { status: "sent" }, outsider],
    ["sendtoaddress", [shop, 1], undefined, anyOf(String), paying],
    ["mergeutxos", [2, 3, null], undefined, { merged_count: 3 }, paying],
    ["stop", [], undefined, "TIME Coin server stopping", outsider],
  ];
}

const calls = (): readonly Call[] =>
  [chainCalls, coinCalls, transactionCalls, validatorCalls].flatMap((rows) => rows(chain));

/**
 * `time-cli validator` covers its three methods, and every payment calls `selectcoins`. `stop` has its own test, and wallet-guide.test.ts covers the last two.
 */
const WITHOUT_COMMAND = [
  "selectcoins",
  "readyvalidator",
  "exitvalidator",
  "registervalidator",
  "stop",
  "sendtoaddress",
  "mergeutxos",
];

type Refusal = readonly [
  method: string,
  params: Params,
  command: string | undefined,
  code: string,
  text: string,
];

// biome-ignore format: a table
function refusals({ shop, pending, final, unsent, genesisHash }: HeldChain): Refusal[] {
  const inputs = [{ txid: UNKNOWN, vout: 0 }];
  return [
    ["getbalance", [], undefined, "WALLET_NEEDS_TOKEN", "give an address"],
    ["listunspent", [1, 9], undefined, "WALLET_NEEDS_TOKEN", "give an address"],
    ["listunspent", [1, 9, ["x"]], "list-unspent 1 9 x", "ADDRESS_PREFIX", "address x"],
    ["stop", [], undefined, "ADMIN_UNAUTHORIZED", "/rpc of the admin API"],
    ["help", ["gettxot"], "rpc-help gettxot", "RPC_METHOD_UNKNOWN", "did you mean gettxout?"],
    ["getblockheader", [genesisHash], `get-block-header ${genesisHash}`, "RPC_NOT_FOUND", "the genesis"],
    ["getrawtransaction", [UNKNOWN], `get-raw-transaction ${UNKNOWN}`, "RPC_NOT_FOUND", UNKNOWN],
    ["gettransactionfinality", [UNKNOWN], undefined, "RPC_NOT_FOUND", UNKNOWN],
    ["waittransactionfinality", [pending.txid, 0], `wait-transaction-finality ${pending.txid} 10ms`, "RPC_TIMEOUT", "still pending"],
    ["sendrawtransaction", [unsent.hex, 1e-8], undefined, "FEE_TOO_HIGH", "maxfeerate allows"],
    ["sendrawtransaction", [pending.hex, 1e-8], undefined, "TX_KNOWN", "pending"],
    ["sendrawtransaction", [unsent.hex, -1], undefined, "AMOUNT_INVALID", "maxfeerate"],
    ["sendrawtransaction", [final.hex, true], undefined, "TX_KNOWN", "final"],
    ["decoderawtransaction", ["00"], "decode-raw-transaction 00", "CODEC_MALFORMED", "not a valid transaction"],
    ["testmempoolaccept", [[final.hex, "0"]], undefined, "CODEC_MALFORMED", "rawtxs.1"],
    ["createrawtransaction", [inputs, { [shop]: 0.1 + 0.2 }], undefined, "AMOUNT_INVALID", "more than 8 digits"],
    ["createrawtransaction", [inputs, { [shop]: 1e-8 }], undefined, "TX_DUST", "output 0"],
    ["createrawtransaction", [inputs, { shop: 1 }], undefined, "ADDRESS_PREFIX", "output 0"],
    ["createrawtransaction", [inputs, {}], undefined, "TX_STRUCTURE", "0 outputs"],
    ["createrawtransaction", [[...inputs, ...inputs], { [shop]: 1 }], undefined, "TX_DUPLICATE_INPUT", "twice"],
    ["estimatefee", [1, 512, 512], "estimate-fee 1 512 512", "TX_TOO_LARGE", "at most 65536"],
    ["getheartbeathistory", ["10.0.0.1"], "get-heartbeat-history 10.0.0.1", "RPC_INVALID_PARAMS", "expected a node id"],
    ["getheartbeathistory", [shop], undefined, "RPC_NOT_FOUND", "masternodelist"],
  ];
}

async function cliError(args: readonly string[]): Promise<unknown> {
  const { exitCode, out, err } = await chain.open.cli(...args);
  expect([exitCode > 1, out], args.join(" ")).toEqual([true, ""]);
  return (JSON.parse(err) as { error: unknown }).error;
}

it("serves a valid OpenRPC document, with the methods of the one in the docs", async () => {
  const served = await chain.open.call("rpc.discover", []);
  expect(documentFaults(served)).toBe("");
  expect(documentFaults({ ...document, methods: [{ name: "noParams" }] })).not.toBe("");
  const signatures = ({ methods }: typeof document) =>
    methods.map(({ name, params }) => [name, ...params.map((one) => one.name)].join(" "));
  expect(new Set(signatures(document))).toEqual(
    new Set([...signatures(published), "rpc.discover"]),
  );
});

it("has a tested result and command for every method", () => {
  const names = RPC_METHODS.map(({ name }) => name);
  const methodsOf = (rows: readonly Call[]): string[] => rows.map(([method]) => method);
  expect(new Set(methodsOf(calls()))).toEqual(new Set(names));
  const withCommand = methodsOf(calls().filter(([, , command]) => command !== undefined));
  expect(new Set([...withCommand, ...WITHOUT_COMMAND])).toEqual(new Set(names));
});

it("has the 26 methods and 22 commands that the docs list for the original node", async () => {
  const page = readSection(
    "docs/guides/applications/own-client.md#differences-from-the-original-node",
  );
  const rows = [...page.matchAll(/^\| `(\w+)` \| (?:`([\w-]+)` )?\|/gm)];
  const methods = new Set(rows.map(([, method = ""]) => method));
  const commands = new Set(rows.flatMap(([, , command]) => command ?? []));
  expect([methods.size, commands.size]).toEqual([26, 22]);
  expect([...methods].filter((name) => methodNamed(name) === undefined)).toEqual([]);
  const { out } = await chain.open.cli("--help");
  expect(
    [...commands].filter((name) => !new RegExp(`^  ([a-z-]+[|])?${name}[ |]`, "m").test(out)),
  ).toEqual([]);
});

it("refuses a wrong type, an unknown name and a surplus parameter for every method", async () => {
  for (const { name, params, originalForm } of RPC_METHODS) {
    const names = Object.keys({ ...params.shape, ...originalForm?.params.shape });
    const wrong: (readonly [Params, string])[] = [
      [{ surplus: 1 }, "surplus"],
      [Array.from({ length: 20 }, () => 1), "takes at most"],
      ...names.map((one) => [{ [one]: [[]] }, one] as const),
    ];
    for (const [given, text] of wrong) {
      await expect.soft(chain.admin.call(name, given), `${name} ${text}`).rejects.toMatchObject({
        code: "RPC_INVALID_PARAMS",
        message: expect.stringMatching(new RegExp(`^${name}\\b.*${text}`)) as unknown,
        action: ERRORS.RPC_INVALID_PARAMS.action,
      });
    }
  }
});

it("refuses an invalid value for each argument of each command", async () => {
  const lines = calls().flatMap(([method, , command]) =>
    method === "validateaddress" ? [] : (command ?? []),
  );
  for (const words of lines.map((line) => line.split(" "))) {
    for (let index = words.length === 1 ? 1 : 2; index <= words.length; index++) {
      // Almost any text is an idempotency key.
      const args = words.toSpliced(
        Math.max(1, index - 1),
        1,
        words[index - 1] === "rent" ? " " : "?",
      );
      const { code, action } = (await cliError(args)) as {
        code: keyof typeof ERRORS;
        action: string;
      };
      expect
        .soft(code, args.join(" "))
        .toMatch(/^(CLI_USAGE|ADDRESS_|AMOUNT_|CODEC_|RPC_INVALID_PARAMS|RPC_METHOD_)/);
      expect.soft(action).toBe(ERRORS[code].action);
    }
  }
});

it("explains each refusal, and lists it in the OpenRPC document", async () => {
  for (const [method, params, command, code, text] of refusals(chain)) {
    const error = { code, message: containing(text) };
    const listed = file.methods.find(({ name }) => name === method)?.errors;
    expect
      .soft(
        listed?.flatMap(({ data }) => Object.keys(data)),
        method,
      )
      .toContain(code);
    await expect.soft(chain.open.call(method, params), method).rejects.toMatchObject(error);
    if (command !== undefined)
      expect.soft(await cliError(command.split(" ")), command).toMatchObject(error);
  }
  for (const command of ["stop", "get-balance", "list-unspent"])
    expect(await cliError([command])).toMatchObject({
      code: "CLI_USAGE",
      message: containing("--token-file"),
    });
});

it("returns correct results that match the OpenRPC document", async () => {
  for (const [method, params, command, expected, at = chain.open] of calls()) {
    const results = [await at.call(method, params)];
    if (command !== undefined) {
      const { exitCode, out, err } = await at.cli(...command.split(" "));
      expect(exitCode, `${command}: ${err}`).toBe(0);
      results.push(JSON.parse(out));
    }
    const schemas = [...document.methods, ...published.methods]
      .filter(({ name }) => name === method)
      .map(({ result }) => result.schema);
    const own = methodNamed(method);
    for (const result of results) {
      const label = `${method} ${JSON.stringify(params)}`;
      expect.soft({ result }, label).toMatchObject({ result: expected });
      for (const schema of schemas) expect.soft(valueFaults(schema, result), label).toBe("");
      // The document allows further fields, so the table's strict schemas find undocumented ones.
      const isExact = [own, own?.originalForm].some(
        (form) => form?.result.safeParse(result).success === true,
      );
      expect.soft(isExact, label).toBe(true);
    }
  }
  expect(await chain.outsider.node.ended()).toMatchObject({ code: 0 });
});

it("stops a node by command, after the response and with exit code 0", async () => {
  expect(await chain.spare.cli("stop")).toMatchObject({ exitCode: 0, err: "" });
  expect(await chain.spare.node.ended()).toMatchObject({ code: 0 });
  expect(chain.spare.node.log()).toMatch(/the RPC method stop[^]*node stopped/);
});
