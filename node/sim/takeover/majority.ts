// The honest parties of a takeover run. After each block, each sends the first request that the chain still lacks.
// Together they adopt admission by vote, admit the newcomer, get rid of the target, and lower minValidators.
//
// Some also vote for the culprits' aim, so that one approval which is counted wrongly completes a quorum. Before them,
// one validator approves the aim and revokes that, which gives the culprits a signature to replay.

import { withdrawPayload } from "@timecoin/protocol/crypto/member-request";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { BY_VOTE } from "@timecoin/protocol/test/naive/naive-law";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import type { RuleSettings } from "@timecoin/protocol/types/rules";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { ownerKey } from "../world/chain.ts";
import { approving, type Board, type Request, voting } from "./board.ts";

const LOWERED_MINIMUM = 2;
const ADOPTION = { version: 3, parameters: {}, admissionKey: Buffer.from(BY_VOTE, "hex") };
const LOWERING = { parameters: { minValidators: BigInt(LOWERED_MINIMUM) } };

export class Majority {
  readonly #board: Board;
  /** The last block before rules version 3. */
  #since: Height = Infinity;
  #activationHeight: Height = 0;
  /** The payload with which the first honest founder approved the culprits' aim. */
  #approval: Uint8Array | undefined;
  #hasWavered = false;

  constructor(board: Board) {
    this.#board = board;
  }

  /** Blocks under rules version 3. */
  get blocks(): number {
    return this.#board.ledger.height - this.#since;
  }

  get isAdmitting(): boolean {
    return this.blocks >= this.#board.scene.admitAfter && this.#board.law.admitsByVote;
  }

  get isExpelling(): boolean {
    const board = this.#board;
    return this.blocks >= board.scene.departAfter && board.leaves(board.target) === NEVER;
  }

  get hasLowered(): boolean {
    return this.#board.law.minValidators === LOWERED_MINIMUM;
  }

  /** The payload of an approval of the culprits' aim that has been revoked. */
  get revoked(): Uint8Array | undefined {
    const { scene, aim } = this.#board;
    const isRevoked = this.#hasWavered && !this.#board.backs(scene.honest[0] ?? -1, aim);
    return isRevoked ? this.#approval : undefined;
  }

  /** Call it once after each block. `isCaughtUp`: the newcomer's node could sign. */
  requests(isCaughtUp: boolean): Transaction[] {
    const board = this.#board;
    const { scene, newcomer, target, observer, ledger } = board;
    if (board.law.rulesVersion >= 3) this.#since = Math.min(this.#since, ledger.height);
    this.#hasWavered ||= board.backs(scene.honest[0] ?? -1, board.aim);
    const requests = new Map<number, Request | undefined>();
    for (const index of [...scene.honest, newcomer].filter((one) => board.mayVote(one)))
      requests.set(index, this.#onRules(index) ?? this.#onAim(index) ?? this.#onMembers(index));
    if (isCaughtUp && board.isApproved(board.admission(newcomer)))
      requests.set(newcomer, board.joining(newcomer));
    if (this.isExpelling && scene.departure === "withdrawal")
      requests.set(observer, {
        payload: (terms) => withdrawPayload(ownerKey(target), board.nodeKey(target), terms),
      });
    return [...requests].flatMap(([wallet, one]) => (one ? [board.transaction(wallet, one)] : []));
  }

  get #ballot(): RuleSettings | undefined {
    const board = this.#board;
    const { hasSleeper, lowerAfter } = board.scene;
    if (board.law.admitsByVote)
      return this.blocks >= lowerAfter && !this.hasLowered
        ? { ...LOWERING, version: board.law.rulesVersion }
        : undefined;
    return hasSleeper && board.person(board.puppet) === undefined ? undefined : ADOPTION;
  }

  #onRules(index: number): Request | undefined {
    const { ledger, scene } = this.#board;
    const ballot = this.#ballot;
    if (ballot === undefined || ledger.law.scheduled !== undefined) return undefined;
    if (scene.ahead > 0 && this.#activationHeight < ledger.height + 3)
      this.#activationHeight = ledger.height + scene.ahead;
    const activationHeight = this.#activationHeight;
    const key = this.#board.key(index);
    const given = ledger.law.approvals.find((one) => one.key === hexOf(key.publicKey));
    if (given?.change.height === activationHeight) return undefined;
    return approving(key, { ...ballot, activationHeight });
  }

  #onAim(index: number): Request | undefined {
    const board = this.#board;
    const { aim, scene, isAimOpen } = board;
    const position = scene.honest.indexOf(index);
    if (!isAimOpen || position === -1 || position > scene.sympathizers) return undefined;
    const approval = voting(board.key(index), aim);
    if (position > 0) return this.revoked && !board.backs(index, aim) ? approval : undefined;
    if (this.#hasWavered)
      return this.revoked === undefined ? voting(board.key(index), aim, false) : undefined;
    return { payload: (terms) => (this.#approval = approval.payload(terms)) };
  }

  #onMembers(index: number): Request | undefined {
    const board = this.#board;
    const { newcomer, target, scene } = board;
    const isWaiting = (board.person(newcomer)?.joins ?? NEVER) === NEVER;
    const wanted = [
      ...(this.isAdmitting && isWaiting ? [board.admission(newcomer)] : []),
      ...(this.isExpelling && scene.departure === "removal" ? [board.removal(target)] : []),
    ].find((change) => !board.backs(index, change));
    return wanted && voting(board.key(index), wanted);
  }
}
