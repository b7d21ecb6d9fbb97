// The list of members in a backup, as 0.3.0 wrote it and with the record of the image (fixtures/README.md).

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { genesisOf, networkOf } from "../../../test/facts-fixture.ts";
import { parseRoster } from "../membership/roster.ts";
import { formatSavedMembers, parseSavedMembers } from "./saved-members.ts";

const WITH_IMAGE = readFileSync("fixtures/members-image-1.json", "utf8");

it("reads the list of 0.3.0, and writes the same list beside the image", () => {
  const recording = gunzipSync(readFileSync("fixtures/afea4ea2/shipping.json.gz")).toString();
  const [, quoted = ""] = /"timecoin\.dev\/members":(".*?[^\\]")/.exec(recording) ?? [];
  const old = JSON.parse(quoted) as string;
  const { rosterText = "", image } = parseSavedMembers(old) ?? {};
  const genesis = { ...genesisOf(4), roster: parseRoster(rosterText) ?? expect.unreachable() };
  expect([genesis.roster.validators.length, image]).toEqual([4, undefined]);
  expect(formatSavedMembers(genesis)).toBe(old);
  const written = JSON.parse(formatSavedMembers(genesis, networkOf())) as object;
  expect(written).toEqual(JSON.parse(WITH_IMAGE));
  expect(JSON.stringify({ ...written, image: undefined })).toBe(old);
});

it("reads an image of version 1, and refuses a later one", () => {
  expect(parseSavedMembers(WITH_IMAGE)?.image).toBe("registry.example/timed:1.4.0");
  expect(parseSavedMembers(WITH_IMAGE.replace("image/1", "image/2"))).toBeUndefined();
});
