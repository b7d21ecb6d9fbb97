// Reads all pages of `listpayments` by RPC: `list-payments URL ADDRESS`. It prints the number of different transactions.

import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import type { Methods } from "@timecoin/sdk/methods";

type Page = Methods["listpayments"]["result"];

const [url = "", address] = process.argv.slice(2);
const client = createRpcClient(url, { timeoutMs: 60_000 });
const txids = new Set<string>();
let after: string | null = null;
do {
  const page = (await client.call("listpayments", { address, after })) as Page;
  for (const { kind, txid } of page.payments) if (kind === "transaction") txids.add(txid);
  after = page.next;
} while (after !== null);
console.log(txids.size);
