// Compares each job at its small input and at its large one, as figures and as a table. Pure.

import { total } from "../comparison/total.ts";
import { atMost, type Figure, figure, timed } from "../figure.ts";
import { table } from "../record/page.ts";
import { type JobRun, MB_PER_MIB } from "./cost.ts";

export const MAX_CPU_GROWTH = 12;
export const MAX_PEAK_MB = 500;

export interface Growth {
  readonly small: JobRun;
  readonly large: JobRun;
}

type Quantity = (run: JobRun) => number;

const seconds: Quantity = ({ ms }) => ms / 1_000;
const cpuSeconds: Quantity = ({ usage }) =>
  total(Object.values(usage).map(({ cpuMs }) => cpuMs)) / 1_000;
const cpuSecondsOf =
  (role: string): Quantity =>
  ({ usage }) =>
    (usage[role]?.cpuMs ?? Number.NaN) / 1_000;
/** Of the largest process. A process that has ended too early reads as 0, which is no measurement. */
const peakMb: Quantity = ({ usage }) =>
  MB_PER_MIB * Math.max(...Object.values(usage).map(({ peakMiB }) => peakMiB || Number.NaN));

export function pairRuns(small: readonly JobRun[], large: readonly JobRun[]): readonly Growth[] {
  return small.map((run) => {
    const other = large.find(({ job }) => job === run.job);
    if (other === undefined) throw new Error(`${run.job} has not run with the large input`);
    return { small: run, large: other };
  });
}

/** The values are those of the large input. */
export function growthFigures({ small, large }: Growth): readonly Figure[] {
  const figures = [
    figure("input", large.input, undefined, large.unit),
    timed("time", seconds(large), undefined, "s"),
    ...Object.keys(large.usage).map((role) =>
      timed(`CPU time of the ${role}`, cpuSecondsOf(role)(large), undefined, "s"),
    ),
    timed(
      "growth of CPU time",
      cpuSeconds(large) / cpuSeconds(small),
      atMost(MAX_CPU_GROWTH),
      "times",
    ),
    timed("peak memory", peakMb(large), atMost(MAX_PEAK_MB), "MB"),
  ];
  return figures.map((one) => ({ ...one, name: `${large.job}: ${one.name}` }));
}

function rowOf({ small, large }: Growth): readonly string[] {
  const cell = (quantity: Quantity, digits = 2): string => {
    const [from, to] = [quantity(small), quantity(large)];
    return `${from.toFixed(digits)} → ${to.toFixed(digits)} (${(to / from).toFixed(1)}×)`;
  };
  const roles = Object.keys(large.usage).map((role) => `${role} ${cell(cpuSecondsOf(role))}`);
  const input = `${small.input} → ${large.input} ${large.unit}`;
  return [large.job, input, cell(seconds), cell(cpuSeconds), roles.join(", "), cell(peakMb, 0)];
}

export const growthTable = (jobs: readonly Growth[]): string =>
  table(
    ["job", "input", "time, s", "CPU time, s", "by process", "peak memory, MB"],
    jobs.map(rowOf),
  );
