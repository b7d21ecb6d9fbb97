/** Which members serve clients. A Service cannot select several groups by name, so their pods share a label. */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { networkSelector, roleSelector } from "../labels.ts";
import type { Member } from "../names.ts";

/** On the pods of the groups that spec.expose.rpc.groups names. */
export const SERVES_RPC_LABEL = "timecoin.dev/serves-rpc";

type Labels = Readonly<Record<string, string>>;
type Server = Pick<Member, "group" | "role">;

interface Servers {
  readonly servedBy?: NetworkSpec["expose"]["rpc"]["servedBy"] | undefined;
  readonly groups?: readonly string[] | undefined;
}

interface ServedSpec {
  readonly expose?: { readonly rpc?: Servers | undefined } | undefined;
}

export function servesRpc({ expose }: ServedSpec, { group, role }: Server): boolean {
  const { servedBy = "All", groups = [] } = expose?.rpc ?? {};
  if (servedBy === "Groups") return groups.includes(group);
  return servedBy === "All" || role === "FullNode";
}

/** The labels that a member's pod needs, besides those of every member, to be selected by `rpcSelector`. */
export const rpcLabels = (spec: NetworkSpec, member: Server): Labels =>
  spec.expose.rpc.servedBy === "Groups" && servesRpc(spec, member)
    ? { [SERVES_RPC_LABEL]: "true" }
    : {};

/** Selects the pods that serve clients. */
export function rpcSelector(network: {
  readonly name: string;
  readonly spec: NetworkSpec;
}): Labels {
  const { servedBy } = network.spec.expose.rpc;
  if (servedBy === "FullNodes") return roleSelector(network.name, "FullNode");
  const label = servedBy === "Groups" ? { [SERVES_RPC_LABEL]: "true" } : {};
  return { ...networkSelector(network.name), ...label };
}
