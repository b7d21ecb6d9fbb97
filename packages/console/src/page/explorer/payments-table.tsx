// Transactions with their senders and receivers.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import type { Chain } from "../chain.ts";
import { coins } from "../format.ts";
import { Held } from "../parts/held.tsx";
import { Table } from "../parts/panel.tsx";
import { Addresses, type InNetwork, References, TransactionLink } from "./links.tsx";
import { findPaid } from "./payment-parts.ts";
import { RequestLabel } from "./request.tsx";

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

function Row({
  open,
  found: { txid, vin, vout, request },
}: InNetwork & { readonly found: FoundTransaction }): JSX.Element {
  const senders = vin.flatMap(({ address }) => address ?? []);
  const paid = findPaid({ vin, vout });
  const moved = [...paid, ...(request?.bond ? [request.bond] : [])];
  const sum = moved.reduce((total, { satoshi }) => total + BigInt(satoshi), 0n);
  return (
    <tr>
      <th scope="row">
        <TransactionLink open={open} txid={txid} />
      </th>
      <td data-label="from">
        <Addresses open={open} addresses={senders} />
      </td>
      <td data-label={request === undefined ? "to" : undefined}>
        {request && <RequestLabel open={open} request={request} />}{" "}
        {paid.length === 0 && request === undefined && <span class="soft">itself</span>}
        {paid.length > 0 && (
          <Addresses open={open} addresses={paid.map(({ address }) => address)} />
        )}
        <References open={open} references={paid.flatMap(({ reference }) => reference ?? [])} />
      </td>
      <td class="number key">{moved.length === 0 ? "–" : coins(formatTime(sum))}</td>
    </tr>
  );
}

export function PaymentsTable({
  open,
  transactions,
}: InNetwork & { readonly transactions: readonly FoundTransaction[] }): JSX.Element {
  return (
    <Held items={transactions}>
      {(held) => (
        <Table label="Payments" columns={["Transaction", "From", "To", "#Amount"]} isWrapped>
          {held.map((found) => (
            <Row key={found.txid} open={open} found={found} />
          ))}
        </Table>
      )}
    </Held>
  );
}
