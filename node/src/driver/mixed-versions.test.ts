// A flooded network in which some links have version 3 of the peer protocol. All nodes run today's code; the benchmark
// net.mixed-flood runs the older release itself.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";
import { isOfVersion3 } from "../../test/version-3.ts";

const PAYMENTS = 80;

describe("two validators of peer version 3 beside two of version 4", () => {
  it("finalise a flood through both kinds while each kind restarts, with old frames on old links", () => {
    const oldIds = new Set<string>();
    const newFrames = { onOldLinks: new Set<unknown>(), onNewLinks: new Set<unknown>() };
    const network = new DriverNetwork({
      coins: PAYMENTS,
      parameters: { maxBlockTxs: 8 },
      consensus: { voteRelay: "leader" },
      delayMs: (from, to, frame) => {
        const links = oldIds.has(from) || oldIds.has(to) ? "onOldLinks" : "onNewLinks";
        if (frame !== undefined && !isOfVersion3(frame)) newFrames[links].add(frameTypeOf(frame));
        return 2;
      },
    });
    for (const node of [network.at(2), network.at(3)]) {
      node.peerVersion = 3;
      oldIds.add(node.options.id);
    }
    network.start();
    network.untilHeight(1);
    const payments = Array.from({ length: PAYMENTS }, (_, i) => network.payment(i, i));
    const waiting = [...payments];
    const floodUntil = (left: number) =>
      network.until(`${left} payments are left`, () => {
        for (const { driver } of [network.at(0).node, network.at(2).node]) {
          const tx = driver.admission.isOpen() ? waiting.pop() : undefined;
          if (tx !== undefined) expect(driver.submit(tx).ok).toBe(true);
        }
        return waiting.length <= left;
      });

    for (const [index, left] of [[1, 50] as const, [3, 25] as const]) {
      floodUntil(left);
      network.at(index).crash();
      network.run(100);
      network.at(index).start();
    }
    floodUntil(0);
    const txids = payments.map(({ body }) => txidOf(body));
    network.until("all are final everywhere", () =>
      network.nodes.every(({ store }) => txids.every((id) => store.transaction(id) !== undefined)),
    );

    expect([...newFrames.onOldLinks]).toEqual([]);
    expect(newFrames.onNewLinks).toContain("forwardedTxs");
    network.checkSafety();
  });
});
