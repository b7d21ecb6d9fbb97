// A member of the network as experiments see it. Pure.

export interface Member {
  readonly name: string;
  /** Its validator key, lowercase hex; "" for a full node. */
  readonly publicKey: string;
  /** Derived from its node key; identifies it to peers. */
  readonly nodeId: string;
  /** 0 for a full node. */
  readonly power: number;
  /** Added by the experiment. */
  readonly isGuest?: true;
  readonly region?: string | undefined;
}

export const powerOf = (members: readonly Member[]): number =>
  members.reduce((sum, { power }) => sum + power, 0);
