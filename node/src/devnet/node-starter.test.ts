import { expect, it } from "vitest";
import { checkSettings } from "./network-setup.ts";
import { nodeCommand } from "./node-starter.ts";

it.each([
  [{ "consensus.blockBudgetMs": "3s" }, "3s"],
  [{}, undefined],
])("gives a node the devnet's settings %o, and never the shell's", (settings, text) => {
  const env = { TIMECOIN_CONSENSUS_BLOCK_BUDGET_MS: "2s" };
  const { variables } = checkSettings({ validators: 1, settings });
  const command = nodeCommand("/devnet", "v0", { timedEntry: "timed.ts", env, variables });
  expect(command.env["TIMECOIN_CONSENSUS_BLOCK_BUDGET_MS"]).toBe(text);
});
