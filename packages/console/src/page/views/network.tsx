// One network: its state, its pace, what its operator does, and its members.

import type { JSX } from "preact";
import { type ChainView, isDeciding, type MemberView, type SignerView } from "../../api.ts";
import { plural, reported, whole } from "../format.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Link } from "../parts/link.tsx";
import { Empty, Heading, Panel, Table } from "../parts/panel.tsx";
import { describeShortfall, marginOf, QuorumMeter } from "../parts/quorum-meter.tsx";
import { State } from "../parts/state.tsx";
import { ChainBanner } from "./chain-banner.tsx";
import { MemberVotesPanel } from "./member-votes-panel.tsx";
import { versionText } from "./networks.tsx";
import { OperatorPanel } from "./operator-panel.tsx";
import { describeStop, Pace } from "./pace.tsx";
import { PartiesPanel } from "./parties-panel.tsx";

/** Only a chain that decides blocks has a margin, however many validators could sign. */
function marginWords(chain: ChainView | undefined): readonly [figure: string, note: string] {
  const shortfall = chain && describeShortfall(chain.quorum);
  if (shortfall !== undefined) return ["None", shortfall];
  if (chain === undefined || !isDeciding(chain)) return ["–", describeStop(chain) ?? ""];
  const { reserve } = chain.quorum;
  return [`${marginOf(chain.quorum)}`, reserve ? `against a reserve of ${reserve}` : "to spare"];
}

function QuorumFigure({ view: { chain } }: Pick<OpenNetwork, "view">): JSX.Element {
  const [figure, note] = marginWords(chain);
  return (
    <section class="panel figure" aria-label="Margin">
      <h2>Margin</h2>
      <p>
        <b class={figure === "–" ? "none" : undefined}>{figure}</b> <span class="soft">{note}</span>
      </p>
      {chain !== undefined && (
        <>
          <QuorumMeter quorum={chain.quorum} state={chain.state} />
          <p class="soft">
            {chain.quorum.signing} of {chain.quorum.total} {isDeciding(chain) ? "sign" : "can sign"}
            {chain.quorum.unknown > 0 && `, ${chain.quorum.unknown} not known`}. A block needs{" "}
            {chain.quorum.needed}.
          </p>
        </>
      )}
    </section>
  );
}

const lagText = (lag: number): string => (lag === 0 ? "0" : plural(lag, "block"));

function signerText({ isFailing, delayMs }: SignerView): string {
  if (isFailing) return "failing";
  return delayMs === null ? "ready" : `${whole(delayMs)} ms`;
}

const SignerCell = ({ signer }: Pick<MemberView, "signer">): JSX.Element => (
  <td class="number" data-label="signer" title={signer?.address}>
    {signer ? signerText(signer) : "–"}
  </td>
);

function Members({ members }: { readonly members: readonly MemberView[] }): JSX.Element {
  const has = (field: "signer" | "region" | "worker"): boolean =>
    members.some((member) => member[field] !== undefined);
  const [hasSigner, hasRegion, hasWorker] = [has("signer"), has("region"), has("worker")];
  // Only failures move up, so that rows do not jump while a member is merely slow.
  const ordered = members.toSorted((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
  const columns = [
    "Member",
    "State",
    "#Height",
    "#Lag",
    "#Open links",
    hasSigner && "#Signer",
    "Version",
    hasRegion && "Region",
    hasWorker && "Worker",
  ] as const;
  return (
    <Table label="Members" columns={columns} isWrapped>
      {ordered.map(({ name, role, tone, state, detail, position, imageTag, ...more }) => (
        <tr key={name} class={tone === "bad" ? "bad" : undefined}>
          <th scope="row" class="whole">
            {name} {role === "FullNode" && <span class="tag">full node</span>}
          </th>
          <td class="wide first">
            <State tone={tone}>{state}</State> <span class="soft">{detail}</span>
          </td>
          <td class="number key" data-label="height">
            {position ? whole(position.height) : "–"}
          </td>
          <td class="number" data-label="lag">
            {position ? lagText(position.lag) : "–"}
          </td>
          <td class="number" data-label="open links">
            {position?.peers ?? "–"}
          </td>
          {hasSigner && <SignerCell signer={more.signer} />}
          <td class="whole" data-label="version">
            {imageTag ?? position?.version ?? "–"}
          </td>
          {hasRegion && (
            <td class="whole" data-label="region">
              {more.region ?? "–"}
            </td>
          )}
          {hasWorker && (
            <td class="whole" data-label="worker">
              {more.worker ?? "–"}
            </td>
          )}
        </tr>
      ))}
    </Table>
  );
}

export function NetworkPage({ open }: { readonly open: OpenNetwork }): JSX.Element {
  const { view, to } = open;
  const { name, chainId, profile, chain, members, operator, consortium, votes = [] } = view;
  const counts = [...Map.groupBy(members, ({ state }) => state)].map(
    ([state, same]) => `${same.length} ${state.toLowerCase()}`,
  );
  return (
    <>
      <Heading title={name}>
        <span class="soft">
          {[chainId, consortium && `party ${consortium.party}`, profile, versionText(view)]
            .filter(Boolean)
            .join(" · ")}
        </span>
        {chain !== undefined && chain.height > 0 && (
          <span class="end">
            <span class="soft">height</span>{" "}
            <Link to={to("explorer", "blocks", chain.height)} class="large">
              {whole(chain.height)}
            </Link>
          </span>
        )}
      </Heading>
      <ChainBanner view={view} />
      <div class="figures">
        <QuorumFigure view={view} />
        <Pace open={open} />
      </div>
      {operator !== undefined && <OperatorPanel work={operator} report={view} />}
      {consortium !== undefined && <PartiesPanel consortium={consortium} view={view} />}
      {votes.length > 0 && <MemberVotesPanel open={open} votes={votes} aside={reported(view)} />}
      <Panel
        title={consortium ? `Members of ${consortium.party}` : "Members"}
        aside={counts.join(" · ")}
      >
        {members.length === 0 ? (
          <Empty>The operator has not created a member yet.</Empty>
        ) : (
          <Members members={members} />
        )}
      </Panel>
    </>
  );
}
