// A ledger that tests advance block by block, without transactions or signatures.

import { expect } from "vitest";
import { toHex } from "../src/codec/hex.ts";
import { sha256 } from "../src/crypto/hash.ts";
import type { Genesis } from "../src/genesis.ts";
import { effectsOf } from "../src/ledger/apply-block.ts";
import { BlockMembers, refuseRequest } from "../src/ledger/block-members.ts";
import { BlockState } from "../src/ledger/block-state.ts";
import { type LedgerParams, paramsAfter } from "../src/ledger/params.ts";
import { outPointKey } from "../src/ledger/utxo-view.ts";
import type { Validator } from "../src/types/chain.ts";
import type { ChainHead, Utxo } from "../src/types/ledger.ts";
import type { MemberRequest } from "../src/types/member-request.ts";
import { type RuleChange } from "../src/types/rules.ts";
import { commitOf, ledgerWorld, sampleGenesis, transfer, VALIDATORS } from "./ledger-fixtures.ts";

export const signature = new Uint8Array(64);
export const keyOf = (name: string) => sha256(new TextEncoder().encode(name));
export const founder = (i: number) => VALIDATORS[i]?.publicKey ?? new Uint8Array();

/** The ledger alone, block by block. Requests are taken as if they were signed. */
export class Ledger {
  readonly params: LedgerParams;
  readonly outputs = new Map<string, Utxo>();
  readonly view = { utxo: (at: Utxo["outPoint"]) => this.outputs.get(outPointKey(at)) };
  head: ChainHead;
  silent: Uint8Array | undefined;

  constructor(parameters: Partial<Genesis["parameters"]> = {}) {
    ({ params: this.params, head: this.head } = ledgerWorld(sampleGenesis(8, parameters)));
  }

  get state() {
    return this.head.validatorState;
  }

  get current() {
    return paramsAfter(this.state, this.params);
  }

  refusal(request: MemberRequest) {
    return refuseRequest(request, this);
  }

  block(culprits: readonly Validator[] = []): BlockMembers {
    return new BlockMembers({ head: this.head, view: this.view, params: this.params, culprits });
  }

  next(requests: readonly MemberRequest[] = [], afterMs = 50): void {
    const { params, view } = this;
    const members = this.block();
    for (const request of requests) expect(members.take(request)).toMatchObject({ ok: true });
    // No transaction pays the bonds here.
    const bonds = requests.filter(({ kind }) => kind === "register").length;
    const paid = { ...this.head, feePot: this.head.feePot + BigInt(bonds) * params.validatorBond };
    const signers = this.state.lastValidators.map(({ publicKey }) => publicKey !== this.silent);
    const lastCommit =
      paid.height === 0 ? undefined : { ...commitOf(paid.height, paid.blockHash), signers };
    const [height, timestampMs] = [paid.height + 1, paid.timestampMs + afterMs];
    const proposer = this.state.validators[0]?.publicKey ?? new Uint8Array();
    const state = new BlockState(view, height);
    const fee = this.head.feePot - paid.feePot;
    state.apply(
      { tx: transfer([], []), txid: keyOf(""), inputKeys: [], marker: undefined, fee },
      [],
    );
    const block = { head: paid, lastCommit, timestampMs, proposer };
    const { created, spent, fees: _, ...rest } = effectsOf(block, { state, members }, params);
    for (const { outPoint } of spent) this.outputs.delete(outPointKey(outPoint));
    for (const utxo of created) this.outputs.set(outPointKey(utxo.outPoint), utxo);
    this.head = { ...rest, height, timestampMs, blockHash: sha256(paid.blockHash) };
  }

  /** Three approvals, and the block before the activation. */
  vote(change: RuleChange): void {
    const voters = this.state.nextValidators.slice(0, 3);
    this.next(voters.map(({ publicKey }) => ({ kind: "approve", publicKey, change, signature })));
    this.next();
  }

  coinsOf(address: Uint8Array): Utxo[] {
    return [...this.outputs.values()].filter((utxo) => toHex(utxo.address) === toHex(address));
  }
}
