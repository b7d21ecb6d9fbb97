// The RemoteKeys port of one node process. It delays and loses requests and responses, and delivers some requests
// after the node has given up on them. As in the real client, a failure closes the connection.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fail } from "@timecoin/protocol/types/errors";
import type { RemoteKeys, RemoteRequest, RemoteResult } from "../../src/ports.ts";
import type { SignerMachine } from "./signer-machine.ts";

const DEFAULT_TIMEOUT_MS = 3_000;
const LATE_MS = [10, 300, 1_500] as const;
/** How often the signer does not notice that a connection has ended, so that its lease must expire. */
const HALF_OPEN = 0.03;

type Done = (result: RemoteResult) => void;
type Report = (request: RemoteRequest, stage: "requested" | "released") => void;

export class SignerConnection implements RemoteKeys {
  /** When the last request that got a signature was sent. */
  servedAtMs = -Infinity;
  readonly #signer: SignerMachine;
  readonly #report: Report;
  #socket = {};
  #isClosed = false;

  constructor(signer: SignerMachine, report: Report) {
    this.#signer = signer;
    this.#report = report;
  }

  holds(publicKey: Uint8Array): boolean {
    return this.#signer.options.keys.some((key) => equalBytes(key.publicKey, publicKey));
  }

  request(request: RemoteRequest, done: Done): void {
    const signer = this.#signer;
    const { plan, time, rng, coverage } = signer.options;
    const socket = this.#socket;
    signer.polling.add(socket);
    coverage.once("signerRuns");
    this.#report(request, "requested");
    if (signer.suffers(plan.loss)) return this.#lose(request, done);
    const extraMs = signer.suffers(plan.straggle) ? rng.int(this.#timeoutMs) : 0;
    const tookMs = plan.delayMs + extraMs;
    const thereMs = tookMs * rng.next();
    const sentAtMs = time.monotonicMs();
    time.startTimer(thereMs, () => {
      const result = this.#deliver(socket, request);
      if (result.ok) this.servedAtMs = sentAtMs;
      time.startTimer(tookMs - thereMs, () => {
        if (!this.#isClosed) done(result);
      });
    });
  }

  /** The node's process has ended. A request that is on its way still arrives. */
  close(): void {
    this.#isClosed = true;
    this.#drop();
  }

  get #timeoutMs(): number {
    return this.#signer.options.plan.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  }

  /** The node sees a reset or a timeout, and cannot know what became of the request. */
  #lose(request: RemoteRequest, done: Done): void {
    const { plan, time, rng, coverage } = this.#signer.options;
    const socket = this.#socket;
    const failsInMs = plan.delayMs + rng.pick([0, this.#timeoutMs]);
    const fate = rng.pick(["lostRequests", "lostResponses", "lateRequests"] as const);
    coverage.count(fate);
    const thereMs =
      fate === "lateRequests" ? failsInMs + 1 + rng.int(rng.pick(LATE_MS)) : plan.delayMs / 2;
    if (fate !== "lostRequests") time.startTimer(thereMs, () => this.#deliver(socket, request));
    time.startTimer(failsInMs, () => {
      if (this.#isClosed) return;
      this.#drop();
      done(fail("SIGNER_UNREACHABLE", "no response"));
    });
  }

  #deliver(socket: object, request: RemoteRequest): RemoteResult {
    const signer = this.#signer;
    const result = signer.respond(socket, request);
    if (result.ok) this.#report(request, "released");
    else if (result.code === "SIGNER_AHEAD") signer.options.coverage.count("signersAhead");
    if (socket !== this.#socket) signer.closed(socket);
    return result;
  }

  #drop(): void {
    const signer = this.#signer;
    signer.polling.delete(this.#socket);
    if (!signer.suffers(HALF_OPEN)) signer.closed(this.#socket);
    this.#socket = {};
  }
}
