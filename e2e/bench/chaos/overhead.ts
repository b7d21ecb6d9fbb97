// chaos.overhead: the throughput of four compiled daemons with and without `faultInjection`, while no fault holds. The
// two take turns, and their medians are compared. Processes and no cluster: that would add more noise than 2 %.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { PAYMENT_TRIALS } from "../comparison/payments.ts";
import { timecoin } from "../comparison/timecoin.ts";
import { median } from "../comparison/trial.ts";
import { measurementOf, missed } from "./rows.ts";

const PAIRS = 7;
const SECONDS = 20;

async function measure(say: Say, scale: number): Promise<Measurement> {
  const ours = timecoin(compiledDaemon());
  const trial = PAYMENT_TRIALS.find(({ name }) => name === "throughput");
  const seconds = Math.max(5, Math.round(SECONDS * scale));
  const [plain, idle]: [number[], number[]] = [[], []];
  for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
    // Each goes first in every other pair.
    for (const faultInjection of [pair % 2 === 0, pair % 2 === 1]) {
      const create: typeof ours.create = (conditions) =>
        ours.create({ ...conditions, faultInjection });
      const figures = await trial?.measure({
        contender: { ...ours, create },
        validators: 4,
        seconds,
        txPerSec: undefined,
      });
      const rate = Math.round(figures?.["throughput"] ?? Number.NaN);
      (faultInjection ? idle : plain).push(rate);
      say(`${faultInjection ? "with" : "without"} fault injection: ${rate} a second`);
    }
  }
  const share = median(idle) / median(plain);
  const seen = `${(100 * share).toFixed(1)} % of the throughput; with: ${idle.join(", ")}; without: ${plain.join(", ")}`;
  const misses = missed({ "it costs more than 2 %": share >= 0.98 });
  return measurementOf([{ name: "idle fault injection", seen, misses }], scale);
}

export const OVERHEAD_BAR: Benchmark = {
  name: "chaos.overhead",
  bar: "throughput within 2 %",
  what: "four daemons with fault injection loaded and idle, against four without",
  measure,
};
