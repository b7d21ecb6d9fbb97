import { expect, it } from "vitest";
import { runMeasured } from "./cost.ts";

const HELD_MIB = 200;
const HOLD = `globalThis.held = Buffer.alloc(${HELD_MIB} * 2 ** 20, 1)`;

it("reports a program's own peak memory, and not that of the process that starts it", async () => {
  const held = Buffer.alloc(HELD_MIB * 2 ** 20, 1);
  const peakOf = async (code: string) =>
    (await runMeasured(["--max-old-space-size=128", "--eval", code])).usage.peakMiB;
  expect(await peakOf("0")).toBeLessThan(held.length / 2 ** 20);
  expect(await peakOf(HOLD)).toBeGreaterThan(HELD_MIB);
});
