// Fetches signatures from a signer without blocking (docs/design/signing.md#signers). Each goes into the node's own
// sign state, from which signing.ts then takes it as it takes any signature that is requested again.
//
// One request is open at a time. It is repeated until it has a result or its height is decided: the signer may have
// stored it, and continues that height only with a node that has its signature.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import {
  type Clock,
  comparePositions,
  type DurableSigner,
  type Log,
  type Metrics,
  type RemoteKeys,
  type RemoteRequest,
  type RemoteResult,
  type Wal,
} from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { SignProposal, SignVote } from "../core/sign-position.ts";
import { median, withSample } from "../peers/median.ts";
import type { SignHold } from "./sign-hold.ts";
import { reportRefusal, signRequestOf } from "./signing.ts";

const RETRY_MS = 200;

export interface RemoteSigningOptions {
  readonly remoteKeys: RemoteKeys;
  readonly signer: DurableSigner;
  readonly chain: Pick<ChainState, "head" | "selfKeyAt" | "verifyContext">;
  readonly hold: Pick<SignHold, "signsFrom">;
  readonly wal: Pick<Wal, "sync">;
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly log: Log;
}

export interface RemoteSigningListener {
  /** Runs one entry into the driver. If it throws, the node stops. */
  guard(work: () => void): void;
  /** The open request has ended. */
  onSignerFree(): void;
}

/** ready: the sign state has the result. waiting: ask again after onSignerFree. lost: there will be no signature. */
export type Fetched = "ready" | "waiting" | "lost";

export class RemoteSigning {
  readonly #options: RemoteSigningOptions;
  readonly #listener: RemoteSigningListener;
  #isOpen = false;
  /** The bytes of the last request that has ended. */
  #ended: Uint8Array | undefined;
  #recentMs: readonly number[] = [];

  constructor(options: RemoteSigningOptions, listener: RemoteSigningListener) {
    this.#options = options;
    this.#listener = listener;
  }

  /** How long a signature usually takes. */
  get delayMs(): number {
    return median(this.#recentMs);
  }

  /** SignHold has allowed this signature. */
  fetch(effect: SignVote | SignProposal): Fetched {
    if (this.#isOpen) return "waiting";
    const { remoteKeys, signer, chain, wal } = this.#options;
    const publicKey = chain.selfKeyAt(effect.height);
    if (publicKey === undefined || !remoteKeys.holds(publicKey)) return "ready";
    const request = signRequestOf(chain.verifyContext.genesisHash, effect);
    const { last, minHeight } = signer;
    if (request.height <= minHeight || (last && comparePositions(request, last) <= 0))
      return "ready";
    if (this.#ended && equalBytes(request.signBytes, this.#ended)) return "lost";
    // The sign state is about to drop the previous signature, so a restart must find it in the log.
    if (last?.height === chain.head.height + 1) wal.sync();
    this.#isOpen = true;
    const after = last && { height: last.height, round: last.round, step: last.step };
    this.#send({ ...request, publicKey, after });
    return "waiting";
  }

  #send(request: RemoteRequest): void {
    const { remoteKeys, clock } = this.#options;
    const sentAtMs = clock.monotonicMs();
    remoteKeys.request(request, (result) =>
      this.#listener.guard(() => this.#onResult(request, result, clock.monotonicMs() - sentAtMs)),
    );
  }

  #onResult(request: RemoteRequest, result: RemoteResult, tookMs: number): void {
    const { signer, hold, clock, metrics } = this.#options;
    if (result.ok) {
      this.#recentMs = withSample(this.#recentMs, tookMs);
      metrics.observe("signer_request_seconds", tookMs / 1_000);
      // The sign state may have become lost meanwhile, and a signature would make it a kept one.
      if (request.height >= hold.signsFrom) signer.sign({ ...request, signature: result.value });
      return this.#end(request);
    }
    const { code, reason } = result;
    if (code === "SIGN_CONFLICT" || code === "SIGN_REGRESSION") {
      reportRefusal(this.#options, request, { code, reason });
      return this.#end(request);
    }
    metrics.count("signer_failures_total", { code });
    if (code === "SIGNER_AHEAD" || !this.#isWanted(request.height)) return this.#end(request);
    clock.startTimer(RETRY_MS, () => this.#retry(request));
  }

  #retry(request: RemoteRequest): void {
    if (this.#isWanted(request.height)) this.#send(request);
    else this.#end(request);
  }

  #isWanted(height: Height): boolean {
    const { chain, hold } = this.#options;
    return height > chain.head.height && height >= hold.signsFrom;
  }

  #end({ signBytes }: RemoteRequest): void {
    this.#isOpen = false;
    this.#ended = signBytes;
    this.#listener.onSignerFree();
  }
}
