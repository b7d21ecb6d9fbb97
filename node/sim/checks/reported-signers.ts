// Compares what validators report in /status and /safe-to-stop with the ledger's record of who has signed.
// - A running validator that the ledger sees signing is listed, and is steady and not silent in the turns.
// - A validator that has stopped is not listed, and no other validator may stop by counting on it.
// The limits are stated here, with some margin, and not imported: the product's may be the bug.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { type Chain, indexOfKey, keyOf } from "../world/chain.ts";
import type { Coverage } from "./coverage.ts";

/** A precommit may be counted this many blocks late. So when load begins, a validator may be missing for as many. */
const LATE_BLOCKS = 20;
/** The ledger sees a validator signing if it has signed a block of at most this age. */
const SIGNING_MS = 3_000;
const STEADY_MS = 11_000;
/** How long a stopped validator may still count: until its links have closed, or until its signatures are too old. */
export const COUNTS_FOR_MS = { crash: 5, freeze: 8_000 } as const;

export interface ReportedSignersOptions {
  readonly chain: Chain;
  readonly coverage: Coverage;
  readonly report: (what: string) => void;
}

export interface StatusReading {
  readonly observer: number;
  readonly head: ChainHead;
  readonly status: NodeStatus;
  readonly isSafeToStop: boolean;
  readonly nowMs: number;
}

/** What one observer has seen of one validator. */
interface Seen {
  unlistedHeights: Set<Height>;
  /** The block time from which the ledger has seen it signing. */
  signsSinceMs: number | undefined;
}

export class ReportedSigners {
  readonly #options: ReportedSignersOptions;
  readonly #timestampsMs = new Map<Height, number>();
  /** By "observer/validator". */
  readonly #seen = new Map<string, Seen>();
  /** By validator: from when on it must not count. */
  readonly #goneAtMs = new Map<number, number>();

  constructor(options: ReportedSignersOptions) {
    this.#options = options;
  }

  decided({ height, timestampMs }: ChainHead): void {
    this.#timestampsMs.set(height, timestampMs);
  }

  stops(index: number, kind: keyof typeof COUNTS_FOR_MS, nowMs: number): void {
    this.#goneAtMs.set(index, nowMs + COUNTS_FOR_MS[kind]);
  }

  reads(reading: StatusReading): void {
    const { chain, report } = this.#options;
    const { observer, head, status, isSafeToStop, nowMs } = reading;
    if (this.#goneAtMs.has(observer)) return;
    const gone = [...this.#goneAtMs].flatMap(([index, atMs]) => (nowMs >= atMs ? index : []));
    const subject = `status: validator ${observer} at height ${head.height}`;
    if (isSafeToStop && 3 * (chain.founders - gone.length - 1) <= 2 * chain.founders)
      report(`${subject} may stop, although that would halt the chain`);
    for (const index of gone)
      if (this.#lists(status, index)) report(`${subject} counts ${index}, which has stopped`);
    for (const { publicKey, lastHeight } of head.validatorState.signerCounts) {
      const index = indexOfKey(chain, publicKey);
      const fault = this.#goneAtMs.has(index)
        ? undefined
        : this.#faultOf(reading, index, lastHeight);
      if (fault !== undefined) report(`${subject} ${fault}, which signed height ${lastHeight}`);
    }
  }

  #faultOf(
    { observer, head, status }: StatusReading,
    index: number,
    signedHeight: Height,
  ): string | undefined {
    const { chain, coverage } = this.#options;
    const key = `${observer}/${index}`;
    const seen = this.#seen.get(key) ?? { unlistedHeights: new Set(), signsSinceMs: undefined };
    this.#seen.set(key, seen);
    const signs = head.timestampMs - (this.#timestampsMs.get(signedHeight) ?? 0) < SIGNING_MS;
    seen.signsSinceMs = signs ? (seen.signsSinceMs ?? head.timestampMs) : undefined;
    if (seen.signsSinceMs === undefined) return undefined;
    if (signedHeight < head.height - 3) coverage.once("lateSigners");
    if (!this.#lists(status, index)) seen.unlistedHeights.add(head.height);
    if (seen.unlistedHeights.size > LATE_BLOCKS) return `keeps leaving out ${index}`;
    const isUnsteady = status.turn?.unsteady.includes(chain.nodeIds[index] ?? "") === true;
    if (isUnsteady && head.timestampMs - seen.signsSinceMs > STEADY_MS)
      return `does not rely on ${index} in the turns`;
    if (observer !== index) return undefined;
    const isSilent = status.turn?.isSilent === true || status.self.lastSignedHeight < signedHeight;
    return isSilent ? "overlooks its own key" : undefined;
  }

  #lists({ validators }: NodeStatus, index: number): boolean {
    return validators.signedRecently.includes(toHex(keyOf(this.#options.chain, index).publicKey));
  }
}
