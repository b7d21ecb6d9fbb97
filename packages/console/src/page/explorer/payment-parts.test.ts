import type { Methods, Payment } from "@timecoin/sdk";
import { expect, it } from "vitest";
import { explainSpending, findPaid } from "./payment-parts.ts";

type Found = Methods["gettransaction"]["result"];

const REWARD = { txid: "reward", vout: 0, address: "ann" };
const COIN = { txid: "coin", vout: 1, address: "ann", satoshi: "30" };
const HISTORY = [
  { txid: "own", kind: "transaction", fee: { satoshi: "2" } },
  { txid: "reward", kind: "payout", height: 7 },
] as unknown as Payment[];

const spending = (vin: readonly object[], status = "final") =>
  ({ txid: "own", status, vin, vout: [{ address: "bob", satoshi: "100" }] }) as Found;

it("counts no change as paid, also in a payment to the sender", () => {
  const paidOf = (...vout: object[]) => findPaid({ vin: [COIN], vout } as Found);
  const [change, order] = [{ address: "ann" }, { address: "ann", reference: "1" }];
  expect(paidOf({ address: "bob" }, change)).toEqual([{ address: "bob" }]);
  expect(paidOf(change, change)).toEqual([]);
  expect(paidOf(order, change)).toEqual([order]);
});

it("finds the fee, the origin and the amount of a spent reward in the history", () => {
  expect(explainSpending(spending([REWARD, COIN]), HISTORY)).toMatchObject({
    feeSatoshi: 2n,
    inputs: [
      { satoshi: 72n, origin: { kind: "payout", height: 7 } },
      { satoshi: 30n, origin: { kind: "transaction" } },
    ],
  });
});

it("guesses neither an amount nor an origin", () => {
  const unknown = { satoshi: undefined, origin: undefined };
  expect(explainSpending(spending([REWARD]), [])).toMatchObject({
    feeSatoshi: undefined,
    inputs: [unknown],
  });
  const two = explainSpending(spending([REWARD, { ...REWARD, txid: "older" }]), HISTORY);
  expect(two.inputs).toMatchObject([{ satoshi: undefined }, unknown]);
  expect(explainSpending(spending([COIN], "pending"), []).inputs[0]?.origin).toBeUndefined();
});
