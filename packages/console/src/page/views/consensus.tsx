// Who signed which block, where each member waits if the chain is halted, and who hears whom.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { LinkMatrix, MemberView } from "../../api.ts";
import { some, whole } from "../format.ts";
import { read, useLoad } from "../load.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Copyable } from "../parts/copy.tsx";
import { Held } from "../parts/held.tsx";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Heading, Panel, Table } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";
import { missingIn, type RecentBlock } from "../recent-blocks.ts";
import { ChainBanner } from "./chain-banner.tsx";
import { Links, linkSummary } from "./link-matrix.tsx";
import { GridLegend, SigningGrid } from "./signing-grid.tsx";

const LINKS_MS = 3_000;
const LISTED_BLOCKS = 20;

/** Members in the same position share a row. */
function Positions({ members }: { readonly members: readonly MemberView[] }): JSX.Element {
  const keyOf = ({ position: at, state }: MemberView): string =>
    [state, at?.height, at?.round, at?.step, at?.blockHash].join();
  return (
    <Panel title="Where the members wait">
      <Table
        label="Positions"
        columns={["State", "#Deciding", "#Round", "Step", "Last block", "#Count", "Members"]}
        isWrapped
      >
        {[...Map.groupBy(members, keyOf)].map(([key, same]) => {
          const { tone = "open", state, position: at } = same[0] ?? {};
          return (
            <tr key={key} class={tone === "bad" ? "bad" : undefined}>
              <th scope="row">
                <State tone={tone}>{state}</State>
              </th>
              <td class="number" data-label="deciding">
                {at ? whole(at.height + 1) : "–"}
              </td>
              <td class="number" data-label="round">
                {at?.round ?? "–"}
              </td>
              <td data-label="step">{at?.step ?? "–"}</td>
              <td data-label="last block">
                {at ? <Copyable name="block hash" text={at.blockHash} /> : "–"}
              </td>
              <td class="number key" data-label="count">
                {same.length}
              </td>
              <td class="wide first">
                <span class="names">
                  {same.map(({ name }) => (
                    <span key={name}>{name} </span>
                  ))}
                </span>
              </td>
            </tr>
          );
        })}
      </Table>
    </Panel>
  );
}

function BlockList({
  open: { nameOf, to },
  blocks,
}: {
  readonly open: OpenNetwork;
  readonly blocks: readonly RecentBlock[];
}): JSX.Element {
  return (
    <Table label="Newest blocks" columns={["Height", "Leader", "#Round", "#Signed", "Missing"]}>
      {blocks
        .slice(-LISTED_BLOCKS)
        .toReversed()
        .map((block) => (
          <tr key={block.height}>
            <th scope="row">
              <Link to={to("explorer", "blocks", block.height)}>{whole(block.height)}</Link>
            </th>
            <td class="whole">{nameOf(block.leader)}</td>
            <td class="number">{block.round}</td>
            <td class="number">
              {block.signed.filter(Boolean).length} of {block.validators.length}
            </td>
            <td class="wide">{some(missingIn(block).map(nameOf), 20) || "–"}</td>
          </tr>
        ))}
    </Table>
  );
}

function Signatures({ open }: { readonly open: OpenNetwork }): JSX.Element {
  const [paused, setPaused] = useState<readonly RecentBlock[] | undefined>(undefined);
  const [isList, setList] = useState(false);
  const controls = (
    <>
      {!isList && <GridLegend />}
      <button type="button" onClick={() => setList(!isList)}>
        {isList ? "Show as grid" : "Show as table"}
      </button>
      <button
        type="button"
        onClick={() => setPaused(paused ? undefined : open.recent.data?.blocks.slice())}
      >
        {paused ? "Paused: resume" : "Pause"}
      </button>
    </>
  );
  return (
    <Panel title="Signatures" aside={controls}>
      <Loaded load={open.recent}>
        {({ blocks: live }) => {
          const blocks = paused ?? live;
          if (blocks.length === 0) return <Empty>The chain has no block yet.</Empty>;
          return isList ? (
            <Held items={blocks}>{(held) => <BlockList open={open} blocks={held} />}</Held>
          ) : (
            <SigningGrid blocks={blocks} nameOf={open.nameOf} />
          );
        }}
      </Loaded>
    </Panel>
  );
}

export function Consensus({ open }: { readonly open: OpenNetwork }): JSX.Element {
  const { view, to } = open;
  const links = useLoad(view.id, (signal) => read<LinkMatrix>(to("links"), signal), LINKS_MS);
  return (
    <>
      <Heading title="Consensus">
        <span class="soft">{view.chainId}</span>
      </Heading>
      <ChainBanner view={view} />
      {view.chain?.state === "Halted" && <Positions members={view.members} />}
      <Signatures open={open} />
      <Panel
        title="Links"
        aside={links.data && !links.failure ? linkSummary(links.data) : undefined}
      >
        <Loaded load={links}>
          {(matrix) =>
            matrix.names.length < 2 ? (
              <Empty>Links need two members.</Empty>
            ) : (
              <Links matrix={matrix} members={view.members} />
            )
          }
        </Loaded>
      </Panel>
    </>
  );
}
