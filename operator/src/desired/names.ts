/**
 * The names of all objects that the operator creates. A network's name has at most 24 characters, and a group's at most
 * 12 and no dash. So a StatefulSet's name is unambiguous, and stays within the 52 characters that its controller's hash
 * suffix allows.
 */
import type { NodeRole } from "../api/node.ts";

export interface Member {
  /** `<group>-<index>` of a full node, e.g. rpc-0. A validator is `val-<index>` in every group. */
  readonly name: string;
  readonly group: string;
  readonly index: number;
  readonly role: NodeRole;
  /** Which of its keys a validator uses: 2 after one rotation. Absent for the first. */
  readonly keyNumber?: number | undefined;
}

export function memberOf(group: string, index: number, role: NodeRole): Member {
  return { name: `${group}-${index}`, group, index, role };
}

/** Without `group`, the validator is in the group that its name begins with. */
export function validatorNamed(name: string, group?: string): Member {
  const [prefix = "", number] = name.split("-");
  return { ...memberOf(prefix, Number(number), "Validator"), group: group ?? prefix };
}

/**
 * The member's group, if its name does not imply it. Only then is the group recorded (docs/design/rollouts.md#groups).
 */
export const namedGroupOf = ({ name, group }: Member): string | undefined =>
  name.startsWith(`${group}-`) ? undefined : group;

export const genesisName = (network: string) => `${network}-genesis`;
/** The ConfigMap with the entry of a party that awaits its genesis. */
export const partyEntryName = (network: string) => `${network}-party`;
export const lastStateName = (network: string) => `${network}-last-state`;
export const accountName = (network: string) => `${network}-node`;
export const p2pServiceName = (network: string) => `${network}-p2p`;
/** The Service through which outside peers reach a member. */
export const peerServiceName = (network: string, member: string) => `${network}-${member}-peer`;
/** The ConfigMap with the peers file, and the NetworkPolicy for outside peers. */
export const peersName = (network: string) => `${network}-peers`;
export const runnerServiceName = (network: string) => `${network}-runner`;
/** The Service for clients, and its Ingress, HTTPRoute and NetworkPolicy. */
export const rpcServiceName = (network: string) => `${network}-rpc`;
export const validatorBudgetName = (network: string) => `${network}-validators`;
/** The budget of the validators that must not be stopped. */
export const keptBudgetName = (network: string) => `${network}-kept`;
export const fullNodeBudgetName = (network: string) => `${network}-full-nodes`;
export const policyName = (network: string) => `${network}-node`;

/** The StatefulSet and the TimeCoinNode of a member. */
export const workloadName = (network: string, member: string) => `${network}-${member}`;
/** The TimeCoinGroup of a group of full nodes. */
export const groupName = (network: string, group: string) => `${network}-${group}`;
export const podName = (network: string, member: string) => `${network}-${member}-0`;
/** Each rotation creates a new Secret: demo-val-2-keys, then demo-val-2-keys-2. */
export const keysName = (
  network: string,
  { name, keyNumber }: Pick<Member, "name" | "keyNumber">,
) => `${network}-${name}-keys${keyNumber === undefined ? "" : `-${keyNumber}`}`;

/** The member as it will be after its next rotation. */
export const withNextKey = (member: Member) => ({
  ...member,
  keyNumber: (member.keyNumber ?? 1) + 1,
});
export const claimName = (network: string, member: string) => `${network}-${member}-data`;
/** The claim through which a Move task carries a member's data. */
export const transferName = (network: string, member: string) => `${network}-${member}-transfer`;
/** The Secret of the treasury, unless the spec names another. */
export const treasuryName = (network: string) => `${network}-treasury`;
/** The faucet's Deployment, Service and NetworkPolicy. */
export const faucetName = (network: string) => `${network}-faucet`;
export const faucetKeyName = (network: string) => `${network}-faucet-key`;
/** The StatefulSet, Service, ServiceAccount, NetworkPolicy, claim and identity Secret of a validator's signer. */
export const signerName = (network: string, member: string) => `${network}-${member}-signer`;
/** The Secret of the key with which the operator administers the signers. */
export const signerAdminName = (network: string) => `${network}-signer-admin`;
export const chaosSecretName = (network: string) => `${network}-chaos`;

/** A member's stable host name. The trailing dot skips the search domains: one DNS query instead of five. */
export function hostName(location: {
  readonly network: string;
  readonly namespace: string;
  readonly member: string;
  readonly clusterDomain: string;
}): string {
  const { network, namespace, member, clusterDomain } = location;
  return `${podName(network, member)}.${p2pServiceName(network)}.${namespace}.svc.${clusterDomain}.`;
}
