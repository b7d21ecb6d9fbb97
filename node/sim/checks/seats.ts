// Checks that each change of a seat has its cause in the decided blocks. On a chain that admits by vote, nobody
// registers or joins without a quorum. Nobody leaves without an own exit, a conviction, a withdrawal by the owner, a
// quorum, or silence for maxSilentBlocks and, from rules version 2 on, for their time. The second ledger checks that a
// removal which is due takes place.

import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { NO_KEY } from "@timecoin/protocol/test/naive/naive-changes";
import type { Law } from "@timecoin/protocol/test/naive/naive-law";
import { addressOf } from "@timecoin/protocol/test/naive/naive-members";
import { wishesIn } from "@timecoin/protocol/test/naive/naive-validators";
import type { Wish } from "@timecoin/protocol/test/naive/naive-wishes";
import type { Block, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Member } from "@timecoin/protocol/types/validator-state";
import type { Coverage } from "./coverage.ts";
import { MemberBallots } from "./member-ballots.ts";

const EPOCH_BLOCKS = 60;

export interface SeatsOptions {
  readonly genesisMs: number;
  readonly setAt: (height: Height) => ValidatorSet;
  readonly coverage: Coverage;
  readonly report: (what: string) => void;
}

export class Seats {
  readonly #options: SeatsOptions;
  readonly #ballots = new MemberBallots();
  /** By height. */
  readonly #timesMs: number[];
  /** By node key. */
  readonly #lastSigned = new Map<string, Height>();

  constructor(options: SeatsOptions) {
    this.#options = options;
    this.#timesMs = [options.genesisMs];
  }

  /** The next block is decided, with these members in its state. Returns those that leave against their will. */
  decided(block: Block, members: readonly Member[], law: Law): readonly Member[] {
    const { height } = block.header;
    const wishes = wishesIn(block);
    const isExit = ({ validator }: Member): boolean =>
      wishes.some(({ kind, key }) => kind === "exit" && key === hexOf(validator.publicKey));
    const removed = members.filter(
      (one) => one.until === height + 2 && one.convictedAt !== height && !isExit(one),
    );
    for (const member of removed) this.#judgeRemoval(member, height, wishes, law);
    if (law.admitsByVote) for (const wish of wishes) this.#judgeAdmission(wish, height, members);
    this.#ballots.add(wishes);
    if (law.maxSilentBlocks > 0) this.#watchSilence(block, law);
    return removed;
  }

  #judgeRemoval({ validator, owner }: Member, height: Height, wishes: readonly Wish[], law: Law) {
    const { coverage, report, setAt } = this.#options;
    const node = hexOf(validator.nodeKey);
    const isWithdrawal = ({ kind, key, rest }: Wish): boolean =>
      kind === "withdraw" && rest[0] === node && addressOf(key) === hexOf(owner);
    if (wishes.some(isWithdrawal)) return coverage.count("withdrawals");
    if (this.#ballots.hasQuorum({ kind: "remove", node, key: NO_KEY }, setAt(height + 1)))
      return coverage.count("removalsByVote");
    const unmetLimit = this.#unmetLimit(validator.nodeKey, height, law);
    if (unmetLimit === undefined) coverage.count("silentRemovals");
    else if (law.maxSilentBlocks === 0)
      report(`seats: block ${height} removes a validator without a quorum or its owner`);
    else report(`inactivity: block ${height} removes a validator before its ${unmetLimit} passed`);
  }

  #judgeAdmission({ kind, key }: Wish, height: Height, members: readonly Member[]): void {
    if (kind !== "register" && kind !== "ready") return;
    const { coverage, report, setAt } = this.#options;
    const member = members.find(({ validator }) => hexOf(validator.publicKey) === key);
    const node = member === undefined ? NO_KEY : hexOf(member.validator.nodeKey);
    if (!this.#ballots.hasQuorum({ kind: "admit", node, key }, setAt(height + 1)))
      report(`seats: block ${height} holds a ${kind} request without a quorum`);
    else if (kind === "ready") coverage.count("admissionsByVote");
  }

  #watchSilence(block: Block, law: Law): void {
    const { coverage, setAt } = this.#options;
    const { height } = block.header;
    const isSpared = ({ nodeKey }: ValidatorSet[number]): boolean =>
      this.#unmetLimit(nodeKey, height, law) === "time";
    if (height % EPOCH_BLOCKS === 1 && setAt(height).some(isSpared)) coverage.count("sparedByTime");
    this.#recordSigners(block);
  }

  /** The limit that has not passed at `height`. */
  #unmetLimit(nodeKey: Uint8Array, height: Height, law: Law): "blocks" | "time" | undefined {
    const { maxSilentBlocks, emptyBlockIntervalMs, rulesVersion } = law;
    const last = this.#lastSigned.get(hexOf(nodeKey)) ?? 0;
    if (maxSilentBlocks === 0 || height - last <= maxSilentBlocks) return "blocks";
    const silentMs = (this.#timesMs[height - 1] ?? 0) - (this.#timesMs[last] ?? 0);
    const isEarly = rulesVersion >= 2 && silentMs < maxSilentBlocks * emptyBlockIntervalMs;
    return isEarly ? "time" : undefined;
  }

  #recordSigners({ header, lastCommit, latePrecommits = [] }: Block): void {
    this.#timesMs[header.height] = header.timestampMs;
    const signed = (height: Height, index: number): void => {
      const key = hexOf(this.#options.setAt(height)[index]?.nodeKey ?? new Uint8Array());
      this.#lastSigned.set(key, Math.max(height, this.#lastSigned.get(key) ?? 0));
    };
    for (const [index, hasSigned] of lastCommit?.signers.entries() ?? [])
      if (hasSigned) signed(header.height - 1, index);
    for (const { height, validatorIndex } of latePrecommits) signed(height, validatorIndex);
  }
}
