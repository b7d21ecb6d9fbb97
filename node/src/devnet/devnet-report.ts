// The report that a running devnet prints: nodes, funded accounts and next steps. It shows paths of key files, never
// keys. Pure.

import { formatForPeople } from "@timecoin/runtime/pure/print";
import type { RunningDevnet } from "@timecoin/sdk/node/devnet-schema";
import { type DevnetPlan, devnetPaths, opsUrlOf, rpcUrlOf } from "./devnet-plan.ts";

export interface ReportOptions {
  readonly plan: DevnetPlan;
  readonly directory: string;
  /** How time-cli is called here, e.g. `node node/src/time-cli.ts`. */
  readonly cli: string;
  /** Undefined if the devnet has no faucet. */
  readonly faucetUrl: string | undefined;
  readonly consoleUrl?: string | undefined;
  readonly isKept: boolean;
  /** Whether a node that exits is restarted. */
  readonly restarts: boolean;
  readonly sharesProcesses?: boolean | undefined;
}

/** At most this many rows are worth reading; the directory has the rest. */
const MAX_ROWS = 12;

const indent = (text: string): string => text.replaceAll(/^(?=.)/gm, "  ");

function tolerance(validators: number): string {
  const faults = Math.floor((validators - 1) / 3);
  if (faults > 0) return `tolerates ${faults} faulty of ${validators} validators`;
  const who = validators === 1 ? "1 validator tolerates" : `${validators} validators tolerate`;
  return `${who} no fault; the smallest tolerant network has 4`;
}

function nextSteps({ plan, directory, cli, faucetUrl }: ReportOptions): string {
  const paths = devnetPaths(directory);
  const [node] = plan.nodes;
  const [from, to] = plan.accounts;
  if (node === undefined) return "";
  const command = `${cli} -r ${rpcUrlOf(node)}`;
  const lines = [`${command} get-blockchain-info`];
  if (from !== undefined && to !== undefined) {
    lines.push(`${command} get-balance ${to.address}`);
    lines.push(`${command} send ${to.address} 12.5 --key ${paths.accountKey(from.name)}`);
  }
  if (faucetUrl !== undefined)
    lines.push(`${cli} faucet ${from?.address ?? "ADDRESS"} 10 --faucet-url ${faucetUrl}`);
  lines.push(`${cli} log-level debug --for 10m --devnet ${directory}`);
  lines.push(`curl -s ${opsUrlOf(node)}/status`);
  return `${lines.join("\n")}\n`;
}

function afterExit({ restarts, sharesProcesses }: ReportOptions): string {
  if (sharesProcesses === true) return "all are stopped. The nodes share processes";
  return restarts ? "it is restarted" : "all are stopped; --restart restarts it instead";
}

/** The first lines of the report. */
export const firstBlockReport = ({ chainId, nodes }: DevnetPlan, firstBlockMs: number): string =>
  `==> ${chainId} runs: first block on every node after ${(firstBlockMs / 1000).toFixed(1)} s\n` +
  `    ${tolerance(nodes.length)}\n\n`;

/** The rest of it. */
export function devnetReport(options: ReportOptions): string {
  const { plan, directory, faucetUrl, consoleUrl, isKept } = options;
  const paths = devnetPaths(directory);
  const shown = plan.nodes.slice(0, MAX_ROWS);
  const rows = shown.map((node) => ({
    node: node.name,
    RPC: rpcUrlOf(node),
    operations: opsUrlOf(node),
    log: paths.log(node.name),
  }));
  const hidden = plan.nodes.length - shown.length;
  const more = hidden > 0 ? `  and ${hidden} more in ${directory}\n` : "";
  const accounts = plan.accounts.map(({ name, address, amount }) => ({
    account: name,
    address,
    "initial TIME": amount,
    key: paths.accountKey(name),
  }));
  return [
    indent(formatForPeople(rows)),
    more,
    "\n",
    indent(formatForPeople(accounts)),
    `\n  faucet: ${faucetUrl ?? "none, because this devnet was created without one"}\n`,
    consoleUrl === undefined ? "" : `  console: ${consoleUrl}\n`,
    "\n  next:\n",
    indent(indent(nextSteps(options))),
    `\n  If a node exits, ${afterExit(options)}.\n`,
    `  Ctrl-C stops it; ${directory} is then ${isKept ? "kept" : "removed"}.\n`,
  ].join("");
}

/** The report for programs. */
export function runningDevnetOf({
  plan,
  directory,
  faucetUrl,
  consoleUrl,
}: ReportOptions): RunningDevnet {
  const paths = devnetPaths(directory);
  return {
    chainId: plan.chainId,
    directory,
    genesisFile: paths.genesis,
    nodes: plan.nodes.map((node) => ({
      name: node.name,
      rpcUrl: rpcUrlOf(node),
      opsUrl: opsUrlOf(node),
    })),
    accounts: plan.accounts.map(({ name, address }) => ({
      name,
      address,
      keyFile: paths.accountKey(name),
    })),
    ...(faucetUrl === undefined ? {} : { faucetUrl }),
    ...(consoleUrl === undefined ? {} : { consoleUrl }),
  };
}
