// One transaction, pending or final.

import type { JSX } from "preact";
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
import type { FoundTransaction } from "./payments-table.tsx";
import { Proof } from "./proof.tsx";
import { RequestPanel } from "./request.tsx";

const POLL_MS = 3_000;

type Props = InNetwork & { readonly found: FoundTransaction };

function Inputs({ open, found: { vin } }: Props): JSX.Element {
  return (
    <Panel title="Spends">
      <Table label="Inputs" columns={["Coin", "Owner", "#Amount"]} isWrapped>
        {vin.map(({ txid: maker, vout: index, address, amount }) => (
          <tr key={`${maker}:${index}`}>
            <th scope="row" class="whole">
              {maker === open.view.chain?.genesisHash ? (
                "genesis"
              ) : (
                <TransactionLink open={open} txid={maker} />
              )}{" "}
              <span class="soft">#{index}</span>
            </th>
            <td data-label="of">{address && <AddressLink open={open} address={address} />}</td>
            <td class="number key">
              {amount === undefined ? <span class="soft">not known</span> : coins(amount)}
            </td>
          </tr>
        ))}
      </Table>
      {vin.some(({ amount }) => amount === undefined) && (
        <small>
          A member reports no amount for a reward or a returned bond, or if the coin's block is
          pruned or one of too many.
        </small>
      )}
    </Panel>
  );
}

function Outputs({ open, found: { vin, vout, request } }: Props): JSX.Element {
  const senders = new Set(vin.map(({ address }) => address));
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
              {senders.has(address) && reference === undefined && <span class="tag">change</span>}{" "}
              {coins(amount)}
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
    fee,
    timeMs,
    request,
    terms,
    finality: { height, blockhash },
  } = found;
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
            ["Fee", fee && coins(fee.amount)],
            ["Size", `${whole(found.size)} bytes`],
          ]}
        />
      </Panel>
      <div class="halves">
        <Inputs open={open} found={found} />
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
