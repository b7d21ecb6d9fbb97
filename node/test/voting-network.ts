// A running network of four whole nodes, with the requests of rules version 3. Each request spends another wallet's coin.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import {
  approvePayload,
  memberVotePayload,
  readyPayload,
  registerPayload,
  withdrawPayload,
} from "@timecoin/protocol/crypto/member-request";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE, type MemberChange } from "@timecoin/protocol/types/member-votes";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import type { Member } from "@timecoin/protocol/types/validator-state";
import { DriverNetwork, type DriverNetworkOptions, nodeSeed } from "./driver-network.ts";
import { allocation, spend } from "./faulty-validators.ts";

export const BY_VOTE = { version: 3, admissionKey: fromHex(ADMISSION_BY_VOTE, 32) };

/** Its node key is that of the fifth node of a network. */
export const CANDIDATE = {
  key: walletOf(60).key,
  nodeKey: openSigningKey(nodeSeed(4)),
  owner: walletOf(62),
};
export const ADMIT_CANDIDATE: MemberChange = {
  kind: "admit",
  publicKey: CANDIDATE.key.publicKey,
  nodeKey: CANDIDATE.nodeKey.publicKey,
};

interface Signing {
  readonly genesisHash: Uint8Array;
  readonly firstInput: OutPoint;
}

export class VotingNetwork extends DriverNetwork {
  #wallet = 0;

  constructor(options: DriverNetworkOptions) {
    const parameters = { minValidators: 3, setChangesPerEpoch: 4, ...options.parameters };
    super({ coins: 20, ...options, parameters });
  }

  get candidate(): Member | undefined {
    const { members } = this.at(0).node.chain.head.validatorState;
    const { publicKey } = CANDIDATE.nodeKey;
    return members.find(({ validator }) => equalBytes(validator.nodeKey, publicKey));
  }

  requesting(payloadFor: (signing: Signing) => Uint8Array, locked = 0n): Transaction {
    const wallet = this.#wallet++;
    const coin = allocation(this, wallet);
    const payload = payloadFor({ genesisHash: this.genesisHash, firstInput: coin.outPoint });
    return spend(this, wallet, [coin], { fee: 20_000n + locked, payload });
  }

  /** Returns once every running node has them in its chain. */
  finalize(transactions: readonly Transaction[], entry = this.at(0)): void {
    const { store } = this.at(0);
    for (const tx of transactions) orThrow(entry.node.driver.submit(tx));
    this.until("they are final", () =>
      transactions.every(({ body }) => store.transaction(txidOf(body)) !== undefined),
    );
    this.untilHeight(this.at(0).height);
  }

  /** Without an activation height, the next block has the new rules. */
  changeRules(settings: Partial<RuleChange>): void {
    const change = { version: 3, activationHeight: 0, parameters: {}, ...settings };
    this.finalize(
      [0, 1, 2].map((i) => this.requesting((at) => approvePayload(this.keyOf(i), change, at))),
    );
    this.untilHeight(this.at(0).height + 1);
  }

  approvals(change: MemberChange, voters = [0, 1, 2]): Transaction[] {
    return voters.map((i) =>
      this.requesting((at) => memberVotePayload(this.keyOf(i), { change, approves: true }, at)),
    );
  }

  registration(admission?: Uint8Array): Transaction {
    const { key, nodeKey, owner } = CANDIDATE;
    return this.requesting(
      (at) => registerPayload(key, nodeKey, { ...at, owner: owner.address, admission }),
      this.genesis.parameters.validatorBond,
    );
  }

  ready(): Transaction {
    const { blockHash } = this.at(0).node.chain.head;
    return this.requesting((at) => readyPayload(CANDIDATE.key, { ...at, blockHash }));
  }

  withdrawal(): Transaction {
    const { owner, nodeKey } = CANDIDATE;
    return this.requesting((at) => withdrawPayload(owner.key, nodeKey.publicKey, at));
  }
}
