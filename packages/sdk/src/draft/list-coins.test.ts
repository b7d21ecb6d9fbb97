import { expect, it } from "vitest";
import { listCoins } from "./list-coins.ts";

const coin = (vout: number, spentByPending: boolean) => ({
  txid: "1".repeat(64),
  vout,
  satoshi: String(vout),
  height: 1,
  spentByPending,
});
const [SPENT, CHANGE] = [coin(1, true), coin(2, false)];

it.each([
  ["the first", [[SPENT], [CHANGE]]],
  ["the second", [[SPENT, CHANGE], [SPENT]]],
])("lists the change of a payment that becomes final during %s read", async (_which, lists) => {
  const client = { url: "node", call: () => Promise.resolve(lists.shift()) };
  const { coins } = await listCoins({ client, addresses: ["a"], limit: 9, pendingChange: true });
  expect(coins).toMatchObject([{ value: 2n }]);
});
