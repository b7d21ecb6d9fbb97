// A validator's signer: the production parser, guard and lease, on a disk that loses and tears unsynced writes. It
// outlives its processes. Its faults have a random stream of their own, and end when the run heals.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { fail, invariant, ok } from "@timecoin/protocol/types/errors";
import type { RemoteRequest, RemoteResult, SignRequest } from "../../src/ports.ts";
import { NodeLease } from "../../src/signer/node-lease.ts";
import { readSignedBytes } from "../../src/signer/signed-bytes.ts";
import { SignerGuard } from "../../src/signer/signer-guard.ts";
import { ALL_CRASHES, MemoryDisk } from "../../test/memory/memory-disk.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { Coverage } from "../checks/coverage.ts";
import type { SignerPlan } from "../faults/plan.ts";
import { StolenNode } from "../faults/stolen-node.ts";
import { gatedDisk } from "./file-disks.ts";
import { fakeSign } from "./keyring.ts";
import { ProcessGate } from "./process-gate.ts";
import type { Rng } from "./rng.ts";

const STATE_PATH = "/signer/state";
/** More than the crash points of a signature or of a start. */
const POINTS = 7;
/** How often a crash comes just before the first sync, when a write is visible but not durable. */
const BEFORE_SYNC = 0.4;
const DOWN_MS = [5, 100, 500] as const;
/** How often a stolen node adds a request of its own to one of the driver's. */
const THEFT = 0.3;
const THEFTS_AFTER_START = 4;
/** How often the power fails after the first signature of a process whose predecessor was killed. */
const AGAIN = 0.7;

export interface SignerMachineOptions {
  readonly plan: SignerPlan;
  readonly keys: readonly Pick<SigningKey, "publicKey">[];
  readonly healAtMs: number;
  readonly time: VirtualClock;
  readonly rng: Rng;
  readonly coverage: Coverage;
  /** A stolen node has got this signed. */
  readonly onTheft: (request: SignRequest) => void;
}

export class SignerMachine {
  readonly options: SignerMachineOptions;
  /** The connections whose nodes request the status regularly. */
  readonly polling = new Set<object>();
  #disk = new MemoryDisk();
  #gate = new ProcessGate();
  #lease = new NodeLease();
  /** Undefined while no process runs. */
  #guard: SignerGuard | undefined;
  #thief: StolenNode;
  /** How the last process ended, until this one has signed. A lost write shows only until the next one. */
  #lastEnd: "killed" | "powerLoss" | undefined;

  constructor(options: SignerMachineOptions) {
    this.options = options;
    this.#thief = new StolenNode(options.rng);
    for (const atMs of options.plan.wipesAtMs ?? [])
      options.time.startTimer(atMs, () => this.#wipe());
    this.#start();
  }

  /** Whether a fault with this probability happens now. */
  suffers(share = 0): boolean {
    const { time, healAtMs, rng } = this.options;
    return time.monotonicMs() < healAtMs && rng.chance(share);
  }

  respond(connection: object, request: RemoteRequest): RemoteResult {
    const { plan, rng } = this.options;
    const lastEnd = this.#lastEnd;
    const thefts = lastEnd === undefined ? Number(rng.chance(THEFT)) : THEFTS_AFTER_START;
    if (plan.isStolen === true) for (let i = 0; i < thefts; i++) this.#steal(connection);
    const result = this.#sign(connection, request);
    if (!result.ok) return result;
    this.#thief.saw(request);
    if (this.#guard === undefined) return result;
    this.#lastEnd = undefined;
    if (lastEnd === "killed" && this.suffers(AGAIN)) this.#stop("powerLoss");
    return result;
  }

  closed(connection: object): void {
    this.#lease.closed(connection);
  }

  #steal(connection: object): void {
    const request = this.#thief.forge();
    if (request === undefined) return;
    this.options.coverage.count("stolenRequests");
    if (this.#sign(connection, request).ok) this.options.onTheft(request);
  }

  #sign(connection: object, request: RemoteRequest): RemoteResult {
    const guard = this.#guard;
    const result = guard && this.#mayDie(() => this.#signWith(guard, connection, request));
    return result ?? fail("SIGNER_UNREACHABLE", "the signer is down");
  }

  /** In the order of signer-service.ts: a sealed back end fails after the guard has stored the request. */
  #signWith(guard: SignerGuard, connection: object, request: RemoteRequest): RemoteResult {
    const { plan, time, coverage } = this.options;
    const nowMs = time.monotonicMs();
    const read = readSignedBytes(request.signBytes);
    invariant(read.ok && read.value.kind === "consensus", "a node requests votes and proposals");
    for (const open of this.polling) this.#lease.heard(open, nowMs);
    if (this.#lease.excludes(connection, nowMs)) {
      coverage.count("busySigners");
      return fail("SIGNER_BUSY", "the signer serves another connection");
    }
    const allowed = guard.allow(read.value, request.after);
    if (!allowed.ok) return allowed;
    if (plan.secondNode?.hasLease !== false) this.#lease.take(connection, nowMs);
    this.#gate.pass("send");
    const isSealed = plan.seals?.some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs < toMs);
    if (isSealed !== true || !this.suffers(1))
      return ok(fakeSign(request.signBytes, request.publicKey));
    coverage.count("sealedSigners");
    return fail("SIGNER_BACKEND", "the back end is sealed");
  }

  /** Undefined if the process dies during the work. It may also die right after it. */
  #mayDie<T>(work: () => T): T | undefined {
    const { plan, rng } = this.options;
    if (!this.suffers(plan.deaths)) return work();
    if (rng.chance(BEFORE_SYNC)) this.#gate.dieAt(0, "sync");
    else this.#gate.dieAt(this.#gate.passed + rng.int(POINTS));
    try {
      return work();
    } catch (error) {
      if (!this.#gate.died) throw error;
      return undefined;
    } finally {
      this.#stop(rng.pick(["killed", "powerLoss"]));
    }
  }

  #start(): void {
    const gate = new ProcessGate();
    this.#gate = gate;
    this.#lease = new NodeLease();
    const disk = gatedDisk(this.#disk, (kind) => gate.pass(kind));
    this.#mayDie(() => {
      this.#guard = new SignerGuard(STATE_PATH, disk);
    });
  }

  /** If only the process ends, the next one reads writes that a later power loss may still undo. */
  #stop(end: "killed" | "powerLoss"): void {
    const { time, rng, coverage } = this.options;
    coverage.count("signerDeaths");
    this.#guard = undefined;
    this.#lastEnd = end;
    if (end === "powerLoss") this.#disk.crash(rng.pick(ALL_CRASHES));
    time.startTimer(1 + rng.int(rng.pick(DOWN_MS)), () => this.#start());
  }

  #wipe(): void {
    this.options.coverage.count("signerWipes");
    if (this.#guard !== undefined) this.#stop("powerLoss");
    this.#disk = new MemoryDisk();
    // An empty signer trusts its first request (docs/design/signing.md#signers), so the thief waits for that.
    this.#thief = new StolenNode(this.options.rng);
  }
}
