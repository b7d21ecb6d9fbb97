import { expect, it } from "vitest";
import { millisecondsOption, secondsOption } from "./duration-option.ts";

it.each([
  [millisecondsOption(1_000, 5_000), "1.5s", 1_500],
  [secondsOption(300, 86_400), "1h", 3_600],
  [secondsOption(7, 9), "7s", 7],
])("suggests a duration that the option accepts (%#)", (parse, example, value) => {
  expect(() => parse("0")).toThrow(`such as ${example}.`);
  expect(parse(example)).toBe(value);
});
