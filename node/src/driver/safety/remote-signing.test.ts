// Whole nodes, one of them with a signer that the test controls. The simulator has the random faults.

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { fail, ok } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { RemoteKeys, RemoteRequest, RemoteResult } from "../../ports.ts";

class TestSigner implements RemoteKeys {
  readonly requests: RemoteRequest[] = [];
  delayMs = 5;
  failure: RemoteResult | undefined;
  readonly #network: DriverNetwork;

  constructor(network: DriverNetwork) {
    this.#network = network;
  }

  holds(): boolean {
    return true;
  }

  request(request: RemoteRequest, done: (result: RemoteResult) => void): void {
    this.requests.push(request);
    const signed = ok(this.#network.keyOf(0).sign(request.signBytes));
    this.#network.clock.startTimer(this.delayMs, () => done(this.failure ?? signed));
  }
}

function started() {
  const network = new DriverNetwork({ parameters: { rulesVersion: 2 } });
  const signer = new TestSigner(network);
  const node = network.at(0);
  node.around = (ports) => ({ ...ports, remoteKeys: signer });
  network.start();
  return { network, signer, node };
}

it("adds the signer's delay to the timeouts, until the signer is fast again", () => {
  const { network, signer, node } = started();
  const timeouts = () =>
    ["propose", "vote"].map((step) => node.metrics.value("consensus_timeout_seconds", { step }));
  signer.delayMs = 398;
  network.untilHeight(5);
  // With the 2 ms of a link, D is 400 ms.
  expect(timeouts()).toEqual([0.8, 0.6]);
  signer.delayMs = 5;
  network.untilHeight(12);
  expect(timeouts()).toEqual([0.3, 0.1]);
});

it("repeats one request while a signer that the chain needs is sealed, and then continues", () => {
  const { network, signer, node } = started();
  network.at(3).crash();
  signer.failure = fail("SIGNER_BACKEND", "sealed");
  network.run(30_000);
  expect([node.height, new Set(signer.requests).size]).toEqual([0, 1]);
  expect(node.metrics.value("signer_failures_total", { code: "SIGNER_BACKEND" })).toBeGreaterThan(
    1,
  );
  expect(node.log.filter(({ level }) => level === "error")).toEqual([]);
  signer.failure = undefined;
  network.untilHeight(2);
  network.checkSafety();
});

it("counts what the signer's guard refuses, and does not ask for it again", () => {
  const { network, signer, node } = started();
  signer.failure = fail("SIGN_CONFLICT", "other bytes");
  network.untilHeight(3);
  expect(
    node.metrics.value("double_sign_refused_total", { code: "SIGN_CONFLICT" }),
  ).toBeGreaterThan(0);
  const distinct = new Set(signer.requests.map(({ signBytes }) => signBytes.join()));
  expect(distinct.size).toBe(signer.requests.length);
});

it("drops a signature if the sign state became lost during its request", () => {
  const { network, signer, node } = started();
  signer.failure = fail("SIGNER_BUSY", "another node");
  network.untilHeight(2);
  signer.delayMs = 10_000;
  const before = signer.requests.length;
  network.until("a request is open", () => signer.requests.length > before);
  signer.failure = undefined;
  // A second process precommits an earlier height than the open request's, and a block carries that vote.
  const blockHash = node.store.block(1)?.certificate.blockHash ?? new Uint8Array();
  const vote = network.voteOf(0, { type: PRECOMMIT, height: 1, round: 0, blockHash });
  const { transport } = node.node;
  for (const { id } of transport.peers()) transport.send(id, encodeFrame({ type: "vote", vote }));
  network.until("the state is lost", () => node.signer?.isLost === true, 5_000);
  network.until("the response", () => node.metrics.observed("signer_request_seconds").length > 0);
  expect([node.signer?.isLost, node.signer?.last]).toEqual([true, undefined]);
});
