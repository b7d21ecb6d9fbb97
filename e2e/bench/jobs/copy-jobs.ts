// The two steps of a chain's copy (docs/guides/testing/copies.md): its state, and a devnet that inherits that state.

import assert from "node:assert/strict";
import { join } from "node:path";
import { connect } from "@timecoin/sdk";
import { RunningDevnetSchema } from "@timecoin/sdk/node/devnet-schema";
import type { OutputLine } from "../../../tools/programs/run-command.ts";
import { readPeakResidentMiB } from "../../harness/processes/daemon-process.ts";
import { pidOfNode } from "../../harness/processes/devnet-pids.ts";
import type { LocalNode } from "../../harness/processes/local-network.ts";
import { type Cost, runMeasured, WAIT_MS } from "./cost.ts";
import { type LongChain, payerOf } from "./long-chain.ts";

const stateDirectoryOf = ({ network }: LongChain): string => join(network.directory, "state");

/** `source` is stopped. `startDevnet` checks the result. */
export async function createState(
  timed: string,
  chain: LongChain,
  source: LocalNode,
): Promise<Cost> {
  const from = ["--data-dir", source.dataDirectory, "--genesis-file", chain.network.paths.genesis];
  const { ms, usage } = await runMeasured([
    timed,
    "state",
    "create",
    ...from,
    "--out",
    stateDirectoryOf(chain),
  ]);
  return { ms, usage: { command: usage } };
}

/** `line` is what `timed devnet --json` prints. The peak is that of the largest node. */
async function inspectDevnet(
  line: string,
  address: string,
): Promise<{ readonly balance: string; readonly peakMiB: number }> {
  const { directory, nodes } = RunningDevnetSchema.parse(JSON.parse(line));
  const pids = await Promise.all(nodes.map(({ name }) => pidOfNode(directory, name)));
  const client = await connect(nodes.map(({ rpcUrl }) => rpcUrl));
  return {
    balance: await client.balance(address),
    peakMiB: Math.max(...pids.map(readPeakResidentMiB)),
  };
}

/** The time ends when the devnet runs. The payer must then have the `balance` that it has on the original chain. */
export async function startDevnet(timed: string, chain: LongChain, balance: string): Promise<Cost> {
  const startedAtMs = performance.now();
  let ms = Number.NaN;
  let inspection:
    | Promise<PromiseSettledResult<Awaited<ReturnType<typeof inspectDevnet>>>[]>
    | undefined;
  const onLine = ({ text, stream }: OutputLine, interrupt: () => void): void => {
    if (stream !== "stdout") return;
    ms = performance.now() - startedAtMs;
    inspection = Promise.allSettled([inspectDevnet(text, payerOf(chain)).finally(interrupt)]);
  };
  const flags = [
    "--state",
    stateDirectoryOf(chain),
    "--json",
    `--first-block-timeout=${WAIT_MS / 1_000}`,
  ];
  const { usage } = await runMeasured([timed, "devnet", ...flags], { onLine });
  const [seen] = (await inspection) ?? [];
  if (seen?.status !== "fulfilled")
    throw new Error("the devnet has not responded", { cause: seen?.reason });
  assert.equal(seen.value.balance, balance);
  return {
    ms,
    usage: { devnet: { ...usage, peakMiB: Math.max(usage.peakMiB, seen.value.peakMiB) } },
  };
}
