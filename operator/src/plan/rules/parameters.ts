/** The chain's parameters as the status shows them: with the names and units of spec.rules.parameters. */
import { formatTime } from "@timecoin/protocol/codec/amount";
import { ADMISSION_BY_VOTE, isAdmissionByVote } from "@timecoin/protocol/types/member-votes";
import { PARAMETER_NAMES, type ParameterName } from "@timecoin/protocol/types/rules";
import { type ChangeView, changeView, NO_ADMISSION_KEY } from "@timecoin/sdk/validators/rules";
import { type NextStep, nextStep } from "../../api/next-steps.ts";
import type { RulesSpec, RulesStatus, ShownParameters } from "../../api/rules-spec.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { admissionKeyOf, changeOfSpec } from "../../desired/rules/rule-change.ts";
import type { Facts } from "../facts.ts";

const AMOUNTS: ReadonlySet<string> = new Set<ParameterName>(["minFee", "dust", "slotReward"]);

/** A member's response may have a number that no status can hold. */
function shown(values: ChangeView["parameters"]): ShownParameters {
  const entries = PARAMETER_NAMES.flatMap((name): (readonly [string, string | number])[] => {
    const value = values[name] ?? "";
    if (!/^\d{1,15}$/.test(value)) return [];
    return [[name, AMOUNTS.has(name) ? formatTime(BigInt(value)) : Number(value)]];
  });
  return Object.fromEntries(entries);
}

const admissionKeyIn = ({ admitsByVote, admissionKey }: RulesStatus): string | undefined =>
  admitsByVote === true ? ADMISSION_BY_VOTE : admissionKey;

/**
 * `rules` with the values that belong to them. These come from one member's response, so they count only for the
 * heights on which the members agree. While no member responds, those of `before` stay.
 */
export function withParameters(
  rules: RulesStatus,
  { chain }: Pick<Facts, "chain">,
  known: { readonly genesis: GenesisFacts; readonly before: RulesStatus | undefined },
): RulesStatus {
  const { genesis, before } = known;
  const { active, scheduled: change } = chain?.rules ?? {};
  const ofGenesis = rules.since === 0 ? genesis.firstRules : undefined;
  const source = ofGenesis ?? (active?.since === rules.since ? active : undefined);
  const kept = before?.since === rules.since ? before : undefined;
  const parameters = source ? shown(source.parameters) : kept?.parameters;
  const admissionKey = source ? source.admissionKey : kept && admissionKeyIn(kept);
  const current = {
    ...rules,
    ...(parameters && { parameters }),
    ...(isAdmissionByVote(rules.version, admissionKey)
      ? { admitsByVote: true }
      : admissionKey && { admissionKey }),
  };
  if (rules.scheduled === undefined) return current;
  const { version, height } = rules.scheduled;
  const keptChange = before?.scheduled?.height === height ? before.scheduled : undefined;
  const coming =
    change?.activationHeight === height ? shown(change.parameters) : keptChange?.parameters;
  const values = Object.keys(coming ?? {}).length === 0 ? {} : { parameters: coming };
  return { ...current, scheduled: { version, height, ...values } };
}

export const valueText = (name: string, value: string | number): string =>
  AMOUNTS.has(name) ? `${value} TIME` : `${value}`;

/** Such as "minFee 0.001 TIME, minValidators 4"; "" if there are none. */
export const parametersText = (parameters: ShownParameters = {}): string =>
  PARAMETER_NAMES.flatMap((name) => {
    const value = parameters[name];
    return value === undefined ? [] : [`${name} ${valueText(name, value)}`];
  }).join(", ");

/** What spec.rules must name to approve this change. */
export const changeText = ({
  version,
  parameters,
  admissionKey,
  activationHeight,
}: ChangeView): string =>
  [
    `version ${version}`,
    parametersText(shown(parameters)),
    isAdmissionByVote(version, admissionKey)
      ? "admitByVote true"
      : admissionKey && `admissionKey ${admissionKey}`,
    activationHeight > 0 && `activationHeight ${activationHeight}`,
  ]
    .filter(Boolean)
    .join(", ");

export interface RuleDifference {
  readonly name: string;
  /** Undefined if the status does not have it. */
  readonly from: string | number | undefined;
  readonly to: string | number;
}

function admissionText(key: string | undefined): string | undefined {
  if (key === ADMISSION_BY_VOTE) return '"by vote"';
  return key === NO_ADMISSION_KEY ? '"anyone"' : key && `key ${key}`;
}

/** What a vote for `spec` would change. */
export function differencesOf(active: RulesStatus, spec: RulesSpec): readonly RuleDifference[] {
  const wanted = shown(changeView(changeOfSpec(spec)).parameters);
  const { parameters } = active;
  const [had, wants] = [
    admissionKeyIn(active) ?? (parameters && NO_ADMISSION_KEY),
    admissionKeyOf(spec),
  ];
  return [
    { name: "version", from: active.version, to: Math.max(active.version, spec.version) },
    ...PARAMETER_NAMES.map((name) => ({ name, from: parameters?.[name], to: wanted[name] })),
    [had, wants].includes(ADMISSION_BY_VOTE)
      ? { name: "admission", from: admissionText(had), to: admissionText(wants) }
      : { name: "admissionKey", from: had, to: wants },
  ].flatMap(({ name, from, to }) => (to === undefined || to === from ? [] : [{ name, from, to }]));
}

export const differenceText = ({ name, from, to }: RuleDifference): string =>
  `${name} changes ${from === undefined ? "" : `from ${valueText(name, from)} `}to ${valueText(name, to)}`;

/** The step that adds `change` to spec.rules. It drops an activation height, which may have passed. */
export function stepToSetRules(
  { network, chain }: Facts,
  change: Partial<Pick<RulesSpec, "version" | "parameters" | "admissionKey" | "admitByVote">>,
): NextStep {
  const { rules } = network.spec;
  const active = chain?.rules?.active.version ?? network.status.rules?.version ?? 1;
  const { admissionKey, admitByVote } =
    (change.admissionKey ?? change.admitByVote) === undefined ? (rules ?? change) : change;
  const parameters = { ...rules?.parameters, ...change.parameters };
  const value: RulesSpec = {
    // A chain of version 0 can vote only for version 2 or later.
    version: Math.max(active === 0 ? 2 : active, rules?.version ?? 0, change.version ?? 0),
    parameters: Object.keys(parameters).length === 0 ? undefined : parameters,
    admissionKey,
    admitByVote,
  };
  return nextStep(network, "SetRules", { value: JSON.stringify(value) });
}

/** As stepToSetRules, in words. Parties must approve the very same change, so none adds its own spec.rules to it. */
export function rulesToSet(facts: Facts, change: Parameters<typeof stepToSetRules>[1]): string {
  const { network } = facts;
  if (network.spec.consortium === undefined)
    return `set spec.rules to ${stepToSetRules(facts, change).value}`;
  const without = { ...network, spec: { ...network.spec, rules: undefined } };
  const { value } = stepToSetRules({ ...facts, network: without }, change);
  return `have every party set spec.rules to ${value}`;
}
