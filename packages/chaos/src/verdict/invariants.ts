// Safety invariants that hold under any fault, checked on the certified blocks and states of all members. Pure.

import type { Check } from "./check.ts";
import { noneOf } from "./check.ts";
import { firstFew } from "./first-few.ts";
import type { BlockFact, ChainFacts, MemberFacts, Observations } from "./observations.ts";

type Located = BlockFact & { readonly at: string };

const blocksOf = ({ members, earlier = [] }: ChainFacts): readonly Located[] =>
  [...members, ...earlier].flatMap(({ member, blocks }) =>
    blocks.map((block) => ({ ...block, at: member.name })),
  );

/** Fails if two members have different blocks at one height, or if a block has no valid certificate. */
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
  const check = noneOf("NoFork", faults, chain.members.length > 1 ? blocks.length : 0);
  const partial = chain.members.flatMap(({ member, heldFrom }) =>
    heldFrom === undefined ? [] : [`${member.name} from ${heldFrom}`],
  );
  if (partial.length === 0) return check;
  return { ...check, note: `compared on the blocks that they hold: ${firstFew(partial)}` };
}

/** Validator keys of the members that a fault made Byzantine in a way that can eject them. */
function byzantineKeysOf({ byzantineMembers = [], members }: Observations): ReadonlySet<string> {
  return new Set(
    members.filter(({ name }) => byzantineMembers.includes(name)).map((one) => one.publicKey),
  );
}

/** Fails if an honest member signed two blocks in one round, or if a block has evidence against it. */
function noDoubleSign(seen: Observations): Check {
  const { chain } = seen;
  const byzantineMembers = byzantineKeysOf(seen);
  const signed = new Map<string, string>();
  const blocks = blocksOf(chain);
  const culprits = new Map<string, string>();
  for (const { height, round, hash, signers } of blocks) {
    for (const signer of signers) {
      const position = `${signer}/${height}/${round}`;
      if ((signed.get(position) ?? hash) !== hash) culprits.set(signer, `at height ${height}`);
      signed.set(position, hash);
    }
  }
  for (const { convicted, height } of chain.contents)
    for (const key of convicted) culprits.set(key, `according to the evidence in block ${height}`);
  const faults = [...culprits]
    .filter(([key]) => !byzantineMembers.has(key))
    .map(([key, where]) => `${key} ${where}`);
  return noneOf("NoDoubleSign", faults, signed.size);
}

/** A member's height never decreases, even across a restart, unless a fault wiped its disk. */
function monotonicHeight({ heights }: Observations): Check {
  const faults = Object.entries(heights).flatMap(([name, seen]) =>
    seen.flatMap(({ height, isWiped }, position) => {
      const before = seen[position - 1]?.height ?? 0;
      return height < before && isWiped !== true
        ? [`${name} went from ${before} back to ${height}`]
        : [];
    }),
  );
  const samples = Object.values(heights).reduce((sum, seen) => sum + seen.length, 0);
  return noneOf("MonotonicHeight", faults, samples);
}

/** Each member's state root matches the block at its height. */
function equalStateRoot({ chain }: Observations): Check {
  const roots = new Map(chain.contents.map(({ height, stateRoot }) => [height, stateRoot]));
  const compared = chain.members.filter(({ state }) => roots.has(state.height));
  const faults = compared
    .filter(({ state }) => roots.get(state.height) !== state.stateRoot)
    .map(({ member, state }) => `${member.name} has another state at height ${state.height}`);
  return noneOf("EqualStateRoot", faults, compared.length);
}

function coinsConserved({ chain: { members, startCoins } }: Observations): Check {
  const counted = members.filter(({ state }) => state.hasUnknownCoins !== true);
  const faults = counted
    .filter(({ state }: MemberFacts) => state.coins !== startCoins)
    .map(({ member, state }) => `${member.name} has ${state.coins - startCoins} satoshi more`);
  const check = noneOf("CoinsConserved", faults, counted.length);
  if (check.result === "Fail" || counted.length === members.length) return check;
  return { ...check, result: "NotMeasured", note: "unread blocks may have minted or burned coins" };
}

export const invariantsOf = (seen: Observations): readonly Check[] =>
  [noFork, noDoubleSign, monotonicHeight, equalStateRoot, coinsConserved].map((check) =>
    check(seen),
  );
