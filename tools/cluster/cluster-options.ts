// The options of the commands that create a cluster.
import { wholeNumber } from "@timecoin/runtime/whole-number";
import type { Command } from "commander";
import { defaultClusterName } from "./cluster.ts";

const MAX_WORKERS = 8;

export interface ClusterOptions {
  readonly name: string;
  readonly workers: number;
  readonly yes: boolean;
}

export function addClusterOptions(command: Command): Command {
  return command
    .option("--name <name>", "the name of the kind cluster", defaultClusterName)
    .option("--workers <count>", "nodes beside the control plane", wholeNumber(0, MAX_WORKERS), 0)
    .option("--yes", "install packages without asking", false);
}
