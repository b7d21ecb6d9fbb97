/**
 * Which alerts an experiment is expected to cause. The shipped rules stay silent for those while it runs. No alert of
 * safety is in this table, so none can be muted. Pure.
 */

import { absenceOf, type ExperimentSpec, type Fault } from "@timecoin/chaos/plan/experiment";

type Expectation = (spec: ExperimentSpec) => boolean;

const always: Expectation = () => true;
const withFault =
  (isCause: (fault: Fault) => boolean): Expectation =>
  ({ steps }) =>
    steps.some(({ faults }) => faults.some(isCause));
const hasLoad: Expectation = ({ load }) => load !== undefined;
const hasSlowDisk = withFault(({ disk }) => disk?.action === "Slow");
const hasStress = withFault(({ stress }) => stress !== undefined);

const EXPECTED = {
  TimeCoinChainHalted: ({ allowQuorumLoss }) => allowQuorumLoss,
  TimeCoinNoMargin: always,
  TimeCoinValidatorNotSigning: always,
  TimeCoinValidatorMissesBlocks: always,
  TimeCoinSignerFailing: always,
  TimeCoinMemberDown: withFault((fault) => absenceOf(fault) !== undefined),
  TimeCoinMemberBehind: always,
  TimeCoinRoundsFail: always,
  TimeCoinFinalitySlow: always,
  TimeCoinPaymentsRefused: (spec) => hasLoad(spec) || spec.allowQuorumLoss,
  TimeCoinMemberSaturated: (spec) => hasLoad(spec) || hasStress(spec) || hasSlowDisk(spec),
  TimeCoinDiskSlow: hasSlowDisk,
  TimeCoinBlocksLost: withFault(({ disk }) => disk?.action === "Damage"),
  TimeCoinClockOff: withFault(({ clock }) => clock !== undefined),
  // Changes wait for the experiment's permit.
  TimeCoinChangeBlocked: always,
} satisfies Record<string, Expectation>;

export const MUTABLE_ALERTS: readonly string[] = Object.keys(EXPECTED);

/** By alert: true if the experiment mutes it, false if it checks it. A check of a muted alert would prove nothing. */
export function mutingOf(spec: ExperimentSpec): ReadonlyMap<string, boolean> {
  const checked = new Set([...(spec.alerts?.firing ?? []), ...(spec.alerts?.silent ?? [])]);
  return new Map(
    Object.entries(EXPECTED)
      .filter(([alert, isExpected]) => checked.has(alert) || isExpected(spec))
      .map(([alert]) => [alert, !checked.has(alert)]),
  );
}
