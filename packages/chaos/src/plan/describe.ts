// A fault in a few words, for plans and reports. Pure.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { type Fault, kindOf } from "./experiment.ts";

/** The settings that are present, each through its own wording. */
const present = (...parts: readonly [number | undefined, (value: number) => string][]): string[] =>
  parts.flatMap(([value, word]) => (value === undefined ? [] : [word(value)]));

function networkText(network: NonNullable<Fault["network"]>): string {
  const effects = present(
    [network.delay, (ms) => `delay ${formatDuration(ms)}`],
    [network.jitter, (ms) => `jitter ${formatDuration(ms)}`],
    [network.lossPermille, (permille) => `loss ${permille / 10}%`],
    [network.duplicatePermille, (permille) => `duplicates ${permille / 10}%`],
    [network.reorderPermille, (permille) => `reordering ${permille / 10}%`],
    [network.bytesPerSecond, (bytes) => `${bytes} bytes/s`],
  );
  return `${effects.join(", ")} (${network.direction})`;
}

function settingsText(fault: Fault): string {
  const { process, network, latency, partition, clock, disk, dns, stress, byzantine } = fault;
  if (network !== undefined) return networkText(network);
  if (partition !== undefined) return `from ${partition.from} (${partition.direction})`;
  if (clock !== undefined) return `skew ${formatDuration(clock.skew)}`;
  if (disk !== undefined) return [disk.action, ...present([disk.delay, formatDuration])].join(" ");
  if (latency !== undefined) {
    const { preset, links } = latency;
    const own = links.length === 0 ? [] : [`${links.length} link${links.length > 1 ? "s" : ""}`];
    return [...(preset === undefined ? [] : [preset]), ...own].join(" and ");
  }
  if (stress !== undefined) {
    return present(
      [stress.cpuPercent, (percent) => `CPU ${percent}%`],
      [stress.memoryBytes, (bytes) => `memory ${Math.ceil(bytes / 2 ** 20)} MiB`],
    ).join(", ");
  }
  return process?.action ?? dns?.action ?? byzantine?.behaviour ?? "";
}

/** Examples: "process Kill", "network delay 100ms (Egress)". */
export const faultText = (fault: Fault): string =>
  `${kindOf(fault)} ${settingsText(fault)}${fault.via === undefined ? "" : ` via ${fault.via}`}`;

export const rateText = (ratePerSecond: number): string =>
  `${ratePerSecond} ${ratePerSecond === 1 ? "payment" : "payments"} a second`;

/** The first names of a list, and how many more it has. */
export function someOf(names: readonly string[], most: number): string {
  const sorted = names.toSorted(new Intl.Collator("en", { numeric: true }).compare);
  const shown = sorted.slice(0, most).join(", ");
  return names.length <= most ? shown : `${shown} and ${names.length - most} more`;
}
