// The geometry that all panels of the timeline share: its frame, and axes with round steps. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { type Content, type Markup, markup } from "../markup.ts";
import type { Span } from "../timeline.ts";

export const WIDTH = 1040;
export const LEFT = 196;
export const RIGHT = WIDTH - 20;
/** An upper estimate for the timeline's font. */
export const LETTER_WIDTH = 6.8;

const MAX_TIME_STEPS = 12;
const TIME_STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800];
const HOUR_MS = 3_600_000;

export type Scale = (value: number) => number;

export const tenths = (value: number): number => Math.round(value * 10) / 10;

/** The smallest of 1, 2, 5, 10, 20 and so on that divides a range into at most this many steps. */
export function roundStep(range: number, maxSteps: number): number {
  const least = Math.max(1, range / maxSteps);
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

export const multiples = (step: number, from: number, to: number): readonly number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);

export function timeTicks(durationMs: number): readonly number[] {
  const stepMs =
    TIME_STEPS_S.map((seconds) => seconds * 1_000).find(
      (ms) => ms * MAX_TIME_STEPS >= durationMs,
    ) ?? roundStep(durationMs / HOUR_MS, MAX_TIME_STEPS) * HOUR_MS;
  return multiples(stepMs, 0, durationMs);
}

/** Examples: 45s, 2m, 2m30s. */
export function clockText(atMs: number): string {
  const seconds = Math.round(atMs / 1_000);
  const parts = [
    [Math.floor(seconds / 3_600), "h"],
    [Math.floor(seconds / 60) % 60, "m"],
    [seconds % 60, "s"],
  ] as const;
  return parts.map(([count, unit]) => (count === 0 ? "" : `${count}${unit}`)).join("") || "0s";
}

/** For reading at a glance: 231ms, 18.4s, 2m5s. */
export function roughText(durationMs: number): string {
  if (durationMs < 1_000) return formatDuration(durationMs);
  return durationMs < 60_000 ? `${tenths(durationMs / 1_000)}s` : clockText(durationMs);
}

export const timeScale =
  (durationMs: number): Scale =>
  (atMs) =>
    tenths(LEFT + Math.min(1, Math.max(0, atMs / Math.max(1, durationMs))) * (RIGHT - LEFT));

export interface Axis {
  readonly y: Scale;
  readonly ticks: readonly { readonly value: number; readonly label: string }[];
}

/** Covers whole numbers from `least` to `most`. */
export function linearAxis(least: number, most: number, height: number): Axis {
  const step = roundStep(most - least, 3);
  const from = Math.floor(least / step) * step;
  const to = Math.max(from + step, Math.ceil(most / step) * step);
  return {
    y: (value) => tenths(height * (1 - (value - from) / (to - from))),
    ticks: multiples(step, from, to).map((value) => ({ value, label: value.toLocaleString("en") })),
  };
}

/** Covers these times in powers of ten, so that a one-minute halt and 50 ms blocks are both visible. */
export function logAxis(valuesMs: readonly number[], height: number): Axis {
  const powers = valuesMs.map((ms) => Math.log10(Math.max(10, ms)));
  const from = Math.floor(powers.reduce((a, b) => Math.min(a, b), 3));
  const to = Math.ceil(powers.reduce((a, b) => Math.max(a, b), from + 1));
  return {
    y: (ms) => tenths(height * (1 - Math.max(0, Math.log10(ms) - from) / (to - from))),
    ticks: multiples(1, from, to).map((power) => ({
      value: 10 ** power,
      label: formatDuration(10 ** power),
    })),
  };
}

/** One entry of a panel's legend. `sample` draws into a box of 20 by 10. */
export interface Key {
  readonly sample: Markup;
  readonly text: string;
}

/** A band of the timeline. Its body draws from y = 0 to `height`. */
export interface Panel {
  readonly title: string;
  readonly keys: readonly Key[];
  readonly height: number;
  readonly body: Content;
}

export const boxKey = (className: string, text: string): Key => ({
  sample: markup`<rect class="${className}" width="20" height="10"/>`,
  text,
});

export const lineKey = (className: string, text: string): Key => ({
  sample: markup`<path class="${className}" d="M0 5h20"/>`,
  text,
});

/** Shortens a text to a width; "" if too little of it would be left. */
export function fitted(text: string, width: number): string {
  const [letters, most] = [Array.from(text), Math.floor(width / LETTER_WIDTH)];
  if (letters.length <= most) return text;
  return most < 5 ? "" : `${letters.slice(0, most - 1).join("")}…`;
}

export interface Extent {
  readonly left: number;
  readonly width: number;
}

/** At least a pixel wide. */
export const extentOf = ({ fromMs, toMs }: Span, x: Scale): Extent => ({
  left: x(fromMs),
  width: Math.max(1, tenths(x(toMs) - x(fromMs))),
});

/** Joins spans that are less than a pixel apart, so that a drawing's size does not grow with the run's length. */
export function extentsOf(spans: readonly Span[], x: Scale): readonly Extent[] {
  const joined: Extent[] = [];
  for (const span of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const [last, next] = [joined.at(-1), extentOf(span, x)];
    if (last === undefined || next.left >= last.left + last.width + 1) joined.push(next);
    else {
      const width = Math.max(last.width, tenths(next.left + next.width - last.left));
      joined[joined.length - 1] = { left: last.left, width };
    }
  }
  return joined;
}

/** The spans as bars of one path; nothing if there are none. */
export function bars(
  className: string,
  extents: readonly Extent[],
  top: number,
  height: number,
): Content {
  const outline = extents.map(({ left, width }) => `M${left} ${top}h${width}v${height}h-${width}z`);
  return extents.length > 0 && markup`<path class="${className}" d="${outline.join("")}"/>`;
}
