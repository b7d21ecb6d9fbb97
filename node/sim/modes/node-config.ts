// The nodes' configuration: production's, with shorter waits. Every second seed uses compact proposals, every third a
// shorter block request timeout, and every fourth the leader's vote relay. Every fifth has fixed timeouts, or every
// second if all frames are slow. A run with a storm has tiny, fixed timeouts. Five seeds in eleven have the setting for
// validators with cores of their own.

import type { NodeOptions } from "../../src/daemon/consensus-node.ts";
import type { FaultPlan } from "../faults/plan.ts";
import type { NewDisks } from "../world/disks.ts";
import { FileDisks } from "../world/file-disks.ts";
import { QuickDisks } from "../world/quick-disks.ts";

/** fast: log and sign state in lists. whole: their file formats, on a disk. */
export type DisksMode = "fast" | "whole";

export const newDisksFor = (mode: DisksMode): NewDisks =>
  mode === "fast"
    ? (key, _genesisHash, last) => new QuickDisks(key, last)
    : (key, genesisHash, last) => new FileDisks(key, genesisHash, last);

export const NODE_CONFIG: NodeOptions["config"] = {
  consensus: {
    adaptive: true,
    compactFromBytes: 16 * 1024,
    voteRelay: "auto",
    timeoutProposeMs: 300,
    timeoutVoteMs: 100,
    timeoutGrowth: 1.2,
    maxTimeoutMs: 10_000,
    doubleSignCheckHeight: 10,
  },
  mempool: { maxTxs: 1_000, maxBytes: 1024 * 1024, ttlBlocks: 600 },
  sync: { window: 20, requestTimeoutMs: 5_000 },
};

/** More than the longest round trip. */
const QUICK_REQUEST_MS = 2_000;
const STORMY = { adaptive: false, timeoutProposeMs: 8, timeoutVoteMs: 4, maxTimeoutMs: 30 };

export function nodeConfigFor(seed: number, { storms, farMs }: FaultPlan): NodeOptions["config"] {
  const { consensus } = NODE_CONFIG;
  const compactFromBytes = seed % 2 === 0 ? 1 : consensus.compactFromBytes;
  const voteRelay = seed % 4 === 2 ? "leader" : consensus.voteRelay;
  const adaptive = seed % (farMs > 0 ? 2 : 5) !== 1;
  const waits = storms.length > 0 ? STORMY : { adaptive };
  // Before a run heals, some requests of those who catch up can fail, too.
  const requestTimeoutMs = seed % 3 === 1 ? QUICK_REQUEST_MS : NODE_CONFIG.sync.requestTimeoutMs;
  const validatorsPerCore = seed % 11 >= 6 ? 1 : undefined;
  const sync = { ...NODE_CONFIG.sync, requestTimeoutMs };
  return {
    ...NODE_CONFIG,
    sync,
    consensus: { ...consensus, ...waits, compactFromBytes, voteRelay, validatorsPerCore },
  };
}
