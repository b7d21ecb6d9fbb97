// An application that pays through the SDK: `pay URL KEY_FILE RECEIVER COUNT`. It pays 1 TIME each time, waits for
// finality, and prints the number of different transactions.

import { readFileSync } from "node:fs";
import { connect, parseKey } from "@timecoin/sdk";
import { inParallel } from "../../in-parallel.ts";

const AT_ONCE = 16;

const [url = "", keyFile = "", to = "", count] = process.argv.slice(2);
const [network, from] = [await connect(url), parseKey(readFileSync(keyFile, "utf8"))];
const orders = Array.from({ length: Number(count) }, () => ({ from, to, amount: "1" }));
const receipts = await inParallel(orders, AT_ONCE, (order) => network.send(order));
console.log(new Set(receipts.map(({ txid }) => txid)).size);
