// `time-cli load`: offers payments to running nodes at an even rate, and tells how they fared. Loaded only when it is
// called.

import { readKeyFile } from "../adapters/local-files.ts";
import type { LoadNetwork } from "./load/load-network.ts";
import { RpcLoadNetwork } from "./load/rpc-load-network.ts";
import { startLoad } from "./load/start-load.ts";
import type { Load } from "./plan/experiment.ts";
import { SYSTEM_CLOCK } from "./system-clock.ts";
import type { BlockContent, HeightSeen } from "./verdict/observations.ts";
import { loadSummary } from "./verdict/report.ts";

export { stopOnSignals } from "../devnet/stop-on-signals.ts";

export interface LoadRunOptions {
  readonly load: Load;
  /** RPC of the nodes that take payments; the first one also makes the coins. */
  readonly urls: readonly [string, ...string[]];
  readonly keyFile: string;
  readonly durationMs: number;
  readonly drainMs: number;
  readonly seed: number;
  /** Ends the load before its time. */
  readonly stop: AbortSignal;
  readonly say: (line: string) => void;
}

/** The same network, with a note of each block and when it was first read. */
function noted(network: LoadNetwork, nowMs: () => number) {
  const head: HeightSeen[] = [];
  const contents: BlockContent[] = [];
  const noting: LoadNetwork = {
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
  return { noting, head, chain: { contents } };
}

export type LoadSummary = ReturnType<typeof loadSummary>;

/** @throws CodedError FUNDS_INSUFFICIENT, RPC_UNREACHABLE, RPC_BAD_ANSWER. */
export async function runLoad(options: LoadRunOptions): Promise<LoadSummary> {
  const { load, urls, durationMs, drainMs, seed, stop, say } = options;
  const startMs = SYSTEM_CLOCK.nowMs();
  const nowMs = (): number => SYSTEM_CLOCK.nowMs() - startMs;
  const { noting, ...seen } = noted(new RpcLoadNetwork(urls.map((url) => () => url)), nowMs);
  say("making coins");
  const running = await startLoad({
    load,
    seed,
    url: urls[0],
    network: noting,
    keys: readKeyFile(options.keyFile),
    clock: SYSTEM_CLOCK,
    nowMs,
  });
  say(`${load.ratePerSecond} payments a second for ${durationMs / 1_000} s`);
  await SYSTEM_CLOCK.sleep(durationMs, stop);
  const facts = await running.stop(drainMs);
  return loadSummary({ ...seen, endedAtMs: nowMs() }, facts);
}
