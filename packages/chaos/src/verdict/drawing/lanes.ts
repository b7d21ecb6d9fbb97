// The panels of the timeline that show spans of time in rows: steps, the members that they hit, and alerts. Pure.

import { alertNamesOf } from "../../plan/alerts.ts";
import { rateText, someOf } from "../../plan/describe.ts";
import { type Content, markup } from "../markup.ts";
import type { Timeline } from "../report.ts";
import { stepLabel } from "../summary.ts";
import type { Span } from "../timeline.ts";
import {
  bars,
  boxKey,
  extentOf,
  extentsOf,
  fitted,
  LEFT,
  LETTER_WIDTH,
  type Panel,
  RIGHT,
  type Scale,
} from "./axes.ts";

const ROW = 20;
const BAR = 12;
/** In a larger network, members that the same faults hit share a row. */
const MAX_SINGLE_ROWS = 10;

type Step = Timeline["steps"][number];

export const spanOfStep = (step: Step): Span => ({
  fromMs: step.injectedFromMs ?? step.startedAtMs,
  toMs: step.endedAtMs,
});

function row(position: number, label: string, title: string, content: Content): Content {
  return markup`<g transform="translate(0 ${position * ROW})"><title>${title}</title>
<text class="tl-label" x="${LEFT - 10}" y="14">${fitted(label, LEFT - 10)}</text>
<path class="tl-grid" d="M${LEFT} 10H${RIGHT}"/>
${content}</g>`;
}

function stepRow({ steps, experiment }: Timeline, x: Scale): Content {
  const labels = steps.map((step) => {
    const { left, width } = extentOf(spanOfStep(step), x);
    const name = stepLabel(step, steps);
    const faults = step.injections.map(({ kind, fault = kind }) => fault);
    const load = experiment.steps.find((one) => one.name === step.name)?.load;
    const parts = [step.change?.change, ...faults, load && rateText(load.ratePerSecond)];
    const whole = `${name}: ${parts.filter((part) => part !== undefined).join(" + ") || "no fault"}`;
    const text = fitted(width > (name.length + 12) * LETTER_WIDTH ? whole : name, width - 8);
    return (
      text !== "" &&
      markup`<text class="tl-on-step" x="${left + 5}" y="14">${text}<title>${whole}</title></text>`
    );
  });
  return row(0, "step", "Steps", [
    bars("tl-step", extentsOf(steps.map(spanOfStep), x), 1, 18),
    labels,
  ]);
}

/** Undefined if no step has stages. */
function stageRow({ steps }: Timeline, x: Scale): Content {
  const stages = steps.flatMap((step) => step.stages ?? []);
  if (stages.length === 0) return undefined;
  const marks = stages.map(({ name, startedAtMs, endedAtMs }) => {
    const { left, width } = extentOf({ fromMs: startedAtMs, toMs: endedAtMs }, x);
    return markup`${bars("tl-step", [{ left, width }], 1, 18)}<path class="tl-edge" d="M${left} 1v18"/><text class="tl-on-step" x="${left + 5}" y="14">${fitted(name, width - 8)}<title>${name}</title></text>`;
  });
  return row(1, "stage", "Stages", marks);
}

/** The members that a step stopped or froze. A stored report of an earlier release names only the kind of a fault. */
const downIn = ({ injections }: Step): ReadonlySet<string> =>
  new Set(
    injections
      .filter(
        ({ kind, fault = "" }) => kind === "process" || /^disk (Wipe|Damage|Full)/.test(fault),
      )
      .flatMap(({ members }) => members),
  );

interface Group {
  readonly names: readonly string[];
  readonly steps: readonly Step[];
  /** Those of the steps in which its members were down. */
  readonly down: ReadonlySet<Step>;
}

/** Includes a member that joined and left again. Members that no fault hit come last in a large network. */
function groupsOf({ members, steps }: Timeline): readonly Group[] {
  const hit = steps.map(({ injections }) => new Set(injections.flatMap((one) => one.members)));
  const names = [
    ...new Set([...members.map(({ name }) => name), ...hit.flatMap((set) => [...set])]),
  ];
  const positionsOf = (name: string) =>
    hit.flatMap((set, position) => (set.has(name) ? [position] : []));
  const down = steps.map(downIn);
  const keyOf = (name: string): string =>
    names.length > MAX_SINGLE_ROWS
      ? positionsOf(name)
          .map((position) => `${position} ${down[position]?.has(name)}`)
          .join()
      : name;
  const groups = [...Map.groupBy(names, keyOf).values()].map((same) => ({
    names: same,
    steps: steps.filter((_, position) => hit[position]?.has(same[0] ?? "")),
    down: new Set(steps.filter((_, position) => down[position]?.has(same[0] ?? ""))),
  }));
  const firstHitMs = (group: Group): number => group.steps[0]?.startedAtMs ?? Number.MAX_VALUE;
  return names.length > MAX_SINGLE_ROWS
    ? groups.toSorted((a, b) => firstHitMs(a) - firstHitMs(b))
    : groups;
}

function memberRow(
  { names, steps, down }: Group,
  position: number,
  { durationMs }: Timeline,
  x: Scale,
): Content {
  const recoveries = steps.map(({ endedAtMs, backMs }) => {
    const slowestMs = Math.max(...names.map((name) => backMs[name] ?? Number.POSITIVE_INFINITY));
    return { fromMs: endedAtMs, toMs: Math.min(durationMs, endedAtMs + slowestMs) };
  });
  const label = someOf(names, names.length === 2 ? 2 : 1);
  return row(position, label, someOf(names, names.length), [
    bars("tl-hit", extentsOf(steps.filter((step) => !down.has(step)).map(spanOfStep), x), 4, BAR),
    bars("tl-down", extentsOf([...down].map(spanOfStep), x), 4, BAR),
    bars("tl-back", extentsOf(recoveries, x), 7, BAR / 2),
  ]);
}

export function faultPanel(report: Timeline, x: Scale): Panel {
  const groups = groupsOf(report);
  const isShared = groups.some(({ names }) => names.length > 1);
  const stages = stageRow(report, x);
  const firstRow = stages === undefined ? 1 : 2;
  return {
    title: "Faults",
    keys: [
      boxKey("tl-hit", "running with a fault"),
      boxKey("tl-down", "stopped or frozen"),
      {
        sample: markup`<rect class="tl-back" y="2" width="20" height="6"/>`,
        text: isShared ? "until the row's last member is back" : "until it is back",
      },
    ],
    height: (groups.length + firstRow) * ROW,
    body: [
      stepRow(report, x),
      stages,
      groups.map((group, index) => memberRow(group, index + firstRow, report, x)),
    ],
  };
}

/** Undefined if the experiment names no alerts. */
export function alertPanel({ alerts, experiment }: Timeline, x: Scale): Panel | undefined {
  if (alerts === null || experiment.alerts === undefined) return undefined;
  const { firing } = experiment.alerts;
  const unknown = extentsOf(alerts.gaps, x);
  const rows = alertNamesOf(experiment.alerts).map((name, position) => {
    const own = alerts.spans.filter((span) => span.name === name);
    const inState = (state: string) =>
      extentsOf(
        own.filter((span) => span.state === state),
        x,
      );
    const expected = firing.includes(name) ? "must fire" : "must not fire";
    return row(position, name, `${name} ${expected}`, [
      bars("tl-unknown", unknown, 4, BAR),
      bars("tl-pending", inState("Pending"), 4.5, BAR - 1),
      bars("tl-firing", inState("Firing"), 4, BAR),
      markup`<text class="tl-note" x="${LEFT + 4}" y="14">${expected}</text>`,
    ]);
  });
  const keys = [boxKey("tl-firing", "firing"), boxKey("tl-pending", "pending")];
  return {
    title: "Alerts",
    keys:
      unknown.length === 0 ? keys : [...keys, boxKey("tl-unknown", "no response from Prometheus")],
    height: rows.length * ROW,
    body: rows,
  };
}
