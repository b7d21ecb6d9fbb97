/**
 * The chain behind the fake nodes: the real ledger, mempool and RPC methods, without consensus. So a validator request
 * meets the same rules as on a real network.
 */

import { rulesOf } from "@timecoin/node/daemon/status/node-status";
import { AdmittedMembers } from "@timecoin/node/driver/transactions/admitted-members";
import { WaitingRequests } from "@timecoin/node/driver/transactions/waiting-requests";
import { Mempool } from "@timecoin/node/mempool/mempool";
import { methodNamed } from "@timecoin/node/rpc/method-table";
import type { NodeApi } from "@timecoin/node/rpc/node-api";
import { FakeNode } from "@timecoin/node/test/fake-node";
import { MemoryStore } from "@timecoin/node/test/memory/memory-store";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { type SigningKey, verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import { listDigest } from "@timecoin/protocol/crypto/members-digest";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import {
  genesisState,
  ledgerParamsOf,
  stateBlocksOf,
} from "@timecoin/protocol/genesis/ledger-start";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { paramsAfter } from "@timecoin/protocol/ledger/params";
import { identify, type TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { type Certificate, PRECOMMIT, type Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { ListSchema } from "../src/observe/membership/validator-list.ts";
import type { ReportedRules } from "../src/plan/facts.ts";

const CALL = { signal: new AbortController().signal, takeWaitingSlot: () => undefined };

const NO_SIGNATURE = new Uint8Array(64);

const atOnce = (error: Error | undefined): void => {
  if (error !== undefined) throw error;
};

export class FakeChain {
  readonly genesisHash: string;
  readonly genesis: Genesis;
  readonly #begin: () => FakeChain;
  readonly #commits: Parameters<MemoryStore["commit"]>[0][number][] = [];
  readonly #rules: TxRules;
  readonly #store = new MemoryStore((run) => run());
  readonly #mempool: Mempool;
  readonly #waiting: WaitingRequests;
  readonly #api: NodeApi;
  #membersHash: { readonly state: string; readonly hash: Promise<string> } | undefined;
  /** The validator requests admitted so far. */
  readonly requests: Transaction[] = [];
  /** Keys that the nodes report as ejected, without the ledger knowing. */
  readonly ejected = new Set<string>();
  /** With any keys here, a certificate has their real signatures only. Otherwise every validator has one of zeros. */
  readonly signingKeys: SigningKey[] = [];

  /** What a state pod has sent to the validators. */
  stateChunks: readonly (readonly Transaction[])[] = [];

  /** @param coins in addition to those of the genesis, as an old chain would have them. */
  constructor(genesisText: string, coins: readonly Utxo[] = [], knownHash?: string) {
    const parsed = parseGenesisFor(knownHash, genesisText, verifyPossessionNative);
    if (!parsed.ok) throw new Error(parsed.reason);
    const genesis: Genesis = parsed.value;
    const hash = genesisHashOf(genesis);
    this.genesisHash = toHex(hash);
    this.genesis = genesis;
    this.#begin = () => new FakeChain(genesisText, coins, knownHash);
    this.#rules = { params: ledgerParamsOf(genesis, hash), verify: verifySignature };
    this.#mempool = new Mempool(this.#rules);
    const parts = { ...this.#rules, mempool: this.#mempool, store: this.#store };
    this.#waiting = new WaitingRequests({ ...parts, members: new AdmittedMembers(parts) });
    const { utxos, head } = genesisState(genesis, hash);
    this.#store.initialise(hash, [...utxos, ...coins], head, atOnce);
    this.#api = {
      ...new FakeNode().api,
      genesis,
      genesisHash: hash,
      store: this.#store,
      mempool: this.#mempool,
      head: () => this.#shownHead(),
      submit: (transaction) => this.#submit(transaction),
    };
  }

  get head(): ChainHead {
    const head = this.#store.head();
    if (head === undefined) throw new Error("the store has no head");
    return head;
  }

  /** As in a node's /status. */
  get rules(): ReportedRules {
    return rulesOf(this.head.validatorState);
  }

  /** Keys that vote on the next block. */
  get voters(): readonly string[] {
    return this.head.validatorState.validators.map(({ publicKey }) => toHex(publicKey));
  }

  /** The chain of a node that has only the blocks up to this height. */
  copyUpTo(height: number): FakeChain {
    const copy = this.#begin();
    copy.#commits.push(...this.#commits.slice(0, height));
    if (height > 0) copy.#store.commit([...copy.#commits], atOnce);
    copy.#mempool.follow(paramsAfter(copy.head.validatorState, this.#rules.params));
    return copy;
  }

  /** Commits a block with all pending transactions. Its certificate has the validators whose key `signs` accepts. */
  grow(signs = (_key: string) => true, timestampMs = this.head.timestampMs + 1_000): void {
    const { head } = this;
    const { params } = this.#rules;
    const stateChunk = this.stateChunks[head.height];
    if (stateChunk === undefined && head.height < stateBlocksOf(this.genesis)) return;
    const lastCommit = this.#lastCommit();
    const [proposer] = head.validatorState.validators;
    if (proposer === undefined) throw new Error("nobody votes");
    const { block, applied, refused } = buildBlock(
      {
        view: this.#store,
        head,
        lastCommit,
        round: 0,
        proposer: proposer.publicKey,
        timestampMs,
        candidates: this.#mempool.select(params.maxBlockBytes, params.maxBlockTxs),
        stateChunk,
        evidence: [],
      },
      this.#rules,
    );
    const { blockHash, created, spent, txids } = applied;
    const vote = { type: PRECOMMIT, height: block.header.height, round: 0, blockHash } as const;
    const certificate = this.#certify(vote, this.voters.map(signs));
    const certified = { block, certificate };
    const commit = { certified, blockHash, created, spent, txids, head: applied.head };
    this.#commits.push(commit);
    this.#store.commit([commit], atOnce);
    this.#mempool.removeCommitted(block.transactions.map(identify), applied.head);
    this.#mempool.follow(paramsAfter(applied.head.validatorState, params));
    for (const id of refused) this.#mempool.remove(toHex(id));
  }

  /** The nodes restart, and forget the pending transactions. */
  dropPending(): void {
    for (const { txidHex } of Array.from(this.#mempool.entries())) this.#mempool.remove(txidHex);
  }

  /** The ledger reads only the signers of a block's last commit, so its signatures are zeros. */
  #lastCommit(): Certificate | undefined {
    const last = this.#store.block(this.head.height)?.certificate;
    if (last === undefined) return undefined;
    const { height, round, blockHash, signers } = last;
    const signatures = signers.filter(Boolean).map(() => NO_SIGNATURE);
    return { type: PRECOMMIT, height, round, blockHash, signers, signatures };
  }

  /** Few certificates are ever read, so the keys sign only then. */
  #certify(
    vote: Omit<Certificate, "signers" | "signatures">,
    maySign: readonly boolean[],
  ): Certificate {
    const { genesisHash } = this.#rules.params;
    const keys = this.head.validatorState.validators.map(({ publicKey }, i) => {
      if (maySign[i] !== true) return undefined;
      if (this.signingKeys.length === 0) return { sign: () => NO_SIGNATURE };
      return this.signingKeys.find((each) => equalBytes(each.publicKey, publicKey));
    });
    let signatures: Uint8Array[] | undefined;
    return {
      ...vote,
      signers: keys.map(Boolean),
      get signatures() {
        signatures ??= keys.flatMap((key) =>
          key ? [key.sign(voteSignBytes(genesisHash, vote))] : [],
        );
        return signatures;
      },
    };
  }

  /** An RPC client with the results and errors of a real node. */
  client(): RpcClient {
    return { url: "fake", call: (method, params) => this.#call(method, params) };
  }

  /** Every node reports it, so it is computed only when the members or the ejected keys change. */
  membersHash(): Promise<string> {
    const times = this.head.validatorState.members.map(
      ({ validator, from, until, convictedAt, former }) => [
        toHex(validator.publicKey),
        from,
        until,
        convictedAt,
        former?.until,
      ],
    );
    const state = [...times, ...this.ejected].join();
    if (this.#membersHash?.state !== state) {
      const list = this.#call("getvalidators", {});
      const hash = list.then((result) => listDigest(ListSchema.parse(result).members));
      this.#membersHash = { state, hash };
    }
    return this.#membersHash.hash;
  }

  #shownHead(): ChainHead {
    const { validatorState } = this.head;
    const members = validatorState.members.map((member) =>
      this.ejected.has(toHex(member.validator.publicKey))
        ? { ...member, convictedAt: 1, until: 2 }
        : member,
    );
    return { ...this.head, validatorState: { ...validatorState, members } };
  }

  async #call(name: string, params: object): Promise<unknown> {
    const method = methodNamed(name);
    if (method === undefined) throw new Error(`there is no ${name}`);
    try {
      return method.result.parse(await method.call(this.#api, params, CALL));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      throw new RemoteError(error.code, error.message, error.action);
    }
  }

  #submit(transaction: Transaction): Result<Uint8Array> {
    const { head } = this;
    const identified = identify(transaction);
    const refusal = this.#waiting.refuse(identified);
    if (refusal !== undefined) return fail("TX_MEMBERSHIP", refusal);
    const admitted = this.#mempool.admit(identified, this.#store, head);
    if (!admitted.ok) return admitted;
    this.#waiting.admitted(admitted.value.entry);
    if (transaction.body.payload.length > 0) this.requests.push(transaction);
    return ok(admitted.value.entry.txid);
  }
}
