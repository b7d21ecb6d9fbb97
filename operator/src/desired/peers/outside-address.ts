/**
 * The address at which outside peers dial a member (docs/design/parties.md#addresses). It follows from the spec and the
 * member's name alone. A validator's number is never used again, so no join, exit or replacement changes another
 * member's address.
 */
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { Member } from "../names.ts";
import { portsOf } from "../ports.ts";

type AddressSpec = Pick<NetworkSpec, "expose" | "chain">;
type Named = Pick<Member, "name" | "index" | "role">;

export interface OutsideAddress {
  readonly host: string;
  readonly port: number;
}

export const MAX_PORT = 65_535;

export const forMember = (template: string, { name }: Pick<Member, "name">): string =>
  template.replaceAll("{member}", name);

/** What the spec asks for. The port may be out of range, and is undefined for a full node that needs its own. */
export function requestedAddressOf(
  { expose: { p2p }, chain }: AddressSpec,
  member: Named,
): { readonly host: string; readonly port: number | undefined } | undefined {
  if (p2p?.type === undefined || p2p.host === undefined) return undefined;
  const own = p2p.members?.find(({ name }) => name === member.name);
  const isValidator = member.role === "Validator";
  if (own === undefined && !isValidator) return undefined;
  const host = forMember(own?.host ?? p2p.host, member);
  if (own?.port !== undefined) return { host, port: own.port };
  if (p2p.firstPort === undefined) return { host, port: portsOf(chain.profile).p2p };
  return { host, port: isValidator ? p2p.firstPort + member.index : undefined };
}

/** Undefined if the member is not exposed, or the spec gives it no valid port. */
export function outsideAddressOf(spec: AddressSpec, member: Named): OutsideAddress | undefined {
  const { host, port } = requestedAddressOf(spec, member) ?? {};
  return host === undefined || port === undefined || port > MAX_PORT ? undefined : { host, port };
}

/** NODEID@HOST:PORT, or NODEID if the member has no outside address: what a partner lists under `nodes`. */
export function peerEntryOf(spec: AddressSpec, member: Named, nodeID: string): string {
  const address = outsideAddressOf(spec, member);
  return address === undefined ? nodeID : `${nodeID}@${address.host}:${address.port}`;
}
