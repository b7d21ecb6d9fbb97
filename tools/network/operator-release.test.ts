// Which of Helm's records identifies the running release.

import { describe, expect, it } from "vitest";
import { newestKey } from "./operator-release.ts";

describe("the key of a release", () => {
  it("is that of its newest record, by number", () => {
    expect(newestKey("one 10 new;one 9 old;two 11 other;", "one")).toBe("new");
  });

  it("is gone after an upgrade that failed, although the record before is still the deployed one", () => {
    expect(newestKey("one 1 old;one 2 ;", "one")).toBe("");
  });

  it("is missing if nothing is installed", () => {
    expect(newestKey("", "one")).toBeUndefined();
  });
});
