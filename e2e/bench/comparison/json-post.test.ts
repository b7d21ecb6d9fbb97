// A request that crosses the close of an idle connection.

import { once } from "node:events";
import { Agent, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { post } from "./json-post.ts";

/** A server that closes the connection instead of responding to the requests that `isDropped` names, counted from 1. */
async function serverThat(isDropped: (count: number) => boolean) {
  let count = 0;
  const server = createServer((request, response) => {
    if (isDropped(++count)) request.socket.destroy();
    else response.end(`${count}`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => {
    agent.destroy();
    server.close();
  });
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return () => post(url, agent, "{}");
}

it("sends a request again if a reused connection was closed", async () => {
  const send = await serverThat((count) => count === 2);
  expect([await send(), await send()]).toEqual(["1", "3"]);
});

it("fails if a new connection is closed too", async () => {
  const send = await serverThat((count) => count > 1);
  await send();
  await expect(send()).rejects.toThrow("socket hang up");
});
