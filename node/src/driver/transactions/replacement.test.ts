// Replaced and expired transactions in a network of drivers.

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { type PaymentChoice, payOnce, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

function scene() {
  const network = new DriverNetwork({ parameters: { rulesVersion: 4, feePermille: 0 } });
  network.start();
  network.untilHeight(2);
  const attempt = (choice: PaymentChoice): Transaction => {
    const expiresAtMs = network.clock.nowMs() + 60_000;
    const { body } = payOnce([network.coinOf(0)], 1, { name: "rent", expiresAtMs, ...choice });
    const { key } = walletOf(0);
    const signature = key.sign(txSignBytes(network.genesisHash, txidOf(body)));
    return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
  };
  const finalOf = (all: readonly Transaction[]): Transaction[] => {
    network.untilHeight(network.at(0).height + 6);
    expect(network.nodes.map(({ node }) => node.mempool.size)).toEqual([0, 0, 0, 0]);
    return all.filter(({ body }) => network.at(0).store.transaction(txidOf(body)) !== undefined);
  };
  return { network, attempt, finalOf };
}

it.each([0, 1, 2, 3])("node %i does not forward what it has replaced", (entry) => {
  const { network, attempt, finalOf } = scene();
  const all = [attempt({}), attempt({ fee: 30_000n })];
  for (const tx of all) expect(network.at(entry).node.driver.submit(tx).ok).toBe(true);
  expect(finalOf(all)).toEqual([all[1]]);
});

it.each([1, 3, 5, 8])("one is final if the replacement follows %i ms later", (delayMs) => {
  const { network, attempt, finalOf } = scene();
  const all = [attempt({}), attempt({ fee: 30_000n })] as const;
  network.at(0).node.driver.submit(all[0]);
  network.run(delayMs);
  for (const { node } of network.nodes.slice(0, 2)) node.driver.submit(all[1]);
  expect(finalOf(all)).toHaveLength(1);
});

it("drops an expired transaction everywhere, and still delivers it to a peer that heard of it", () => {
  const { network, attempt, finalOf } = scene();
  const peer = network.loosePeer();
  network.run(50);
  const { node } = network.at(0);
  const tx = attempt({ expiresAtMs: node.chain.head.timestampMs + 1 });
  expect(node.driver.submit(tx).ok).toBe(true);
  expect(finalOf([tx])).toEqual([]);
  expect(node.driver.submit(tx)).toMatchObject({ code: "TX_EXPIRED" });
  peer.send(network.at(0), { type: "getTxs", witnessIds: [witnessIdOf(tx)] });
  network.run(50);
  const delivered = peer.heard.flatMap((one) => (one.type === "txs" ? one.transactions : []));
  expect(delivered.map(witnessIdOf)).toEqual([witnessIdOf(tx)]);
});
