import { expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  healthyFacts,
  outdated,
  podOf,
  withMembers,
} from "../../../test/facts-fixture.ts";

it.each([
  ["is being deleted", { deleting: true }],
  ["has just crashed", { running: false }],
])("counts no validator whose pod %s, however young its last response is", (_, fields) => {
  const pod = podOf("demo", "val-1", { ready: false, ...fields });
  const facts = withMembers(healthyFacts(), (member, index) => {
    if (index === 0) return outdated(member);
    return index === 1 ? { ...member, pod } : member;
  });
  const { disruptions, conditions } = assessed(facts);
  expect([disruptions, conditions.DisruptionBlocked.reason]).toEqual([[], "QuorumReserve"]);
});

it.each([
  { signsByOwnReport: true, isConfirmed: true, permits: 1 },
  { signsByOwnReport: true, isConfirmed: false, permits: 0 },
  { signsByOwnReport: false, isConfirmed: true, permits: 0 },
])("counts a late signer only if the others confirm its report: %j", (row) => {
  const { signsByOwnReport, isConfirmed, permits } = row;
  const late = { height: CHAIN.height - 4, lastSignedHeight: CHAIN.height - 11, signsByOwnReport };
  const facts = withMembers(healthyFacts(), (member, index) => {
    const { response } = member;
    if (index === 0) return outdated(member);
    return index === 1 ? { ...member, response: response && { ...response, ...late } } : member;
  });
  const chain = { ...CHAIN, membersSigningNow: isConfirmed ? ["val-1"] : [] };
  expect(assessed({ ...facts, chain }).disruptions).toHaveLength(permits);
});
