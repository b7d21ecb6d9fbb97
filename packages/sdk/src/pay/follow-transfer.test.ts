// Polling with a wait that has fractions of a millisecond, as the real clock gives them.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { createRpcClient } from "../client/rpc-client.ts";
import { pollOnce } from "./follow-transfer.ts";

const finality = { height: 7, blockhash: "ab".repeat(32) };

it("asks the node to wait for whole milliseconds, also if the timeout is short", async () => {
  const asked: unknown[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { id, params } = JSON.parse(body);
      asked.push(params.timeoutMs);
      response.end(
        JSON.stringify({
          jsonrpc: "2.0",
          id,
          result: { txid: params.txid, status: "final", finality },
        }),
      );
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = createRpcClient(url, { timeoutMs: 1_000.5 });
  expect(await pollOnce(client, "cd".repeat(32), 4_999.75)).toEqual(finality);
  expect(asked).toEqual([5_000]);
});
