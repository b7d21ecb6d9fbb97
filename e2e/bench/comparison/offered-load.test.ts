// The client against a server that answers as our node does, admits a few transactions, and makes a block whenever it
// is asked for its height.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { OfferedLoad, type Pace } from "./offered-load.ts";
import { timecoinApi } from "./timecoin-api.ts";
import { Transactions } from "./transactions.ts";

const COUNT = 24;
const CHAINS = 12;
const ADMITTED = 5;
const BUSY = { code: -12, data: { code: "RPC_BUSY", retryAfterMs: 1 } };

async function smallChain() {
  const blocks: string[][] = [];
  let pending: string[] = [];
  const unconfirmedSpends: number[] = [];
  const server = createServer((request, response) => {
    void json(request).then((calls) => {
      const answers = (calls as { id: number; params: [string] }[]).map(({ id, params: [hex] }) => {
        if (id - CHAINS >= 0 && !blocks.flat().includes(Buffer.of(id - CHAINS).toString("hex"))) {
          unconfirmedSpends.push(id);
        }
        return pending.length < ADMITTED ? { id, result: pending.push(hex) } : { id, error: BUSY };
      });
      response.end(JSON.stringify(answers));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const api = {
    ...timecoinApi(() => Promise.reject(new Error("the test serves the blocks"))),
    keysIn: async (height: number) => blocks[height - 1] ?? [],
    async height() {
      blocks.push(pending);
      pending = [];
      return blocks.length;
    },
  };
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const make = (index: number) => ({ bytes: Buffer.of(index), txid: Uint8Array.of(index) });
  const load = new OfferedLoad([url], new Transactions(api, CHAINS, make).prepare(COUNT));
  return { load, blocks, unconfirmedSpends };
}

it.each<Pace>([
  { mode: "window", size: 8 },
  { mode: "even", txPerSec: 4_000 },
  { mode: "flood", txPerSec: 4_000 },
])("sends refused transactions again until each is in one block: $mode", async (pace) => {
  const { load, blocks, unconfirmedSpends } = await smallChain();
  const { sent, refusals, calls } = await load.send({ ...pace, seconds: 60, drainMs: 60_000 });
  expect([blocks.flat().length, new Set(blocks.flat()).size]).toEqual([COUNT, COUNT]);
  expect(sent.filter(({ finalHeight }) => finalHeight !== undefined)).toHaveLength(COUNT);
  expect([...refusals]).toEqual([["RPC_BUSY", calls - COUNT]]);
  expect(unconfirmedSpends).toEqual([]);
});

it("continues after its time until enough blocks have held its transactions", async () => {
  const { load } = await smallChain();
  const { sent } = await load.send({
    mode: "window",
    size: 1,
    seconds: 0,
    continuesWhile: (blocks) => blocks.length < 3,
  });
  expect(sent).toHaveLength(3);
});

it("can send the refused transactions again after its end, and then sends no new one", async () => {
  const { load, blocks } = await smallChain();
  const { sent } = await load.send({
    mode: "window",
    size: CHAINS,
    seconds: 0,
    continuesWhile: (final) => final.length === 0,
    drainMs: 60_000,
    resendsInDrain: true,
  });
  expect([sent.length, blocks.flat().length]).toEqual([CHAINS, CHAINS]);
});
