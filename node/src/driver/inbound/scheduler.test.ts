import { encodeFrame } from "@timecoin/protocol/codec/frames";
import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { Peer } from "../../ports.ts";
import type { Penalty } from "../peers/penalties.ts";
import { InboundScheduler } from "./scheduler.ts";

const PEER: Peer = {
  id: "p",
  nodeKey: new Uint8Array(32),
  role: "full",
  address: "p@host:1",
  outbound: false,
  connectedAtMs: 0,
};

function charged(frame: Uint8Array, isAsked = false) {
  const charges: Penalty[] = [];
  const order = new InboundScheduler({
    flow: { isUrgent: () => false },
    clock: new VirtualClock(),
    voters: { has: () => false },
    requests: { answered: () => isAsked },
    penalize: (_peer, penalty) => charges.push(penalty),
    transport: { workWaitMs: () => 0, worked: () => undefined },
    metrics: new RecordedMetrics(),
    inbound: { dispatch: () => undefined },
  });
  order.onFrame(PEER, frame);
  return charges;
}

const RESPONSE = encodeFrame({ type: "blocks", requestId: 1, blocks: [] });

it("an unsolicited response is misbehavior", () => {
  expect(charged(RESPONSE)).toMatchObject([{ severity: "misbehavior", points: 5 }]);
  expect(charged(RESPONSE, true)).toEqual([]);
});

it("a frame of consensus that is not looked at counts as next to nothing", () => {
  expect(charged(Uint8Array.of(0x10))).toMatchObject([{ severity: "load", points: 0.01 }]);
});

it.each([true, false])(
  "nobody waits for an untrusted peer that is held; a validator: %s",
  (isVoter) => {
    const clock = new VirtualClock();
    const handled: string[] = [];
    const order = new InboundScheduler({
      flow: { isUrgent: () => false },
      clock,
      voters: { has: ({ id }) => isVoter && id === "other" },
      requests: { answered: () => false },
      penalize: () => undefined,
      transport: {
        workWaitMs: () => 0,
        worked: () => undefined,
      },
      metrics: new RecordedMetrics(),
      inbound: { dispatch: ({ id }) => void handled.push(id) },
    });
    const frame = encodeFrame({ type: "txIds", witnessIds: [new Uint8Array(32)] });
    order.delay(PEER, 500);
    order.onFrame(PEER, frame);
    clock.advance(10);
    order.onFrame({ ...PEER, id: "other" }, frame);
    clock.advance(1);
    expect(handled).toEqual(["other"]);
    clock.advance(500);
    expect(handled).toEqual(["other", "p"]);
  },
);
