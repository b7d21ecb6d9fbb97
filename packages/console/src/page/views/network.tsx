// One network: its state, its pace, what its operator does, and its members.

import type { JSX } from "preact";
import type { ChainView, MemberView } from "../../api.ts";
import { plural, whole } from "../format.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Link } from "../parts/link.tsx";
import { Empty, Heading, Panel, Table } from "../parts/panel.tsx";
import { marginOf, QuorumMeter } from "../parts/quorum-meter.tsx";
import { State } from "../parts/state.tsx";
import { ChainBanner } from "./chain-banner.tsx";
import { versionText } from "./networks.tsx";
import { OperatorPanel } from "./operator-panel.tsx";
import { Pace } from "./pace.tsx";

function QuorumFigure({ chain }: { readonly chain: ChainView | undefined }): JSX.Element {
  const quorum = chain?.quorum;
  return (
    <section class="panel figure" aria-label="Margin">
      <h2>Margin</h2>
      <p>
        <b>{quorum === undefined ? "–" : String(marginOf(quorum)).replace("-", "−")}</b>{" "}
        <span class="soft">
          {quorum?.reserve ? `against a reserve of ${quorum.reserve}` : quorum && "to spare"}
        </span>
      </p>
      {quorum !== undefined && (
        <>
          <QuorumMeter quorum={quorum} />
          <p class="soft">
            {quorum.signing} of {quorum.total} {chain?.isHalted ? "can sign" : "sign"}. A block
            needs {quorum.needed}.
          </p>
        </>
      )}
    </section>
  );
}

const lagText = (lag: number): string => (lag === 0 ? "0" : plural(lag, "block"));

function Members({ members }: { readonly members: readonly MemberView[] }): JSX.Element {
  const has = (field: "region" | "worker"): boolean =>
    members.some((member) => member[field] !== undefined);
  const [hasRegion, hasWorker] = [has("region"), has("worker")];
  // Only failures move up, so that rows do not jump while a member is merely slow.
  const ordered = members.toSorted((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
  const columns = [
    "Member",
    "State",
    "#Height",
    "#Lag",
    "#Peers",
    "Version",
    hasRegion && "Region",
    hasWorker && "Worker",
  ] as const;
  return (
    <Table label="Members" columns={columns}>
      {ordered.map(({ name, role, tone, state, detail, position, imageTag, region, worker }) => (
        <tr key={name} class={tone === "bad" ? "bad" : undefined}>
          <th scope="row" class="whole">
            {name} {role === "FullNode" && <span class="tag">full node</span>}
          </th>
          <td class="wide">
            <State tone={tone}>{state}</State> <span class="soft">{detail}</span>
          </td>
          <td class="number">{position ? whole(position.height) : "–"}</td>
          <td class="number">{position ? lagText(position.lag) : "–"}</td>
          <td class="number">{position?.peers ?? "–"}</td>
          <td class="whole">{imageTag ?? position?.version ?? "–"}</td>
          {hasRegion && <td class="whole">{region ?? "–"}</td>}
          {hasWorker && <td class="whole">{worker ?? "–"}</td>}
        </tr>
      ))}
    </Table>
  );
}

export function NetworkPage({ open }: { readonly open: OpenNetwork }): JSX.Element {
  const { view, to } = open;
  const { name, chainId, profile, chain, members, operator } = view;
  const counts = [...Map.groupBy(members, ({ state }) => state)].map(
    ([state, same]) => `${same.length} ${state.toLowerCase()}`,
  );
  return (
    <>
      <Heading title={name}>
        <span class="soft">
          {[chainId, profile, versionText(view)].filter(Boolean).join(" · ")}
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
        <QuorumFigure chain={chain} />
        <Pace open={open} />
      </div>
      {operator !== undefined && <OperatorPanel work={operator} warning={view.warning} />}
      <Panel title="Members" aside={counts.join(" · ")}>
        {members.length === 0 ? (
          <Empty>The operator has not created a member yet.</Empty>
        ) : (
          <Members members={members} />
        )}
      </Panel>
    </>
  );
}
