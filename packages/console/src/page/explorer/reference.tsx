// The addresses that were paid with a reference. If there is only one, its page takes the place of this one.

import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { go } from "../location.ts";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Panel, Table } from "../parts/panel.tsx";
import { AddressLink, type InNetwork, PageHeading } from "./links.tsx";

const POLL_MS = 3_000;

export function Reference({
  open,
  reference,
}: InNetwork & { readonly reference: string }): JSX.Element {
  const load = useLoad(reference, () => open.chain.call("findreference", { reference }), POLL_MS);
  const only = load.data?.addresses.length === 1 ? load.data.addresses[0] : undefined;
  useEffect(() => {
    if (only !== undefined) go(open.to("explorer", "addresses", only), "replace");
  }, [only]);
  return (
    <>
      <PageHeading open={open} title="Reference" />
      <Loaded load={load}>
        {({ addresses, hasMore, completeFrom }) =>
          addresses.length === 0 ? (
            <Empty>
              No final payment {completeFrom > 0 && `from height ${whole(completeFrom)} on `}has the
              reference <code>{reference}</code>. If that is a payment id, search for the payer's
              address.
            </Empty>
          ) : (
            <Panel title="Addresses that were paid with it">
              <Table label="Addresses" columns={["Address with the reference"]} isWrapped>
                {addresses.map((address) => (
                  <tr key={address}>
                    <th scope="row">
                      <AddressLink open={open} address={address} isWhole />
                    </th>
                  </tr>
                ))}
              </Table>
              {hasMore && <small>There are more. Search for the order's whole address.</small>}
            </Panel>
          )
        }
      </Loaded>
    </>
  );
}
