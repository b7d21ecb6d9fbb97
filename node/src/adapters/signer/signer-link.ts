// The node's connection to the signer of its keys. It verifies each signature, so a faulty signer
// cannot end the node. While no vote is due it requests the signer's status, so that /status is
// current and the signer stays with this node.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { fail, ok } from "@timecoin/protocol/types/errors";
import type { SignerClient } from "@timecoin/runtime/signer/signer-client";
import type { SignerResult, SignerStatus } from "@timecoin/runtime/signer/signer-protocol";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type {
  Clock,
  Log,
  Metrics,
  RemoteKeys,
  RemoteRequest,
  RemoteResult,
  Timer,
} from "../../ports.ts";

const POLL_MS = 1_000;

export interface SignerLinkOptions {
  readonly client: Pick<SignerClient, "request" | "close">;
  /** "ID@HOST:PORT". */
  readonly address: string;
  readonly publicKeys: readonly Uint8Array[];
  readonly genesisHash: Uint8Array;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
}

export class SignerLink implements RemoteKeys {
  readonly #options: SignerLinkOptions;
  /** Undefined before the first response. */
  #latest: SignerResult<unknown> | undefined;
  /** A signer can have a good status and still not sign, so such a failure ends only with a signature. */
  #hasSignFailed = false;
  #delayMs: number | null = null;
  #open = 0;
  #wasUsed = false;
  /** Undefined once it is closed. */
  #timer: Timer | undefined;

  constructor(options: SignerLinkOptions) {
    this.#options = options;
    this.#timer = options.clock.startTimer(0, () => this.#onTimer());
  }

  get status(): NonNullable<NodeStatus["self"]["signer"]> {
    const latest = this.#latest ?? fail("SIGNER_UNREACHABLE", "the signer has not responded yet");
    const problem = latest.ok ? null : { code: latest.code, reason: latest.reason };
    return { address: this.#options.address, problem, delayMs: this.#delayMs };
  }

  holds(publicKey: Uint8Array): boolean {
    return this.#options.publicKeys.some((held) => equalBytes(held, publicKey));
  }

  request(request: RemoteRequest, done: (result: RemoteResult) => void): void {
    void this.#sign(request).then(done);
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#options.client.close();
  }

  async #sign({ publicKey, signBytes, after }: RemoteRequest): Promise<RemoteResult> {
    const { client, clock } = this.#options;
    const sentAtMs = clock.monotonicMs();
    this.#open++;
    const response = await client.request({
      method: "sign",
      publicKey: toHex(publicKey),
      bytes: toHex(signBytes),
      after,
    });
    this.#open--;
    this.#wasUsed = true;
    this.#hasSignFailed = true;
    if (!response.ok) return this.#note(response);
    const signature = fromHex(response.value.signature);
    if (!verifySignature(signature, signBytes, publicKey))
      return this.#note(fail("SIGNER_PROTOCOL", "the signer returned an invalid signature"));
    this.#hasSignFailed = false;
    this.#delayMs = Math.round(clock.monotonicMs() - sentAtMs);
    return this.#note(ok(signature));
  }

  #onTimer(): void {
    if (!this.#wasUsed && this.#open === 0) void this.#poll();
    this.#wasUsed = false;
    this.#timer = this.#options.clock.startTimer(POLL_MS, () => this.#onTimer());
  }

  async #poll(): Promise<void> {
    this.#open++;
    const response = await this.#options.client.request({ method: "status" });
    this.#open--;
    this.#wasUsed = true;
    const result = response.ok ? this.#judge(response.value) : response;
    if (result.ok && this.#hasSignFailed) return;
    this.#hasSignFailed = false;
    this.#note(result);
  }

  /** One key is enough, because a signer may drop the old key of a rotation before its node does. */
  #judge({ keys, problem, genesisHash }: SignerStatus): SignerResult<undefined> {
    if (genesisHash !== null && genesisHash !== toHex(this.#options.genesisHash))
      return fail("SIGNER_OTHER_CHAIN", `the signer signs for the genesis ${genesisHash}`);
    if (keys.some(({ publicKey }) => this.holds(fromHex(publicKey)))) return ok(undefined);
    return problem === null
      ? fail("SIGNER_KEY_UNKNOWN", "the signer does not hold this validator's key")
      : fail("SIGNER_BACKEND", problem);
  }

  /** Logs only changes, because a failure lasts many requests. */
  #note<R extends SignerResult<unknown>>(result: R): R {
    const { address: signer, log, metrics } = this.#options;
    const isChange = this.#latest === undefined || codeOf(this.#latest) !== codeOf(result);
    this.#latest = result;
    if (!isChange || this.#timer === undefined) return result;
    metrics.gauge("signer_failing", result.ok ? 0 : 1);
    if (result.ok) log.info({ signer }, "the signer is available");
    else log.warn({ signer, code: result.code, reason: result.reason }, "the signer does not sign");
    return result;
  }
}

const codeOf = (result: SignerResult<unknown>): string | undefined =>
  result.ok ? undefined : result.code;
