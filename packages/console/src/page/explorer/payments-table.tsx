// Transactions with their senders and receivers.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import type { Chain } from "../chain.ts";
import { coins } from "../format.ts";
import { Table } from "../parts/panel.tsx";
import { Addresses, type InNetwork, TransactionLink } from "./references.tsx";

export type FoundTransaction = Methods["gettransaction"]["result"];
export type FoundBlock = Exclude<Methods["getblock"]["result"], string>;

export const blockAt = async (chain: Chain, block: number | string): Promise<FoundBlock> =>
  (await chain.call("getblock", { block })) as FoundBlock;

export const transactionsOf = (
  chain: Chain,
  txids: FoundBlock["tx"],
): Promise<readonly FoundTransaction[]> =>
  Promise.all(
    txids.map((tx) =>
      chain.call("gettransaction", { txid: typeof tx === "string" ? tx : tx.txid }),
    ),
  );

export function PaymentsTable({
  open,
  transactions,
}: InNetwork & { readonly transactions: readonly FoundTransaction[] }): JSX.Element {
  return (
    <Table label="Payments" columns={["Transaction", "From", "To", "#Amount"]}>
      {transactions.map(({ txid, vin, vout }) => {
        const senders = vin.flatMap(({ address }) => address ?? []);
        const others = vout.filter(({ address }) => !senders.includes(address));
        // Without another receiver, it is a payment to its sender.
        const paid = others.length === 0 ? vout : others;
        return (
          <tr key={txid}>
            <th scope="row">
              <TransactionLink open={open} txid={txid} />
            </th>
            <td>
              <Addresses open={open} addresses={senders} />
            </td>
            <td>
              <Addresses open={open} addresses={paid.map(({ address }) => address)} />
            </td>
            <td class="number">
              {coins(formatTime(paid.reduce((sum, { satoshi }) => sum + BigInt(satoshi), 0n)))}
            </td>
          </tr>
        );
      })}
    </Table>
  );
}
