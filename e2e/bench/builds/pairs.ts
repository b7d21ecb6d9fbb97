// Divides the validators between two builds so that no role favours one of them.

import type { Rpc } from "../comparison/json-post.ts";

/** Each build needs two nodes, and as many as the other. */
export const whyNotDivisible = (validators: number): string | undefined =>
  validators >= 4 && validators % 2 === 0
    ? undefined
    : `two builds need an even number of validators from 4 on, not ${validators}`;

/**
 * The validators lead in the order candidate, baseline, baseline, candidate, and so on. Under a window, large and small
 * blocks alternate, so builds that led in turn would not propose equally many payments.
 */
export const isCandidateAt = (position: number): boolean => (position + 1) % 4 < 2;

/**
 * An observer that costs both builds the same: it sends each call to one node of each. Each poll for the height moves on
 * to the next pair, and returns the lower of its heights, so both nodes have the blocks that are read next.
 * @param nodes an even number, in the order of `isCandidateAt`.
 */
export function pairedObserver(nodes: readonly Rpc[]): Rpc {
  let first = 0;
  return async <T>(method: string, params?: readonly unknown[]): Promise<T> => {
    const isPoll = method === "getblockcount";
    if (isPoll) first = (first + 2) % nodes.length;
    const results = await Promise.all(
      nodes.slice(first, first + 2).map((rpc) => rpc<unknown>(method, params)),
    );
    return (isPoll ? Math.min(...(results as number[])) : results[0]) as T;
  };
}
