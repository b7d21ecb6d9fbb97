// Which reports end the wait of a validator. It is one of four, and its only link leads to a dishonest peer.

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { heightReportSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import type { HeightReport } from "@timecoin/protocol/types/consensus";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { HeightReports, type HeightReportsOptions } from "./height-reports.ts";

function waiting() {
  const network = new DriverNetwork({});
  const node = network.at(0);
  const reportOf = (index: number, fields: Partial<HeightReport> = {}): HeightReport => {
    const { identity } = network.at(index).options;
    const responseNonces = requestNonces().slice(0, 1);
    const body = {
      height: 0,
      timeMs: network.clock.nowMs(),
      requestNonce: 0n,
      responseNonces,
      ...fields,
    };
    const signature = identity.sign(heightReportSignBytes(network.genesisHash, body));
    return { ...body, nodeKey: identity.nodeKey, signature };
  };
  network.start(node);
  const culprit = network.loosePeer(3);
  network.until("linked", () => culprit.links.length === 1);
  culprit.send(node, {
    type: "status",
    status: { height: 0, baseHeight: 0, blockHash: ZERO_HASH },
  });
  network.run(5_000);
  const sent = () =>
    culprit.heard.flatMap((message) => (message.type === "heightReports" ? message.reports : []));
  const own = () =>
    sent().filter(({ nodeKey }) => equalBytes(nodeKey, node.options.identity.nodeKey));
  const requestNonces = () => sent().map(({ requestNonce }) => requestNonce);
  const signsAfter = (reports: readonly HeightReport[], from = culprit): boolean => {
    from.send(node, { type: "heightReports", reports });
    network.run(20);
    return node.node.driver.signing.refusal === undefined;
  };
  return { network, culprit, sent, own, requestNonces, reportOf, signsAfter };
}

describe("a height report", () => {
  it("counts beside the word of a link", () => {
    const { reportOf, signsAfter } = waiting();
    expect(signsAfter([reportOf(1)])).toBe(true);
  });

  it("does not count if it responds to an earlier start, however new its time is", () => {
    const { network, requestNonces, reportOf, signsAfter } = waiting();
    network.at(0).crash();
    network.start(network.at(0));
    network.run(20_000);
    expect(signsAfter([reportOf(1), reportOf(2)])).toBe(false);
    const responseNonces = requestNonces()
      .filter((requestNonce) => requestNonce !== 0n)
      .slice(-1);
    expect(signsAfter([reportOf(1, { responseNonces }), reportOf(2, { responseNonces })])).toBe(
      true,
    );
  });

  it("is asked for in the end, though enough linked validators say that they are further", () => {
    const { network, requestNonces } = waiting();
    const other = network.loosePeer(2);
    network.until("linked", () => other.links.length === 1);
    other.send(network.at(0), {
      type: "status",
      status: { height: 1, baseHeight: 0, blockHash: ZERO_HASH },
    });
    network.run(1_000);
    const before = requestNonces().length;
    network.run(3_000);
    expect(requestNonces()).toHaveLength(before);
    network.run(3_000);
    expect(requestNonces().length).toBeGreaterThan(before);
  });

  it("does not count if its signer is further, and an older one does not take its place", () => {
    const { network, reportOf, signsAfter } = waiting();
    const earlier = reportOf(1);
    network.run(10);
    expect(signsAfter([reportOf(1, { height: 1 })])).toBe(false);
    expect(signsAfter([earlier])).toBe(false);
  });

  it("does not count a linked validator twice, nor the validator itself", () => {
    const { reportOf, signsAfter } = waiting();
    expect(signsAfter([reportOf(3), reportOf(0)])).toBe(false);
  });

  it("from the far future hides no later one", () => {
    const { network, reportOf, signsAfter } = waiting();
    expect(signsAfter([reportOf(1, { timeMs: network.clock.nowMs() + 3_600_000 })])).toBe(false);
    expect(signsAfter([reportOf(1)])).toBe(true);
  });

  it("repeats each response until its request is taken back", () => {
    const { network, own, reportOf, signsAfter } = waiting();
    const responsesAfter = (index: number, requestNonce: bigint) => {
      signsAfter([reportOf(index, { requestNonce, responseNonces: [] })]);
      network.run(2_000);
      return new Set(own().at(-1)?.responseNonces);
    };
    expect(responsesAfter(1, 11n)).toEqual(new Set([11n]));
    expect(responsesAfter(3, 33n)).toEqual(new Set([11n, 33n]));
    expect(responsesAfter(1, 0n)).toEqual(new Set([33n]));
  });

  it("takes the own request back once, and then none follows", () => {
    const { network, own, reportOf, signsAfter } = waiting();
    signsAfter([reportOf(1)]);
    const before = own().length;
    network.run(10_000);
    expect(own().slice(before)).toMatchObject([{ requestNonce: 0n }]);
  });

  it("with more response nonces than there are validators is not passed on", () => {
    const { network, sent, own, reportOf, signsAfter } = waiting();
    signsAfter([reportOf(3, { responseNonces: [1n, 2n, 3n, 4n, 5n] })]);
    network.run(1_000);
    expect(sent()).toEqual(own());
  });

  it("that was changed costs its sender the link", () => {
    const { culprit, reportOf, signsAfter } = waiting();
    expect(signsAfter([{ ...reportOf(1, { height: 9 }), height: 0 }])).toBe(false);
    expect(culprit.links).toEqual([]);
  });

  it("is not taken from a peer that is not a validator", () => {
    const { network, reportOf, signsAfter } = waiting();
    const outsider = network.loosePeer();
    network.until("linked", () => outsider.links.length === 1);
    expect(signsAfter([reportOf(1)], outsider)).toBe(false);
  });

  it("costs a few verifications and two frames per second, however many come", () => {
    const { network, culprit, reportOf, signsAfter } = waiting();
    const before = culprit.heard.length;
    const verified = network.at(0).verifications;
    for (let i = 0; i < 45; i++) signsAfter([reportOf(3, { requestNonce: 1n })]);
    network.run(100);
    expect(network.at(0).verifications - verified).toBeLessThan(7);
    expect(culprit.heard.slice(before).filter(({ type }) => type === "heightReports")).toHaveLength(
      2,
    );
  });
});

it("counts power, not validators", () => {
  const options = {
    chain: { validators: [{ power: 10 }, { power: 3 }, { power: 5 }] },
    peers: { claimedHeights: () => new Map([7, 7, 8].entries()) },
  };
  expect(new HeightReports(options as unknown as HeightReportsOptions).powerUpTo(7)).toBe(13);
});
