/** A network and its members as the operator reported them: the input of every command. */

import type { Condition } from "../api/condition.ts";
import { isFresh, reportedGeneration } from "../api/heartbeat.ts";
import { NETWORK_KIND, parseNetwork, type TimeCoinNetwork } from "../api/network.ts";
import { type NodeRole, NodeSpecSchema, type NodeStatus, parseNode } from "../api/node.ts";
import { noSuchMember } from "../api/wording.ts";
import { GROUP_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { KINDS } from "../kube/kinds.ts";
import type { KubeObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";

export interface MemberView extends NodeStatus {
  readonly name: string;
  readonly role: NodeRole;
  readonly group: string;
}

export interface View {
  readonly kubectl: Kubectl;
  readonly network: TimeCoinNetwork;
  readonly members: readonly MemberView[];
}

export const NETWORKS = KINDS[NETWORK_KIND].plural;

export async function viewOf(kubectl: Kubectl, name: string): Promise<View> {
  const network = await networkBy(kubectl, ["get", NETWORKS, name]);
  const members = membersIn(await childrenBy({ kubectl, network }, ["TimeCoinNode"]));
  return { kubectl, network, members };
}

export function membersIn(nodes: readonly KubeObject[]): readonly MemberView[] {
  return nodes
    .map((object) => {
      const { member, role } = NodeSpecSchema.parse(object.spec);
      const group = object.metadata.labels?.[GROUP_LABEL] ?? member.replace(/-\d+$/, "");
      return { name: member, role, group, ...parseNode(object).status };
    })
    .toSorted((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

/** Runs kubectl and parses the network that it prints. */
export async function networkBy(
  kubectl: Kubectl,
  args: readonly string[],
): Promise<TimeCoinNetwork> {
  const parsed = parseNetwork(JSON.parse(await kubectl.run([...args, "--output=json"])));
  if (parsed.ok) return parsed.network;
  throw new PluginError("PLUGIN_UNREADABLE", `kubectl ${args.join(" ")}: ${parsed.reason}`);
}

export async function listBy(kubectl: Kubectl, args: readonly string[]): Promise<KubeObject[]> {
  const list = await kubectl.run(["get", ...args, "--output=json"]);
  return (JSON.parse(list) as { items: KubeObject[] }).items;
}

/** Undefined if the object does not exist. */
export async function findBy(
  kubectl: Kubectl,
  plural: string,
  name: string,
): Promise<KubeObject | undefined> {
  const text = await kubectl.run(["get", plural, name, "--ignore-not-found", "--output=json"]);
  return text.trim() === "" ? undefined : (JSON.parse(text) as KubeObject);
}

export function childrenBy(
  { kubectl, network }: Omit<View, "members">,
  kinds: readonly Exclude<keyof typeof KINDS, "Secret">[],
): Promise<KubeObject[]> {
  const plurals = kinds.map((kind) => KINDS[kind].plural).join();
  const selector = `--selector=${NETWORK_LABEL}=${network.name}`;
  return listBy(kubectl, [plurals, selector, "--show-managed-fields"]);
}

export function memberNamed({ network, members }: View, name: string): MemberView {
  const found = members.find((each) => each.name === name);
  if (found !== undefined) return found;
  const names = members.map((each) => each.name);
  throw new PluginError("PLUGIN_USAGE", noSuchMember(network.name, name, names));
}

export const conditionIn = (
  status: Pick<NodeStatus, "conditions"> | undefined,
  type: string,
): Condition | undefined => status?.conditions?.find((each) => each.type === type);

/** Warnings that the status may be out of date. */
export function warningsOf({ status, generation }: TimeCoinNetwork): readonly string[] {
  const { observedAt } = status;
  if (observedAt === undefined) return ["warning: no operator has observed this network yet"];
  if (!isFresh(observedAt, Date.now())) {
    return [
      `warning: the status is stale: no operator has observed this network since ${observedAt}`,
    ];
  }
  return reportedGeneration(status) === generation
    ? []
    : ["warning: the status reflects an earlier spec"];
}
