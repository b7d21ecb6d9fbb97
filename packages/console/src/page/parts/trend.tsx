// A figure with a chart of its last minutes.

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import UPlot from "uplot";
import type { Point } from "../finality-readings.ts";
import { useWidth } from "./use-width.ts";

interface Props {
  readonly title: string;
  readonly figure: string;
  readonly note: string;
  readonly points: readonly Point[];
  /** The times at the chart's two ends. */
  readonly span: readonly [number, number];
  readonly format: (value: number) => string;
}

const HEIGHT = 100;
const FONT = "11px system-ui, sans-serif";

/** Read at each drawing, so that the chart follows light and dark. */
const colour = (name: string) => (): string =>
  getComputedStyle(document.body).getPropertyValue(name);

function optionsOf(width: number, format: Props["format"]): UPlot.Options {
  const axis = { stroke: colour("--soft"), font: FONT, ticks: { show: false } };
  const ago = (chart: UPlot, at: number): string => {
    const seconds = Math.round((chart.scales["x"]?.max ?? at) - at);
    return seconds === 0
      ? "now"
      : seconds < 120
        ? `${seconds} s ago`
        : `${Math.round(seconds / 60)} min ago`;
  };
  return {
    width,
    height: HEIGHT,
    padding: [8, 12, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, auto: false },
      y: { range: (_chart, _min, max) => [0, 1.2 * (max || 1)] },
    },
    series: [
      {},
      {
        stroke: colour("--accent"),
        fill: colour("--accent-tint"),
        width: 1.5,
        points: { size: 4, fill: colour("--accent") },
      },
    ],
    axes: [
      {
        ...axis,
        size: 24,
        gap: 9,
        grid: { show: false },
        splits: (_chart, _axis, min, max) => [min, max],
        values: (chart, all) => all.map((at) => ago(chart, at)),
      },
      {
        ...axis,
        size: 50,
        space: 26,
        grid: { stroke: colour("--rule"), width: 1 },
        values: (chart, all) =>
          all.map((value) => (value === 0 ? "0" : chart.data[0].length === 0 ? "" : format(value))),
      },
    ],
  };
}

export function Trend({
  title,
  figure,
  note,
  points,
  span: [min, max],
  format,
}: Props): JSX.Element {
  const [box, width] = useWidth();
  const chart = useRef<UPlot | undefined>(undefined);
  useEffect(() => {
    if (width === 0 || box.current === null) return undefined;
    const made = new UPlot(optionsOf(width, format), [[], []], box.current);
    chart.current = made;
    return () => made.destroy();
  }, [width]);
  useEffect(() => {
    chart.current?.batch(() => {
      chart.current?.setData([points.map(([at]) => at), points.map(([, value]) => value)], false);
      chart.current?.setScale("x", { min, max });
    });
  });
  return (
    <section class="panel figure" aria-label={title}>
      <h2>{title}</h2>
      <p>
        <b class={figure === "–" ? "none" : undefined}>{figure}</b> <span class="soft">{note}</span>
      </p>
      <div class="chart" ref={box} aria-hidden="true" />
    </section>
  );
}
