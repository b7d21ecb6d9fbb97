// The explorer's first page: the chain's figures, its newest blocks and payments, and the pending ones.

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { ago, clockTime, coins, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Held } from "../parts/held.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Facts, Panel, Table } from "../parts/panel.tsx";
import { KEPT_BLOCKS, type RecentBlock } from "../recent-blocks.ts";
import { isInTrouble } from "../views/chain-banner.tsx";
import { BlockLink, ExplorerHeading, type InNetwork } from "./links.tsx";
import {
  blockAt,
  type FoundTransaction,
  PaymentsTable,
  transactionsOf,
} from "./payments-table.tsx";
import { PendingPayments } from "./pending.tsx";

const ROWS = 10;
const POLL_MS = 3_000;

function NewestPayments({ open }: InNetwork): JSX.Element {
  const latest = useRef(open);
  latest.current = open;
  const kept = useRef({ height: 0, payments: [] as readonly FoundTransaction[] }).current;
  const load = useLoad(
    "payments",
    async () => {
      const { chain, recent } = latest.current;
      const blocks =
        recent.data?.blocks.filter(
          ({ height, payments }) => payments > 0 && height > kept.height,
        ) ?? [];
      const found: FoundTransaction[] = [];
      for (const { height } of blocks.toReversed()) {
        if (found.length === ROWS) break;
        const { tx } = await blockAt(chain, height);
        found.push(...(await transactionsOf(chain, tx.toReversed().slice(0, ROWS - found.length))));
      }
      kept.height = blocks.at(-1)?.height ?? kept.height;
      kept.payments = [...found, ...kept.payments].slice(0, ROWS);
      return kept.payments;
    },
    POLL_MS,
  );
  return (
    <Loaded load={load}>
      {(payments) =>
        payments.length === 0 ? (
          <Empty>None of the last {KEPT_BLOCKS} blocks has a payment.</Empty>
        ) : (
          <PaymentsTable open={open} transactions={payments} />
        )
      }
    </Loaded>
  );
}

function NewestBlocks({
  open,
  blocks,
}: InNetwork & { readonly blocks: readonly RecentBlock[] }): JSX.Element {
  if (blocks.length === 0) return <Empty>The chain has no block yet.</Empty>;
  return (
    <Table label="Newest blocks" columns={["Height", "Time", "Leader", "#Payments"]}>
      {blocks
        .slice(-ROWS)
        .toReversed()
        .map(({ height, timeMs, leader, payments }) => (
          <tr key={height}>
            <th scope="row">
              <BlockLink open={open} height={height} />
            </th>
            <td class="age">
              <span class="whole">{ago(timeMs)}</span>{" "}
              <span class="soft whole">{clockTime(timeMs)}</span>
            </td>
            <td class="whole">{open.nameOf(leader)}</td>
            <td class="number">{whole(payments)}</td>
          </tr>
        ))}
    </Table>
  );
}

export function Overview({ open }: InNetwork): JSX.Element {
  const info = useLoad("info", () => open.chain.call("getblockchaininfo", {}), POLL_MS);
  // In a halt they matter most. Otherwise they come and go, and must not move the other lists.
  const isPendingFirst = isInTrouble(open.view);
  const pending = <PendingPayments key="pending" open={open} />;
  return (
    <>
      <ExplorerHeading open={open} page="" />
      {isPendingFirst && pending}
      <div class="halves uneven">
        <Panel title="Newest blocks">
          <Loaded load={open.recent}>
            {({ blocks }) => (
              <Held items={blocks}>{(held) => <NewestBlocks open={open} blocks={held} />}</Held>
            )}
          </Loaded>
        </Panel>
        <Panel title="Newest payments">
          <Loaded load={open.recent}>{() => <NewestPayments open={open} />}</Loaded>
        </Panel>
      </div>
      {!isPendingFirst && pending}
      <Panel title="Chain">
        <Loaded load={info}>
          {({ genesisHash, supply, feePot, rulesVersion, baseHeight }) => (
            <Facts
              rows={[
                ["Genesis hash", <Copyable name="genesis hash" text={genesisHash} isWhole />],
                ["Supply", coins(supply.amount)],
                ["Fees not yet paid out", coins(feePot.amount)],
                ["Rules", `version ${rulesVersion}`],
                [
                  "Oldest kept block",
                  baseHeight > 1 && <BlockLink open={open} height={baseHeight} />,
                ],
              ]}
            />
          )}
        </Loaded>
      </Panel>
    </>
  );
}
