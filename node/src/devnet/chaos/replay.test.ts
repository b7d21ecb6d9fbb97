import { expect, it } from "vitest";
import { buildArgument, pathArgument } from "./replay.ts";

it.each([
  ["/home/ada/work/a.yaml", "/home/ada/work", "a.yaml"],
  ["/home/ada/old", "/home/ada/work", "../old"],
  ["/home/ada/it's.yaml", "/tmp", "~/'it'\\''s.yaml'"],
  ["/tmp", "/tmp", "."],
])("names %s from %s without the user's name", (path, from, argument) => {
  expect(pathArgument(path, from, "/home/ada")).toBe(argument);
});

it("names a build only by a path below the working directory, or by one that was typed as relative", () => {
  expect(buildArgument("/ci/job/new/timed.js", "/ci/job")).toBe("new/timed.js");
  expect(buildArgument("/srv/private/timed.js", "/ci/job")).toBe("PATH/TO/TIMED");
  expect(buildArgument("../old")).toBe("../old");
});
