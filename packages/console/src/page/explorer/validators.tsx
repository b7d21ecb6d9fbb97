// The chain's validators with their bonds, and the evidence against those that were convicted.

import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import { coins, dateTime, plural, shortened, spaced, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Panel, Table } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";
import {
  AddressLink,
  BlockLink,
  ExplorerHeading,
  type InNetwork,
  TransactionLink,
} from "./references.tsx";

type Member = Methods["getvalidators"]["result"]["members"][number];

const POLL_MS = 3_000;

function termOf({ state, from, until, bondFreeAt, bondFreeAfterMs }: Member): string {
  const after = bondFreeAfterMs === undefined ? "" : ` and ${dateTime(bondFreeAfterMs)}`;
  if (state === "left")
    return bondFreeAt === undefined ? "" : `bond held until height ${whole(bondFreeAt)}${after}`;
  if (state === "leaving") return `votes until height ${whole(until ?? 0)}`;
  return state === "joining" ? `votes from height ${whole(from ?? 0)}` : "";
}

function Row({
  open,
  member,
  isWanted,
}: InNetwork & { readonly member: Member; readonly isWanted: boolean }): JSX.Element {
  const { publicKey, state, convictedAt, tier, bond, rewardsTo, lastSigned } = member;
  const isConvicted = convictedAt !== undefined;
  return (
    <tr class={isConvicted ? "bad" : undefined}>
      <th scope="row" class="whole">
        {open.nameOf(publicKey)} {isWanted && <span class="tag">found</span>}
      </th>
      <td class="code whole" title={publicKey}>
        {shortened(publicKey)}
      </td>
      <td class="wide">
        <State tone={isConvicted ? "bad" : state === "active" ? "good" : "open"}>
          {isConvicted ? `convicted, ${state}` : state}
        </State>{" "}
        <span class="soft">{termOf(member)}</span>
      </td>
      <td class="number">{lastSigned === undefined ? "–" : whole(lastSigned)}</td>
      <td>{tier}</td>
      <td class="number">{coins(bond.amount)}</td>
      <td>
        <AddressLink open={open} address={rewardsTo} />
      </td>
    </tr>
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
            >
              {all.map(({ publicKey, convictedAt, proof, report }) => (
                <tr key={publicKey}>
                  <th scope="row" class="whole">
                    {open.nameOf(publicKey)}
                  </th>
                  <td>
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
                  <td class="code whole">
                    {proof
                      ? [proof.first, proof.second]
                          .map(({ blockhash }) => shortened(blockhash))
                          .join(" and ")
                      : "–"}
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
    `${plural(load.data.members.length, "validator")} · a new one locks ${coins(load.data.validatorBond.amount)}`;
  return (
    <>
      <ExplorerHeading open={open} page="validators" />
      <Panel title="Validators and bonds" aside={summary}>
        <Loaded load={load}>
          {({ members }) => (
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
            >
              {members.toSorted(order).map((member) => (
                <Row
                  key={member.publicKey}
                  open={open}
                  member={member}
                  isWanted={member.publicKey === wanted}
                />
              ))}
            </Table>
          )}
        </Loaded>
      </Panel>
      <Evidence open={open} />
    </>
  );
}
