import { describe, expect, it } from "vitest";
import { STORED_FORMATS, typeInJson, whyOtherVersion } from "./stored-formats.ts";

describe("the version of a stored file", () => {
  it.each(["timecoin/bans/2", "timecoin/bans/10", "timecoin/bans/2-beta"])(
    "%s is refused",
    (type) => {
      expect(whyOtherVersion(STORED_FORMATS.bans, type)).toContain(`${type} of another release`);
    },
  );

  it.each([
    '{"type":"timecoin/bans/1"}',
    '{"type":"timecoin/peers/2"}',
    '{"type":2}',
    '{"bans":[{"reason":"timecoin/bans/2"}]}',
    "null",
    "{",
  ])("%s is left to the file's reader", (text) => {
    expect(whyOtherVersion(STORED_FORMATS.bans, typeInJson(text))).toBeUndefined();
  });
});
