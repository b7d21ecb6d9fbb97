import { expect, it } from "vitest";
import { healthyFacts } from "../../../test/facts-fixture.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { workloadOf } from "../../desired/desired.ts";
import type { Trust } from "../../desired/member/pod-template.ts";
import { ManifestCache } from "./manifest-cache.ts";

const { network, genesis: state, members } = healthyFacts();
const [first] = members;
if (state.state !== "Present" || first?.identity.state !== "Present") throw new Error("not begun");
const { genesis } = state;
const operator = { namespace: "o", clusterDomain: "cluster.local" };
const { member } = first;
const input = { member, identity: first.identity.identity, restarts: {} };
const cache = new ManifestCache();
const build = (own: TimeCoinNetwork) =>
  cache.of({ network: own, operator })(workloadOf, { ...input, genesis });

it("builds nothing again for a status that was written again", () => {
  const status = { ...network.status, observedAt: "2026-01-01T00:00:00Z" };
  expect(build({ ...network, resourceVersion: "99", status })).toBe(build(network));
});

it.each<[string, TimeCoinNetwork, GenesisFacts, Trust | undefined]>([
  ["spec", { ...network, spec: { ...network.spec, suspend: true } }, genesis, undefined],
  ["genesis", network, { ...genesis, hash: "ab".repeat(32) }, undefined],
  ["trusted block", network, genesis, { block: "1:aa", bySnapshot: true, isVouched: false }],
])("follows a change of the %s", (_, own, chain, trust) => {
  const before = build(network);
  const context = { network: own, operator };
  const after = cache.of(context)(workloadOf, { ...input, trust, genesis: chain });
  expect(after).not.toEqual(before);
  expect(after).toEqual(workloadOf(context, { ...input, trust, genesis: chain }));
});
