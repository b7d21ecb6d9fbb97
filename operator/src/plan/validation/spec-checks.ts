/**
 * Validates the spec before anything is created for it. The node's own code checks the genesis, and a dry run
 * (dry-run.ts) shows what the API server would refuse. While a check fails for a new network nothing exists yet, so the
 * spec may be corrected in place (docs/design/operator.md#validation).
 */

import { checkGenesisPlan } from "@timecoin/protocol/genesis";
import { PROXY_HINT, proxyRangeOf } from "@timecoin/runtime/daemon/trusted-proxies";
import { ORIGIN_HINT, originOf } from "@timecoin/runtime/pure/cors";
import type { ConditionState } from "../../api/condition.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { quantityValue } from "../../api/quantity.ts";
import { MIN_MEMORY, MIN_STORAGE } from "../../api/template-spec.ts";
import type { BuildContext } from "../../desired/context.ts";
import { genesisPlanOf } from "../../desired/keys/genesis-config-map.ts";
import { restoreSpecFault } from "../backup/restore.ts";
import { type Facts, isValidator, type MemberFacts } from "../facts.ts";
import { hasLostGenesis } from "../keys/custody.ts";
import { externalsFault } from "../keys/external-validators.ts";
import { awaitedFault } from "../keys/founding.ts";
import { missingBackupFault } from "../keys/saved-keys.ts";
import { latencyFault } from "../membership/regions.ts";
import { lacksGroup, missingGroupFault } from "../membership/shares.ts";
import { ownPeersOf } from "../peers/peers.ts";
import { uncheckedVersion } from "../rules/first-rules.ts";
import { signerSpecFault } from "../signers/signer-state.ts";
import { storageFault } from "../storage/spec-faults.ts";
import { settingsCheckFault } from "../upgrade/settings-check.ts";
import { additionsFault } from "./addition-checks.ts";
import { missingGrants } from "./grants.ts";
import { refuseUnsupportedImage } from "./unsupported-image.ts";

/** The network has no genesis, and no trace of a lost one. */
export const hasNeverStarted = (facts: Facts): boolean =>
  facts.genesis.state === "Missing" && !hasLostGenesis(facts);

/** A full node that was just added to the spec. Nothing is created for it while the spec is refused. */
export const isUncreated = ({ member, claim, workload }: MemberFacts): boolean =>
  member.role === "FullNode" && claim === undefined && workload === undefined;

/** The members for which objects may be written. */
export function membersToWrite({ members, network, refusal }: Facts): readonly MemberFacts[] {
  const isRefused =
    (network.grants?.refusal ??
      refusal ??
      quantityFault(network.spec) ??
      additionsFault({ network, members })) !== undefined;
  return members
    .filter((each) => !isRefused || !isUncreated(each))
    .filter(({ member }) => !lacksGroup(network.spec.validators, member));
}

/** Whether the status already says that this generation of a new network is refused. */
export function isReportedRefused({ generation, status }: Facts["network"]): boolean {
  const accepted = status.conditions?.find(({ type }) => type === "Accepted");
  return (
    status.chain === undefined &&
    accepted?.status === "False" &&
    accepted.observedGeneration === generation
  );
}

const refused = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "False",
  reason,
  message,
});

/** Field names in the genesis file, and their counterparts in the spec. */
const FIELDS: readonly (readonly [string, string])[] = [
  ["parameters.emptyBlockIntervalMs", "emptyBlockInterval"],
  ["minBlockMs", "blockInterval"],
  ["parameters.", ""],
];

const withSpecFieldNames = (reason: string): string =>
  FIELDS.reduce((text, [ofFile, ofSpec]) => text.replaceAll(ofFile, ofSpec), reason);

/** Why the spec cannot be acted on; undefined if it can. */
export function specFault(facts: Facts): ConditionState | undefined {
  const ofGrants = missingGrants(facts.network);
  if (ofGrants !== undefined) return { status: "False", reason: "Refused", ...ofGrants };
  if (hasNeverStarted(facts)) {
    const ofEntry = awaitedFault(facts.network);
    if (ofEntry !== undefined) return refused("InvalidSpec", `${ofEntry}; correct it in place`);
    const source = facts.network.spec.chain.genesis.from ? "from" : "create.lastState";
    if (facts.sourceFault !== undefined)
      return refused("InvalidSpec", `spec.chain.genesis.${source}: ${facts.sourceFault}`);
    const fault = chainFault(facts.network) ?? externalsFault(facts);
    if (fault !== undefined) {
      const isOfRules = facts.network.spec.rules !== undefined && fault.startsWith("admissionKey");
      const fields = `spec.chain.genesis.create${isOfRules ? " or spec.rules" : ""}`;
      return refused("InvalidSpec", `${fields}: ${fault}; correct it in place`);
    }
    const ofBackup = missingBackupFault(facts);
    if (ofBackup !== undefined) return refused("InvalidSpec", ofBackup);
    // In a running network this holds up nothing else (controllers/network/peers).
    const [ofAddresses] = ownPeersOf(facts).faults;
    if (ofAddresses !== undefined) return refused("InvalidSpec", ofAddresses);
  }
  const { spec } = facts.network;
  const validators = facts.members.filter(isValidator).map(({ member }) => member);
  const ofGroups = missingGroupFault(spec.validators, validators);
  if (ofGroups !== undefined) return refused("InvalidSpec", `spec.validators.groups: ${ofGroups}`);
  const ofMap = latencyFault(spec);
  if (ofMap !== undefined)
    return refused("InvalidSpec", `spec.latency: ${ofMap}; correct it in place`);
  const ofValues =
    quantityFault(spec) ??
    originsFault("spec.expose.rpc.corsOrigins", spec.expose.rpc.corsOrigins) ??
    proxiesFault("spec.expose.rpc.trustedProxies", spec.expose.rpc.trustedProxies);
  if (ofValues !== undefined) return refused("InvalidSpec", `${ofValues}; correct it in place`);
  const ofAdditions = additionsFault(facts) ?? settingsCheckFault(facts);
  if (ofAdditions !== undefined) return refused("InvalidSpec", ofAdditions);
  const ofRestore = refuseSpecOfRestore(facts);
  if (ofRestore !== undefined) return ofRestore;
  const ofData = storageFault(spec) ?? signerSpecFault(facts);
  if (ofData !== undefined) return refused("InvalidSpec", ofData);
  const { refusal } = facts;
  return refusal === undefined ? refuseUnsupportedImage(facts) : refused("Refused", refusal);
}

/** No member starts while an open restore refuses the spec, so no repair could end. */
export function refuseSpecOfRestore(facts: Facts): ConditionState | undefined {
  const fault = restoreSpecFault(facts);
  return fault && { status: "False", reason: "InvalidSpec", ...fault };
}

/** The API server checks only the form. A node would refuse an origin whose host or port is impossible. */
export function originsFault(path: string, origins: readonly string[] = []): string | undefined {
  const index = origins.findIndex((origin) => originOf(origin) === undefined);
  return index === -1 ? undefined : `${path}[${index}]: ${ORIGIN_HINT}`;
}

export function proxiesFault(path: string, ranges: readonly string[] = []): string | undefined {
  const index = ranges.findIndex((range) => proxyRangeOf(range) === undefined);
  return index === -1 ? undefined : `${path}[${index}]: ${PROXY_HINT}`;
}

function chainFault(network: BuildContext["network"]): string | undefined {
  const { allocations } = network.spec.chain.genesis.create;
  const addresses = allocations.map(({ address }) => address);
  const twice = addresses.find((address, i) => addresses.indexOf(address) !== i);
  if (twice !== undefined)
    return `allocations: ${twice} is listed twice; list it once, and set coins`;
  const plan = genesisPlanOf(network);
  const parameters = { rulesVersion: uncheckedVersion(network), ...plan.parameters };
  const checked = checkGenesisPlan({ ...plan, parameters }, network.spec.validators.replicas);
  return checked.ok ? undefined : withSpecFieldNames(checked.reason);
}

type Resources = NetworkSpec["template"]["resources"];
type Groups = NetworkSpec["fullNodes"] | NonNullable<NetworkSpec["validators"]["groups"]>;

/**
 * The first out-of-bounds quantity of a group or a single validator, with its path; undefined if there is none. The
 * bounds are those that the API server checks for spec.template; `listedQuantity` explains why it cannot check these.
 */
export function quantityFault({ validators, fullNodes }: NetworkSpec): string | undefined {
  return [
    ...groupFaults("spec.validators.groups", validators.groups ?? []),
    ...groupFaults("spec.fullNodes", fullNodes),
    ...validators.members.map(({ resources }, i) =>
      resourcesFault(`spec.validators.members[${i}].resources`, resources),
    ),
  ].find((fault) => fault !== undefined);
}

const groupFaults = (path: string, groups: Groups): readonly (string | undefined)[] =>
  groups.flatMap(({ template }, i) => [
    resourcesFault(`${path}[${i}].template.resources`, template?.resources),
    isAbove(MIN_STORAGE, template?.storage?.size)
      ? `${path}[${i}].template.storage.size must be at least ${MIN_STORAGE}`
      : undefined,
  ]);

function resourcesFault(path: string, resources: Resources | undefined): string | undefined {
  if (resources === undefined) return undefined;
  const { requests, limits } = resources;
  if (isAbove(MIN_MEMORY, limits.memory))
    return `${path}.limits.memory must be at least ${MIN_MEMORY}`;
  const name = (["memory", "cpu"] as const).find((each) => isAbove(requests[each], limits[each]));
  return name && `${path}.requests.${name} must not be above limits.${name}`;
}

/** As floating-point numbers, 700m and 0.7 differ in the last digit. */
const ROUNDING = 1 + 1e-12;

const isAbove = (amount: string | undefined, bound: string | undefined): boolean =>
  amount !== undefined &&
  bound !== undefined &&
  quantityValue(amount) > quantityValue(bound) * ROUNDING;
