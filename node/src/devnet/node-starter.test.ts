import { expect, it } from "vitest";
import { nodeCommand } from "./node-starter.ts";

it.each([
  [3_000, "3000"],
  [undefined, undefined],
])("gives a node the devnet's block budget of %s, and never the shell's", (blockBudgetMs, text) => {
  const env = { TIMECOIN_CONSENSUS_BLOCK_BUDGET_MS: "2s" };
  const command = nodeCommand("/devnet", "v0", { timedEntry: "timed.ts", env, blockBudgetMs });
  expect(command.env["TIMECOIN_CONSENSUS_BLOCK_BUDGET_MS"]).toBe(text);
});
