// "Did you mean" suggestions for unknown configuration keys, environment variables and RPC methods.
// The length limit bounds the cost.

import { distance as editDistance } from "fastest-levenshtein";

const MAX_WORD_CHARACTERS = 64;

const sortLetters = (word: string): string => word.split("").toSorted().join("");

/** Two swapped letters are two edits, but one typo. */
function countTypos(word: string, meant: string): number {
  const edits = editDistance(word, meant);
  return edits === 2 && sortLetters(word) === sortLetters(meant) ? 1 : edits;
}

/** The candidate nearest to `word`, ignoring case, or undefined if none is close. */
export function closest(word: string, candidates: Iterable<string>): string | undefined {
  if (word.length > MAX_WORD_CHARACTERS) return undefined;
  let best: string | undefined;
  let bestDistance = Math.max(2, Math.floor(word.length / 3)) + 1;
  for (const candidate of candidates) {
    const distance = countTypos(word.toLowerCase(), candidate.toLowerCase());
    // A word that shares nothing with the candidate is not a typo of it.
    if (distance < bestDistance && distance < candidate.length) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}
