// Encodes and decodes rule changes and the rule state. Each value has one encoding: parameters are listed in the order
// of their numbers, each at most once and within its bounds.

import { BitArray, type ValueOf } from "@chainsafe/ssz";
import { CodedError } from "../types/errors.ts";
import type { MemberApproval } from "../types/member-votes.ts";
import {
  type Horizon,
  PARAMETER_NAMES,
  type ParameterName,
  type RuleChange,
  type RuleSettings,
  type RuleState,
  refuseParameter,
} from "../types/rules.ts";
import { memberChangeFromWire, memberChangeToWire } from "./member-votes.ts";
import { type MemberChangeSchema, RuleSettingsSchema, type RuleStateSchema } from "./schemas.ts";

type SettingsWire = ValueOf<typeof RuleSettingsSchema>;
type MemberApprovalWire = Omit<MemberApproval, "change"> & {
  change: ValueOf<typeof MemberChangeSchema>;
};
export type RuleStateWire = ValueOf<typeof RuleStateSchema> & {
  memberApprovals?: MemberApprovalWire[] | undefined;
};
type HorizonWire = RuleStateWire["readyHorizon"];

function settingsToWire(settings: RuleSettings, height: number): SettingsWire {
  const parameters = PARAMETER_NAMES.flatMap((name, number) => {
    const value = settings.parameters[name];
    return value === undefined ? [] : [{ number, value }];
  });
  const { version, admissionKey = null } = settings;
  return { version, height, parameters, admissionKey };
}

function settingsFromWire({ version, admissionKey, ...wire }: SettingsWire): RuleSettings {
  const parameters: Partial<Record<ParameterName, bigint>> = {};
  for (const [i, { number, value }] of wire.parameters.entries()) {
    const name = PARAMETER_NAMES[number];
    if (name === undefined) throw malformed(`parameter ${number} does not exist`);
    if (number <= (wire.parameters[i - 1]?.number ?? -1))
      throw malformed("the parameters are not in order");
    const refusal = refuseParameter(name, value);
    if (refusal !== undefined) throw malformed(refusal);
    parameters[name] = value;
  }
  return { version, parameters, ...(admissionKey === null ? {} : { admissionKey }) };
}

const malformed = (reason: string): CodedError =>
  new CodedError("CODEC_MALFORMED", `rules: ${reason}`);

export const changeToWire = (change: RuleChange): SettingsWire =>
  settingsToWire(change, change.activationHeight);

/** @throws CodedError CODEC_MALFORMED. */
export const changeFromWire = (wire: SettingsWire): RuleChange => ({
  ...settingsFromWire(wire),
  activationHeight: wire.height,
});

export const encodeRuleChange = (change: RuleChange): Uint8Array =>
  RuleSettingsSchema.serialize(changeToWire(change));

const horizonToWire = ({ height, checkpoints }: Horizon): HorizonWire => ({
  height,
  checkpoints: [...checkpoints],
});

function memberApprovalsFromWire(wire: readonly MemberApprovalWire[]): MemberApproval[] {
  if (wire.length === 0) throw malformed("the list of approvals of members is empty");
  return wire.map(({ publicKey, expiresAtMs, change }) => ({
    publicKey,
    expiresAtMs,
    change: memberChangeFromWire(change),
  }));
}

export const ruleStateToWire = (state: RuleState): RuleStateWire => ({
  active: settingsToWire(state.active, state.active.since),
  scheduled: state.scheduled === undefined ? null : changeToWire(state.scheduled),
  approvals: state.approvals.map((one) => ({ ...one, change: changeToWire(one.change) })),
  evidenceHorizon: horizonToWire(state.evidenceHorizon),
  silenceHorizon: horizonToWire(state.silenceHorizon),
  readyHorizon: horizonToWire(state.readyHorizon),
  uncounted: state.uncounted.map(({ height, missing }) => ({
    height,
    missing: BitArray.fromBoolArray([...missing]),
  })),
  rewardOutputs: [...state.rewardOutputs],
  ...(state.memberApprovals && {
    memberApprovals: state.memberApprovals.map((one) => ({
      ...one,
      change: memberChangeToWire(one.change),
    })),
  }),
});

/** @throws CodedError CODEC_MALFORMED. */
export const ruleStateFromWire = (wire: RuleStateWire): RuleState => ({
  active: { ...settingsFromWire(wire.active), since: wire.active.height },
  scheduled: wire.scheduled === null ? undefined : changeFromWire(wire.scheduled),
  approvals: wire.approvals.map(({ publicKey, expiresAtMs, change }) => ({
    publicKey,
    expiresAtMs,
    change: changeFromWire(change),
  })),
  evidenceHorizon: wire.evidenceHorizon,
  silenceHorizon: wire.silenceHorizon,
  readyHorizon: wire.readyHorizon,
  uncounted: wire.uncounted.map(({ height, missing }) => ({
    height,
    missing: missing.toBoolArray(),
  })),
  rewardOutputs: wire.rewardOutputs,
  ...(wire.memberApprovals && { memberApprovals: memberApprovalsFromWire(wire.memberApprovals) }),
});
