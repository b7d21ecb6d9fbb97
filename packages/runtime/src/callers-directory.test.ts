import { expect, it } from "vitest";
import { callersDirectory } from "./callers-directory.ts";

it("is where npm was called for the programs, and none for anything else that npm runs", () => {
  const at = (script?: string) =>
    callersDirectory({ INIT_CWD: "/home/me/net", npm_lifecycle_event: script });
  expect(["time-cli", "devnet"].map(at)).toEqual(Array(2).fill("/home/me/net"));
  expect(["test", undefined].map(at)).toEqual([undefined, undefined]);
});
