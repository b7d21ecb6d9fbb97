// The chain's active rules, a scheduled change, and the proposals that validators vote on.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { ADMISSION_BY_VOTE, isAdmissionByVote } from "@timecoin/protocol/types/member-votes";
import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import { coins, some, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Facts, Panel, Table } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";
import { ExplorerHeading, type InNetwork } from "./links.tsx";

type ChainRules = Methods["getrules"]["result"];
type Change = NonNullable<ChainRules["scheduled"]>;

const POLL_MS = 3_000;
const IN_SATOSHI = new Set(["minFee", "dust", "slotReward"]);

const valuesOf = (parameters: Change["parameters"]): readonly (readonly [string, string])[] =>
  Object.entries(parameters).map(([name, value]) => [
    name,
    IN_SATOSHI.has(name) ? coins(formatTime(BigInt(value))) : whole(Number(value)),
  ]);

export const activationOf = ({ activationHeight }: Change): string =>
  activationHeight === 0 ? "once approved" : `at height ${whole(activationHeight)}`;

/** Words for the keys that nobody holds. A change removes the key with zeros. */
function Admission({
  rules: { version, admissionKey = "0" },
  isWhole,
}: {
  readonly rules: Pick<Change, "version" | "admissionKey">;
  readonly isWhole?: boolean;
}): JSX.Element {
  if (isAdmissionByVote(version, admissionKey)) return <>by vote</>;
  if (/^0+$/.test(admissionKey)) return <>open: anyone who locks the bond may join</>;
  if (/^f+$/.test(admissionKey) || admissionKey === ADMISSION_BY_VOTE)
    return <>closed: nobody may join</>;
  return (
    <>
      by the key <Copyable name="admission key" text={admissionKey} isWhole={isWhole} />
    </>
  );
}

export function NewRules({ change }: { readonly change: Change }): JSX.Element {
  const { version, parameters, admissionKey } = change;
  const values = valuesOf(parameters).map((pair) => pair.join(" = "));
  return (
    <>
      {[`version ${version}`, ...values].join(", ")}
      {admissionKey && (
        <>
          , admission <Admission rules={change} />
        </>
      )}
    </>
  );
}

function Row({
  change,
  children,
}: {
  readonly change: Change;
  readonly children: JSX.Element;
}): JSX.Element {
  return (
    <tr>
      <th scope="row" class="proposal">
        <Copyable name="proposal id" text={change.id} isWhole />
      </th>
      <td>
        <NewRules change={change} />
      </td>
      <td class="whole" data-label="takes effect">
        {activationOf(change)}
      </td>
      <td>{children}</td>
    </tr>
  );
}

const Missing = ({ parties }: { readonly parties: readonly string[] }): JSX.Element | null =>
  parties.length === 0 ? null : <div>Not approved by {some(parties, 16)}</div>;

function Pending({
  open,
  rules: { scheduled, proposals, quorum },
}: InNetwork & { readonly rules: ChainRules }): JSX.Element {
  if (scheduled === undefined && proposals.length === 0)
    return <Empty>No change is proposed or scheduled.</Empty>;
  return (
    <Table
      label="Pending changes"
      columns={["Proposal id", "New rules", "Takes effect", "State"]}
      isWrapped
    >
      {scheduled && (
        <Row change={scheduled}>
          <State tone="good">Scheduled</State>
        </Row>
      )}
      {proposals.map((proposal) => (
        <Row key={proposal.id} change={proposal}>
          <>
            <State tone="open">
              {proposal.power} of {quorum} approvals
            </State>{" "}
            <span class="soft">
              {some(
                proposal.approvals.map(({ publicKey }) => open.nameOf(publicKey)),
                8,
              )}
            </span>
            <Missing parties={open.parties.missingIn(proposal.approvals)} />
          </>
        </Row>
      ))}
    </Table>
  );
}

export function Rules({ open }: InNetwork): JSX.Element {
  const load = useLoad("rules", () => open.chain.call("getrules", {}), POLL_MS);
  return (
    <>
      <ExplorerHeading open={open} page="rules" />
      <Loaded load={load}>
        {(rules) => {
          const { version, since, parameters } = rules.active;
          return (
            <>
              <Panel title="Pending changes">
                <Pending open={open} rules={rules} />
              </Panel>
              <Panel
                title="Active rules"
                aside={`version ${version}${since === 0 ? " since the genesis" : `, with the current parameters since height ${whole(since)}`}`}
              >
                <Facts
                  rows={[
                    ...valuesOf(parameters),
                    ["admission", <Admission rules={rules.active} isWhole />],
                  ]}
                />
              </Panel>
            </>
          );
        }}
      </Loaded>
    </>
  );
}
