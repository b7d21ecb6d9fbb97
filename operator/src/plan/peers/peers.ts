/**
 * The members' outside addresses and the partners' nodes, with what is wrong in them. A fault costs only the address
 * that it concerns, so that no partner's mistake stops a member, a repair or the other peers.
 */
import { isPeerHost, NO_PEER_HOST } from "@timecoin/protocol/types/peer-host";
import { RESERVED_ANNOTATIONS } from "../../api/access-spec.ts";
import { nodeIdIn } from "../../api/consortium-spec.ts";
import { type NetworkSpec, VALIDATOR_GROUP } from "../../api/network-spec.ts";
import type { Member } from "../../desired/names.ts";
import {
  MAX_PORT,
  outsideAddressOf,
  requestedAddressOf,
} from "../../desired/peers/outside-address.ts";
import { hasPeersFile, type OwnPeer, type PartnerPeer } from "../../desired/peers/peers-file.ts";
import type { Facts, MemberFacts } from "../facts.ts";

/** With the largest network, the file stays within the bounds of a ConfigMap and of the node. */
const MAX_PARTNER_NODES = 1_000;

const FIELD = "spec.expose.p2p";
const OTHER_PORT = "give one of them another port under members";
const OTHER_ADDRESS = "put {member} into host, set firstPort, or change one of them under members";

type PeerFacts = Pick<Facts, "network" | "members" | "genesis">;

export interface OwnPeers {
  readonly peers: readonly OwnPeer[];
  /** The members whose address is refused. Their Services stay as they are. */
  readonly refused: ReadonlySet<string>;
  readonly faults: readonly string[];
}

export function ownPeersOf(facts: PeerFacts): OwnPeers {
  const { spec } = facts.network;
  const faults = [...unknownMemberFaults(spec)];
  const refused = new Set<string>();
  const holders = new Map<string, string>();
  for (const { member } of facts.members) {
    const fault = memberFault(spec, member);
    const place = placeOf(spec, member);
    const holder = place === undefined ? undefined : holders.get(place);
    if (fault !== undefined) {
      faults.push(`${FIELD}: ${fault}`);
      refused.add(member.name);
    } else if (holder !== undefined) {
      const advice = spec.expose.p2p?.type === "NodePort" ? OTHER_PORT : OTHER_ADDRESS;
      faults.push(`${FIELD}: ${holder} and ${member.name} both have ${place}; ${advice}`);
      refused.add(holder).add(member.name);
    } else if (place !== undefined) holders.set(place, member.name);
  }
  const peers = facts.members.map((subject) => ({
    member: subject.member,
    nodeID: nodeIdOf(facts, subject),
    address: refused.has(subject.member.name) ? undefined : outsideAddressOf(spec, subject.member),
  }));
  return { peers, refused, faults };
}

/** The roster still knows a validator whose Secret is lost. */
function nodeIdOf({ genesis }: PeerFacts, { member, identity }: MemberFacts): string | undefined {
  if (identity.state === "Present") return identity.identity.nodeID;
  const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  return roster.find(({ name }) => name === member.name)?.nodeID;
}

/** What no two members may share. A node port is taken at every host. */
function placeOf(spec: NetworkSpec, member: Member): string | undefined {
  const address = outsideAddressOf(spec, member);
  if (address === undefined) return undefined;
  return spec.expose.p2p?.type === "NodePort"
    ? `the node port ${address.port}`
    : `the address ${address.host}:${address.port}`;
}

function memberFault(spec: NetworkSpec, member: Member): string | undefined {
  const { name } = member;
  const address = requestedAddressOf(spec, member);
  if (address === undefined) return undefined;
  if (address.port === undefined)
    return `${name} needs a port under members, because firstPort numbers only the validators`;
  if (address.port > MAX_PORT)
    return `${name} would have the port ${address.port}, which is above ${MAX_PORT}; lower firstPort, or give it a port under members`;
  if (!isPeerHost(address.host)) return `the host of ${name}, ${address.host}, ${NO_PEER_HOST}`;
  const { annotations = {} } = spec.expose.p2p?.members?.find((each) => each.name === name) ?? {};
  const isReserved = Object.keys(annotations).some((key) => key.startsWith("timecoin.dev/"));
  return isReserved ? `${name}: ${RESERVED_ANNOTATIONS}` : undefined;
}

/** A member that does not exist yet may be listed, if its group does. */
function unknownMemberFaults({ expose, fullNodes }: NetworkSpec): readonly string[] {
  const groups = [VALIDATOR_GROUP, ...fullNodes.map(({ name }) => name)];
  return (expose.p2p?.members ?? [])
    .filter(({ name }) => !groups.some((group) => name.startsWith(`${group}-`)))
    .map(
      ({ name }) =>
        `${FIELD}.members: ${name} is in no group of spec.fullNodes, and validators are named ${VALIDATOR_GROUP}-N`,
    );
}

export interface PartnerPeers {
  readonly peers: readonly PartnerPeer[];
  readonly faults: readonly string[];
}

/** A node with a bad address stays protected by its node id. Of two entries for a node id, the first counts. */
export function partnerPeersOf(spec: NetworkSpec, own: readonly OwnPeer[]): PartnerPeers {
  const members = new Map(own.map(({ nodeID, member }) => [nodeID, member.name]));
  const listed = (spec.consortium?.partners ?? []).flatMap(({ name: party, nodes }) =>
    [...new Set(nodes)].map((node) => ({ party, node })),
  );
  const peers = new Map<string, PartnerPeer>();
  const faults: string[] = [];
  for (const { party, node } of listed.slice(0, MAX_PARTNER_NODES)) {
    const id = nodeIdIn(node);
    const conflict = conflictOf(party, members.get(id), peers.get(id)?.party);
    const fault = conflict ?? nodeAddressFault(node);
    if (fault !== undefined)
      faults.push(`spec.consortium.partners: ${party} lists ${node}, ${fault}`);
    if (conflict === undefined) peers.set(id, { party, node: fault === undefined ? node : id });
  }
  if (listed.length > MAX_PARTNER_NODES)
    faults.push(`spec.consortium.partners: only the first ${MAX_PARTNER_NODES} nodes are used`);
  return { peers: [...peers.values()], faults };
}

function conflictOf(
  party: string,
  member: string | undefined,
  firstParty: string | undefined,
): string | undefined {
  if (member !== undefined) return `which has the node id of this network's ${member}; remove it`;
  if (firstParty === undefined) return undefined;
  return firstParty === party
    ? "whose node id it has listed before; remove one of the two"
    : `whose node id ${firstParty} lists too; remove it from one of them`;
}

function nodeAddressFault(node: string): string | undefined {
  const [, address] = node.split("@");
  if (address === undefined) return undefined;
  const colon = address.lastIndexOf(":");
  if (Number(address.slice(colon + 1)) > MAX_PORT)
    return `whose port is above ${MAX_PORT}; correct it`;
  return isPeerHost(address.slice(0, colon)) ? undefined : `whose host ${NO_PEER_HOST}; correct it`;
}

/** What a partner lists for this network: every validator, and the exposed full nodes. */
export function entriesForPartners(facts: PeerFacts): string[] {
  if (!hasPeersFile(facts.network.spec)) return [];
  return ownPeersOf(facts).peers.flatMap(({ member, nodeID, address }) => {
    if (nodeID === undefined) return [];
    if (address !== undefined) return `${nodeID}@${address.host}:${address.port}`;
    return member.role === "Validator" ? nodeID : [];
  });
}
