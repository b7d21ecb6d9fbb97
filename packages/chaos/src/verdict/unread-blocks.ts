// The blocks of a run that the runner could not read. Anything may be in them, so they prove neither a loss nor
// safety. Pure.

import { firstFew } from "./first-few.ts";
import type { HeightRange, Observations } from "./observations.ts";

/** In ascending order. */
export function unreadBlocksOf({
  chain,
  head,
  members,
}: Pick<Observations, "chain" | "head" | "members">): readonly HeightRange[] {
  // If all members respond, a block above their heights is not unread: the network has lost it.
  const seenHeight = chain.members.length < members.length ? (head.at(-1)?.height ?? 0) : 0;
  const last = Math.max(seenHeight, ...chain.members.map(({ state }) => state.height));
  const unread: HeightRange[] = [];
  let from = Math.max(1, head[0]?.height ?? 1);
  for (const { height } of chain.contents) {
    if (height > from) unread.push({ from, to: height - 1 });
    from = Math.max(from, height + 1);
  }
  return from > last ? unread : [...unread, { from, to: last }];
}

/** The reason for the verdict, if any block is unread. */
export function unreadReasons({ unreadBlocks = [] }: Observations): readonly string[] {
  if (unreadBlocks.length === 0) return [];
  const ranges = unreadBlocks.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`));
  return [`blocks could not be read from any member: ${firstFew(ranges)}`];
}
