// Daemons on a circle, each linked only to its neighbours. Up to f of them are killed, and the chain must continue.

import { readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { allReach, type LocalNetwork, withNetwork } from "./local-network.ts";

const WAIT_MS = 180_000;
const SETTLED_HEIGHT = 3;

export interface PartialLinksOptions {
  readonly validators: number;
  /** Each daemon is linked to this many on either side. At least half of f + 1, so that all can start. */
  readonly reach: number;
  /** Positions on the circle. */
  readonly killed: readonly number[];
  /** Blocks that must follow the kill. */
  readonly blocks: number;
  readonly emptyBlockIntervalMs: number;
  readonly say: (line: string) => void;
}

export interface PartialLinksReport {
  /** From the kill to the last of the blocks. */
  readonly elapsedMs: number;
  /** The most links that one daemon has. */
  readonly mostLinks: number;
  readonly forks: readonly number[];
}

export async function partialLinksTrial(options: PartialLinksOptions): Promise<PartialLinksReport> {
  const { validators, emptyBlockIntervalMs, reach, killed, blocks, say } = options;
  return await withNetwork({ validators, emptyBlockIntervalMs }, async (network) => {
    cutLinks(network, reach);
    await network.startAndReach(SETTLED_HEIGHT, WAIT_MS);
    say(`${validators} daemons commit, each linked with ${2 * reach} of the others`);
    await Promise.all(killed.map((index) => network.node(index).end("SIGKILL")));
    const running = network.nodes.filter((_, index) => !killed.includes(index));
    const statuses = await Promise.all(running.map((node) => node.status()));
    const from = Math.max(...statuses.map((status) => status?.height ?? 0));
    const startedAtMs = performance.now();
    await allReach(running, from + blocks, WAIT_MS);
    const elapsedMs = Math.round(performance.now() - startedAtMs);
    say(`${killed.length} killed; ${blocks} blocks in ${elapsedMs} ms`);
    const mostLinks = Math.max(...statuses.map((status) => status?.peers.validators ?? 0));
    return { elapsedMs, mostLinks, forks: await network.forks(from + blocks, running) };
  });
}

/** Each refuses all but its neighbours on the circle. */
function cutLinks(network: LocalNetwork, reach: number): void {
  const ids = network.nodes.map((node) => network.nodeIdOf(node));
  const { length } = ids;
  for (const [index, { plan }] of network.nodes.entries()) {
    const refuse = ids.filter((_, other) => {
      const apart = Math.abs(index - other);
      return Math.min(apart, length - apart) > reach;
    });
    const path = network.paths.config(plan.name);
    const { p2p, ...rest } = parse(readFileSync(path, "utf8")) as { p2p: { peers: string[] } };
    // A configuration that refuses one of its own peers is invalid.
    const peers = p2p.peers.filter((peer) => !refuse.some((id) => peer.startsWith(id)));
    writeFileSync(path, stringify({ ...rest, p2p: { ...p2p, peers, refuse } }));
  }
}
