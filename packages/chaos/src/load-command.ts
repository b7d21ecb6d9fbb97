// `time-cli load`: sends payments to running nodes at a constant rate and reports the outcome. It prints the cost
// before it spends anything, and returns the remaining coins. Imported lazily.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { nameOf, type Target } from "@timecoin/sdk/client/endpoint";
import { usualFeeLimit } from "@timecoin/sdk/draft/build-transfer";
import { chainRules } from "./load/chain-calls.ts";
import type { FundingPlan } from "./load/funding-plan.ts";
import { LoadFunds } from "./load/load-funds.ts";
import type { LoadNetwork } from "./load/load-network.ts";
import { RpcLoadNetwork } from "./load/rpc-load-network.ts";
import { type Load, MAX_ACCOUNTS } from "./plan/experiment.ts";
import { SYSTEM_CLOCK } from "./system-clock.ts";
import type { BlockContent, HeightSeen } from "./verdict/observations.ts";
import { loadSummary } from "./verdict/report.ts";

export { stopOnSignals } from "@timecoin/runtime/stop-on-signals";

const RETURN_MS = 120_000;

export interface LoadRunOptions {
  /** dryRun only prints the cost. recover only returns the coins left by an earlier run. */
  readonly mode: "run" | "dryRun" | "recover";
  readonly allowsMainnet: boolean;
  readonly maxFee: Satoshi | undefined;
  readonly load: Load;
  /** RPC URLs of the nodes that receive payments. The first also receives the funding transactions. */
  readonly urls: readonly [Target, ...Target[]];
  readonly keyFile: string;
  readonly durationMs: number;
  readonly drainMs: number;
  readonly seed: number;
  /** Ends the load early. */
  readonly stop: AbortSignal;
  /** Aborts all waiting, including the return of the coins. */
  readonly now: AbortSignal;
  readonly say: (line: string) => void;
}

/** Wraps a network to record each block and when it was first read. */
function recorded(network: LoadNetwork, nowMs: () => number) {
  const head: HeightSeen[] = [];
  const contents: BlockContent[] = [];
  const recording: LoadNetwork = {
    memberCount: network.memberCount,
    submit: (member, transactions) => network.submit(member, transactions),
    async finalSince(height) {
      const since = await network.finalSince(height);
      if (since.height > height) {
        head.push({ atMs: nowMs(), height: since.height });
        contents.push({ ...since, stateRoot: "", convicted: [] });
      }
      return since;
    },
  };
  return { recording, head, chain: { contents } };
}

type LoadSummary = ReturnType<typeof loadSummary>;

/** Amounts are in TIME. */
interface Cost {
  /** Upper bound on the sum of all fees. */
  readonly maxFee: string;
  /** Held by the load's accounts while it runs. */
  readonly parked: string;
}

export interface LoadResult {
  readonly shown: Partial<LoadSummary & Cost> & {
    /** Coins left by an earlier run. */
    readonly recovered?: string;
    readonly returned?: string;
    /** What this run has cost. */
    readonly fee?: string;
  };
  /** Why the coins were not returned. The load's figures are still valid. */
  readonly failure?: CodedError;
}

/** Returns coins until the second stop signal or the timeout. */
const giveBack = (funds: LoadFunds, count: number, { now }: LoadRunOptions): Promise<Satoshi> =>
  funds.giveBack(count, AbortSignal.any([now, AbortSignal.timeout(RETURN_MS)]));

/** An earlier run may have had more accounts. */
async function recover(funds: LoadFunds, options: LoadRunOptions): Promise<string> {
  const recovered = await giveBack(funds, MAX_ACCOUNTS, options);
  if (recovered > 0n) options.say(`recovered ${formatTime(recovered)} TIME of an earlier run`);
  return formatTime(recovered);
}

function costOf({ maxCost, parked, splitFee, source }: FundingPlan): Cost & { text: string } {
  const cost = { maxFee: formatTime(maxCost), parked: formatTime(parked) };
  const text =
    `the load costs at most ${cost.maxFee} TIME in fees, ${formatTime(splitFee)} of it for splitting a coin of ` +
    `${formatTime(source.value)}; ${cost.parked} TIME go to accounts derived from the key, and what is left returns`;
  return { ...cost, text };
}

async function offer(
  funds: LoadFunds,
  plan: FundingPlan,
  { load, urls, durationMs, drainMs, stop, now, say }: LoadRunOptions,
): Promise<LoadSummary> {
  const startMs = SYSTEM_CLOCK.nowMs();
  const nowMs = (): number => SYSTEM_CLOCK.nowMs() - startMs;
  const { recording, ...seen } = recorded(new RpcLoadNetwork(urls.map((url) => () => url)), nowMs);
  say("making coins");
  const running = await funds.start(plan, recording, nowMs);
  say(`${load.ratePerSecond} payments a second for ${durationMs / 1_000} s`);
  await SYSTEM_CLOCK.sleep(durationMs, stop);
  const facts = await running.stop(drainMs, now);
  return loadSummary({ ...seen, endedAtMs: nowMs() }, facts);
}

/** Returns the coins even if the load fails. */
async function offerAndReturn(
  funds: LoadFunds,
  plan: FundingPlan,
  options: LoadRunOptions,
): Promise<LoadResult> {
  const [offered] = await Promise.allSettled([offer(funds, plan, options)]);
  options.say("returning the coins");
  const [back] = await Promise.allSettled([giveBack(funds, options.load.accounts, options)]);
  if (offered.status === "rejected") {
    // A funding transaction may become final after the accounts were found empty.
    options.say("the load failed; time-cli load --recover returns any coins that are left");
    throw offered.reason;
  }
  if (back.status === "rejected") {
    if (!(back.reason instanceof CodedError)) throw back.reason;
    return { shown: offered.value, failure: back.reason };
  }
  const fee = formatTime(plan.source.value - plan.change - back.value);
  return { shown: { ...offered.value, returned: formatTime(back.value), fee } };
}

/** @throws CodedError LOAD_MAINNET, LOAD_NOT_RETURNED, FEE_TOO_HIGH, FUNDS_INSUFFICIENT, NODE_BEHIND, RPC_*. */
export async function runLoad(options: LoadRunOptions): Promise<LoadResult> {
  const { load, urls, mode, maxFee, say } = options;
  const payer = readKeyFile(options.keyFile);
  const chain = await chainRules(urls[0]);
  if (!chain.isCaughtUp)
    throw new CodedError("NODE_BEHIND", `${nameOf(urls[0])} has not caught up`);
  const label = String(options.seed);
  const funds = new LoadFunds({ load, payer, label, chain, urls: () => urls, clock: SYSTEM_CLOCK });
  if (mode === "recover") return { shown: { recovered: await recover(funds, options) } };
  const isOnMainnet = chain.profile === "Mainnet" && mode === "run";
  const plan = await funds.plan(options.durationMs);
  const { text, ...cost } = costOf(plan);
  if (isOnMainnet && !options.allowsMainnet)
    throw new CodedError("LOAD_MAINNET", `${nameOf(urls[0])} serves a Mainnet; ${text}`);
  if (maxFee !== undefined && plan.maxCost > maxFee)
    throw new CodedError(
      "FEE_TOO_HIGH",
      `--max-fee is ${formatTime(maxFee)} TIME, but ${text}. A lower rate or a shorter run costs less`,
    );
  const usualLimit = usualFeeLimit(plan.parked);
  if (isOnMainnet && maxFee === undefined && plan.splitFee > usualLimit)
    throw new CodedError("FEE_TOO_HIGH", `${text}. Pay from a smaller coin, or pass --max-fee`);
  say(text);
  if (mode === "dryRun" || options.stop.aborted) return { shown: cost };
  const recovered = await recover(funds, options);
  const result = await offerAndReturn(funds, plan, options);
  return { ...result, shown: { ...result.shown, ...cost, recovered } };
}
