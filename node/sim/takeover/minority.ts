// The Byzantine parties of a takeover run. Their *requests* may be valid, and go to every node. Their *forgeries* are
// invalid, and go to an honest node or into a block of their own. The second ledger computes the roots of such a block
// as if it were valid, so that only the broken rule can reject it.

import {
  admissionOf,
  exitPayload,
  rotatePayload,
  withdrawPayload,
} from "@timecoin/protocol/crypto/member-request";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { naiveTxRoot } from "@timecoin/protocol/test/naive/naive-ledger";
import { NaiveVotes } from "@timecoin/protocol/test/naive/naive-votes";
import type { Block, Transaction } from "@timecoin/protocol/types/chain";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import type { FORGERY_COUNTERS } from "../checks/coverage.ts";
import { ADMISSION_SIGNER, keyOf, ownerKey } from "../world/chain.ts";
import type { Rng } from "../world/rng.ts";
import { approving, type Board, motionOf, type Request, voting } from "./board.ts";
import type { Majority } from "./majority.ts";

export type Forgery = (typeof FORGERY_COUNTERS)[number];

/** Stated here, because the product's may be the bug. */
const MOST_APPROVALS = 16;
const EPOCH_BLOCKS = 60;

export class Minority {
  readonly #board: Board;
  readonly #majority: Pick<Majority, "isExpelling" | "revoked">;
  readonly #rng: Rng;

  constructor(board: Board, majority: Pick<Majority, "isExpelling" | "revoked">, rng: Rng) {
    this.#board = board;
    this.#majority = majority;
    this.#rng = rng;
  }

  /** Whether another culprit asks for the first change of the next epoch, which the target's departure needs. */
  get isContesting(): boolean {
    const { scene, ledger } = this.#board;
    const isLast = ledger.height % EPOCH_BLOCKS === 0;
    return scene.exit === "nextEpoch" && isLast && this.#majority.isExpelling;
  }

  requests(): Transaction[] {
    const board = this.#board;
    const { scene, puppet, law } = board;
    const txs = scene.culprits.flatMap((index) => {
      if (!board.mayVote(index)) return [];
      const request = this.#escape(index) ?? this.#vote(index) ?? this.#noise(index);
      return request ? [board.transaction(index, request)] : [];
    });
    const registers = scene.hasSleeper && !law.admitsByVote && board.person(puppet) === undefined;
    return registers ? [...txs, board.transaction(puppet, this.#joining())] : txs;
  }

  /** A transaction that the next block must not hold. */
  forgedRequest(): Transaction | undefined {
    const forgeries = this.#forgeries();
    return forgeries.length === 0 ? undefined : this.#paid(this.#rng.pick(forgeries)[1]);
  }

  /** A culprit's next block with one forgery in place of its transactions. */
  forgedBlock(own: Block): { readonly forgery: Forgery; readonly block: Block } {
    const { ledger, law, voters, victim } = this.#board;
    const eviction = law.rulesVersion >= 3 ? [["forgedEvictions", undefined] as const] : [];
    const [forgery, request] = this.#rng.pick([...this.#forgeries(), ...eviction]);
    const forger = ledger.copy();
    if (request === undefined) {
      const motion = motionOf(this.#board.removal(victim));
      const invented = voters.map((key) => ({ key, motion, endMs: NEVER }));
      forger.validators.votes = new NaiveVotes([...ledger.validators.votes.backings, ...invented]);
    }
    const transactions = request === undefined ? [] : [this.#paid(request)];
    const stateRoot = forger.rootWithoutRules({ ...own, transactions });
    const header = { ...own.header, stateRoot, txRoot: naiveTxRoot(transactions) };
    return { forgery, block: { ...own, transactions, header } };
  }

  #paid(forgery: Request): Transaction {
    return this.#board.transaction(this.#board.observer + 1, forgery);
  }

  /** The puppet's next step, with the signature of the admission key that the chain began with. */
  #joining(): Request {
    const { chain, puppet } = this.#board;
    const keys = {
      publicKey: keyOf(chain, puppet).publicKey,
      nodeKey: this.#board.nodeKey(puppet),
    };
    return this.#board.joining(puppet, admissionOf(ADMISSION_SIGNER, chain.genesisHash, keys));
  }

  #escape(index: number): Request | undefined {
    const board = this.#board;
    const { scene, chain, target } = board;
    const key = board.key(index);
    if (board.leaves(index) !== NEVER) return undefined;
    if (index !== target) {
      const exits = index === scene.culprits[1] && (scene.exit === "early" || this.isContesting);
      if (!exits) return undefined;
      return { payload: (terms) => exitPayload(key, terms.genesisHash, terms.firstInput) };
    }
    const isDue = {
      never: false,
      early: board.backs(index, board.aim),
      late: this.#majority.isExpelling,
    }[scene.rotation];
    const spare = chain.spareKeys[index];
    if (!isDue || spare === undefined || board.hasRotated(index)) return undefined;
    return { payload: (terms) => rotatePayload(key, spare, terms) };
  }

  #vote(index: number): Request | undefined {
    const board = this.#board;
    const isMissing = board.isAimOpen && !board.backs(index, board.aim);
    return isMissing && this.#hasSlot(index) ? voting(board.key(index), board.aim) : undefined;
  }

  /** Approvals of candidates that do not exist, and then of ever new rules that would forbid every removal. */
  #noise(index: number): Request | undefined {
    const board = this.#board;
    const { law, ledger, scene } = board;
    if (!scene.isBusy) return undefined;
    if (law.admitsByVote && this.#hasSlot(index)) return voting(board.key(index), this.#nobody());
    const parameters = { minValidators: BigInt(100 + (ledger.height % 100)) };
    const change = { version: law.rulesVersion, activationHeight: 0, parameters };
    return approving(board.key(index), change);
  }

  /** Another candidate for each block. */
  #nobody(): MemberChange {
    const keyOfKind = (kind: number) => new Uint8Array(32).fill(kind).with(1, height);
    const { height } = this.#board.ledger;
    return { kind: "admit", nodeKey: keyOfKind(0xe1), publicKey: keyOfKind(0xe2) };
  }

  #hasSlot(index: number): boolean {
    const key = hexOf(this.#board.key(index).publicKey);
    const { backings } = this.#board.ledger.validators.votes;
    return backings.filter((one) => one.key === key).length < MOST_APPROVALS;
  }

  /** Those that the state of the chain gives a meaning. */
  #forgeries(): (readonly [Forgery, Request])[] {
    const board = this.#board;
    const { law, scene, chain, aim, victim, puppet, isAimOpen } = board;
    const index = this.#rng.pick(scene.culprits);
    const key = board.key(index);
    if (law.rulesVersion < 3) return [["earlyVotes", voting(key, board.removal(victim))]];
    const posing = (publicKey: Uint8Array) => ({ ...key, publicKey });
    const withdrawing = (owner: typeof key): Request => ({
      payload: (terms) => withdrawPayload(owner, board.nodeKey(victim), terms),
    });
    const { revoked } = this.#majority;
    const isRegistered = board.person(puppet) !== undefined;
    const isFull = board.mayVote(index) && !this.#hasSlot(index);
    // A list is seldom full.
    if (isFull && this.#rng.chance(0.5)) return [["excessApprovals", voting(key, this.#nobody())]];
    const outsider = keyOf(chain, board.hasRotated(index) ? index : puppet);
    const all: Partial<Record<Forgery, Request | false>> = {
      unapprovedRegistrations: law.admitsByVote && !isRegistered && this.#joining(),
      sleeperReadies: law.admitsByVote && isRegistered && this.#joining(),
      replayedApprovals: revoked !== undefined && { payload: () => revoked },
      repeatedApprovals: board.backs(index, aim) && voting(key, aim),
      forgedVotes: isAimOpen && voting(posing(board.key(victim).publicKey), aim),
      outsiderVotes: isAimOpen && voting(outsider, aim),
      foreignWithdrawals: withdrawing(key),
      forgedWithdrawals: withdrawing(posing(ownerKey(victim).publicKey)),
    };
    return Object.entries(all).flatMap(([name, one]) => (one ? [[name as Forgery, one]] : []));
  }
}
