// The live figures of a chain: block interval, finality and payments a second.

import type { JSX } from "preact";
import type { ChainState, ChainView } from "../../api.ts";
import type { Point } from "../finality-readings.ts";
import { duration, whole } from "../format.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Trend } from "../parts/trend.tsx";
import type { PaceSample } from "../recent-blocks.ts";

const [MIN_SPAN_SECONDS, MAX_SPAN_SECONDS] = [30, 300];
/** A figure is the mean of this many of the newest samples. */
const MEAN_OF = 5;

const rate = (value: number): string =>
  value < 10 ? String(Number(value.toFixed(1))) : whole(value);
const spanMs = ({ fromMs, toMs }: PaceSample): number => Math.max(1, toMs - fromMs);
const sum = (values: readonly number[]): number =>
  values.reduce((total, value) => total + value, 0);

const STOPS: Readonly<Record<ChainState, string | undefined>> = {
  Deciding: undefined,
  NoQuorum: "no quorum",
  Halted: "halted",
  NotStarted: "no blocks yet",
  Unknown: "not known",
};

/** Why no figure is the present one. */
export const describeStop = (chain: ChainView | undefined): string | undefined =>
  STOPS[chain?.state ?? "Unknown"];

export function Pace({
  open: { view, recent, finality },
}: {
  readonly open: OpenNetwork;
}): JSX.Element {
  const samples = recent.data?.samples ?? [];
  const nowSeconds = Date.now() / 1_000;
  const shownSeconds = nowSeconds - (samples[0]?.toMs ?? Date.now()) / 1_000;
  const span = [
    nowSeconds - Math.min(Math.max(shownSeconds, MIN_SPAN_SECONDS), MAX_SPAN_SECONDS),
    nowSeconds,
  ] as const;
  const pointsOf = (value: (sample: PaceSample) => number): readonly Point[] =>
    samples.map((sample) => [sample.toMs / 1_000, value(sample)]);
  const newest = samples.slice(-MEAN_OF);
  const newestMs = sum(newest.map(spanMs));
  const stop = describeStop(view.chain);
  const lack = stop ?? (recent.failure || newest.length === 0 ? "not known" : undefined);
  const { presentMs } = finality;
  return (
    <>
      <Trend
        title="Block interval"
        figure={lack ? "–" : duration(newestMs / sum(newest.map(({ blocks }) => blocks)))}
        note={lack ?? ""}
        points={pointsOf((sample) => spanMs(sample) / sample.blocks)}
        span={span}
        format={duration}
      />
      <Trend
        title="Finality"
        figure={presentMs === undefined ? "–" : duration(presentMs)}
        note={
          presentMs === undefined
            ? (stop ?? "no recent payment seen")
            : `mean at ${view.finality?.member ?? "one member"}`
        }
        points={finality.points}
        span={span}
        format={duration}
      />
      <Trend
        title="Payments a second"
        figure={lack ? "–" : rate((1_000 * sum(newest.map(({ payments }) => payments))) / newestMs)}
        note={lack ?? ""}
        points={pointsOf((sample) => (1_000 * sample.payments) / spanMs(sample))}
        span={span}
        format={rate}
      />
    </>
  );
}
