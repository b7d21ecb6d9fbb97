// One transaction, pending or final.

import type { JSX } from "preact";
import { coins, dateTime, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Loaded } from "../parts/loaded.tsx";
import { Facts, Heading, Panel, Table } from "../parts/panel.tsx";
import { Banner } from "../parts/state.tsx";
import type { FoundTransaction } from "./payments-table.tsx";
import { Proof } from "./proof.tsx";
import { AddressLink, BlockLink, type InNetwork, TransactionLink } from "./references.tsx";

const POLL_MS = 3_000;

type Props = InNetwork & { readonly found: FoundTransaction };

function Coins({ open, found: { vin, vout } }: Props): JSX.Element {
  const senders = new Set(vin.map(({ address }) => address));
  return (
    <div class="halves">
      <Panel title="Spends">
        <Table label="Inputs" columns={["Owner", "Coin"]}>
          {vin.map(({ txid: maker, vout: index, address }) => (
            <tr key={`${maker}:${index}`}>
              <th scope="row">
                {address && <AddressLink open={open} address={address} isWhole />}
              </th>
              <td class="whole">
                {maker === open.view.chain?.genesisHash ? (
                  "genesis"
                ) : (
                  <TransactionLink open={open} txid={maker} />
                )}{" "}
                <span class="soft">#{index}</span>
              </td>
            </tr>
          ))}
        </Table>
      </Panel>
      <Panel title="Pays">
        <Table label="Outputs" columns={["Receiver", "#Amount"]}>
          {vout.map(({ n, address, amount }) => (
            <tr key={n}>
              <th scope="row" class="whole">
                <AddressLink open={open} address={address} isWhole />{" "}
                {senders.has(address) && <span class="tag">change</span>}
              </th>
              <td class="number">{coins(amount)}</td>
            </tr>
          ))}
        </Table>
      </Panel>
    </div>
  );
}

function Details({ open, found }: Props): JSX.Element {
  const {
    txid,
    fee,
    timeMs,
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
      <Panel title="Summary">
        <Facts
          rows={[
            ["Transaction id", <span class="code">{txid}</span>],
            ["Block", height !== undefined && <BlockLink open={open} height={height} />],
            ["Time", timeMs !== undefined && dateTime(timeMs)],
            ["Fee", fee && coins(fee.amount)],
            ["Size", `${whole(found.size)} bytes`],
          ]}
        />
      </Panel>
      <Coins open={open} found={found} />
    </>
  );
}

export function Transaction({ open, txid }: InNetwork & { readonly txid: string }): JSX.Element {
  const load = useLoad(txid, () => open.chain.call("gettransaction", { txid }), POLL_MS);
  return (
    <>
      <Heading title="Transaction" />
      <Loaded load={load}>{(found) => <Details open={open} found={found} />}</Loaded>
    </>
  );
}
