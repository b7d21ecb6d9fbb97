import { expect, expectTypeOf, it } from "vitest";
import { type Amount, type Methods, type Payment, satoshiOf } from "./index.ts";

it("takes a string as TIME, and so its type refuses the satoshi of a result", () => {
  expect([satoshiOf("15000"), satoshiOf(15_000n)]).toEqual([1_500_000_000_000n, 15_000n]);
  expectTypeOf<Payment["amount"]>().toExtend<Amount>();
  expectTypeOf<Payment["satoshi"]>().toExtend<string>();
  expectTypeOf<Payment["satoshi"]>().not.toExtend<Amount>();
  expectTypeOf<Payment["fee"]["satoshi"]>().not.toExtend<Amount>();
  expectTypeOf<Methods["getbalance"]["result"]["satoshi"]>().not.toExtend<Amount>();
});
