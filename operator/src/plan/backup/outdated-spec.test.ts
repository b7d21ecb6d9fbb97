import { expect, it } from "vitest";
import { isSameOrNewer } from "./outdated-spec.ts";

it.each([
  ["timed:1.10.0", "timed:1.9.7", true],
  ["timed:1.9.7", "timed:1.10.0", false],
  ["mirror:5000/timed:main", "timed:main", true],
  ["timed:main", "timed:1.0.0", false],
  ["timed:1.0.0-rc.1", "timed:1.0.0", false],
  ["timed:1.0.0", "timed:1.0.0@sha256:aa", true],
  ["timed:main@sha256:bb", "timed:main@sha256:aa", false],
  ["timed:old@sha256:aa", "timed:main@sha256:aa", true],
])("%s follows %s without a question: %s", (image, earlier, expected) => {
  expect(isSameOrNewer(image, earlier)).toBe(expected);
});
