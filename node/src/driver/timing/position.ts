// A round of a height, and the order of such positions.

import type { Height, Round } from "@timecoin/protocol/types/chain";

export interface Position {
  readonly height: Height;
  readonly round: Round;
}

export const isSame = (a: Position, b: Position): boolean =>
  a.height === b.height && a.round === b.round;

export const isAfter = (a: Position, b: Position): boolean =>
  a.height > b.height || (a.height === b.height && a.round > b.round);
