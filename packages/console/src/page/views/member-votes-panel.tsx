// The open admissions and removals: whose approval is missing, and the share that each party would have afterwards.

import type { JSX } from "preact";
import type { MemberVote, Share } from "../../api.ts";
import { AddressLink, type InNetwork } from "../explorer/links.tsx";
import { plural } from "../format.ts";
import { Copyable } from "../parts/copy.tsx";
import { Link } from "../parts/link.tsx";
import { sentence } from "../parts/loaded.tsx";
import { Empty, Panel, Table } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";

const MAX_NAMED = 8;

/** A party without a name is its owner's address. Names are in lower case. */
const PartyName = ({ open, party }: InNetwork & { readonly party: string }): JSX.Element =>
  party.startsWith("TIME") ? <AddressLink open={open} address={party} /> : <span>{party}</span>;

/** A share that lets one party decide alone, or halt the chain. */
function powerOf(validators: number, total: number): string | undefined {
  if (3 * validators > 2 * total) return "decides alone";
  return 3 * validators >= total ? "can halt the chain" : undefined;
}

function Shares({ open, shares }: InNetwork & { readonly shares: readonly Share[] }): JSX.Element {
  if (shares.length === 0)
    return <Link to={open.to("explorer", "validators")}>See the Explorer</Link>;
  const total = shares.reduce((sum, { validators }) => sum + validators, 0);
  const largest = shares.toSorted((a, b) => b.validators - a.validators);
  return (
    <ul class="shares">
      {largest.slice(0, MAX_NAMED).map(({ party, validators, percent }, index) => {
        const power = powerOf(validators, total);
        return (
          <li key={index}>
            <PartyName open={open} party={party} />{" "}
            <span class="whole">
              {percent}%{" "}
              <span class="soft">
                ({validators} of {total})
              </span>
            </span>{" "}
            {power && <State tone="open">{power}</State>}
          </li>
        );
      })}
      {largest.length > MAX_NAMED && (
        <li class="soft">and {largest.length - MAX_NAMED} more, none of them larger</li>
      )}
    </ul>
  );
}

function Approvals({ open, vote }: InNetwork & { readonly vote: MemberVote }): JSX.Element {
  const { approvals, missing, missingFrom, waiting } = vote;
  return (
    <>
      <State tone={missing > 0 ? "open" : "busy"}>
        {missing > 0 ? `${approvals} of ${plural(approvals + missing, "approval")}` : "Approved"}
      </State>
      {missingFrom.length > 0 && (
        <div>
          Not approved by{" "}
          {missingFrom.slice(0, MAX_NAMED).map((party, index) => (
            <span key={index}>
              {index > 0 && ", "}
              <PartyName open={open} party={party} />
            </span>
          ))}
          {missingFrom.length > MAX_NAMED && ` and ${missingFrom.length - MAX_NAMED} more`}
        </div>
      )}
      {waiting && <div class="soft">{sentence(waiting)}</div>}
    </>
  );
}

function Row({ open, vote }: InNetwork & { readonly vote: MemberVote }): JSX.Element {
  const { kind, name, party, nodeId, publicKey, isWanted, shares } = vote;
  return (
    <tr>
      <th scope="row" class="party">
        {kind} {name ?? "a validator"}{" "}
        {party && !name?.endsWith(`.${party}`) && (
          <>
            of <PartyName open={open} party={party} />
          </>
        )}{" "}
        {isWanted && <span class="tag">this network approves</span>}
      </th>
      <td class="whole">
        <div>
          <span class="soft">node</span> <Copyable name="node id" text={nodeId} />
        </div>
        {publicKey && (
          <div>
            <span class="soft">key</span> <Copyable name="validator key" text={publicKey} />
          </div>
        )}
      </td>
      <td class="first approvals">
        <Approvals open={open} vote={vote} />
      </td>
      <td class="afterwards" data-label="shares afterwards">
        <Shares open={open} shares={shares} />
      </td>
    </tr>
  );
}

export function MemberVotesPanel({
  open,
  votes,
  aside,
}: InNetwork & { readonly votes: readonly MemberVote[]; readonly aside?: string }): JSX.Element {
  return (
    <Panel title="Votes on members" aside={aside}>
      {votes.length === 0 ? (
        <Empty>No admission or removal is proposed.</Empty>
      ) : (
        <Table
          label="Votes on members"
          columns={["Change", "Validator", "State", "Shares afterwards"]}
          isWrapped
        >
          {votes.map((vote) => (
            <Row key={`${vote.kind} ${vote.nodeId} ${vote.publicKey}`} open={open} vote={vote} />
          ))}
        </Table>
      )}
    </Panel>
  );
}
