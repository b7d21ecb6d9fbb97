// Measures the CPU time and the memory of the members over a period, from one reading at each end. A member that is down
// at the end is left out.

import type { ChaosNetwork, ProcessReading } from "./chaos-network.ts";
import type { Member } from "./plan/member.ts";
import type { Usage } from "./verdict/period.ts";

/** Ends the period. Undefined if no member has reported its figures. */
export type EndUsage = (down?: readonly Member[]) => Promise<Usage | undefined>;

/** A process that started during the period has used all its time in it. */
const spentMs = (before: ProcessReading | undefined, after: ProcessReading): number =>
  after.cpuMs - (before?.startedAtMs === after.startedAtMs ? before.cpuMs : 0);

export async function beginUsage(network: ChaosNetwork, nowMs: () => number): Promise<EndUsage> {
  const read = async (members: readonly Member[]) => {
    const readings = members.map(async (one) => [one, await network.process?.(one)] as const);
    return new Map(await Promise.all(readings));
  };
  const fromMs = nowMs();
  const first = await read(network.members);
  return async (down = []) => {
    const durationMs = nowMs() - fromMs;
    const last = await read(network.members.filter((member) => !down.includes(member)));
    const measured = [...last].flatMap(([member, after]) => {
      const before = first.get(member);
      // Without a first reading, the counter of an older member would include its time before the period.
      const isUnknown = after === undefined || (before === undefined && first.has(member));
      return isUnknown ? [] : [{ cpuMs: spentMs(before, after), memoryBytes: after.memoryBytes }];
    });
    if (measured.length === 0 || durationMs === 0) return undefined;
    const meanCpuMs = measured.reduce((sum, { cpuMs }) => sum + cpuMs, 0) / measured.length;
    return {
      cpuMsPerSecond: Math.round((10_000 * meanCpuMs) / durationMs) / 10,
      memoryBytes: Math.max(...measured.map(({ memoryBytes }) => memoryBytes)),
    };
  };
}
