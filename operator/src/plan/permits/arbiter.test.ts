import { expect, it } from "vitest";
import {
  assessed,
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
