// Builds one node's chain, mempool and driver on the given ports. The daemon passes the real
// adapters; tests pass the in-memory ones.

import { faultyPower, quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { type VerifyFunction, verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import type { Height } from "@timecoin/protocol/types/chain";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { ChainState } from "../driver/chain/chain-state.ts";
import { Driver } from "../driver/driver.ts";
import type { DriverOptions } from "../driver/driver-options.ts";
import { coreSharingOf } from "../driver/peers/all-to-all.ts";
import { SignHold } from "../driver/safety/sign-hold.ts";
import { type BlockBudget, blockBudgetOf } from "../driver/transactions/block-target.ts";
import { waitingTransactions } from "../driver/transactions/waiting-transactions.ts";
import { EvidencePool } from "../mempool/evidence-pool.ts";
import { DEFAULT_MEMPOOL_LIMITS, Mempool } from "../mempool/mempool.ts";
import type { DurableSigner, Verifier } from "../ports.ts";
import { TwoKeys } from "./keys/two-keys.ts";
import { guardTrust } from "./sync/trust-guard.ts";

type DriverPorts =
  | "clock"
  | "store"
  | "wal"
  | "transport"
  | "signer"
  | "remoteKeys"
  | "identity"
  | "startNonce"
  | "metrics"
  | "log";

export interface NodePorts extends Pick<DriverOptions, DriverPorts | "decode" | "snapshots"> {
  /** The signer of the key that will replace `signer`'s in a rotation. */
  readonly nextSigner?: DurableSigner | undefined;
  /** Verifies every incoming signature; by default libsodium. */
  readonly verify?: VerifyFunction;
  /** Verifies transaction signatures; without it, the main thread does. */
  readonly verifier?: Verifier;
  /** Decides when the key may sign; by default a SignHold based on the signer and the store. */
  readonly hold?: SignHold;
}

export interface NodeOptions
  extends Pick<DriverOptions, "onFatal" | "onCommit" | "stateChunk">,
    Partial<Pick<DriverOptions, "onFork" | "onDivergence">> {
  readonly genesis: Genesis;
  readonly config: Pick<NodeConfig, "consensus" | "mempool" | "sync">;
  /**
   * The chain shows signatures of this node's key up to this height, which the signer has no record
   * of.
   */
  readonly signedElsewhere?: Height | undefined;
}

export interface ConsensusNode {
  readonly chain: ChainState;
  readonly driver: Driver;
  readonly mempool: Mempool;
  /** The driver's signer; during a rotation it combines both keys. */
  readonly signer: DurableSigner | undefined;
  readonly nextKey: Uint8Array | undefined;
}

/** How long a validator waits for its own consensus before requesting the current block. */
const SYNC_GRACE_MS = 300;

/**
 * The store must hold the genesis (Store.initialise). Nothing runs until driver.start().
 * @throws CodedError TRUST_OLD.
 */
export function buildNode(ports: NodePorts, options: NodeOptions): ConsensusNode {
  const { genesis, config } = options;
  const genesisHash = genesisHashOf(genesis);
  const plain = ports.verify ?? verifySignature;
  const { verify = plain, verifyAhead, accumulate } = ports.verifier ?? {};
  const params = ledgerParamsOf(genesis, genesisHash);
  const isVerified = (id: string): boolean => mempool.has(id) || chain.hasVerified(id);
  const rules = { params, verify, verifyAhead, isVerified, accumulate };
  const mempool = new Mempool(rules, { ...DEFAULT_MEMPOOL_LIMITS, ...config.mempool });
  const { store, signer: first, nextSigner: next, log } = ports;
  const chain = new ChainState(store, {
    genesisHash,
    rules,
    verify: plain,
    self: first?.publicKey,
    nextSelf: next?.publicKey,
    clock: ports.clock,
    metrics: ports.metrics,
  });
  const signer = first && next ? new TwoKeys({ first, next, chain, log }) : first;
  const { minBlockMs, emptyBlockIntervalMs, precisionMs, messageDelayMs } = genesis.parameters;
  const hold = ports.hold ?? signHoldOf(chain, signer, config.consensus);
  if (options.signedElsewhere !== undefined) {
    hold.signedElsewhere(options.signedElsewhere);
    signer?.forget(options.signedElsewhere);
  }
  const driver = new Driver({
    ...ports,
    signer,
    chain,
    pool: waitingTransactions({ ...ports, mempool, params, verify: rules.verify, verifyAhead }),
    evidence: new EvidencePool(rules),
    hold,
    consensus: { ...config.consensus, precisionMs, messageDelayMs },
    adaptive: config.consensus.adaptive,
    compactFromBytes: config.consensus.compactFromBytes,
    voteRelay: config.consensus.voteRelay,
    ...coreSharingOf(genesis.profile, config.consensus),
    abandonBlock: config.consensus.abandonBlock,
    pacing: { minBlockMs, emptyBlockIntervalMs },
    budget: budgetOf(options, log),
    sync: { ...config.sync, graceMs: SYNC_GRACE_MS },
    onFatal: options.onFatal,
    beforeCommit: guardTrust({ ...options, chain, signer, log, nowMs: ports.clock.nowMs() }),
    onCommit: options.onCommit,
    stateChunk: options.stateChunk,
    onFork: options.onFork ?? (() => undefined),
    onDivergence: options.onDivergence ?? (() => undefined),
  });
  return { chain, driver, mempool, signer, nextKey: next?.publicKey };
}

/** A value above the chain's limit is no error: one template may serve several chains. */
function budgetOf({ genesis, config }: NodeOptions, log: NodePorts["log"]): BlockBudget {
  const { blockBudgetMs } = config.consensus;
  const budget = blockBudgetOf(genesis.parameters, blockBudgetMs);
  if (blockBudgetMs !== undefined && blockBudgetMs > budget.longestMs)
    log.warn(
      { blockBudgetMs, limitMs: budget.longestMs },
      "consensus.blockBudgetMs counts only up to the limit of this genesis: emptyBlockIntervalMs plus 2 s, and messageDelayMs",
    );
  return budget;
}

function signHoldOf(
  chain: ChainState,
  signer: DurableSigner | undefined,
  { doubleSignCheckHeight: holdHeights, stopHeight }: NodeConfig["consensus"],
): SignHold {
  const total = () => totalPowerOf(chain.validators);
  const own = ({ validators, selfIndex }: ChainState) =>
    selfIndex === undefined ? 0 : (validators[selfIndex]?.power ?? 0);
  const othersNeeded = () => Math.max(0, quorumPower(total()) - own(chain));
  return new SignHold({
    isLost: signer?.isLost ?? false,
    holdHeights,
    stopHeight,
    othersNeeded,
    comparedNeeded: () => Math.min(othersNeeded(), faultyPower(total()) + 1),
    head: chain.head.height,
    floor: signer?.minHeight ?? 0,
  });
}
