// What a validator of a large set asks of the others while it catches up.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

it("requests no pending payments, and then gets every block", () => {
  let starved: string | undefined;
  const network = new DriverNetwork({
    validators: 32,
    parameters: { minBlockMs: 4_000, emptyBlockIntervalMs: 4_000 },
    delayMs: (_from, to, frame) => {
      const type = (frame && frameTypeOf(frame)) ?? "";
      return to === starved && ["blocks", "proposal", "certificate"].includes(type) ? undefined : 2;
    },
  });
  network.start();
  network.untilHeight(1);
  const [entry, late] = [network.at(0), network.at(1)];
  late.crash();
  network.untilHeight(4, entry);
  const payment = network.payment(0, 1);
  expect(entry.node.driver.submit(payment).ok).toBe(true);
  starved = late.options.id;
  late.start();
  network.run(12_000);
  const frames = (direction: string, type: string) =>
    late.metrics.value("p2p_messages_total", { direction, type });
  expect([late.height, frames("in", "txIds") > 0]).toEqual([1, true]);
  expect(frames("out", "getTxs")).toBe(0);
  starved = undefined;
  network.untilHeight(entry.height, late);
  expect(late.store.transaction(txidOf(payment.body))).toBeDefined();
  network.checkSafety();
});
