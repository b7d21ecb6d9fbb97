// Everything that the views of one network share. They draw again with each response, once a second.

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { NetworkView } from "../api.ts";
import { BlockFeed } from "./block-feed.ts";
import { Chain } from "./chain.ts";
import { FinalityReadings } from "./finality-readings.ts";
import { type Load, useLoad } from "./load.ts";
import { type Path, pathIn } from "./location.ts";
import { type Listed, Parties } from "./parties.ts";
import type { RecentBlocks } from "./recent-blocks.ts";

const VALIDATORS_MS = 10_000;

export interface OpenNetwork {
  readonly view: NetworkView;
  readonly chain: Chain;
  /** It rises whenever all that the page has read of the chain is no longer true. */
  readonly changes: number;
  /** The newest block that the page had when a restore last undid it. */
  readonly undoneHeight: number | undefined;
  readonly recent: Load<RecentBlocks>;
  readonly finality: FinalityReadings;
  readonly to: (...rest: Path) => Path;
  readonly parties: Parties;
  /** As `Parties.nameOf`. */
  readonly nameOf: (publicKey: string) => string;
}

interface Seen {
  genesisHash: string;
  changes: number;
  feed?: BlockFeed;
  undoneHeight?: number;
}

/** The chain's validators, which only a consortium needs in every view. */
function useListed(chain: Chain, key: string, isNeeded: boolean): readonly Listed[] {
  const load = async () => (isNeeded ? (await chain.call("getvalidators", {})).members : []);
  return useLoad(`${key} ${isNeeded}`, load, isNeeded ? VALIDATORS_MS : undefined).data ?? [];
}

export function useOpenNetwork(view: NetworkView): OpenNetwork {
  const { id } = view;
  const seen = useRef<Seen>({ genesisHash: "", changes: 0 }).current;
  // A network that is created again under its name is another chain.
  const { genesisHash } = view.chain ?? seen;
  if (seen.genesisHash !== "" && seen.genesisHash !== genesisHash) seen.changes++;
  seen.genesisHash = genesisHash;
  if (seen.feed?.undoneHeight !== undefined) {
    seen.undoneHeight = seen.feed.undoneHeight;
    seen.changes++;
  }
  const [chain, feed, finality] = useMemo(() => {
    const made = new Chain(id);
    return [made, new BlockFeed(made), new FinalityReadings()] as const;
  }, [id, seen.changes]);
  seen.feed = feed;
  const [, setLoads] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    void feed.run(stop.signal, () => setLoads((loads) => loads + 1));
    return () => stop.abort();
  }, [feed]);
  feed.headHeight = view.chain?.height ?? 0;
  finality.add(view, Date.now() / 1_000);
  const hasParties = view.consortium !== undefined && genesisHash !== "";
  const parties = new Parties(view, useListed(chain, `${id} ${seen.changes}`, hasParties));
  return {
    view,
    chain,
    changes: seen.changes,
    undoneHeight: seen.undoneHeight,
    recent: feed.load,
    finality,
    to: (...rest) => pathIn(id, ...rest),
    parties,
    nameOf: (publicKey) => parties.nameOf(publicKey),
  };
}
