// One block, with the proof of its finality and its payments.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { dateTime, spaced, whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Facts, Heading, Panel } from "../parts/panel.tsx";
import { blockAt, type FoundBlock, PaymentsTable, transactionsOf } from "./payments-table.tsx";
import { Proof } from "./proof.tsx";
import type { InNetwork } from "./references.tsx";

const PAGE = 20;

function Payments({
  open,
  block: { tx },
}: InNetwork & { readonly block: FoundBlock }): JSX.Element {
  const [start, setStart] = useState(0);
  const load = useLoad(`${start}`, () => transactionsOf(open.chain, tx.slice(start, start + PAGE)));
  const end = Math.min(start + PAGE, tx.length);
  const pager = tx.length > PAGE && (
    <>
      {start + 1} to {end} of {whole(tx.length)}
      <button type="button" disabled={start === 0} onClick={() => setStart(start - PAGE)}>
        Previous
      </button>
      <button type="button" disabled={end === tx.length} onClick={() => setStart(end)}>
        Next
      </button>
    </>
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
            ["Hash", <span class="code">{hash}</span>],
            ["Time", dateTime(block.timeMs)],
            ["Leader", open.nameOf(block.proposer)],
            ["Decided in", `round ${certificate.round}`],
            ["Size", `${whole(block.size)} bytes`],
            ["State root", <span class="code">{block.stateroot}</span>],
            ["Evidence", ejected.length > 0 && ejected.join("; ")],
          ]}
        />
      </Panel>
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
      <Heading title={height === undefined ? "Block" : `Block ${whole(height)}`}>
        {height !== undefined && height <= (open.view.chain?.height ?? 0) + 1 && (
          <nav class="switch end" aria-label="Other blocks">
            {height > 1 && <Link to={open.to("explorer", "blocks", height - 1)}>← Previous</Link>}
            <Link to={open.to("explorer", "blocks", height + 1)}>Next →</Link>
          </nav>
        )}
      </Heading>
      <Loaded load={load}>{(block) => <Details open={open} block={block} />}</Loaded>
    </>
  );
}
