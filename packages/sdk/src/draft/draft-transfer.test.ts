// The choice of coins while blocks commit the address's pending payments. The node's lists are scripted, because a
// block falls into a real node's read only by chance.

import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { expect, it } from "vitest";
import { draftTransfer, type Spending } from "./draft-transfer.ts";

const HASH = "ab".repeat(32);
const ADDRESS = encodeAddress(new Uint8Array(20), "testnet");
const PAY: Spending = { kind: "pay", receivers: [{ to: ADDRESS, amount: 1_000_000n }] };
const RESULTS: Record<string, unknown> = {
  getblockchaininfo: {
    chainId: "test",
    genesisHash: HASH,
    profile: "Testnet",
    blocks: 5,
    baseHeight: 1,
    readyblockhash: HASH,
    caughtUp: true,
  },
  getmempoolinfo: { minFeeSatoshi: "1000", feePermille: 0, dustSatoshi: "546", rulesVersion: 1 },
};

/** Its txid is the genesis hash, so it needs no proof. */
const free = (vout: number) => ({
  txid: HASH,
  vout,
  satoshi: "100000000",
  height: 1,
  spentByPending: false,
});
const spent = (vout: number) => ({ ...free(vout), spentByPending: true });

/** The indexes of the chosen coins. */
async function chosen(spending: Spending, nextList: () => unknown) {
  const { inputs } = await draftTransfer({
    client: { url: "node", call: (method) => Promise.resolve(RESULTS[method] ?? nextList()) },
    from: () => [ADDRESS],
    spending,
    leastFee: 0n,
    maxFee: undefined,
    salt: 0n,
    genesis: undefined,
    isNodeTrusted: false,
    spendsPendingChange: true,
  });
  return inputs.map(({ outPoint }) => outPoint.index).toSorted((a, b) => a - b);
}

it("finds the change although blocks fall into two reads in a row", async () => {
  const lists = [[spent(0)], [spent(0)], [spent(1)], [free(2)]];
  expect(await chosen(PAY, () => lists.shift())).toEqual([2]);
});

it("pays all coins, also the change of a payment that becomes final during the read", async () => {
  const during = [free(0), spent(1)];
  const lists = [during, during, [free(0), free(2)]];
  expect(await chosen({ kind: "all", to: ADDRESS }, () => lists.shift())).toEqual([0, 2]);
});

it("reports missing funds if two lists agree, and if the lists never stop changing", async () => {
  const refused = { code: "FUNDS_INSUFFICIENT" };
  const lists = [[spent(0)], [spent(0)], [spent(0)]];
  await expect(chosen(PAY, () => lists.shift())).rejects.toMatchObject(refused);
  let vout = 0;
  await expect(chosen(PAY, () => [spent(vout++)])).rejects.toMatchObject(refused);
});
