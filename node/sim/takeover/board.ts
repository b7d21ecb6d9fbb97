// What both sides of a takeover run know: the scene's roles, and the chain as the second ledger has it. Each sender
// has a wallet with one coin, so at most one of its pending requests becomes final, and sending again is harmless.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import {
  approvePayload,
  memberVotePayload,
  readyPayload,
  registerPayload,
} from "@timecoin/protocol/crypto/member-request";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { NO_KEY } from "@timecoin/protocol/test/naive/naive-changes";
import type { Law } from "@timecoin/protocol/test/naive/naive-law";
import type { NaiveLedger } from "@timecoin/protocol/test/naive/naive-ledger";
import type { Person } from "@timecoin/protocol/test/naive/naive-members";
import { isSameMotion } from "@timecoin/protocol/test/naive/naive-votes";
import type { Motion } from "@timecoin/protocol/test/naive/naive-wishes";
import type { Height, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { type Chain, identityOf, keyOf, ownerKey, requesting, walletKey } from "../world/chain.ts";
import type { TakeoverScene } from "./scene.ts";

/** The chain's joiners: the majority's candidate, the culprits' candidate, and a full node. */
export const JOINERS = 3;

export interface Request {
  readonly payload: (terms: { genesisHash: Uint8Array; firstInput: OutPoint }) => Uint8Array;
  readonly locked?: bigint;
}

type Signer = Pick<SigningKey, "publicKey" | "sign">;

export const voting = (key: Signer, change: MemberChange, approves = true): Request => ({
  payload: (terms) => memberVotePayload(key, { change, approves }, terms),
});

export const approving = (key: Signer, change: RuleChange): Request => ({
  payload: (terms) => approvePayload(key, change, terms),
});

export const motionOf = (change: MemberChange): Motion => ({
  kind: change.kind,
  node: hexOf(change.nodeKey),
  key: change.kind === "admit" ? hexOf(change.publicKey) : NO_KEY,
});

export class Board {
  readonly chain: Chain;
  readonly scene: TakeoverScene;
  readonly ledger: NaiveLedger;
  readonly newcomer: number;
  readonly puppet: number;
  readonly observer: number;
  readonly target: number;
  /** The honest founder whose key, seat and bond the culprits attack. */
  readonly victim: number;
  /** What the culprits vote for. */
  readonly aim: MemberChange;

  constructor(chain: Chain, scene: TakeoverScene, ledger: NaiveLedger) {
    this.chain = chain;
    this.scene = scene;
    this.ledger = ledger;
    this.newcomer = chain.founders;
    this.puppet = chain.founders + 1;
    this.observer = chain.founders + 2;
    this.target = scene.culprits[0] ?? -1;
    this.victim = scene.honest.at(-1) ?? -1;
    this.aim = scene.aim === "seat" ? this.admission(this.puppet) : this.removal(this.victim);
  }

  /** The rules of the next block. */
  get law(): Law {
    return this.ledger.law.next();
  }

  /** Whether the next block may hold a vote on the culprits' aim. */
  get isAimOpen(): boolean {
    return this.scene.aim === "seat" ? this.law.admitsByVote : this.law.rulesVersion >= 3;
  }

  nodeKey(index: number): Uint8Array {
    return identityOf(this.chain, index).nodeKey;
  }

  admission(index: number): MemberChange {
    const { publicKey } = keyOf(this.chain, index);
    return { kind: "admit", nodeKey: this.nodeKey(index), publicKey };
  }

  removal(index: number): MemberChange {
    return { kind: "remove", nodeKey: this.nodeKey(index) };
  }

  person(index: number): Person | undefined {
    const node = hexOf(this.nodeKey(index));
    return this.ledger.validators.members.people().find((one) => one.node === node);
  }

  /** The first height at which it no longer votes; NEVER if it is not leaving. */
  leaves(index: number): Height {
    return this.person(index)?.leaves ?? NEVER;
  }

  hasRotated(index: number): boolean {
    return this.person(index)?.old !== undefined;
  }

  key(index: number): SigningKey {
    const spare = this.hasRotated(index) ? this.chain.spareKeys[index] : undefined;
    return spare ?? keyOf(this.chain, index);
  }

  /** The keys that may vote in the next block. */
  get voters(): readonly string[] {
    return this.ledger.validators.keysAt(this.ledger.height + 2);
  }

  mayVote(index: number): boolean {
    return this.voters.includes(hexOf(this.key(index).publicKey));
  }

  backs(index: number, change: MemberChange): boolean {
    return this.ledger.validators.votes.has(hexOf(this.key(index).publicKey), motionOf(change));
  }

  isApproved(change: MemberChange): boolean {
    const approved = this.ledger.validators.votes.approved(this.voters);
    return approved.some((one) => isSameMotion(one, motionOf(change)));
  }

  /** The next step of a joiner: its registration, and then its ready request. */
  joining(index: number, admission?: Uint8Array): Request {
    const joiner = this.chain.joiners.get(index);
    invariant(joiner !== undefined, `validator ${index} may join`);
    const { vote, node } = joiner;
    const blockHash = Buffer.from(this.ledger.tip, "hex");
    if (this.person(index) !== undefined)
      return { payload: (terms) => readyPayload(vote, { ...terms, blockHash }) };
    const owner = keyHashOf(ownerKey(index).publicKey);
    return {
      payload: (terms) => registerPayload(vote, node, { ...terms, owner, admission }),
      locked: this.law.validatorBond,
    };
  }

  /** Each validator and joiner pays from the wallet of its index. The chain has more wallets than those. */
  transaction(wallet: number, { payload, locked = 0n }: Request): Transaction {
    const address = hexOf(keyHashOf(walletKey(wallet).publicKey));
    const found = [...this.ledger.coins].find(([, coin]) => coin.address === address);
    invariant(found !== undefined, `wallet ${wallet} has a coin`);
    const [txid = "", index] = found[0].split("/");
    const outPoint = { txid: Buffer.from(txid, "hex"), index: Number(index) };
    const { genesisHash } = this.chain;
    const payloadFor = (firstInput: OutPoint) => payload({ genesisHash, firstInput });
    const coin = { outPoint, value: found[1].value };
    return requesting(this.chain, wallet, payloadFor, { locked, coin });
  }
}
