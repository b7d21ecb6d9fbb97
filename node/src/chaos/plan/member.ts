// A member of the network as experiments see it. Pure.

export interface Member {
  readonly name: string;
  /** Its validator key, lowercase hex. */
  readonly publicKey: string;
  /** Of its node key: how peers know it. */
  readonly nodeId: string;
  readonly power: number;
  readonly region?: string | undefined;
}

export const powerOf = (members: readonly Member[]): number =>
  members.reduce((sum, { power }) => sum + power, 0);
