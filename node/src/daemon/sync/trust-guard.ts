// Keeps a new node off a long-range fork (docs/design/storage.md#trust). Validators that have left
// can sign another chain from an old height at no cost, so their keys are assumed honest or
// destroyed only for the trust period. The fork need not show that they left, so no block reveals
// the risk. Only the age of the trust anchor does: the genesis, or sync.trust.

import type { Genesis } from "@timecoin/protocol/genesis";
import { trustPeriodOf } from "@timecoin/protocol/ledger/light-client";
import type { BlockHeader, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { blockVersionOf, rulesVersionOf } from "@timecoin/protocol/types/rules";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import type { DurableSigner, Log } from "../../ports.ts";
import { parseTrust, requireTrusted } from "./trusted-block.ts";

type Anchor = Pick<BlockHeader, "version" | "timestampMs">;

export interface TrustGuardOptions {
  readonly genesis: Genesis;
  readonly config: Pick<NodeConfig, "sync">;
  readonly chain: Pick<ChainState, "head" | "selfIndex">;
  readonly signer: DurableSigner | undefined;
  /** The time at startup, so that a long replay does not make the trusted block too old. */
  readonly nowMs: UnixMs;
  readonly log: Pick<Log, "warn">;
}

/**
 * Checks the start, and returns a check to run on each block before it is written.
 * @throws CodedError TRUST_OLD. The returned function throws TRUST_OLD or TRUST_MISMATCH.
 */
export function guardTrust(options: TrustGuardOptions): (header: BlockHeader) => void {
  const { chain, config } = options;
  const { head } = chain;
  const trust = config.sync.trust === undefined ? undefined : parseTrust(config.sync.trust);
  if (trust === undefined || trust.height <= head.height) {
    // A whole network may have been halted for a long time, and must restart without intervention.
    const last = { ...head, version: blockVersionOf(rulesVersionOf(head.validatorState)) };
    if (head.height > 0) checkAge(options, `its last block ${head.height}`, last, true);
    else
      checkAge(
        options,
        "it has no block and no --trust, and the genesis",
        last,
        mayStartChain(options),
      );
  }
  return (header) => {
    if (header.height !== trust?.height) return;
    requireTrusted(header, trust);
    checkTrustedAge(options, header);
  };
}

type AgeOptions = Pick<TrustGuardOptions, "genesis" | "config" | "nowMs" | "log">;

/** @throws CodedError TRUST_OLD. */
export function checkTrustedAge(options: AgeOptions, header: BlockHeader): void {
  checkAge(options, `the trusted block ${header.height}`, header, false);
}

function checkAge(options: AgeOptions, what: string, block: Anchor, mayContinue: boolean): void {
  const { genesis, config, nowMs, log } = options;
  // The coins of such a network are worthless, and its nodes are wiped unattended.
  const isForTests = genesis.profile === "Devnet" || genesis.parameters.faultInjection;
  const timeMs = block.timestampMs;
  if (isForTests || nowMs - timeMs <= trustPeriodOf(genesis.parameters, block).ms) return;
  const reason = `${what} dates from ${new Date(timeMs).toISOString()}. That is too old: this node is unprotected against long-range forks`;
  if (!mayContinue && config.sync.oldTrust !== true) throw new CodedError("TRUST_OLD", reason);
  log.warn({ code: "TRUST_OLD" }, `${reason}, and continues`);
}

/**
 * A genesis validator known to have signed nothing above height 1: the chain may not have started
 * yet.
 */
const mayStartChain = ({ chain, signer }: TrustGuardOptions): boolean =>
  chain.selfIndex !== undefined &&
  signer?.isLost === false &&
  Math.max(signer.last?.height ?? 0, signer.minHeight) <= 1;
