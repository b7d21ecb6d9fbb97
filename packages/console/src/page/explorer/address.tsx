// The balance of an address, and its payments from the newest on. An address with a reference shows only the
// payments to that reference, and has no balance.

import type { Payment } from "@timecoin/sdk";
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { unlessMissing } from "../chain.ts";
import { coins, dateTime, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Held } from "../parts/held.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { PageButton } from "../parts/pager.tsx";
import { Empty, Facts, Panel, Table } from "../parts/panel.tsx";
import {
  Addresses,
  AddressLink,
  BlockLink,
  type InNetwork,
  PageHeading,
  References,
  TransactionLink,
} from "./links.tsx";
import { RequestLabel } from "./request.tsx";

const PAGE = 25;
const POLL_MS = 3_000;
const COLUMNS = [
  "Payment",
  "Block",
  "Time",
  "Other party",
  "#Fee paid",
  "#Change of balance",
] as const;
const KINDS = { payout: "reward or returned bond", genesis: "genesis coins" } as const;

/** The history does not distinguish a request from a payment to oneself. The transaction does, unless it is pruned. */
function ToItself({ open, txid }: InNetwork & { readonly txid: string }): JSX.Element {
  const { data } = useLoad(txid, () => unlessMissing(open.chain.call("gettransaction", { txid })));
  return data?.request ? (
    <RequestLabel open={open} request={data.request} />
  ) : (
    <span class="soft">no other address</span>
  );
}

function Row({ open, payment }: InNetwork & { readonly payment: Payment }): JSX.Element {
  const { kind, txid, height, timeMs, amount, from, to, fee, references } = payment;
  const isTransaction = kind === "transaction" || kind === "transfer";
  const isOut = amount.startsWith("-");
  return (
    <tr>
      <th scope="row">
        {isTransaction ? <TransactionLink open={open} txid={txid} /> : KINDS[kind]}
      </th>
      <td data-label={height === 0 ? undefined : "block"}>
        <BlockLink open={open} height={height} />
      </td>
      <td>{dateTime(timeMs)}</td>
      <td class="whole">
        {isOut && to.length === 0 ? (
          <ToItself open={open} txid={txid} />
        ) : (
          isTransaction && (
            <>
              <span class="soft">
                {isOut ? "to " : kind === "transfer" ? "own transfer from " : "from "}
              </span>
              <Addresses open={open} addresses={isOut ? to : from} />
              <References open={open} references={references.map(({ reference }) => reference)} />
            </>
          )
        )}
      </td>
      <td class="number" data-label="fee">
        {kind === "transaction" && isOut && coins(fee.amount)}
      </td>
      <td class="number key">
        <b>{isOut ? coins(amount).replace("-", "−") : `+${coins(amount)}`}</b>
      </td>
    </tr>
  );
}

function History({ open, address }: InNetwork & { readonly address: string }): JSX.Element {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const after = cursors.at(-1) ?? null;
  const load = useLoad(
    `${after}`,
    () => open.chain.call("listpayments", { address, limit: PAGE, order: "desc", after }),
    POLL_MS,
  );
  const next = load.data?.next ?? null;
  // The pager stays while a page loads, and with it the keyboard's focus.
  const hasPages = useRef(false);
  hasPages.current ||= next !== null;
  const pager = hasPages.current && (
    <>
      <PageButton isOff={after === null} onPress={() => setCursors(cursors.slice(0, -1))}>
        Newer
      </PageButton>
      <PageButton isOff={next === null} onPress={() => next && setCursors([...cursors, next])}>
        Older
      </PageButton>
    </>
  );
  return (
    <Panel title="History" aside={pager}>
      <Loaded load={load}>
        {({ payments, completeFrom, completeTo, height }) => (
          <>
            {(completeFrom > 0 || completeTo < height - 1) && (
              <p class="soft">
                The member's history covers only heights {whole(completeFrom)} to{" "}
                {whole(completeTo)}.
              </p>
            )}
            {payments.length === 0 ? (
              <Empty>No payment is known.</Empty>
            ) : (
              <Held items={payments}>
                {(held) => (
                  <Table label="History" columns={COLUMNS} isWrapped>
                    {held.map((payment) => (
                      <Row key={payment.cursor} open={open} payment={payment} />
                    ))}
                  </Table>
                )}
              </Held>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
}

type Rows = Parameters<typeof Facts>[0]["rows"];

async function summaryOf({
  open,
  address,
}: InNetwork & { readonly address: string }): Promise<Rows> {
  const order = await open.chain.splitAddress(address);
  if (order !== undefined)
    return [
      ["Reference", <Copyable name="reference" text={order.reference} isWhole />],
      ["Coins go to", <AddressLink open={open} address={order.owner} isWhole />],
    ];
  const { amount } = await open.chain.call("getbalance", { address });
  return [["Balance", <b class="large">{coins(amount)}</b>]];
}

export function Address({ open, address }: InNetwork & { readonly address: string }): JSX.Element {
  const summary = useLoad(address, () => summaryOf({ open, address }), POLL_MS);
  return (
    <>
      <PageHeading open={open} title="Address" />
      <Loaded load={summary}>
        {(rows) => (
          <>
            <Panel title="Summary">
              <Facts
                rows={[["Address", <Copyable name="address" text={address} isWhole />], ...rows]}
              />
            </Panel>
            <History open={open} address={address} />
          </>
        )}
      </Loaded>
    </>
  );
}
