// docs/reference/rpc.md: every JSON-RPC method of the node.

import { HTTP_LIMITS } from "@timecoin/node/adapters/http/http-server";
import { PAUSE_LIMITS } from "@timecoin/node/adapters/http/paused-connections";
import { numberTable } from "@timecoin/node/rpc/error-numbers";
import type { RpcMethod } from "@timecoin/node/rpc/method";
import { RPC_METHODS } from "@timecoin/node/rpc/method-table";
import { SLOT_CHARACTERS } from "@timecoin/node/rpc/payment-queue";
import { MAX_BODY_VALUES } from "@timecoin/node/rpc/raw-ids";
import { LEAST_WAITING } from "@timecoin/node/rpc/request-limits";
import { RESPONSE_LIMITS } from "@timecoin/node/rpc/response-buffer";
import { type FieldTree, fieldEntries } from "./field-entries.ts";
import { schemaField } from "./json-schema.ts";
import { anchorOf, code, type Entry, entryList, pageHead, table } from "./markdown.ts";
import { TRANSACTION_FORMAT } from "./transaction-format.ts";

const { maxConnections, maxPerAddress, maxHeaders, maxHeaderBytes } = HTTP_LIMITS;
const SECOND_MS = 1000;
const MIB = 1024 * 1024;

const INTRO = `JSON-RPC 2.0 by HTTP POST to \`/\` on the RPC port (24001, testnets 24101), with single requests or batches, and parameters by position or by name. This port has no authentication. Calls that use the node's wallet or stop the node are served only at \`/rpc\` of the [admin API](admin.md), which requires a token and also changes a running node. Hashes are 64 lowercase hex digits. Amounts are strings: \`amount\` in TIME, \`satoshi\` in 10^-8 TIME. Every committed block is final. A null in a position stands for an omitted parameter.

The method \`rpc.discover\` and [openrpc.json](openrpc.json) describe the same methods for programs. The file also has an example and the errors of each method. [Write your own client](../guides/applications/own-client.md) shows how to pay. [Coming from the original node](../guides/applications/own-client.md#port-a-client-of-the-original-node) lists what differs from it.

A request whose \`jsonrpc\` is missing, 1.0 or 1.1 gets a JSON-RPC 1.x response, with both \`result\` and \`error\` and one of them null. So do batches from python-bitcoinrpc (User-Agent \`AuthServiceProxy/\`), which reads no other form. An id is returned digit for digit, however large.

\`\`\`sh
curl -s http://127.0.0.1:24101 -d '{"jsonrpc":"2.0","id":1,"method":"getblockcount"}'
\`\`\`
`;

const STATUS = `## Health

\`GET /health\` and \`GET /\` (also \`HEAD\`) are for load balancers. They return 200 while the node is caught up, and 503
while it catches up, drains or stops, like \`/readyz\` on the operations port. The body is \`{"ok": true, "reason": "…"}\`.
A node that joins by snapshot opens the RPC port only afterwards.

## HTTP status codes

| status | when |
| --- | --- |
| 200 | every JSON-RPC response, including errors. It has a \`Retry-After\` header if a call got \`RPC_BUSY\` at a limit |
| 204 | the request holds only notifications |
| 400 | the body is compressed, or is not UTF-8 |
| 403 | the Host header is not an allowed name (\`rpc.hostNames\`) |
| 404, 405 | an unknown path, or a method that the path does not take |
| 413 | the body is larger than \`rpc.maxBodyBytes\`; sent before the body is read |
| 429 | the client or the node has too many requests in progress. The body is one \`RPC_BUSY\` error, and there is a \`Retry-After\` header. No call has run |
| 500 | the node failed; its log has the cause |
| 503 | the health route of a node that is not ready |
`;

const LIMITS = `## Limits

Limits that name a key can be [configured](config.md). The others are fixed. [RPC behind a proxy](../guides/kubernetes/public-rpc.md#who-is-one-client) explains who counts as one client, and how its share shrinks beside others.

| what | limit |
| --- | --- |
| body, requests in a batch | \`rpc.maxBodyBytes\`, \`rpc.maxBatch\`. One call behind \`getblockchaininfo\` is always accepted |
| values in a body, including nested ones | ${MAX_BODY_VALUES} |
| requests in progress, in total and per client | \`rpc.maxConnections\`, \`rpc.maxPerAddress\`, else 429. Health checks do not count, nor do waiting calls toward a client's share |
| connections that stay open between requests | the same two keys; a trusted proxy has only the total. A further connection serves one request |
| all sockets | \`rpc.maxConnections\` plus ${HTTP_LIMITS.spareConnections}. Beyond that, the client with the most sockets that run no call loses one |
| all bodies that are being received | 64 MiB. Beyond that, the client with the most bytes gets 429 |
| headers | ${maxHeaders}, ${maxHeaderBytes / 1024} KiB in all |
| time to receive the headers, and the body | ${HTTP_LIMITS.headersTimeoutMs / SECOND_MS} s, ${HTTP_LIMITS.requestTimeoutMs / SECOND_MS} s |
| an idle connection stays open | \`rpc.idleTimeoutMs\`; ${HTTP_LIMITS.idleTimeoutMs / SECOND_MS} s on the operations and admin ports |
| a client that does not read its response | ${HTTP_LIMITS.responseTimeoutMs / SECOND_MS} s |
| size of a response, or of a batch's responses | ${RESPONSE_LIMITS.maxResponseBytes / MIB} MiB, else \`RPC_ANSWER_TOO_LARGE\` |
| unread responses | ${RESPONSE_LIMITS.maxPendingBytes / MIB} MiB, and for one client as much as is free, else \`RPC_BUSY\` |
| calls that wait for a transaction, in total and per client | half of \`rpc.maxConnections\` but at least ${LEAST_WAITING}, \`rpc.maxPerAddress\`, else \`RPC_BUSY\` |
| time that a request's payments wait for the admission window | [\`rpc.admissionWaitMs\`](config.md#rpc-admissionwaitms), then \`RPC_BUSY\` |
| requests that wait for the window, in total and per client | a quarter of \`rpc.maxConnections\`, half of \`rpc.maxPerAddress\`, else \`RPC_BUSY\`. Each started ${SLOT_CHARACTERS / 1024} KiB of a body counts as one |
| the pause of a connection whose payments were refused without a wait | at most ${PAUSE_LIMITS.maxMs / SECOND_MS} s, in which the node reads no request from it, or delays the response |

Calls run one at a time, also within a batch, and clients take turns. Each call is followed by a pause of the same length, so RPC uses at most about half of the processor. The operations and admin listeners each keep ${maxConnections} connections open, and ${maxPerAddress} per address.
`;

/** The parameters, the result and the original node's parameters, in the order of the page. */
function treesOf({ name, params, result, originalForm }: RpcMethod): FieldTree[] {
  const parameters = (schema?: RpcMethod["params"]) =>
    schema === undefined ? [] : schemaField("params", schema, "input").subfields;
  const owner = code(name);
  return [
    { owner, anchorPrefix: `${name} params`, fields: parameters(params) },
    { owner, anchorPrefix: name, fields: [schemaField("result", result, "output")] },
    { owner, anchorPrefix: `${name} original`, fields: parameters(originalForm?.params) },
  ];
}

function originalFormOf({ name, originalForm }: RpcMethod, entries: readonly Entry[]): string {
  if (originalForm === undefined) return "";
  const { params, summary } = originalForm;
  const usage = code(`${name} (${Object.keys(params.shape).join(", ")})`);
  return `\n**The original node's form**, ${usage}. ${summary}\n\n${entryList(entries)}`;
}

function methodSections(): string[] {
  const lists = fieldEntries(RPC_METHODS.flatMap(treesOf));
  return RPC_METHODS.map((method, i) => {
    const [params = [], result = [], original = []] = lists.slice(3 * i);
    const heading = `## ${method.name} (${Object.keys(method.params.shape).join(", ")})`;
    return `${heading}\n\n${method.summary}\n\n${entryList([...params, ...result])}${originalFormOf(method, original)}`;
  });
}

export function rpcReference(): string {
  const numbers = [...numberTable()]
    .toSorted(([a], [b]) => b - a)
    .map(([number, codes]) => [
      String(number),
      codes.map((name) => `[${code(name)}](errors.md#${anchorOf(name)})`).join(", "),
    ]);
  return [
    pageHead("JSON-RPC", "node/src/rpc/method-table.ts", INTRO),
    "Each method below lists its parameters, and then its `result`.\n",
    ...methodSections(),
    TRANSACTION_FORMAT,
    STATUS,
    LIMITS,
    "## Errors\n",
    "`error.data` holds the stable `code` and the `action` to take; see [errors.md](errors.md). A payment that gets `RPC_BUSY` also has `retryAfterMs` there; see [A busy network](../guides/applications/own-client.md#retry-on-a-busy-network).\n",
    `${table(["number", "codes"], numbers)}\n`,
  ].join("\n");
}
