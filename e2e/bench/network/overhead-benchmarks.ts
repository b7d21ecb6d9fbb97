// net.overhead: the bytes on all links of a node, in and out, while a network makes a block a second and signed payments
// come at an even rate. The daemons count them by type of message, and what TLS and WebSocket add is included.

import { metricSumsBy } from "@timecoin/runtime/pure/prometheus-text";
import { withRunningDaemons } from "../../harness/processes/compiled-daemon.ts";
import type { LocalNode } from "../../harness/processes/local-network.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { countFinal, OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import { atLeast, below, figure, timed } from "../figure.ts";

const LOADS = [
  { validators: 4, txPerSec: 200 },
  { validators: 16, txPerSec: 200 },
  { validators: 50, txPerSec: 50 },
];
const BLOCK_TIMES = { emptyBlockIntervalMs: 1_000, minBlockMs: 1_000 };
const SECONDS = 30;
const OFFER = { mode: "even", inBatch: 1, turnMs: 100, drainMs: 300_000, pollMs: 100 } as const;
/** For each message: a TLS record (22), and a WebSocket header with its mask (up to 8). */
const FRAMING_BYTES = 30;

/** One entry for each type of message. */
async function trafficOf(node: LocalNode) {
  const text = await node.metrics();
  const messages = metricSumsBy(text, "timecoin_p2p_messages_total", "type");
  return [...metricSumsBy(text, "timecoin_p2p_bytes_total", "type")].map(([type, bytes]) => ({
    node,
    type,
    bytes: bytes + FRAMING_BYTES * (messages.get(type) ?? 0),
  }));
}

const measureLoad = ({ validators, txPerSec }: (typeof LOADS)[number], seconds: number) =>
  withRunningDaemons({ validators, ...BLOCK_TIMES }, 3, async (network) => {
    const { nodes, rpcUrls } = network;
    const count = Math.round(txPerSec * seconds);
    const load = new OfferedLoad(
      rpcUrls,
      (await paymentsOn(network, rpcUrls, count)).prepare(count),
    );
    const before = (await Promise.all(nodes.map(trafficOf))).flat();
    const startedAtMs = performance.now();
    const outcome = await load.send({ ...OFFER, txPerSec, seconds });
    const elapsedSec = (performance.now() - startedAtMs) / 1_000;
    const after = (await Promise.all(nodes.map(trafficOf))).flat();
    const final = countFinal(outcome);
    if (final < count) throw new Error(`only ${final} of ${count} payments became final`);
    const bytesPerSec = (matches: (entry: (typeof after)[number]) => boolean): number => {
      const sum = (all: typeof after) => total(all.filter(matches).map(({ bytes }) => bytes));
      return (sum(after) - sum(before)) / elapsedSec;
    };
    const types = [...new Set(after.map(({ type }) => type))].map((type) => ({
      validators,
      type,
      bytesPerSec: Math.round(bytesPerSec((entry) => entry.type === type) / validators),
    }));
    const worst = Math.max(...nodes.map((node) => bytesPerSec((entry) => entry.node === node)));
    const name = `${validators} validators, ${txPerSec} payments a second`;
    return {
      busiest: timed(name, worst / 1_000, below(1_000), "kB/s"),
      types: types
        .filter((row) => row.bytesPerSec > 0)
        .sort((a, b) => b.bytesPerSec - a.bytesPerSec),
    };
  });

async function measureLoads(say: Say, loads: typeof LOADS, seconds: number) {
  const rows = [];
  for (const load of loads) {
    say(`${load.validators} validators`);
    rows.push(await measureLoad(load, seconds));
  }
  const counted = figure(
    "types of message counted",
    Math.min(...rows.map(({ types }) => types.length)),
    atLeast(1),
  );
  const figures = [counted, ...rows.map(({ busiest }) => busiest)];
  return { figures, tables: { types: rows.flatMap(({ types }) => types) } };
}

export const OVERHEAD_BENCHMARK: Benchmark = {
  name: "net.overhead",
  target: "under 1 MB/s",
  what: "bytes on all links of the busiest node, in and out",
  measure(say, scale, { validators } = {}) {
    const loads = LOADS.filter((load) => validators?.includes(load.validators) ?? true);
    return measureLoads(say, loads, Math.ceil(SECONDS * scale));
  },
};
