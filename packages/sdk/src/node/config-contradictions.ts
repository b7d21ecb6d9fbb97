// Finds settings that are valid alone but contradict each other. The node would start with some of
// them, and then fail with an error that does not name them.

import type { NodeConfig } from "./config.ts";

type KeyPath = readonly (string | number)[];
export type Contradiction = readonly [path: KeyPath, message: string];

export function contradictionsOf(config: NodeConfig): readonly Contradiction[] {
  return [ofKeys, ofBlocksKept, ofPeers, ofTimeouts, ofPorts].flatMap((check) => check(config));
}

function ofKeys({ keys }: NodeConfig): readonly Contradiction[] {
  if (keys.nextValidatorKeyFile === undefined || keys.validatorKeyFile !== undefined) return [];
  const message = "needs keys.validatorKeyFile: if there is only one key, set it there";
  return [[["keys", "nextValidatorKeyFile"], message]];
}

function ofBlocksKept({ store }: NodeConfig): readonly Contradiction[] {
  const { retainBlocks, snapshotEveryBlocks } = store;
  const least = 3 * snapshotEveryBlocks;
  if (retainBlocks === 0 || (snapshotEveryBlocks > 0 && retainBlocks >= least)) return [];
  const message =
    snapshotEveryBlocks === 0
      ? "prunes blocks, so without snapshots no new node could join: set store.snapshotEveryBlocks, or 0 here"
      : `is less than three times store.snapshotEveryBlocks: ${least} at least, or 0 for all`;
  return [[["store", "retainBlocks"], message]];
}

function ofPeers({ p2p }: NodeConfig): readonly Contradiction[] {
  return p2p.peers.flatMap((peer, index) => {
    const id = peer.slice(0, peer.indexOf("@"));
    if (!p2p.refuse.includes(id)) return [];
    const message = `names ${id}, which is also in p2p.refuse: remove it from one of them`;
    return [[["p2p", "peers", index], message]];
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

/** Two listeners on one address and port: the second would fail with a misleading "port in use". */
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
