// `npm run stress`: a large network on the cluster of `npm start`, from `kubectl apply` to a report. The network is
// removed at the end, the cluster stays. It exits with 0 if every figure holds, 1 if one does not, 2 for a
// wrong command line.

import { wholeNumber } from "@timecoin/runtime/whole-number";
import { createCommand, reportFailure } from "../../tools/programs/command-line.ts";
import type { Figure } from "./figure.ts";
import { type StressRequest, stress } from "./stress/stress-run.ts";
import { txPerSecOf } from "./stress/targets.ts";

type Options = Omit<StressRequest, "txPerSec"> & { readonly rate?: number };

const command = createCommand("npm run stress --")
  .description(
    "Measures a large network on kind. It first reports what the machine lacks for these members. Exit code 0 if every figure holds, 1 if not.",
  )
  .option("--validators <count>", "4 to 100", wholeNumber(4, 100), 50)
  .option(
    "--full-nodes <count>",
    "0 to 50; they follow the chain and do not vote",
    wholeNumber(0, 50),
    0,
  )
  .option(
    "--minutes <count>",
    "how long the chain is measured under load",
    wholeNumber(1, 1_440),
    10,
  )
  .option(
    "--rate <count>",
    "payments a second: 50 by default, and 20 with more than 50 validators",
    wholeNumber(1, 1_000),
  );

process.exit(await main().catch(reportFailure));

async function main(): Promise<number> {
  const { rate, ...sizes } = command.parse().opts<Options>();
  const request = { ...sizes, txPerSec: rate ?? txPerSecOf(sizes.validators) };
  const { figures, detail } = await stress(request, (line) => console.error(line));
  console.log(`\n${tableOf(figures)}\n\n${detail}`);
  return figures.every(({ isMet }) => isMet) ? 0 : 1;
}

/** Markdown, and readable in a terminal. */
function tableOf(figures: readonly Figure[]): string {
  const rows = figures.map(({ name, value, target, isMet }) => {
    const holds = target === "" ? "" : "holds";
    return [name, value, target, isMet ? holds : "**fails**"];
  });
  return [["figure", "measured", "must be", ""], ["---", "---", "---", "---"], ...rows]
    .map(
      (row) => `| ${row.map((cell, column) => cell.padEnd(column === 0 ? 44 : 14)).join(" | ")} |`,
    )
    .join("\n");
}
