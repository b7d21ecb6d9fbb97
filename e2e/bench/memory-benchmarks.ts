// net.memory: the resident memory of the largest of four daemons: after 1,000 blocks, while 40,000 signed payments are
// sent to them as fast as they accept them, and while the same payments are sent to a halted chain.

import { withRunningDaemons } from "../harness/processes/compiled-daemon.ts";
import { allReach, type LocalNetwork } from "../harness/processes/local-network.ts";
import { type Benchmark, type Measurement, type Say } from "./benchmark.ts";
import { countFinal, OfferedLoad } from "./comparison/offered-load.ts";
import { paymentsOn } from "./comparison/timecoin-api.ts";
import { below, exactly, type Figure, figure, timed } from "./figure.ts";

const LOADED = { validators: 4, emptyBlockIntervalMs: 1_000 };
/** The limit for each step: the blocks, the sending, and the wait for finality. */
const WAIT_MS = 300_000;
const SAMPLE_MS = 100;
const HALTED_SECONDS = 20;

export const largest = ({ nodes }: LocalNetwork, of: "residentMiB" | "peakResidentMiB"): number =>
  Math.max(...nodes.map((node) => node[of]()));

/** A size of 0 means that the process has ended, or that the system has no /proc. */
export const residentFigure = (name: string, mib: number): Figure =>
  timed(name, mib === 0 ? Number.NaN : (mib * 2 ** 20) / 1e6, below(500), "MB");

/** Payments that do not depend on each other, for the first `entries` nodes. */
async function loadOf(network: LocalNetwork, payments: number, entries: number) {
  const urls = network.rpcUrls.slice(0, entries);
  return new OfferedLoad(urls, (await paymentsOn(network, urls, payments)).prepare(payments));
}

const underPayments = (size: number) =>
  withRunningDaemons(LOADED, 1, async (network) => {
    const load = await loadOf(network, size, LOADED.validators);
    let mib = 0;
    const timer = setInterval(
      () => (mib = Math.max(mib, largest(network, "residentMiB"))),
      SAMPLE_MS,
    );
    const offer = { mode: "window", size, seconds: WAIT_MS / 1_000, drainMs: WAIT_MS } as const;
    const outcome = await load.send(offer).finally(() => clearInterval(timer));
    return { mib, final: countFinal(outcome) };
  });

/** Two validators are down while the payments come, so the node admits all that it can. Then the chain continues. */
const whileHalted = (size: number, seconds: number) =>
  withRunningDaemons(LOADED, 1, async (network) => {
    const load = await loadOf(network, size, 1);
    // Restart, so that the peak is not that of making the coins.
    await Promise.all(network.nodes.map((node) => node.end("SIGTERM")));
    const [present, absent] = [network.nodes.slice(0, 2), network.nodes.slice(2)];
    for (const node of present) node.start();
    await allReach(present, 1, WAIT_MS);
    await load.send({ mode: "window", size, seconds });
    const mib = largest(network, "peakResidentMiB");
    for (const node of absent) node.start();
    // Sends nothing more, and waits for what was admitted.
    await load.send({ mode: "window", size: 0, seconds: 0, drainMs: WAIT_MS });
    return { mib, laterMiB: largest(network, "peakResidentMiB") };
  });

async function measure(say: Say, scale: number): Promise<Measurement> {
  const [blocks, payments] = [Math.ceil(1_000 * scale), Math.ceil(40_000 * scale)];
  say(`${blocks} blocks`);
  const quietMiB = await withRunningDaemons(
    { validators: 4, emptyBlockIntervalMs: 50 },
    1,
    async (network) => {
      await network.node(0).waitForHeight(blocks, WAIT_MS);
      return largest(network, "residentMiB");
    },
  );
  say(`${payments} payments`);
  const loaded = await underPayments(payments);
  say("the same on a halted chain");
  const halted = await whileHalted(payments, Math.max(1, HALTED_SECONDS * scale));
  return {
    figures: [
      figure("payments final", loaded.final, exactly(payments)),
      residentFigure("after 1,000 blocks", quietMiB),
      timed("peak with 40,000 payments at once", loaded.mib, undefined, "MiB"),
      timed("peak if the chain is halted", halted.mib, undefined, "MiB"),
      timed("peak until it has resumed", halted.laterMiB, undefined, "MiB"),
    ],
  };
}

export const MEMORY_BENCHMARK: Benchmark = {
  name: "net.memory",
  target: "under 500 MB after 1,000 blocks",
  what: "resident memory of the largest of four daemons",
  measure,
};
