// Which party runs a validator. The chain does not know parties, so they follow from the network's spec.

import type { NetworkFacts, Party } from "../api.ts";
import { shortened } from "./format.ts";

/** A validator as the chain lists it. */
export interface Listed {
  readonly publicKey: string;
  readonly nodeId: string;
  readonly state: string;
}

/** A validator that no party of the spec has is Unlisted, and has no party's name. */
export interface Operated {
  readonly kind: Party["kind"];
  readonly party?: string;
}

/** The names and parties of validators, by their keys. */
export class Parties {
  readonly #members: ReadonlyMap<string | undefined, string>;
  readonly #operated = new Map<string | undefined, Operated>();
  readonly #byNodeId = new Map<string | undefined, Operated>();
  readonly #nodes: ReadonlyMap<string | undefined, string>;
  readonly #voters: readonly string[];

  /** @param listed empty until it is loaded, and for a network that is in no consortium. */
  constructor(
    { members, consortium }: Pick<NetworkFacts, "members" | "consortium">,
    listed: readonly Listed[],
  ) {
    this.#members = new Map(members.map(({ publicKey, name }) => [publicKey, name]));
    this.#nodes = new Map(members.map(({ nodeId, name }) => [nodeId, name]));
    this.#voters = listed
      .filter(({ state }) => state === "active" || state === "leaving")
      .map(({ publicKey }) => publicKey);
    if (consortium === undefined) return;
    const own: Operated = { kind: "Own", party: consortium.party };
    const byNodeId = this.#byNodeId;
    // As for the operator, the last partner that lists a node has it, and none can claim a member.
    for (const { name, nodeIds } of consortium.partners)
      for (const nodeId of nodeIds) byNodeId.set(nodeId, { kind: "Partner", party: name });
    for (const { nodeId } of members) byNodeId.set(nodeId, own);
    for (const { publicKey, nodeId } of listed)
      this.#operated.set(publicKey, byNodeId.get(nodeId) ?? { kind: "Unlisted" });
    for (const { publicKey } of members) this.#operated.set(publicKey, own);
  }

  /** Undefined outside a consortium, and for a key that the chain no longer lists. */
  of(publicKey: string): Operated | undefined {
    return this.#operated.get(publicKey);
  }

  /** The member with this key, or the key itself. In a consortium, its party comes first. */
  nameOf(publicKey: string): string {
    const name = this.#members.get(publicKey) ?? shortened(publicKey);
    const party = this.of(publicKey)?.party;
    return party === undefined ? name : `${party}/${name}`;
  }

  /** Undefined unless the node is a member of a consortium's network, or a partner lists it. */
  ofNode(nodeId: string): Operated | undefined {
    return this.#byNodeId.get(nodeId);
  }

  /** The name of this network's member with this node id. */
  memberWithNode(nodeId: string): string | undefined {
    return this.#nodes.get(nodeId);
  }

  /** As `nameOf`, for a node id. */
  nameOfNode(nodeId: string): string {
    const name = this.memberWithNode(nodeId) ?? shortened(nodeId);
    const party = this.ofNode(nodeId)?.party;
    return party === undefined ? name : `${party}/${name}`;
  }

  /** The parties with voting validators that are not among `approvals`, with the share if some are. */
  missingIn(approvals: readonly { readonly publicKey: string }[]): readonly string[] {
    const approved = new Set(approvals.map(({ publicKey }) => publicKey));
    const byParty = Map.groupBy(this.#voters, (key) => this.of(key)?.party ?? shortened(key));
    return [...byParty]
      .flatMap(([party, keys]) => {
        const missing = keys.filter((key) => !approved.has(key)).length;
        if (missing === 0) return [];
        return missing === keys.length ? party : `${party} (${missing} of ${keys.length})`;
      })
      .toSorted();
  }
}
