import { assemble } from "@timecoin/protocol/consortium/founding";
import { partyEntry } from "@timecoin/protocol/test/parties";
import { orThrow } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { checkFounding } from "./founding-commands.ts";

it("a founder that calls itself vote does not get the admission key from parties that accept a vote", () => {
  const [namesake, entry] = [partyEntry("vote"), partyEntry("north")];
  const founding = orThrow(assemble([namesake, entry], { admittedBy: "vote", timeMs: 1_000 }));
  const accept = (admittedBy: string) => () =>
    checkFounding(founding, { entry, admittedBy }, 1_000);
  expect(accept(" Vote")).toThrow(/is ambiguous/);
  expect(accept("by vote")).toThrow(
    /admitted by vote \([0-9a-f]{64}\), and this party accepts a vote/,
  );
  expect(accept(namesake.admissionKey)).not.toThrow();
});
