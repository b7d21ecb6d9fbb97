// Values that are each right alone and contradict each other. The node would start with some of them, and fail
// in ways that do not name them. Pure; called by the schema in ../config.ts.

import type { NodeConfig } from "../config.ts";

type Place = readonly (string | number)[];
export type Contradiction = readonly [path: Place, message: string];

export function contradictionsOf(config: NodeConfig): readonly Contradiction[] {
  return [ofKeys, ofBlocksKept, ofPeers, ofTimeouts, ofPorts].flatMap((check) => check(config));
}

function ofKeys({ keys }: NodeConfig): readonly Contradiction[] {
  if (keys.nextValidatorKeyFile === undefined || keys.validatorKeyFile !== undefined) return [];
  const message = "needs keys.validatorKeyFile: name the only key there";
  return [[["keys", "nextValidatorKeyFile"], message]];
}

function ofBlocksKept({ store }: NodeConfig): readonly Contradiction[] {
  const { retainBlocks, snapshotEveryBlocks } = store;
  const least = 3 * snapshotEveryBlocks;
  if (retainBlocks === 0 || (snapshotEveryBlocks > 0 && retainBlocks >= least)) return [];
  const message =
    snapshotEveryBlocks === 0
      ? "drops blocks, and without snapshots nobody could join any more: set store.snapshotEveryBlocks, or 0 here"
      : `is less than three times store.snapshotEveryBlocks: ${least} at least, or 0 for all`;
  return [[["store", "retainBlocks"], message]];
}

function ofPeers({ p2p }: NodeConfig): readonly Contradiction[] {
  return p2p.peers.flatMap((peer, place) => {
    const id = peer.slice(0, peer.indexOf("@"));
    if (!p2p.refuse.includes(id)) return [];
    const message = `names ${id}, which p2p.refuse refuses: take it out of one of the two`;
    return [[["p2p", "peers", place], message]];
  });
}

/** A round that ends before its proposal is due decides nothing. */
function ofTimeouts({ consensus }: NodeConfig): readonly Contradiction[] {
  const { maxTimeoutMs } = consensus;
  const least = Math.max(consensus.timeoutProposeMs, consensus.timeoutVoteMs);
  if (maxTimeoutMs >= least) return [];
  const message = `is less than a timeout that it bounds: ${least} at least`;
  return [[["consensus", "maxTimeoutMs"], message]];
}

const ANY_ADDRESS: readonly string[] = ["0.0.0.0", "::"];

/** Two listeners of this node in one place: the second would find the port in use, by this very process. */
function ofPorts({ p2p, rpc, ops, admin }: NodeConfig): readonly Contradiction[] {
  const listeners = [
    { name: "p2p", ...p2p },
    ...(rpc.enabled ? [{ name: "rpc", ...rpc }] : []),
    { name: "ops", ...ops },
    ...(admin.tokenFile === undefined ? [] : [{ name: "admin", ...admin }]),
  ];
  return listeners.flatMap(({ name, host, port }, i) => {
    const other = listeners
      .slice(0, i)
      .find(
        (one) =>
          one.port === port &&
          port !== 0 &&
          (one.host === host || ANY_ADDRESS.some((any) => any === host || any === one.host)),
      );
    if (other === undefined) return [];
    return [[[name, "port"], `${port} is the port of ${other.name}, too: each needs its own`]];
  });
}
