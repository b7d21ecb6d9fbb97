// Everything that the views of one network share. They draw again with each response, once a second.

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { NetworkView } from "../api.ts";
import { BlockFeed } from "./block-feed.ts";
import { Chain } from "./chain.ts";
import { FinalityReadings } from "./finality-readings.ts";
import { shortened } from "./format.ts";
import type { Load } from "./load.ts";
import { type Path, pathIn } from "./location.ts";
import type { RecentBlocks } from "./recent-blocks.ts";

export interface OpenNetwork {
  readonly view: NetworkView;
  readonly chain: Chain;
  readonly recent: Load<RecentBlocks>;
  readonly finality: FinalityReadings;
  readonly to: (...rest: Path) => Path;
  /** The member with this validator key, or the key itself. */
  readonly nameOf: (publicKey: string) => string;
}

export function useOpenNetwork(view: NetworkView): OpenNetwork {
  const { id, members } = view;
  // A network that is created again under its name is another chain.
  const seen = useRef({ genesisHash: "", changes: 0 }).current;
  const { genesisHash } = view.chain ?? seen;
  if (seen.genesisHash !== "" && seen.genesisHash !== genesisHash) seen.changes++;
  seen.genesisHash = genesisHash;
  const [chain, feed, finality] = useMemo(() => {
    const made = new Chain(id);
    return [made, new BlockFeed(made), new FinalityReadings()] as const;
  }, [id, seen.changes]);
  const [, setLoads] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    void feed.run(stop.signal, () => setLoads((loads) => loads + 1));
    return () => stop.abort();
  }, [feed]);
  feed.headHeight = view.chain?.height ?? 0;
  finality.add(view, Date.now() / 1_000);
  const names = new Map(members.map(({ publicKey, name }) => [publicKey, name]));
  return {
    view,
    chain,
    recent: feed.load,
    finality,
    to: (...rest) => pathIn(id, ...rest),
    nameOf: (publicKey) => names.get(publicKey) ?? shortened(publicKey),
  };
}
