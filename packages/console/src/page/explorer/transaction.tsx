// One transaction, pending or final.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { Payment } from "@timecoin/sdk";
import type { JSX } from "preact";
import type { Chain } from "../chain.ts";
import { coins, dateTime, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Facts, Panel, Table } from "../parts/panel.tsx";
import { Banner } from "../parts/state.tsx";
import {
  AddressLink,
  BlockLink,
  BlockTime,
  type InNetwork,
  PageHeading,
  ReferenceLink,
  TransactionLink,
} from "./links.tsx";
import { explainSpending, findPaid, type Input, isOriginOpen } from "./payment-parts.ts";
import type { FoundTransaction } from "./payments-table.tsx";
import { Proof } from "./proof.tsx";
import { RequestPanel } from "./request.tsx";

const POLL_MS = 3_000;
/** How far the origins of coins are searched for. */
const [MAX_OWNERS, MAX_PAYMENTS] = [4, 1_000];

type Props = InNetwork & { readonly found: FoundTransaction };

/** The payments up to this one of those owners whose coins the member does not explain. */
async function readHistory(chain: Chain, found: FoundTransaction): Promise<readonly Payment[]> {
  const unexplained = found.vin.filter((input) => isOriginOpen(found, input));
  const owners = [...new Set(unexplained.flatMap(({ address }) => address ?? []))];
  const fromHeight = found.finality.height ?? null;
  const pages = owners
    .slice(0, MAX_OWNERS)
    .map((address) =>
      chain.call("listpayments", { address, fromHeight, order: "desc", limit: MAX_PAYMENTS }),
    );
  return (await Promise.all(pages)).flatMap(({ payments }) => payments);
}

const Amount = ({ satoshi }: { readonly satoshi: bigint | undefined }): JSX.Element =>
  satoshi === undefined ? <span class="soft">not known</span> : <>{coins(formatTime(satoshi))}</>;

/** It links only to what is known to have a page. */
function Origin({
  open,
  input: { txid, origin },
}: InNetwork & { readonly input: Input }): JSX.Element {
  if (txid === open.view.chain?.genesisHash) return <>genesis</>;
  if (origin === undefined) return <Copyable name="id" text={txid} />;
  if (origin.kind !== "payout") return <TransactionLink open={open} txid={txid} />;
  return (
    <>
      payout in block <BlockLink open={open} height={origin.height ?? 0} />
    </>
  );
}

function Inputs({ open, inputs }: InNetwork & { readonly inputs: readonly Input[] }): JSX.Element {
  return (
    <Panel title="Spends">
      <Table label="Inputs" columns={["Coin", "Owner", "#Amount"]} isWrapped>
        {inputs.map((input) => (
          <tr key={`${input.txid}:${input.index}`}>
            <th scope="row" class="whole">
              <Origin open={open} input={input} /> <span class="soft">#{input.index}</span>
            </th>
            <td data-label="of">
              {input.address && <AddressLink open={open} address={input.address} />}
            </td>
            <td class="number key">
              <Amount satoshi={input.satoshi} />
            </td>
          </tr>
        ))}
      </Table>
      {inputs.some(({ satoshi }) => satoshi === undefined) && (
        <small>
          A member reports no amount for a reward or a returned bond, or if the coin's block is
          pruned or one of too many.
        </small>
      )}
    </Panel>
  );
}

function Outputs({ open, found }: Props): JSX.Element {
  const { vout, request } = found;
  const paid = new Set(findPaid(found).map(({ n }) => n));
  const unpaid = paid.size === 0 && request === undefined ? "to itself" : "change";
  return (
    <Panel title="Pays">
      <Table label="Outputs" columns={["Receiver", "#Amount"]} isWrapped>
        {request?.bond && (
          <tr>
            <th scope="row">The validator's bond</th>
            <td class="number key">{coins(request.bond.amount)}</td>
          </tr>
        )}
        {vout.map(({ n, address, amount, reference }) => (
          <tr key={n}>
            <th scope="row">
              <AddressLink open={open} address={address} isWhole />
              {reference && (
                <div>
                  <span class="soft">reference </span>
                  <ReferenceLink open={open} reference={reference} isWhole />
                </div>
              )}
            </th>
            <td class="number key">
              {!paid.has(n) && <span class="tag">{unpaid}</span>} {coins(amount)}
            </td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

function Details({ open, found }: Props): JSX.Element {
  const {
    txid,
    timeMs,
    request,
    terms,
    finality: { height, blockhash },
  } = found;
  // Without the history, the page shows what the transaction itself has.
  const history = useLoad(found.status, () => readHistory(open.chain, found)).data ?? [];
  const { inputs, feeSatoshi } = explainSpending(found, history);
  return (
    <>
      {blockhash === undefined ? (
        <Banner tone="busy" title="Pending.">
          No block holds it yet.
        </Banner>
      ) : (
        <Proof open={open} hash={blockhash} what={{ txid }} />
      )}
      {request && <RequestPanel open={open} request={request} />}
      <Panel title="Summary">
        <Facts
          rows={[
            ["Transaction id", <Copyable name="transaction id" text={txid} isWhole />],
            ["Block", height !== undefined && <BlockLink open={open} height={height} />],
            ["Time", timeMs !== undefined && <BlockTime timeMs={timeMs} />],
            ["Payer", terms && <AddressLink open={open} address={terms.payer} isWhole />],
            ["Payment id", terms && <Copyable name="payment id" text={terms.paymentId} isWhole />],
            ["Expiry", terms && dateTime(terms.expiresAtMs)],
            ["Fee", <Amount satoshi={feeSatoshi} />],
            ["Size", `${whole(found.size)} bytes`],
          ]}
        />
      </Panel>
      <div class="halves">
        <Inputs open={open} inputs={inputs} />
        <Outputs open={open} found={found} />
      </div>
    </>
  );
}

export function Transaction({ open, txid }: InNetwork & { readonly txid: string }): JSX.Element {
  const load = useLoad(txid, () => open.chain.call("gettransaction", { txid }), POLL_MS);
  return (
    <>
      <PageHeading open={open} title="Transaction" />
      <Loaded load={load}>{(found) => <Details open={open} found={found} />}</Loaded>
    </>
  );
}
