import { expect, it } from "vitest";
import { timingCommand } from "./timing-command.ts";

function call(line: string) {
  const [logged, errors]: [string[], string[]] = [[], []];
  const out = {
    log: (text: string) => logged.push(text),
    error: (text: string) => errors.push(text),
  };
  const code = timingCommand(line.split(" "), out, { sizes: [4], delaysMs: [50] });
  return { code, text: logged.join("\n"), errors };
}

it("prints both tables at the given length, and names its replacement", () => {
  const { code, text, errors } = call("--runs 2 --heights 4 --json");
  const cell = { nodes: 4, delayMs: 50 };
  expect(code).toBe(0);
  expect(JSON.parse(text)).toMatchObject({
    runs: 2,
    heights: 4,
    viewChange: [cell, cell, cell, { ...cell, adversary: "withholding" }],
    roundZero: [{ ...cell, heights: 8 }],
  });
  expect(errors[0]).toContain("npm run sim -- --table");
});

it("prints only the table that is asked for", () => {
  const { text } = call("--runs 1 --heights 3 --only roundZero");
  expect(text).toMatch(/^\| n \| δ = 50 ms \|\n.*\n\| 4 \| [\d.]+ %, \d+ ms \|$/);
});

it.each(["--runs 0", "--only all", "--what"])("ends with 2 for %s", (line) => {
  expect(call(line).code).toBe(2);
});
