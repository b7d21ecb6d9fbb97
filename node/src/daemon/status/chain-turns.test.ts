// /safe-to-stop with ops.takeTurns, on the blocks of four real drivers.

import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { CertifiedBlock, Validator } from "@timecoin/protocol/types/chain";
import { NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { safeToStopInTurn } from "../../ops/probes.ts";
import { ChainTurns } from "./chain-turns.ts";
import { nodeStatus } from "./node-status.ts";
import { RecentSigners } from "./recent-signers.ts";
import { SyncState } from "./sync-state.ts";

/** Returns a function that gives the probe's verdict for validator `index`, by the blocks that node 0 has. */
function probeOn(network: DriverNetwork) {
  const { genesis, genesisHash } = network;
  const { node, store } = network.at(0);
  const turns = new ChainTurns(node.chain, genesis.parameters.emptyBlockIntervalMs);
  let height = 0;
  return (index: number, laterMs = 0) => {
    const { head } = node.chain;
    for (; height < head.height; height++)
      turns.add(store.block(height + 1) as CertifiedBlock, head.timestampMs);
    const { node: own, signer } = network.at(index);
    const { chain, driver } = own;
    const nodeId = nodeIdOf((chain.validators[chain.selfIndex ?? -1] as Validator).nodeKey);
    const seen = { ...genesis.parameters, chain: node.chain, store, peers: node.driver.peers };
    const watches = { turns, signers: new RecentSigners({ ...seen, clock: network.clock }) };
    const about = { version: "0", nodeId, genesis, genesisHash, signer, chain, driver };
    const nowMs = head.timestampMs + laterMs;
    const process = { nowMs, lastCommitAtMs: head.timestampMs, draining: false, joining: null };
    const status = nodeStatus(
      { ...about, ...watches, sync: new SyncState(chain, () => false) },
      { ...process, faults: [] },
    );
    return safeToStopInTurn(NodeStatusSchema.parse(status), nowMs, 0);
  };
}

it("lets each validator stop, and never two at a time", () => {
  const network = new DriverNetwork();
  network.start();
  const probe = probeOn(network);
  const seen = new Set<string>();
  for (let second = 0; second < 180 && seen.size < 5; second += 4) {
    network.run(4_000);
    seen.add([0, 1, 2, 3].filter((index) => probe(index).ok).join());
  }
  expect([...seen].toSorted()).toEqual(["", "0", "1", "2", "3"]);
  const waiting = [0, 1].map((index) => probe(index)).find(({ ok }) => !ok);
  expect(waiting?.reason).toMatch(/^its turn begins in about \d+ s$/);
  expect([20_000, 61_000].map((laterMs) => probe(0, laterMs).ok)).toEqual([false, true]);
});
