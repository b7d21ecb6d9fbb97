// Subscribers of an address, each with its own client of the SDK: `subscribe URL ADDRESS SUBSCRIBERS PAYMENTS`. Each
// leaves after this many payments. The program prints the txids that each has received.

import { connect, type Network } from "@timecoin/sdk";

const [url = "", address = "", subscribers, payments] = process.argv.slice(2);

async function receive(network: Network): Promise<readonly string[]> {
  const txids: string[] = [];
  for await (const { txid } of network.payments(address, { fromHeight: 1 }))
    if (txids.push(txid) === Number(payments)) break;
  return txids;
}

const received: Promise<readonly string[]>[] = [];
while (received.length < Number(subscribers)) received.push(receive(await connect(url)));
console.log(JSON.stringify(await Promise.all(received)));
