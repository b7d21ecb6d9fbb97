// A new node's sync and the history's rebuild, by this checkout and by the previous release. The builds take turns on
// one chain, with the same peer, and each rebuilds the history of the database that it has synced.

import { LocalNode } from "../../harness/processes/local-network.ts";
import type { Say } from "../benchmark.ts";
import { restoreDataLater } from "../chain/catch-up.ts";
import { median } from "../comparison/median.ts";
import { atMost, type Figure, timed } from "../figure.ts";
import { type LongChain, rebuildHistory, syncNewNode, VALIDATORS } from "./long-chain.ts";

type Build = "current" | "previous";
type Turn = Readonly<Record<"syncMs" | "rebuildMs", number>>;

export interface Comparison {
  /** The daemon's program of each build. */
  readonly entries: Readonly<Record<Build, string>>;
  readonly pairs: number;
}

async function takeTurn(chain: LongChain, entry: string): Promise<Turn> {
  const { network } = chain;
  const node = new LocalNode(network.node(VALIDATORS - 1).plan, network.directory, { entry });
  using _data = restoreDataLater(node);
  try {
    const sync = await syncNewNode(chain, node);
    return { syncMs: sync.ms, rebuildMs: Math.round((await rebuildHistory(chain, node)).ms) };
  } finally {
    await node.end("SIGKILL");
  }
}

export async function compareWithRelease(
  chain: LongChain,
  { entries, pairs }: Comparison,
  say: Say,
): Promise<readonly Figure[]> {
  const turnOf = (build: Build): Promise<Turn> => takeTurn(chain, entries[build]);
  const results: Readonly<Record<Build, Turn>>[] = [];
  while (results.length < pairs) {
    const pair =
      results.length % 2 === 0
        ? { current: await turnOf("current"), previous: await turnOf("previous") }
        : { previous: await turnOf("previous"), current: await turnOf("current") };
    say(JSON.stringify(pair));
    results.push(pair);
  }
  const compare = (job: string, key: keyof Turn): readonly Figure[] => {
    const previousMs = median(results.map(({ previous }) => previous[key]));
    const ratio = median(results.map(({ current, previous }) => current[key] / previous[key]));
    return [
      timed(`${job}: time of 0.3.0`, previousMs / 1_000, undefined, "s"),
      timed(`${job}: time beside 0.3.0`, ratio, atMost(0.5), "times"),
    ];
  };
  return [
    ...compare("a new node's sync", "syncMs"),
    ...compare("the history's rebuild", "rebuildMs"),
  ];
}
