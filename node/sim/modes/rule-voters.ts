// The owners of the validators in a run across activations (rules.ts). After each block they send the approvals that
// the chain still lacks. If a proposed height has passed, they propose one twice as far ahead. Byzantine validators
// approve a rival change, which must never win.

import { txidOf } from "@timecoin/protocol/crypto/ids";
import { approvePayload } from "@timecoin/protocol/crypto/member-request";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import type { NaiveLaw } from "@timecoin/protocol/test/naive/naive-law";
import { wishIn } from "@timecoin/protocol/test/naive/naive-wishes";
import type { Block, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import { type Chain, indexOfKey, keyOf, requesting } from "../world/chain.ts";
import { type Ballot, settingsOf } from "./rules-scene.ts";

export const RIVAL_MIN_FEE = 77_777n;

export interface RuleVotersOptions {
  readonly chain: Chain;
  readonly culprits: ReadonlySet<number>;
  /** Validator i pays from the wallet `firstWallet` + i. */
  readonly firstWallet: number;
}

export class RuleVoters {
  readonly #options: RuleVotersOptions;
  /** By validator: what is left of its wallet after its last approval. */
  readonly #coins = new Map<number, { readonly outPoint: OutPoint; readonly value: bigint }>();
  #open: { readonly ballot: Ballot; readonly change: RuleChange; ahead: number } | undefined;

  constructor(options: RuleVotersOptions) {
    this.#options = options;
  }

  decided({ transactions }: Block): void {
    for (const { body } of transactions) {
      const wish = wishIn(body.payload);
      if (wish?.kind !== "approve") continue;
      const index = indexOfKey(this.#options.chain, Buffer.from(wish.key, "hex"));
      const outPoint = { txid: txidOf(body), index: 0 };
      this.#coins.set(index, { outPoint, value: body.outputs[0]?.value ?? 0n });
    }
  }

  /** The approvals to send now. */
  missing(ballot: Ballot, votes: NaiveLaw): readonly Transaction[] {
    if (votes.scheduled !== undefined) return [];
    const { chain, culprits, firstWallet } = this.#options;
    const { genesisHash } = chain;
    const wanted = this.#changeOf(ballot, votes.height);
    const rival = { ...wanted, parameters: { minFee: RIVAL_MIN_FEE } };
    return chain.keys.flatMap(({ publicKey }, index) => {
      const given = votes.approvals.find(({ key }) => key === hexOf(publicKey));
      if (given?.change.height === wanted.activationHeight) return [];
      const change = culprits.has(index) ? rival : wanted;
      const payload = (firstInput: OutPoint) =>
        approvePayload(keyOf(chain, index), change, { genesisHash, firstInput });
      return [requesting(chain, firstWallet + index, payload, { coin: this.#coins.get(index) })];
    });
  }

  #changeOf(ballot: Ballot, height: number): RuleChange {
    const open = this.#open?.ballot === ballot ? this.#open : undefined;
    if (open !== undefined && (ballot.ahead === 0 || open.change.activationHeight >= height + 3))
      return open.change;
    const ahead = open === undefined ? ballot.ahead : 2 * open.ahead;
    const change = { ...settingsOf(ballot), activationHeight: ahead === 0 ? 0 : height + ahead };
    this.#open = { ballot, change, ahead };
    return change;
  }
}
