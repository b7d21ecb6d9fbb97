import { expect, it } from "vitest";
import { healthyFacts } from "../../../test/facts-fixture.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { workloadOf } from "../../desired/desired.ts";
import { WorkloadCache } from "./build.ts";

const { network, genesis: state, members } = healthyFacts();
const [first] = members;
if (state.state !== "Present" || first?.identity.state !== "Present") throw new Error("not begun");
const { genesis } = state;
const operator = { namespace: "o", clusterDomain: "cluster.local" };
const { member } = first;
const input = { member, identity: first.identity.identity, isFirstStart: true, restarts: {} };
const cache = new WorkloadCache();
const build = (own: TimeCoinNetwork) => cache.builder({ network: own, operator }, genesis)(input);

it("builds nothing again for a status that was written again", () => {
  const status = { ...network.status, observedAt: "2026-01-01T00:00:00Z" };
  expect(build({ ...network, resourceVersion: "99", status })).toBe(build(network));
});

it.each<[string, TimeCoinNetwork, GenesisFacts, boolean]>([
  ["spec", { ...network, spec: { ...network.spec, suspend: true } }, genesis, true],
  ["genesis", network, { ...genesis, hash: "ab".repeat(32) }, true],
  ["first start", network, genesis, false],
])("follows a change of the %s", (_, own, chain, isFirstStart) => {
  const before = build(network);
  const context = { network: own, operator };
  const after = cache.builder(context, chain)({ ...input, isFirstStart });
  expect(after).not.toEqual(before);
  expect(after).toEqual(workloadOf(context, { ...input, isFirstStart, genesis: chain }));
});
