import { MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { TxAnnouncements } from "./tx-announcements.ts";

function world(links: number) {
  const clock = new VirtualClock();
  const peers = new PeerBook([]);
  for (let i = 0; i < links; i++) {
    const link = { address: `p${i}@host:1`, outbound: true, connectedAtMs: 0 };
    peers.connected({ id: `p${i}`, nodeKey: new Uint8Array(32), role: "full", ...link });
  }
  /** The receiver and the number of ids of each frame. */
  const sent: string[] = [];
  const announcements = new TxAnnouncements({
    clock,
    peers,
    core: { proposeMs: 300 },
    outbound: {
      to: (to, message) =>
        message.type === "txIds" && sent.push(`${to}:${message.witnessIds.length}`) > 0,
    },
  });
  let next = 0;
  const add = (count: number): void => {
    for (let i = 0; i < count; i++) announcements.add((next++).toString(16).padStart(64, "0"));
  };
  return { clock, announcements, add, sent };
}

describe("TxAnnouncements", () => {
  it("announces the first ids at once, then those of a tenth of a second together", () => {
    const { clock, add, sent } = world(2);
    add(5);
    clock.advance(5);
    expect(sent).toEqual(["p0:5", "p1:5"]);
    for (let i = 0; i < 3; i++) {
      clock.advance(20);
      add(1);
    }
    clock.advance(39);
    expect(sent).toHaveLength(2);
    clock.advance(1);
    expect(sent.slice(2)).toEqual(["p0:3", "p1:3"]);
    clock.advance(10_000);
    expect(sent).toHaveLength(4);
  });

  it("splits what one message cannot hold", () => {
    const { clock, add, sent } = world(1);
    add(MAX_TX_IDS + 10);
    clock.advance(100);
    expect(sent).toEqual([`p0:${MAX_TX_IDS}`, "p0:10"]);
  });

  it("announces to eight links at a time, and over time to every one", () => {
    const { clock, add, sent } = world(20);
    for (let batch = 1; batch <= 3; batch++) {
      add(1);
      clock.advance(100);
      expect(sent).toHaveLength(8 * batch);
    }
    expect(new Set(sent).size).toBe(20);
  });

  it("announces nothing after it was stopped", () => {
    const { clock, announcements, add, sent } = world(2);
    add(1);
    announcements.stop();
    clock.advance(1_000);
    expect(sent).toEqual([]);
  });
});
