// `npm run stress`: a large network on the cluster of `npm start`, from `kubectl apply` to a report. The network is
// removed at the end, the cluster stays. It exits with 0 if every figure holds, 1 if one does not, 2 for a
// wrong command line.

import { parseOptions, reportFailure, usageFailure } from "../tools/command-line.ts";
import type { Figure } from "./figure.ts";
import { type StressRequest, stress } from "./stress/stress-run.ts";
import { txPerSecOf } from "./stress/targets.ts";

const OPTIONS = {
  validators: { type: "string", default: "50" },
  "full-nodes": { type: "string", default: "0" },
  minutes: { type: "string", default: "10" },
  rate: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const;

const USAGE = "npm run stress -- [--validators 50] [--full-nodes 0] [--minutes 10] [--rate 50]";
const HELP = `${USAGE}

  --validators N   4 to 100
  --full-nodes N   0 to 50; they follow the chain and do not vote
  --minutes N      how long the chain is measured under load
  --rate N         payments a second: 50 by default, and 20 with more than 50 validators

It first reports what the machine lacks for these members. Exit code 0 if every figure holds, 1 if not.`;

process.exit(await main());

async function main(): Promise<number> {
  try {
    const { values } = parseOptions({ options: OPTIONS }, USAGE);
    if (values.help) {
      console.log(HELP);
      return 0;
    }
    const validators = wholeOf("--validators", values.validators, [4, 100]);
    const request: StressRequest = {
      validators,
      fullNodes: wholeOf("--full-nodes", values["full-nodes"], [0, 50]),
      minutes: wholeOf("--minutes", values.minutes, [1, 1_440]),
      txPerSec: wholeOf("--rate", values.rate ?? `${txPerSecOf(validators)}`, [1, 1_000]),
    };
    const { figures, detail } = await stress(request, (line) => console.error(line));
    console.log(`\n${tableOf(figures)}\n\n${detail}`);
    return figures.every(({ isMet }) => isMet) ? 0 : 1;
  } catch (error) {
    return reportFailure(error);
  }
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

function wholeOf(option: string, text: string, [least, most]: readonly [number, number]): number {
  const value = Number(text);
  if (text !== "" && Number.isInteger(value) && value >= least && value <= most) return value;
  throw usageFailure(
    `${option} takes a whole number from ${least} to ${most}, not "${text}"`,
    USAGE,
  );
}
