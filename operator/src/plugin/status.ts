/** `status`: the network as a tree, with its margin and the conditions that need attention. */

import { NETWORK_CONDITIONS } from "../api/conditions.ts";
import { withoutKstatus } from "../api/kstatus.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { counted } from "../api/wording.ts";
import { parametersText } from "../plan/rules/parameters.ts";
import { backupLines } from "./backup/backup.ts";
import { unfinishedRestoreOf } from "./backup/replace-network.ts";
import { admitterText, voteLines } from "./member-votes.ts";
import { columns, type Output } from "./output.ts";
import { partyLines, turnText } from "./parties.ts";
import { nextStepLines, withoutNextSteps } from "./suggestions.ts";
import { conditionIn, type MemberView, type View, warningsOf } from "./view.ts";

function conditionRows(status: NetworkStatus, trouble: string | undefined): string[][] {
  // Reconciling and Stalled repeat another line.
  const primary = { conditions: withoutKstatus(status.conditions ?? []) };
  return Object.entries(NETWORK_CONDITIONS).flatMap(([type, { good }]) => {
    const condition = conditionIn(primary, type);
    if (["BackedUp", "KeysSaved"].includes(type) && condition?.reason === "NotApplicable")
      return [];
    const isShown = type === "Ready" || type === "Progressing" || condition?.status !== good;
    // If there is a problem, the "state" line replaces the healthy conditions.
    if (trouble !== undefined && condition?.status === good) return [];
    return condition && isShown
      ? [[`${type}=${condition.status}`, `${condition.reason}: ${condition.message}`]]
      : [];
  });
}

export async function showStatus(view: View): Promise<Output> {
  const { network, members } = view;
  const unfinished = await unfinishedRestoreOf(view);
  const { name, namespace, spec, status } = network;
  const { chain, expiresAt } = status;
  const party = spec.consortium?.party;
  const warnings = warningsOf(network);
  const trouble = troubleIn(status);
  const figures = [
    ["state", trouble],
    ["margin", marginText(status, party !== undefined)],
    ["turn", status.consortium && turnText(status, Date.now())],
    ["height", chain?.height && `${chain.height} at ${chain.observedAt}`],
    ["rules", status.rules && rulesText(status.rules)],
    ["parameters", parametersText(status.rules?.parameters) || undefined],
    ["admission", admitterText(network)],
    [
      "vote",
      status.rules?.waiting === conditionIn(status, "Progressing")?.message
        ? undefined
        : status.rules?.waiting,
    ],
    ["signers", status.signers && signersText(status.signers)],
    ...accessRows(status),
    ...backupLines(status),
    ["experiment", status.experiment?.name],
    [
      "task",
      status.task &&
        `${status.task.name} (${status.task.action} of ${status.task.members.join(", ")})`,
    ],
    ["expires", expiresAt],
  ].filter(([, value]) => value !== undefined);
  return {
    value: { name, namespace, ...status, party, members, warnings },
    lines: [
      ...warnings,
      `${namespace}/${name}${party === undefined ? "" : `, party ${party}`}`,
      ...treeOf(status, members),
      ...partyLines(status),
      ...voteLines(status),
      "",
      ...columns([...figures, ...conditionRows(status, trouble)]).map((line) =>
        withoutNextSteps(line, status),
      ),
      ...(unfinished === undefined ? stalledLines(status) : ["", unfinished]),
    ],
  };
}

function stalledLines(status: NetworkStatus): string[] {
  const stalled = conditionIn(status, "Stalled");
  if (stalled?.status !== "True") return [];
  return ["", `Stalled: ${withoutNextSteps(stalled.message, status)}`, ...nextStepLines(status)];
}

function marginText(status: NetworkStatus, isParty: boolean): string | undefined {
  const { quorum, doing } = status;
  if (quorum === undefined || doing === "AwaitingGenesis") return undefined;
  if (isParty && conditionIn(status, "Quorate")?.status !== "True")
    return "not known, because only new blocks show the partners' votes";
  const { margin, signing, total, needed, reserve } = quorum;
  return `${margin} (${signing} of ${total} ${signing === 1 ? "signs" : "sign"}, ${counted(needed, "is", "are")} needed, reserve ${reserve})`;
}

function treeOf(status: NetworkStatus, members: readonly MemberView[]): string[] {
  const { groups = [] } = status;
  return groups.flatMap((group, i) => {
    const own = members.filter((each) => each.group === group.name);
    const rows = own.map((each, j) => [
      `${i === groups.length - 1 ? " " : "│"}  ${branch(j, own)} ${each.name}`,
      ...stateOf(each, status),
      each.image,
      each.disk?.summary,
    ]);
    return [`${branch(i, groups)} ${group.name}: ${countsOf(group)}`, ...columns(rows)];
  });
}

const accessRows = ({ endpoints, httpRoute, sharedAddress, faucet }: NetworkStatus) => [
  ["rpc", endpoints?.rpc],
  ["route", httpRoute && `${httpRoute.reason}: ${httpRoute.message}`],
  ["clients", sharedAddress],
  ["faucet", faucet && faucetText(faucet)],
];

const signersText = ({ inUse, keysInSecrets }: NonNullable<NetworkStatus["signers"]>): string =>
  `${inUse} in use; keys in Secrets: ${keysInSecrets.join(", ") || "none"}`;

const faucetText = ({ url, reason, message }: NonNullable<NetworkStatus["faucet"]>): string =>
  `${url === undefined ? "" : `${url}  `}${reason}: ${message}`;

function rulesText({ version, since, scheduled }: NonNullable<NetworkStatus["rules"]>): string {
  const active = `version ${version}${since === 0 ? " since the genesis" : `, with the current parameters since height ${since}`}`;
  if (scheduled === undefined) return active;
  const values = parametersText(scheduled.parameters);
  return `${active}; a change to version ${scheduled.version}${values && ` with ${values}`} is scheduled for height ${scheduled.height}`;
}

/** The problem that DOING and DETAIL show instead of Complete. */
function troubleIn(status: NetworkStatus): string | undefined {
  const { doing = "Complete" } = status;
  const progressing = conditionIn(status, "Progressing");
  const isTroubled = progressing?.reason === "Complete" && doing !== "Complete";
  return isTroubled ? `${doing}: ${progressing.message}` : undefined;
}

/** The reasons of Ready and Signing. If the chain has a problem, that replaces the healthy reasons. */
function stateOf(member: MemberView, status: NetworkStatus): (string | undefined)[] {
  const [ready, signing] = [conditionIn(member, "Ready"), conditionIn(member, "Signing")];
  const quorate = conditionIn(status, "Quorate");
  const slow = status.doing === "Slow" ? status.doing : undefined;
  const trouble = quorate?.status === "False" ? quorate.reason : slow;
  const signs = signing?.status === "True" && trouble !== undefined ? "" : signing?.reason;
  return [
    (ready?.status === "True" ? trouble : undefined) ?? ready?.reason ?? "NoStatusYet",
    member.role === "Validator" ? signs : "",
  ];
}

function countsOf({ ready, desired, updated }: NonNullable<NetworkStatus["groups"]>[number]) {
  const pods =
    ready > desired ? `${ready} ready, ${desired} wanted` : `${ready} of ${desired} ready`;
  return `${pods}, ${updated} updated`;
}

const branch = (index: number, all: readonly unknown[]) => (index === all.length - 1 ? "└─" : "├─");
