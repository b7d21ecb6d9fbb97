// A large set does not respond to its own slowness with more frames (docs/design/consensus.md#large-sets). Production
// drivers on the memory network.

import type { CounterName } from "@timecoin/protocol/types/metrics";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";

const VALIDATORS = 34;
const QUORUM = 23;

const mostOf = (
  { nodes }: DriverNetwork,
  name: CounterName,
  labels: Readonly<Record<string, string>> = {},
): number => Math.max(...nodes.map(({ metrics }) => metrics.value(name, labels)));

function startedOneByOne(count: number): DriverNetwork {
  const network = new DriverNetwork({ validators: VALIDATORS });
  for (const node of network.nodes.slice(0, count)) {
    network.clock.advance(500);
    network.start(node);
  }
  return network;
}

describe("a large set", () => {
  it("begins its first height when the last validator has come, and decides it in round 0", () => {
    const network = startedOneByOne(VALIDATORS);
    expect(network.signed).toEqual([]);
    network.untilHeight(1);
    expect(network.at(0).commits[0]?.certificate.round).toBe(0);
    expect(mostOf(network, "consensus_rebroadcasts_total")).toBe(0);
  });

  it("begins without validators that never come", () => {
    const network = startedOneByOne(QUORUM);
    network.untilHeight(3, ...network.nodes.slice(0, QUORUM));
    network.checkSafety();
  });

  it("does not wait for each of those that come late on purpose", () => {
    const network = startedOneByOne(QUORUM);
    for (const late of network.nodes.slice(QUORUM, QUORUM + 3)) {
      network.clock.advance(4_000);
      network.start(late);
    }
    expect(network.signed).not.toEqual([]);
  });

  it("sends no status for a height that the leader has shown to all", () => {
    const network = new DriverNetwork({ validators: VALIDATORS });
    network.start();
    network.untilHeight(2);
    // A regular beat is a status with a ping.
    const reported = () =>
      network.nodes.map(({ metrics }) => {
        const sent = (type: string) =>
          metrics.value("p2p_messages_total", { direction: "out", type });
        return sent("status") - sent("ping");
      });
    const before = reported();
    network.untilHeight(5);
    expect(reported()).toEqual(before);
  });

  it("repeats its votes less than once a second while it has no quorum, and then continues", () => {
    const network = new DriverNetwork({ validators: VALIDATORS });
    network.start();
    // The first three blocks of a process have longer timeouts.
    network.untilHeight(3);
    for (const node of network.nodes.slice(QUORUM - 1)) node.crash();
    network.clock.advance(14_000);
    expect(mostOf(network, "consensus_rebroadcasts_total")).toBeGreaterThan(5);
    expect(mostOf(network, "consensus_rebroadcasts_total")).toBeLessThan(14);
    network.start(network.at(QUORUM - 1));
    network.untilHeight(5, ...network.nodes.slice(0, QUORUM));
    network.checkSafety();
  });
});
