// Keeps a member from joining unless the admission key in force has signed its registration
// (docs/design/ledger.md#admission). The ledger checks that signature only when the member registers, and a vote may
// change the key before it is ready.
//
// This is no validity rule: a final block is applied whatever it holds. A node refuses such a ready request in its
// mempool and in a proposal, so it gets no polka. The verdict depends only on final blocks.
//
// Bound: a member costs the reading of at most EPOCH_BLOCKS blocks, once for each change of the rules.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { VerifyFunction } from "@timecoin/protocol/crypto/verify/verify";
import { registrationHeightsOf } from "@timecoin/protocol/ledger/epochs";
import { isAdmitted, requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { admitsByVote, type LedgerParams, paramsAfter } from "@timecoin/protocol/ledger/params";
import type { HashHex, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { MemberRequest, RegisterRequest } from "@timecoin/protocol/types/member-request";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import type { Store } from "../../ports.ts";

const NOT_ADMITTED =
  "the admission key has changed since it registered: exit to get the bond back, and register new keys";

export interface AdmittedMembersOptions {
  readonly store: Pick<Store, "head" | "block">;
  /** Those of the genesis. */
  readonly params: LedgerParams;
  readonly verify: VerifyFunction;
}

function requestOf({ body: { payload } }: Transaction): MemberRequest | undefined {
  const request = payload.length === 0 ? undefined : requestIn(payload);
  return request?.ok === true ? request.value : undefined;
}

export class AdmittedMembers {
  readonly #options: AdmittedMembersOptions;
  /** By validator key, under the rules that are active since #since. */
  readonly #refusals = new Map<HashHex, string | undefined>();
  #since: Height = 0;

  constructor(options: AdmittedMembersOptions) {
    this.#options = options;
  }

  /** Why this node keeps a request out of the next block, although the ledger may accept it. */
  refuse({ kind, publicKey }: MemberRequest): string | undefined {
    const head = kind === "ready" ? this.#options.store.head() : undefined;
    const active = head?.validatorState.rules?.active;
    if (head === undefined || active?.admissionKey === undefined) return undefined;
    const { members } = head.validatorState;
    const member = members.find(({ validator }) => equalBytes(validator.publicKey, publicKey));
    if (member?.from !== NEVER) return undefined;
    if (active.since !== this.#since) this.#refusals.clear();
    this.#since = active.since;
    const key = toHex(publicKey);
    if (!this.#refusals.has(key)) this.#refusals.set(key, this.#judge(member, head));
    return this.#refusals.get(key);
  }

  /** The same for the request that a transaction may carry. */
  refuseIn(tx: Transaction): string | undefined {
    const request = requestOf(tx);
    return request && this.refuse(request);
  }

  #judge({ validator, leadsFrom }: Member, head: ChainHead): string | undefined {
    const { params, verify } = this.#options;
    const rules = { ...paramsAfter(head.validatorState, params), verify };
    const { first, last } = registrationHeightsOf(leadsFrom);
    // No key admits, or the ledger has checked the registration under these very rules.
    if (rules.admissionKey === undefined || admitsByVote(rules) || first >= this.#since)
      return undefined;
    for (let height = Math.min(last, head.height); height >= first; height--) {
      const registration = this.#registrationIn(height, validator.publicKey);
      if (registration === undefined) continue;
      return isAdmitted(registration, rules) ? undefined : NOT_ADMITTED;
    }
    return `the rules may have changed since it registered, and this node lacks the block with its admission, one of ${first} to ${last}`;
  }

  /** A key registers only once in the life of a chain. */
  #registrationIn(height: Height, publicKey: Uint8Array): RegisterRequest | undefined {
    for (const tx of this.#options.store.block(height)?.block.transactions ?? []) {
      const request = requestOf(tx);
      if (request?.kind === "register" && equalBytes(request.publicKey, publicKey)) return request;
    }
    return undefined;
  }
}
