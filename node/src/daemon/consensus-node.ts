// The chain, the mempool and the driver of one node, put together over given ports. The daemon gives it
// the real adapters; tests give it the in-memory ones and get the whole node in a few lines.

import type { NodeConfig } from "../config.ts";
import { faultyPower, quorumPower, totalPowerOf } from "../crypto/certificate.ts";
import { createVerifiedCache } from "../crypto/verify/verified-cache.ts";
import { type VerifyFunction, verifySignature } from "../crypto/verify/verify.ts";
import { ChainState } from "../driver/chain/chain-state.ts";
import { Driver } from "../driver/driver.ts";
import type { DriverOptions } from "../driver/driver-options.ts";
import { waitingTransactions } from "../driver/peers/transactions/waiting-transactions.ts";
import { SignHold } from "../driver/watches/sign-hold.ts";
import { ledgerParamsOf } from "../genesis/ledger-start.ts";
import { type Genesis, genesisHashOf } from "../genesis.ts";
import { EvidencePool } from "../mempool/evidence-pool.ts";
import { DEFAULT_MEMPOOL_LIMITS, Mempool } from "../mempool/mempool.ts";
import type { LastingSigner, Verifier } from "../ports.ts";
import type { Height } from "../types/chain.ts";
import { guardTrust } from "./trust/trust-guard.ts";
import { TwoKeys } from "./two-keys.ts";

type DriverPorts =
  | "clock"
  | "store"
  | "wal"
  | "transport"
  | "signer"
  | "identity"
  | "startNonce"
  | "metrics"
  | "log";

export interface NodePorts extends Pick<DriverOptions, DriverPorts | "decode" | "snapshots"> {
  /** Of the key that the chain is to put in the place of the key of `signer`. */
  readonly nextSigner?: LastingSigner | undefined;
  /** Decides every signature that arrives; by default libsodium behind a cache (crypto/verify/verify.ts). */
  readonly verify?: VerifyFunction;
  /** Stands behind that cache, for transactions; without it this thread verifies them all. */
  readonly verifier?: Verifier;
  /** When the key may sign; by default driver/watches/sign-hold.ts with what signer and store remember. */
  readonly hold?: SignHold;
}

export interface NodeOptions
  extends Pick<DriverOptions, "onFatal" | "onCommit">,
    Partial<Pick<DriverOptions, "onFork" | "onDivergence">> {
  readonly genesis: Genesis;
  readonly config: Pick<NodeConfig, "consensus" | "mempool" | "sync">;
  /** This node's key is seen to have signed up to here, and the signer does not know it. */
  readonly signedElsewhere?: Height | undefined;
}

export interface ConsensusNode {
  readonly chain: ChainState;
  readonly driver: Driver;
  readonly mempool: Mempool;
  /** What the driver signs with: both keys as one, where there are two. */
  readonly signer: LastingSigner | undefined;
  readonly nextKey: Uint8Array | undefined;
}

/** How long a voter gives its own consensus before it asks for the block in progress. */
const SYNC_GRACE_MS = 300;

/**
 * The store must hold the genesis (Store.initialise). Nothing runs until driver.start().
 * @throws CodedError TRUST_OLD.
 */
export function buildNode(ports: NodePorts, options: NodeOptions): ConsensusNode {
  const { genesis, config } = options;
  const genesisHash = genesisHashOf(genesis);
  const plain = ports.verify ?? verifySignature;
  const { verify = plain, verifyAhead } = ports.verifier ?? {};
  const cache = ports.verify === undefined ? createVerifiedCache(verify) : undefined;
  const params = ledgerParamsOf(genesis, genesisHash);
  const rules = { params, verify: cache?.verify ?? verify, verifyAhead };
  const rulesOnce = { params, verify, verifyAhead };
  // Blocks ask the mempool what it has checked, so it adds nothing to the memory of signatures.
  const poolRules = { params, verify: cache?.verifyOnce ?? verify };
  const mempool = new Mempool(poolRules, { ...DEFAULT_MEMPOOL_LIMITS, ...config.mempool });
  const { store, signer: first, nextSigner: next, log } = ports;
  const chain = new ChainState(store, {
    genesisHash,
    rules: { ...rules, checked: (tx, witnessId) => mempool.checked(tx, witnessId) },
    rulesOnce,
    // Votes have a memory of their own (driver/chain/verified-votes.ts).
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
    pool: waitingTransactions({ ...ports, mempool, params, verifyAhead }),
    evidence: new EvidencePool(rules),
    hold,
    consensus: { ...config.consensus, precisionMs, messageDelayMs },
    adaptive: config.consensus.adaptive,
    compactFromBytes: config.consensus.compactFromBytes,
    voteRelay: config.consensus.voteRelay,
    pacing: { minBlockMs, emptyBlockIntervalMs },
    sync: { ...config.sync, graceMs: SYNC_GRACE_MS },
    onFatal: options.onFatal,
    beforeCommit: guardTrust({ ...options, chain, signer, log, nowMs: ports.clock.nowMs() }),
    onCommit: options.onCommit,
    onFork: options.onFork ?? (() => undefined),
    onDivergence: options.onDivergence ?? (() => undefined),
  });
  return { chain, driver, mempool, signer, nextKey: next?.publicKey };
}

function signHoldOf(
  chain: ChainState,
  signer: LastingSigner | undefined,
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
