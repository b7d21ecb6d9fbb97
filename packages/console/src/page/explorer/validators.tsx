// The chain's validators with their bonds, the votes on members, and the evidence against those that were convicted.

import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import { isDeciding, type NetworkView, type Tone } from "../../api.ts";
import { coins, dateTime, plural, spaced, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { memberVotesOf } from "../member-votes.ts";
import { Copyable } from "../parts/copy.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Panel, Table } from "../parts/panel.tsx";
import { PartyTag } from "../parts/party-tag.tsx";
import { State } from "../parts/state.tsx";
import { MemberVotesPanel } from "../views/member-votes-panel.tsx";
import {
  AddressLink,
  BlockLink,
  ExplorerHeading,
  type InNetwork,
  TransactionLink,
} from "./links.tsx";

type Member = Methods["getvalidators"]["result"]["members"][number];

const POLL_MS = 3_000;
/** A slow validator misses a few certificates without being down. */
const SILENT_BLOCKS = 20;

function termOf({ state, from, until, bondFreeAt, bondFreeAfterMs }: Member): string {
  const after = bondFreeAfterMs === undefined ? "" : ` and ${dateTime(bondFreeAfterMs)}`;
  if (state === "left")
    return bondFreeAt === undefined ? "" : `bond held until height ${whole(bondFreeAt)}${after}`;
  if (state === "leaving") return `votes until height ${whole(until ?? 0)}`;
  return state === "joining" ? `votes from height ${whole(from ?? 0)}` : "";
}

/** The chain calls a validator active also while it is down, so what its member does now is added. */
function stateOf(
  { publicKey, state, convictedAt, from = 0, lastSigned }: Member,
  view: NetworkView,
  height: number,
): readonly [Tone, string] {
  if (convictedAt !== undefined) return ["bad", `convicted, ${state}`];
  if (state !== "active") return ["open", state];
  const member = view.members.find((each) => each.publicKey === publicKey);
  if (member !== undefined) return [member.tone, `active, ${member.state.toLowerCase()}`];
  const isKnown = isDeciding(view.chain);
  if (isKnown && height - (lastSigned ?? from) > SILENT_BLOCKS) return ["bad", "active, silent"];
  return isKnown && lastSigned !== undefined
    ? ["good", state]
    : ["unknown", "active, not known to sign"];
}

function Row({
  open,
  member,
  height,
  isWanted,
}: InNetwork & {
  readonly member: Member;
  readonly height: number;
  readonly isWanted: boolean;
}): JSX.Element {
  const { publicKey, tier, bond, rewardsTo, lastSigned } = member;
  const [tone, state] = stateOf(member, open.view, height);
  const kind = open.parties.of(publicKey)?.kind;
  return (
    <tr class={tone === "bad" ? "bad" : undefined}>
      <th scope="row" class="whole">
        {open.nameOf(publicKey)} {kind && <PartyTag kind={kind} />}{" "}
        {isWanted && <span class="tag">found</span>}
      </th>
      <td data-label="key">
        <Copyable name="validator key" text={publicKey} />
      </td>
      <td class="wide first">
        <State tone={tone}>{state}</State> <span class="soft">{termOf(member)}</span>
      </td>
      <td class="number" data-label="last signed">
        {lastSigned === undefined ? "–" : whole(lastSigned)}
      </td>
      <td data-label="tier">{tier}</td>
      <td class="number key" data-label="bond">
        {coins(bond.amount)}
      </td>
      <td data-label="rewards to">
        <AddressLink open={open} address={rewardsTo} />
      </td>
    </tr>
  );
}

/** A chain before rules version 3 has no such votes. */
function Votes({
  open,
  members,
}: InNetwork & { readonly members: readonly Member[] }): JSX.Element {
  const load = useLoad("member votes", () => open.chain.call("getrules", {}), POLL_MS);
  return (
    <Loaded load={load}>
      {(rules) =>
        rules.memberProposals && (
          <MemberVotesPanel
            open={open}
            votes={memberVotesOf(rules, members, open.parties)}
            aside="One party can use several owner addresses"
          />
        )
      }
    </Loaded>
  );
}

function Evidence({ open }: InNetwork): JSX.Element {
  const load = useLoad("evidence", () => open.chain.call("getevidence", {}), POLL_MS);
  return (
    <Panel title="Evidence">
      <Loaded load={load}>
        {(all) =>
          all.length === 0 ? (
            <Empty>No validator is convicted.</Empty>
          ) : (
            <Table
              label="Evidence"
              columns={["Validator", "Convicted in block", "Offence", "Signed both"]}
              isWrapped
            >
              {all.map(({ publicKey, convictedAt, proof, report }) => (
                <tr key={publicKey}>
                  <th scope="row" class="whole">
                    {open.nameOf(publicKey)}
                  </th>
                  <td class="key" data-label="convicted in block">
                    <BlockLink open={open} height={convictedAt} />
                  </td>
                  <td class="wide">
                    {proof &&
                      `${spaced(proof.kind)} at height ${whole(proof.height)}, round ${proof.round}`}
                    {report && (
                      <>
                        a false header, reported by <TransactionLink open={open} txid={report} />
                      </>
                    )}
                    {!proof && !report && "its block is no longer kept"}
                  </td>
                  <td>
                    {proof && (
                      <>
                        <Copyable name="block hash" text={proof.first.blockhash} /> and{" "}
                        <Copyable name="block hash" text={proof.second.blockhash} />
                      </>
                    )}
                  </td>
                </tr>
              ))}
            </Table>
          )
        }
      </Loaded>
    </Panel>
  );
}

/** @param wanted the key of a validator that was searched for. It comes first. */
export function Validators({
  open,
  wanted,
}: InNetwork & { readonly wanted: string | undefined }): JSX.Element {
  const load = useLoad("validators", () => open.chain.call("getvalidators", {}), POLL_MS);
  const order = (a: Member, b: Member): number =>
    Number(b.publicKey === wanted) - Number(a.publicKey === wanted) ||
    open.nameOf(a.publicKey).localeCompare(open.nameOf(b.publicKey), "en", { numeric: true });
  const summary =
    load.data &&
    `${plural(load.data.members.length, "validator")} · a new one locks ${coins(load.data.validatorBond.amount)}${load.data.admitsByVote ? " and is admitted by vote" : ""}`;
  return (
    <>
      <ExplorerHeading open={open} page="validators" />
      <Panel title="Validators and bonds" aside={summary}>
        <Loaded load={load}>
          {({ members, height }) => (
            <Table
              label="Validators"
              columns={[
                "Validator",
                "Key",
                "State",
                "#Last signed",
                "Tier",
                "#Bond",
                "Rewards go to",
              ]}
              isWrapped
            >
              {members.toSorted(order).map((member) => (
                <Row
                  key={member.publicKey}
                  open={open}
                  member={member}
                  height={height}
                  isWanted={member.publicKey === wanted}
                />
              ))}
            </Table>
          )}
        </Loaded>
      </Panel>
      {load.data && <Votes open={open} members={load.data.members} />}
      <Evidence open={open} />
    </>
  );
}
