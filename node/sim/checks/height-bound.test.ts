import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { NODE_CONFIG } from "../modes/node-config.ts";
import { heightBoundMs, steadyTimeouts } from "./height-bound.ts";

it("gives the results of the manual's examples", () => {
  const page = readFileSync(new URL("../../../docs/reference/pauses.md", import.meta.url), "utf8");
  const rows = page.match(/(?<=\| )(?:[\d,]+ \| ){6}[\d.]+(?= s \|)/g) ?? [];
  expect(rows).toHaveLength(7);
  for (const row of rows) {
    const cells = row.replaceAll(",", "").split("|").map(Number);
    const [validators = 0, validatorsPerCore, intervalMs = 0, delayMs = 0] = cells;
    const [blockBytes = 0, faultyLeaders = 0, seconds = 0] = cells.slice(4);
    const settings = { ...NODE_CONFIG.consensus, validatorsPerCore };
    const timeouts = steadyTimeouts(settings, validators, delayMs);
    const inputs = { ...timeouts, settings, intervalMs, delayMs, blockBytes, faultyLeaders };
    expect(heightBoundMs(inputs) / 1_000).toBeCloseTo(seconds, 1);
  }
});
