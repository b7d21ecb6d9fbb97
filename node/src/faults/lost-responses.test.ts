import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { Hits } from "./hits.ts";
import { LostResponses, type PaymentSource } from "./lost-responses.ts";

const FAULT = { action: "LoseResponses" } as const;

/** A node whose requests have the body "pay" or "read". */
async function startNode() {
  const [mempool, ran] = [{ size: 0 }, [] as string[]];
  const listeners: ((height: number) => void)[] = [];
  const source = {
    mempool,
    store: { block: (payments: number) => ({ block: { transactions: { length: payments } } }) },
    onCommit: (listener: (height: number) => void) => listeners.push(listener),
  } as unknown as PaymentSource;
  const faults = new LostResponses(new Hits());
  const server = createServer(
    faults.around((request, response) => {
      request.setEncoding("utf8").on("data", (body: string) => {
        ran.push(body);
        if (body === "pay") mempool.size++;
        response.end("done");
      });
    }, source),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server[Symbol.asyncDispose]());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (body: string) =>
    fetch(url, { method: "POST", body }).then(
      (response) => response.text(),
      () => "lost",
    );
  const commit = (payments: number): void => {
    mempool.size = 0;
    for (const listener of listeners) listener(payments);
  };
  return { faults, ran, call, commit };
}

it("runs a payment, and loses its response and all later ones until the fault ends", async () => {
  const { faults, ran, call, commit } = await startNode();
  faults.follow([FAULT]);
  commit(0);
  expect([await call("read"), await call("pay")]).toEqual(["done", "lost"]);
  commit(1);
  expect(await call("read")).toBe("lost");
  expect(ran).toEqual(["read", "pay", "read"]);
  faults.follow([]);
  expect(await call("read")).toBe("done");
  faults.follow([FAULT]);
  expect(await call("read")).toBe("done");
});

it("does not reveal a payment that the node has seen only in a block", async () => {
  const { faults, call, commit } = await startNode();
  faults.follow([FAULT]);
  commit(1);
  expect(await call("read")).toBe("lost");
});
