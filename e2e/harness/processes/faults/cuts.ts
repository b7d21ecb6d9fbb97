// Partitions of a network, as lists of who can no longer reach whom. Pure.

/** One direction of a link, by member index. */
export interface CutWay {
  readonly from: number;
  readonly to: number;
}

export interface Shape {
  readonly name: string;
  readonly cuts: readonly CutWay[];
  /** Connections are closed and refused. Otherwise packets are silently dropped, as by a firewall. */
  readonly isClosed: boolean;
}

export const silentAndClosed = (name: string, cuts: readonly CutWay[]): readonly Shape[] => [
  { name: `${name}, silent`, cuts, isClosed: false },
  { name: `${name}, closed`, cuts, isClosed: true },
];

const bothWays = (from: number, to: number): readonly CutWay[] => [
  { from, to },
  { from: to, to: from },
];

/** The first `few` of `members` send nothing to the others. */
export function oneWay(members: number, few: number): readonly CutWay[] {
  const first = Array.from({ length: few }, (_, index) => index);
  const others = Array.from({ length: members - few }, (_, index) => few + index);
  return first.flatMap((from) => others.map((to) => ({ from, to })));
}

/** The first `few` of `members` are separated from the others. */
export function groups(members: number, few: number): readonly CutWay[] {
  return oneWay(members, few).flatMap(({ from, to }) => bothWays(from, to));
}

/** Each reaches its two neighbours on a circle only. */
export function ring(members: number): readonly CutWay[] {
  const cuts: CutWay[] = [];
  for (let one = 0; one < members; one++) {
    for (let other = one + 2; other < members; other++) {
      if (other - one < members - 1) cuts.push(...bothWays(one, other));
    }
  }
  return cuts;
}
