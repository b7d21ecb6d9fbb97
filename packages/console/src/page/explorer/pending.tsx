// The transactions that wait for a block at the member that the console reads from, the oldest first.

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type Chain, unlessMissing } from "../chain.ts";
import { whole } from "../format.ts";
import { useLoad } from "../load.ts";
import { Loaded } from "../parts/loaded.tsx";
import { Pager } from "../parts/pager.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import type { InNetwork } from "./links.tsx";
import { type FoundTransaction, PaymentsTable } from "./payments-table.tsx";

const PAGE = 10;
/** The most that getrawmempool lists. */
const MAX_LISTED = 10_000;
const POLL_MS = 3_000;

interface Page {
  readonly total: number;
  readonly transactions: readonly FoundTransaction[];
}

async function pageAt(chain: Chain, start: number): Promise<Page> {
  const limit = start + PAGE;
  const txids = await chain.call("getrawmempool", { limit });
  const size = txids.length < limit ? 0 : (await chain.call("getmempoolinfo", {})).size;
  const found = await Promise.all(
    txids.slice(start).map((txid) => unlessMissing(chain.call("gettransaction", { txid }))),
  );
  // Some have become final or were dropped since they were listed.
  const transactions = found.flatMap((one) => (one?.status === "pending" ? [one] : []));
  const gone = found.length - transactions.length;
  return { total: Math.max(size, txids.length - gone), transactions };
}

export function PendingPayments({ open }: InNetwork): JSX.Element {
  const [start, setStart] = useState(0);
  const load = useLoad(`${start}`, () => pageAt(open.chain, start), POLL_MS);
  // The pager stays while the next page loads, and with it the keyboard's focus.
  const known = useRef<number | undefined>(undefined);
  known.current = load.data?.total ?? known.current;
  const total = known.current;
  useEffect(() => {
    if (total !== undefined && total <= start) setStart(0);
  }, [total]);
  const member = open.view.finality?.member;
  const aside = total !== undefined && (
    <>
      <span>
        {whole(total)} pending{member && ` at ${member}`}
      </span>
      {total > Math.max(PAGE, start) && (
        <Pager
          start={start}
          pageSize={PAGE}
          total={Math.min(total, MAX_LISTED)}
          onChange={setStart}
        />
      )}
    </>
  );
  return (
    <Panel title="Pending payments" aside={aside}>
      <Loaded load={load}>
        {({ transactions }) =>
          transactions.length > 0 ? (
            <PaymentsTable open={open} transactions={transactions} />
          ) : (
            <Empty>
              {total === 0
                ? "No payment is waiting at this member. Other members may have some."
                : "These have just become final."}
            </Empty>
          )
        }
      </Loaded>
    </Panel>
  );
}
