// The validator requests of a run, as steps for members-run.ts. Each has a transaction to send and a condition that
// shows it is done. Each spends its own wallet, so sending it again is harmless.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import {
  exitPayload,
  readyPayload,
  registerPayload,
  rotatePayload,
} from "@timecoin/protocol/crypto/member-request";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { doubleSigned } from "@timecoin/protocol/test/ledger-fixtures";
import type { Height, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { bondOfTier, type Tier } from "@timecoin/protocol/types/tiers";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import { type Chain, keyOf, REQUESTS, requesting, WALLETS } from "../world/chain.ts";

export type Step = {
  /** The validator that the step concerns. */
  readonly index: number;
  /** `member` is undefined if the validator is not in the chain's state. */
  readonly isDone: (member: Member | undefined) => boolean;
} & (
  | {
      readonly kind: "register" | "ready" | "rotate" | "exit";
      readonly tx: (head: ChainHead) => Transaction;
    }
  | { readonly kind: "convict"; readonly evidence: (member: Member) => Evidence }
);

/** What the chain knows of validator `index`. */
export function memberAt(chain: Chain, head: ChainHead, index: number): Member | undefined {
  const nodeKey = chain.set[index]?.nodeKey ?? new Uint8Array();
  const { members } = head.validatorState;
  return members.find(({ validator }) => Buffer.compare(validator.nodeKey, nodeKey) === 0);
}

/** The key with which validator `index` signs at `height`. */
export function signingKeyAt(
  chain: Chain,
  { index, member }: { readonly index: number; readonly member: Member | undefined },
  height: Height,
): SigningKey {
  const spare = chain.spareKeys[index];
  const isSpare = member?.former !== undefined && member.former.until <= height;
  return isSpare && spare !== undefined ? spare : keyOf(chain, index);
}

/** The first of the wallets of joiner `index`. */
const walletOf = (chain: Chain, index: number): number =>
  WALLETS + REQUESTS * (index - chain.founders);

/** `register` and `ready` of a validator that may join. */
export function joinSteps(chain: Chain, index: number, tier: Tier): Step[] {
  const { genesisHash, genesis } = chain;
  const joiner = chain.joiners.get(index);
  invariant(joiner !== undefined, `validator ${index} may join`);
  const { vote, node } = joiner;
  const wallet = walletOf(chain, index);
  const owner = keyHashOf(vote.publicKey);
  const register = (firstInput: OutPoint) =>
    registerPayload(vote, node, { genesisHash, firstInput, owner, tier });
  const bond = bondOfTier(tier, genesis.parameters.validatorBond);
  return [
    {
      kind: "register",
      index,
      isDone: (member) => member !== undefined,
      tx: () => requesting(chain, wallet, register, { locked: bond }),
    },
    {
      kind: "ready",
      index,
      isDone: (member) => member?.from !== NEVER,
      tx: ({ blockHash }) =>
        requesting(chain, wallet + 1, (firstInput) =>
          readyPayload(vote, { genesisHash, firstInput, blockHash }),
        ),
    },
  ];
}

/** The exit of validator `index`, paid by the last wallet of joiner `paidBy`. */
export const exitStep = (chain: Chain, index: number, paidBy: number): Step => ({
  kind: "exit",
  index,
  isDone: (member) => member?.until !== NEVER,
  tx: (head) => {
    const key = signingKeyAt(chain, { index, member: memberAt(chain, head, index) }, NEVER);
    const payload = (input: OutPoint) => exitPayload(key, chain.genesisHash, input);
    return requesting(chain, walletOf(chain, paidBy) + 2, payload);
  },
});

/** A rotation to the spare key, paid by wallet `index`. */
export function rotateStep(chain: Chain, index: number): Step {
  const { genesisHash, spareKeys } = chain;
  const spare = spareKeys[index];
  invariant(spare !== undefined && index < WALLETS, `validator ${index} may change its key`);
  const payload = (firstInput: OutPoint) =>
    rotatePayload(keyOf(chain, index), spare, { genesisHash, firstInput });
  return {
    kind: "rotate",
    index,
    isDone: (member) => member?.former !== undefined,
    tx: () => requesting(chain, index, payload),
  };
}

/** Evidence that a validator which has left signed twice with its first key, at the last height of that key. */
export const convictStep = (chain: Chain, index: number): Step => ({
  kind: "convict",
  index,
  isDone: (member) => member?.convictedAt !== 0,
  evidence: ({ former, until }) => {
    const height = Math.min(former?.until ?? NEVER, until) - 1;
    const position = { kind: "doublePrevote", height, round: 0 } as const;
    return doubleSigned(keyOf(chain, index), position, chain.genesisHash);
  },
});
