// Four real daemons in a ring, of which one is killed. Two of the rest have no link, so the third forwards for them.

import { expect, it } from "vitest";
import { partialLinksTrial } from "../tools/processes/partial-links.ts";

it("continues if one of four is killed and two of the others have no link", async () => {
  const report = await partialLinksTrial({
    validators: 4,
    reach: 1,
    killed: [3],
    blocks: 5,
    emptyBlockIntervalMs: 300,
    say: () => undefined,
  });
  // Each node in a ring of four has two links. Killing one leaves a line of three.
  expect(report.mostLinks).toBe(2);
  expect(report.forks).toEqual([]);
});
