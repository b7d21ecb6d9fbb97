// One block, with the proof of its finality, its signers and its payments.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { spaced, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Pager } from "../parts/pager.tsx";
import { Empty, Facts, Panel } from "../parts/panel.tsx";
import { BlockTime, type InNetwork, PageHeading } from "./links.tsx";
import { blockAt, type FoundBlock, PaymentsTable, transactionsOf } from "./payments-table.tsx";
import { Proof } from "./proof.tsx";
import { Signers } from "./signers.tsx";

const PAGE = 20;

function Payments({
  open,
  block: { tx },
}: InNetwork & { readonly block: FoundBlock }): JSX.Element {
  const [start, setStart] = useState(0);
  const load = useLoad(`${start}`, () => transactionsOf(open.chain, tx.slice(start, start + PAGE)));
  const pager = tx.length > PAGE && (
    <Pager start={start} pageSize={PAGE} total={tx.length} onChange={setStart} />
  );
  return (
    <Panel title="Payments" aside={pager}>
      {tx.length === 0 ? (
        <Empty>This block has no payment.</Empty>
      ) : (
        <Loaded load={load}>{(found) => <PaymentsTable open={open} transactions={found} />}</Loaded>
      )}
    </Panel>
  );
}

function Details({ open, block }: InNetwork & { readonly block: FoundBlock }): JSX.Element {
  const { hash, height, certificate, evidence } = block;
  const ejected = evidence.map(
    ({ publicKey, kind, height: at }) =>
      `${open.nameOf(publicKey)}: ${spaced(kind)} at height ${whole(at)}`,
  );
  return (
    <>
      <Proof open={open} hash={hash} what={{ height }} />
      <Panel title="Header">
        <Facts
          rows={[
            ["Hash", <Copyable name="block hash" text={hash} isWhole />],
            ["Time", <BlockTime timeMs={block.timeMs} />],
            ["Leader", open.nameOf(block.proposer)],
            ["Decided in", `round ${certificate.round}`],
            ["Size", `${whole(block.size)} bytes`],
            ["State root", <Copyable name="state root" text={block.stateroot} isWhole />],
            ["Evidence", ejected.length > 0 && ejected.join("; ")],
          ]}
        />
      </Panel>
      <Signers open={open} block={block} />
      <Payments open={open} block={block} />
    </>
  );
}

export function Block({ open, id }: InNetwork & { readonly id: string }): JSX.Element {
  const isHeight = /^\d{1,15}$/.test(id);
  const load = useLoad(id, () => blockAt(open.chain, isHeight ? Number(id) : id));
  const height = isHeight ? Number(id) : load.data?.height;
  return (
    <>
      <PageHeading open={open} title={height === undefined ? "Block" : `Block ${whole(height)}`}>
        {height !== undefined && height <= (open.view.chain?.height ?? 0) + 1 && (
          <nav class="switch end" aria-label="Other blocks">
            {height > 1 && <Link to={open.to("explorer", "blocks", height - 1)}>← Previous</Link>}
            <Link to={open.to("explorer", "blocks", height + 1)}>Next →</Link>
          </nav>
        )}
      </PageHeading>
      <Loaded load={load}>
        {(block) => <Details key={block.hash} open={open} block={block} />}
      </Loaded>
    </>
  );
}
