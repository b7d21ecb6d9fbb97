import { expect, it } from "vitest";
import { ipGrouping } from "../adapters/ws-transport/ip-groups.ts";
import { clusterRangesOf, comingLeaders } from "./open-transport.ts";

const pod = { isPod: true, addresses: ["::1", "fe80::1", "203.0.113.9", "2001:db8:7:1::9"] };
const groupsOf = ipGrouping(clusterRangesOf(["10.0.0.0/8"], pod));

it.each(["10.1.2.3", "240.1.2.3", "127.0.0.6", "::ffff:127.0.0.6", "::6", "2001:db8:7:2::1"])(
  "a pod takes %s for an address of its cluster",
  (address) => expect(groupsOf(address).isCluster).toBe(true),
);

it.each(["203.0.113.10", "2001:db8:8::1", "127.0.0.7", "fe80::2"])(
  "a pod keeps its limits for %s",
  (address) => expect(groupsOf(address).isCluster).toBe(false),
);

it("pods that share a /64 count one by one", () => {
  expect(groupsOf("2001:db8:7:1::a").address).toBe("2001:db8:7:1::a");
});

it("adds nothing outside a pod, or if no range is configured", () => {
  expect(clusterRangesOf(["10.0.0.0/8"], { ...pod, isPod: false })).toEqual(["10.0.0.0/8"]);
  expect(clusterRangesOf([], pod)).toEqual([]);
});

it("lists the leaders from the current height on, without those that are skipped", () => {
  const validators = [0, 1, 2, 3].map((index) => {
    const key = Uint8Array.of(index);
    return { publicKey: key, nodeKey: key, power: 1 };
  });
  const keys = comingLeaders({ height: 7, validators, leaderOrder: [2, 0, 3] });
  expect(keys.map(([index]) => index)).toEqual([0, 3, 2]);
});
