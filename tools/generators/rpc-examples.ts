// The example and the errors of each method in openrpc.json. An example's result is what the example node returns.

import { errorObject } from "@timecoin/node/rpc/error-numbers";
import type { RpcMethod } from "@timecoin/node/rpc/method";
import { ERRORS, type ErrorCode } from "@timecoin/protocol/types/errors";
import type { ExampleNode } from "./example-node.ts";

/** The codes that begin with one of these. */
type Codes = readonly string[];
type Row = readonly [params: Readonly<Record<string, unknown>>, ...codes: Codes];

const OF_EVERY_CALL: Codes = [
  "RPC_INVALID_PARAMS",
  "RPC_BUSY",
  "RPC_ANSWER_TOO_LARGE",
  "RPC_INTERNAL",
];
const ADDRESS: Codes = [
  "ADDRESS_PREFIX",
  "ADDRESS_LENGTH",
  "ADDRESS_NETWORK",
  "ADDRESS_CHECKSUM",
  "ADDRESS_REFERENCE",
];
const HEX: Codes = ["CODEC_MALFORMED"];
const NOT_FOUND = "RPC_NOT_FOUND";
const LOOKUP: Codes = [NOT_FOUND, "HISTORY_INCOMPLETE"];
const WAIT: Codes = ["RPC_TIMEOUT", "RPC_STOPPING"];
const HISTORY: Codes = ["HISTORY_OFF", "HISTORY_INCOMPLETE"];
const SUBMISSION: Codes = ["TX_", "MEMPOOL_FULL", "FEE_TOO_HIGH", "AMOUNT_INVALID"];
const WALLET: Codes = ["WALLET_NEEDS_TOKEN", "WALLET_UNUSABLE"];
const SPENDING: Codes = [
  ...WALLET,
  ...SUBMISSION,
  "FUNDS_INSUFFICIENT",
  "FUNDS_FRAGMENTED",
  "NODE_BEHIND",
];
const PAYING: Codes = [
  ...SPENDING,
  ...ADDRESS,
  "WALLET_RECORD",
  "PAYMENT_REPEATED",
  "PAYMENT_CONFLICT",
  "NODE_PAYMENT_UNKNOWN",
  "RULES_TOO_OLD",
];
const REQUEST: Codes = [...SPENDING, "KEY_IN_SIGNER", "VALIDATOR_KEY_WAITS"];

// biome-ignore format: a table
const rowsFor = ({ api, final: { txid, hex }, unsent, finalHeight: height, payer, shop, orderAddress, reference }: ExampleNode): Readonly<Record<string, Row>> => ({
  getblockchaininfo: [{}],
  getblockcount: [{}],
  getbestblockhash: [{}],
  getblock: [{ block: height }, NOT_FOUND],
  getblockheader: [{ block: height }, NOT_FOUND],
  getblockhash: [{ height }, NOT_FOUND],
  getbalance: [{ address: shop }, ...ADDRESS, ...WALLET],
  listunspent: [{ address: shop }, ...ADDRESS, ...WALLET],
  selectcoins: [{ addresses: [shop], satoshi: "1000000" }, ...ADDRESS],
  validateaddress: [{ address: orderAddress }],
  gettxout: [{ txid, n: 0 }],
  gettxoutsetinfo: [{}],
  listpayments: [{ address: shop }, ...ADDRESS, ...HISTORY, "CURSOR_NETWORK", "CURSOR_UNDONE", "NODE_BEHIND"],
  findreference: [{ reference }, "HISTORY_OFF"],
  sendrawtransaction: [{ hex }, ...HEX, ...SUBMISSION],
  gettransaction: [{ txid }, ...LOOKUP],
  getrawtransaction: [{ txid }, ...LOOKUP],
  waitfortransaction: [{ txid, timeoutMs: 30_000 }, ...WAIT],
  gettransactionfinality: [{ txid }, ...LOOKUP],
  waittransactionfinality: [{ txid }, ...WAIT],
  getpayment: [{ payer, idempotencyKey: "invoice-17" }, ...ADDRESS],
  createrawtransaction: [{ inputs: [{ txid, vout: 1 }], outputs: { [shop]: "0.01", [payer]: "0.03998" } }, ...ADDRESS, "AMOUNT_INVALID", "TX_STRUCTURE", "TX_DUST", "TX_AMOUNT_OVERFLOW", "TX_DUPLICATE_INPUT", "TX_TOO_LARGE"],
  decoderawtransaction: [{ hex }, ...HEX],
  testmempoolaccept: [{ rawtxs: [unsent.hex] }, ...HEX, "AMOUNT_INVALID"],
  estimatefee: [{ inputs: 1, outputs: 2 }, "AMOUNT_INVALID", "TX_TOO_LARGE"],
  getrawmempool: [{}],
  getmempoolinfo: [{}],
  getpeerinfo: [{}],
  listbanned: [{}],
  getnetworkinfo: [{}],
  getconsensusinfo: [{}],
  uptime: [{}],
  stop: [{}, "ADMIN_UNAUTHORIZED"],
  help: [{ command: "getblockhash" }, "RPC_METHOD_UNKNOWN"],
  getvalidators: [{}],
  getcommit: [{ height }, NOT_FOUND],
  getlightblock: [{ height }, NOT_FOUND],
  masternodelist: [{}],
  masternodestatus: [{}],
  getattestationstats: [{}],
  getheartbeathistory: [{ address: api.nodeId }, ...ADDRESS, NOT_FOUND],
  getbonds: [{}, ...ADDRESS],
  getevidence: [{}],
  getrules: [{}],
  registervalidator: [{ tier: "Bronze" }, ...REQUEST, ...ADDRESS, "VALIDATOR_UNAPPROVED"],
  readyvalidator: [{}, ...REQUEST, "VALIDATOR_NODE_ABSENT"],
  exitvalidator: [{}, ...REQUEST, "VALIDATOR_NEEDED", "KEY_NOT_OWNER"],
  sendtoaddress: [{ address: shop, amount: "0.05", requestId: "invoice-19" }, ...PAYING, "WALLET_PAYMENTS_OFF"],
  mergeutxos: [{}, ...PAYING, "NOTHING_TO_MERGE"],
});

/** OpenRPC allows one error for each number, so its `data` has the meaning of each code with that number. */
function errorsOf(prefixes: Codes) {
  const all = Object.keys(ERRORS) as ErrorCode[];
  const codes = [...prefixes, ...OF_EVERY_CALL].flatMap((prefix) => {
    const found = all.filter((code) =>
      prefix.endsWith("_") ? code.startsWith(prefix) : code === prefix,
    );
    if (found.length === 0) throw new Error(`no error code is ${prefix}`);
    return found;
  });
  return [...Map.groupBy(new Set(codes), (code) => errorObject(code, "").code)].map(
    ([number, some]) => ({
      code: number,
      message: some.join(", "),
      data: Object.fromEntries(some.map((code) => [code, ERRORS[code].meaning])),
    }),
  );
}

/** The fields `errors` and `examples` of a method. */
export async function illustrate(method: RpcMethod, node: ExampleNode) {
  const row = rowsFor(node)[method.name];
  if (row === undefined) throw new Error(`${method.name} needs a row in ${import.meta.filename}`);
  const [given, ...codes] = row;
  const context = { signal: new AbortController().signal, takeWaitingSlot: () => undefined };
  const value = await method.call(node.api, given, context);
  const params = Object.entries(given).map(([name, one]) => ({ name, value: one }));
  const example = { name: method.name, params, result: { name: "result", value } };
  return { errors: errorsOf(codes), examples: [example] };
}
