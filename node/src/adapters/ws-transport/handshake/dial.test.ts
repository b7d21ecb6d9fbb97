import { lookup } from "node:dns";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { orThrow } from "@timecoin/protocol/types/errors";
import { parsePeerAddress } from "@timecoin/runtime/peer-address";
import { expect, it, onTestFinished } from "vitest";
import { systemClock } from "../../system-clock.ts";
import { ipGrouping } from "../ip-groups.ts";
import { type DialOutcome, dialPeer } from "./dial.ts";
import type { Hello } from "./hello.ts";
import { openNodeIdentity } from "./node-identity.ts";

/** It has a thread of its own, so that it responds while the dialler is blocked. */
const TEAPOT = `
  const { parentPort, workerData } = require("node:worker_threads");
  const server = require("node:https").createServer(workerData, (_, response) => response.writeHead(418).end());
  server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));
`;

it("sends its request although it runs so seldom that the listener's session tickets arrive first", async () => {
  const listener = openNodeIdentity(new Uint8Array(32).fill(1));
  const worker = new Worker(TEAPOT, { eval: true, workerData: listener.serverOptions() });
  const starving = { isOn: true };
  onTestFinished(async () => {
    starving.isOn = false;
    await worker.terminate();
  });
  const [port] = (await once(worker, "message")) as [number];
  const blockEachTurn = (): void => {
    if (!starving.isOn) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    setImmediate(blockEachTurn);
  };
  blockEachTurn();
  const { promise, resolve } = Promise.withResolvers<DialOutcome>();
  const options = {
    identity: openNodeIdentity(new Uint8Array(32).fill(2)),
    clock: systemClock,
    timeoutMs: 60_000,
    lookup,
    groupsOf: ipGrouping(["127.0.0.0/8"]),
    trying: () => undefined,
    hello: {} as Hello,
  };
  dialPeer(orThrow(parsePeerAddress(`${listener.nodeId}@127.0.0.1:${port}`)), options, resolve);
  expect(await promise).toMatchObject({ reason: "Unexpected server response: 418" });
});
