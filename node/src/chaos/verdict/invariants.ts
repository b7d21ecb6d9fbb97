// What must hold whatever the faults do, checked over the certified blocks and the states of all members. Pure.

import type { Check } from "./check.ts";
import { noneOf } from "./check.ts";
import type { BlockFact, ChainFacts, MemberFacts, Observations } from "./observations.ts";

type Located = BlockFact & { readonly at: string };

const blocksOf = ({ members }: ChainFacts): readonly Located[] =>
  members.flatMap(({ member, blocks }) => blocks.map((block) => ({ ...block, at: member.name })));

/** Two members with certified blocks that differ at one height; a block without a certificate counts, too. */
function noFork({ chain }: Observations): Check {
  const blocks = blocksOf(chain);
  const first = new Map<number, Located>();
  const faults = blocks.flatMap((block) => {
    if (!block.isCertified) return [`${block.at} has block ${block.height} without a certificate`];
    const other = first.get(block.height) ?? block;
    first.set(block.height, other);
    if (other.hash === block.hash) return [];
    return [`${other.at} and ${block.at} have different blocks ${block.height}`];
  });
  // One member alone cannot disagree.
  return noneOf("NoFork", faults, chain.members.length > 1 ? blocks.length : 0);
}

/** Validator keys of those that a fault told to sign what can convict them. */
function liarsOf({ liars = [], members }: Observations): ReadonlySet<string> {
  return new Set(members.filter(({ name }) => liars.includes(name)).map((one) => one.publicKey));
}

/** Members that signed two blocks in one round, or that a block convicts, without having been told to lie. */
function noDoubleSign(seen: Observations): Check {
  const { chain } = seen;
  const liars = liarsOf(seen);
  const signed = new Map<string, string>();
  const blocks = blocksOf(chain);
  const culprits = new Map<string, string>();
  for (const { height, round, hash, signers } of blocks) {
    for (const signer of signers) {
      const place = `${signer}/${height}/${round}`;
      if ((signed.get(place) ?? hash) !== hash) culprits.set(signer, `at height ${height}`);
      signed.set(place, hash);
    }
  }
  for (const { convicted, height } of chain.contents)
    for (const key of convicted) culprits.set(key, `says the evidence in block ${height}`);
  const faults = [...culprits]
    .filter(([key]) => !liars.has(key))
    .map(([key, where]) => `${key} ${where}`);
  return noneOf("NoDoubleSign", faults, signed.size);
}

/** No member ever goes back, also not by a restart, unless a fault has wiped its disk. */
function monotonicHeight({ heights }: Observations): Check {
  const faults = Object.entries(heights).flatMap(([name, seen]) =>
    seen.flatMap(({ height, isWiped }, place) => {
      const before = seen[place - 1]?.height ?? 0;
      return height < before && isWiped !== true
        ? [`${name} went from ${before} back to ${height}`]
        : [];
    }),
  );
  const samples = Object.values(heights).reduce((sum, seen) => sum + seen.length, 0);
  return noneOf("MonotonicHeight", faults, samples);
}

/** Each member's state is the one that the block of its height names. */
function equalStateRoot({ chain }: Observations): Check {
  const roots = new Map(chain.contents.map(({ height, stateRoot }) => [height, stateRoot]));
  const compared = chain.members.filter(({ state }) => roots.has(state.height));
  const faults = compared
    .filter(({ state }) => roots.get(state.height) !== state.stateRoot)
    .map(({ member, state }) => `${member.name} has another state at height ${state.height}`);
  return noneOf("EqualStateRoot", faults, compared.length);
}

function coinsConserved({ chain: { members, startCoins } }: Observations): Check {
  const faults = members
    .filter(({ state }: MemberFacts) => state.coins !== startCoins)
    .map(({ member, state }) => `${member.name} has ${state.coins - startCoins} satoshi more`);
  return noneOf("CoinsConserved", faults, members.length);
}

export const invariantsOf = (seen: Observations): readonly Check[] =>
  [noFork, noDoubleSign, monotonicHeight, equalStateRoot, coinsConserved].map((check) =>
    check(seen),
  );
