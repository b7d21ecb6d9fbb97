/** spec.rules as the change that validators sign. Equal specs give equal changes, in every cluster. */
import { parseTime } from "@timecoin/protocol/codec/amount";
import { orThrow } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import { changeOf } from "@timecoin/sdk/validators/rules";
import type { RulesSpec } from "../../api/rules-spec.ts";

/** The spec's parameters with amounts in satoshi, as a genesis file has them. */
export function parametersOf({ parameters = {} }: RulesSpec) {
  const entries = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined
      ? []
      : [[name, typeof value === "string" ? String(orThrow(parseTime(value))) : value] as const],
  );
  return Object.fromEntries(entries);
}

/** The admission key that the chain should have; undefined if it keeps its own. */
export const admissionKeyOf = (rules: RulesSpec | undefined): string | undefined =>
  rules?.admitByVote === true ? ADMISSION_BY_VOTE : rules?.admissionKey;

export function changeOfSpec(rules: RulesSpec): RuleChange {
  const { version, activationHeight = 0 } = rules;
  const values = Object.entries(parametersOf(rules)).map(([name, value]) => [name, `${value}`]);
  const parameters = Object.fromEntries(values);
  return changeOf({ version, activationHeight, parameters, admissionKey: admissionKeyOf(rules) });
}
