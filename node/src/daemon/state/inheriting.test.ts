// In-memory validators whose genesis has a state.

import { ChunkMaker, chunkHashOf } from "@timecoin/protocol/ledger/inheritance";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { expect, it, vi } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

const OUTPUTS = 8_176 + 10;
const source = { blockHash: new Uint8Array(32).fill(2), supply: BigInt(OUTPUTS) };
const maker = new ChunkMaker(source);
const coin = { value: 1n, address: walletOf(20).address };
const chunks = Array.from({ length: OUTPUTS }, () => maker.add(coin)).filter(
  (chunk) => chunk !== undefined,
);
const state = {
  ...source,
  genesisHash: new Uint8Array(32).fill(1),
  height: 7,
  outputs: OUTPUTS,
  chunks: chunks.map(chunkHashOf),
};

it("decides nothing until one validator has the chunks, and then needs them no more", () => {
  const network = new DriverNetwork({ state, parameters: { rulesVersion: 2 } });
  network.start();
  network.at(1).node.driver.submit(network.payment(0, 1));
  network.run(5_000);
  expect(network.nodes.map(({ height }) => height)).toEqual([0, 0, 0, 0]);

  network.at(0).stateChunks = chunks;
  network.untilHeight(2);
  network.at(0).crash();
  network.untilHeight(6);
  const late = network.addFullNode();
  network.start(late);
  const writes = vi.spyOn(late.store, "commit");
  network.untilHeight(6, late);
  network.checkSafety();
  const sizes = late.commits.map(({ block }) => block.transactions.length);
  expect(sizes.slice(0, 2)).toEqual([16, 1]);
  expect(sizes.slice(2).filter((size) => size > 0)).toEqual([1]);
  expect(late.store.balanceOf(coin.address)).toBe(BigInt(OUTPUTS));
  expect(writes.mock.calls[0]?.[0], "a full chunk fills a write").toHaveLength(1);
});

it("does not wait for the interval of empty blocks", () => {
  const network = new DriverNetwork({ state, parameters: { emptyBlockIntervalMs: 3_600_000 } });
  for (const node of network.nodes) node.stateChunks = chunks;
  network.start();
  network.untilHeight(2);
  expect(network.at(0).commits.map(({ certificate }) => certificate.round)).toEqual([0, 0]);
});
