// The text of a failure: code, thing, place, reason, log lines, next step.
import { describe, expect, it } from "vitest";
import { formatFailure, ToolingError } from "./coded-error.ts";
import { TOOLING_ERRORS } from "./tooling-errors.ts";

const failure = {
  code: "CLUSTER_ENGINE_START",
  thing: "dockerd",
  place: "/cache/engine",
  reason: "it exited before it was ready",
  action: "read /cache/logs/dockerd.log.",
} as const;

describe("formatFailure", () => {
  it("reports a full disk, whichever program hit it", () => {
    const ofNode = formatFailure(new Error("ENOSPC: no space left on device, write"));
    expect(ofNode).toMatch(/^error DISK_FULL: ENOSPC.*\nnext: Free some space/);
    const logTail = ["npm error nospc ENOSPC: no space left on device, write"];
    expect(formatFailure(new ToolingError({ ...failure, logTail }))).toContain("next: Free some");
    const ofDownload = new ToolingError({ ...failure, reason: "ENOSPC: no space left on device" });
    expect(formatFailure(ofDownload)).toMatch(/^error DISK_FULL: dockerd.*\nnext: Free some/);
  });

  it("shows code, thing, place, reason and next step", () => {
    expect(formatFailure(new ToolingError(failure))).toBe(
      "error CLUSTER_ENGINE_START: dockerd at /cache/engine: it exited before it was ready\n" +
        "next: read /cache/logs/dockerd.log.",
    );
  });

  it("shows the log's last lines between reason and next step", () => {
    const text = formatFailure(new ToolingError({ ...failure, logTail: ["one", "two"] }));
    expect(text.split("\n").slice(1)).toEqual(["  | one", "  | two", `next: ${failure.action}`]);
  });

  it("takes the next step from the catalogue if the failure has none", () => {
    const text = formatFailure(new ToolingError({ ...failure, action: undefined }));
    expect(text.split("\nnext: ")[1]).toBe(TOOLING_ERRORS.CLUSTER_ENGINE_START.action);
  });

  it("reports any other error as a bug in the tooling, with its stack", () => {
    const text = formatFailure(new TypeError("x is undefined"));
    expect(text).toContain("error TOOLING_UNEXPECTED: TypeError: x is undefined\n    at ");
    expect(text).toContain("\nnext: ");
  });
});
