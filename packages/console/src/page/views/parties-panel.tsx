// The parties of a consortium, and whose turn it is to stop a validator.

import type { JSX } from "preact";
import { type Consortium, isDeciding, type NetworkView, type Party, type Tone } from "../../api.ts";
import { reported } from "../format.ts";
import { Empty, Panel, Table } from "../parts/panel.tsx";
import { PartyTag } from "../parts/party-tag.tsx";
import { State } from "../parts/state.tsx";

function stateOf({ validators, signing }: Party): readonly [Tone, string] {
  if (validators === 0) return ["open", "No validator"];
  if (signing === undefined) return ["unknown", "Not known"];
  if (signing >= validators) return ["good", "Signing"];
  return ["bad", signing === 0 ? "Silent" : `${validators - signing} silent`];
}

function Row({
  party,
  hasProposal,
}: {
  readonly party: Party;
  readonly hasProposal: boolean;
}): JSX.Element {
  const { name, kind, validators, signing, missingApprovals, isTooLarge } = party;
  const [tone, state] = stateOf(party);
  return (
    <tr class={tone === "bad" ? "bad" : undefined}>
      <th scope="row" class="party">
        {name} <PartyTag kind={kind} />
      </th>
      <td class="wide first">
        <State tone={tone}>{state}</State>{" "}
        {isTooLarge && <span class="soft">its loss halts the chain</span>}
      </td>
      <td class="number key" data-label="validators">
        {validators}
      </td>
      <td class="number" data-label="signing">
        {signing ?? "–"}
      </td>
      {hasProposal && (
        <td class="number" data-label="approvals missing">
          {missingApprovals ?? "–"}
        </td>
      )}
    </tr>
  );
}

export function PartiesPanel({
  consortium,
  view,
}: {
  readonly consortium: Consortium;
  readonly view: NetworkView;
}): JSX.Element {
  // The operator reports a halt half a minute after the console sees it.
  const parties = consortium.parties.map((party) =>
    isDeciding(view.chain) ? party : { ...party, signing: undefined },
  );
  const hasProposal = parties.some(({ missingApprovals }) => missingApprovals !== undefined);
  return (
    <Panel
      title="Parties"
      aside={parties.length === 0 ? undefined : `${consortium.turn} · ${reported(view)}`}
    >
      {parties.length === 0 ? (
        <Empty>The operator does not know the chain's validators.</Empty>
      ) : (
        <Table
          label="Parties"
          columns={[
            "Party",
            "State",
            "#Validators",
            "#Signing",
            hasProposal && "#Approvals missing",
          ]}
          isWrapped
        >
          {parties.map((party) => (
            <Row key={`${party.kind} ${party.name}`} party={party} hasProposal={hasProposal} />
          ))}
        </Table>
      )}
    </Panel>
  );
}
