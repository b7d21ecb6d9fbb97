// The shell around the consensus core: it feeds the core, performs its effects, advances the chain and keeps the
// node in step with its peers. It is synchronous throughout. Every entry (a frame, a timer, a finished write, a
// transaction) runs to its end before the next, so a run is a function of its inputs, and the simulator can run
// this very class on in-memory adapters.
//
// A broken invariant or a disk error ends in onFatal, and the process must exit. The write-ahead log and the sign
// state make the next start safe.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, Height, Satoshi, Transaction } from "@timecoin/protocol/types/chain";
import { type Result } from "@timecoin/protocol/types/errors";
import type { Effect, HeightContext, Input } from "../consensus/api.ts";
import type { CoreView } from "../consensus/core-view.ts";
import type { Peer, Timer } from "../ports.ts";
import type { DecidedBlock } from "./chain/block-run.ts";
import { CommitMeter } from "./chain/measure-commit.ts";
import { buildsOn, replayLog } from "./core/replay.ts";
import type { FiredTimeout } from "./core/timers.ts";
import type { DriverOptions } from "./driver-options.ts";
import type { Feature } from "./feature.ts";
import type { PeerBook } from "./peers/peer-book.ts";
import type { Admission } from "./transactions/admission.ts";
import { buildParts, type DriverCallbacks, type Parts } from "./wiring.ts";

const TICK_MS = 500;
/** Mempool transactions that are announced to a new peer. */
const GREETED_TXS = 1_000;
/** How often height 1 checks whether validators are still connecting. */
const LINKING_POLL_MS = 100;

export class Driver implements DriverCallbacks {
  readonly peers: PeerBook;
  readonly #parts: Parts;
  /** The order in which disconnects, ticks and the stop reach them. Safety is first: it may forbid signing. */
  readonly #features: readonly Omit<Feature<never>, "onMessage">[];
  readonly #meter: CommitMeter;
  readonly #onFatal: DriverOptions["onFatal"];
  #tickTimer: Timer | undefined;
  /** The height of a log that is ahead of the store, and is replayed when catch-up reaches it. */
  #keptLogHeight: Height | undefined;
  #committing = false;
  #whenIdle: (() => void) | undefined;
  #stopped = false;

  constructor(options: DriverOptions) {
    this.#onFatal = options.onFatal;
    this.#meter = new CommitMeter(options);
    this.#parts = buildParts(options, this);
    const { peers, safety, gossip, transactions, flow, effects, sync, waits, heartbeat } =
      this.#parts;
    this.#features = [safety, gossip, transactions, flow, effects, sync, waits, heartbeat];
    this.peers = peers;
  }

  get core(): CoreView {
    return this.#parts.core;
  }

  get admission(): Admission {
    return this.#parts.flow.admission;
  }

  /** The lowest block that a peer keeps, if the node has found no peer with its next block. */
  get lowestPeerBlock(): Height | undefined {
    return this.#parts.sync.pruned.lowestKept;
  }

  /** The first height that it may sign, why it does not sign the current one, and how far its clock is off. */
  get signing() {
    const { chain, hold, safety, loop, locks } = this.#parts;
    const held = hold.refusal(chain.head.height + 1);
    const { advice } = safety.standstill;
    const advised = held === undefined || advice === undefined ? held : `${held}; ${advice}`;
    const refusal = advised ?? loop.refusal ?? locks.refusal;
    const { signsFrom: fromHeight, elsewhereHeight } = hold;
    const [{ lockedBlock }, clockOffsetMs] = [locks, safety.clocks.offsetMs];
    return { fromHeight, elsewhereHeight, refusal, lockedBlock, clockOffsetMs };
  }

  /** Replays the current height, then opens the links. */
  start(): void {
    this.guard(() => {
      this.#resume();
      this.#parts.transport.start({
        connected: (peer) => this.guard(() => this.#onConnect(peer)),
        disconnected: (peer) => this.guard(() => this.#onDisconnect(peer.id)),
        frame: (peer, frame) => this.guard(() => this.#onFrame(peer, frame)),
      });
      this.#startTick();
    });
  }

  /** Accepts no more input. Calls `done` once a block that is being written is durable. */
  stop(done: () => void): void {
    this.#stopped = true;
    this.#parts.timers.cancelAll();
    this.#parts.scheduler.stop();
    for (const feature of this.#features) feature.stop?.();
    this.#tickTimer?.cancel();
    if (this.#committing) this.#whenIdle = done;
    else done();
  }

  /** Admits a transaction, even if the admission window is closed. Returns its txid, or why it was refused. */
  submit(tx: Transaction): Result<Uint8Array> {
    return this.#parts.transactions.submit(tx);
  }

  /** The fee of a transaction that submit() would admit, or why it would be refused. It changes nothing. */
  check(tx: Transaction): Result<Satoshi> {
    return this.#parts.pool.check(tx);
  }

  /** Makes a lost sign state new, because the key has never signed. False if nothing was changed. */
  beginAsNew(): boolean {
    let isNew = false;
    this.guard(() => {
      isNew = this.#parts.safety.beginAsNew();
    });
    return isNew;
  }

  // Entries from the transport and the clock.

  #onConnect(peer: Peer): void {
    const { peers, reach, gossip, transactions, roundTrips, heartbeat, pool } = this.#parts;
    if (!gossip.evidence.admits(peer)) return;
    peers.connected(peer);
    heartbeat.sendStatus(peer);
    reach.connected(peer);
    transactions.greet(peer, pool.ids(GREETED_TXS));
    gossip.evidence.greet(peer);
    roundTrips.ping(peer);
    heartbeat.greet(peer);
  }

  #onDisconnect(peerId: string): void {
    const { scheduler, peers, outbound } = this.#parts;
    scheduler.onDisconnect(peerId);
    peers.disconnected(peerId);
    outbound.disconnected(peerId);
    for (const feature of this.#features) feature.onDisconnect?.(peerId);
  }

  /** A frame that has just arrived, or that was buffered until its height began. */
  #onFrame(sender: Peer, frame: Uint8Array): void {
    this.#parts.reach.heard(sender.id);
    this.#parts.scheduler.onFrame(sender, frame);
  }

  #startTick(): void {
    this.#tickTimer = this.#parts.clock.startTimer(TICK_MS, () => {
      for (const feature of this.#features) feature.onTick?.();
      this.#parts.warnings.check();
      this.#startTick();
    });
  }

  // DriverCallbacks: entries from the driver's own parts.

  guard(work: () => void): void {
    if (this.#stopped) return;
    try {
      work();
    } catch (error) {
      this.#stopped = true;
      this.#onFatal(error);
    }
  }

  perform(effect: Effect): void {
    this.#parts.effects.perform(effect);
  }

  onNewInput(input: Input, sender: Peer | undefined): void {
    this.#parts.pace.onNewInput();
    this.#parts.gossip.onNewInput(input, sender);
    this.#parts.flow.onNewInput(input);
  }

  onReplayed(input: Input): void {
    this.#parts.gossip.onReplayed(input);
  }

  onFirstHeightAllowed(): void {
    this.#parts.effects.begin();
    this.#takeFuture();
  }

  onHoldReviewed(): void {
    this.#parts.effects.releaseSigns();
  }

  onSignerFree(): void {
    this.#parts.gossip.decidedPrecommits.release();
    this.#parts.effects.onSignerFree();
  }

  onTimeout(timeout: FiredTimeout): void {
    const { reach, timers, pace, loop, waits } = this.#parts;
    if (waits.postpones(timeout)) return;
    // Height 1 waits while validators are still connecting: rounds without them would fail and slow their start.
    if (timeout.step === "newHeight" && timeout.height === 1 && reach.isLinking) {
      timers.start({ type: "startTimeout", ...timeout, delayMs: LINKING_POLL_MS });
      return;
    }
    if (timeout.step === "newHeight") pace.begun();
    loop.feed({ type: "timeout", ...timeout });
  }

  /** A write has finished. A disk error stops the node. */
  onWritten(error: Error | undefined, next: () => void): void {
    this.guard(() => {
      if (error !== undefined) throw error;
      next();
    });
  }

  onDecided(certified: CertifiedBlock, blockHash: Uint8Array): void {
    const { chain, hold, clock, metrics, log, timers, pace, safety, gossip, sync } = this.#parts;
    const { height } = certified.block.header;
    const startedAtMs = clock.monotonicMs();
    this.#committing = true;
    timers.cancelAll();
    this.#parts.waits.decided();
    safety.forks.decided(certified.certificate, this.core.quorumsOfPrecommits());
    gossip.onDecided(certified);
    this.#parts.flow.onDecided();
    const isSynced = sync.catchUp.brought(height);
    const blocks = sync.catchUp.withFollowers(chain.decided(certified, toHex(blockHash)));
    for (const { certified } of blocks) this.#parts.beforeCommit(certified.block.header);
    // Look for this key's signatures before the blocks are durable: a restart does not look again.
    for (const block of blocks) safety.ownSignatures.decided(block);
    pace.decided(blocks.length > 1);
    if (isSynced) hold.learned(height + blocks.length - 1);
    else hold.decided(height, safety.reports.powerUpTo(height));
    if (isSynced) metrics.count("sync_blocks_total", {}, blocks.length);
    chain.commit(blocks, (error) => {
      this.#committing = false;
      // After stop() nothing else would report it. The next start finds the height uncommitted.
      if (error !== undefined && this.#stopped) log.error({ height, error }, "block not written");
      this.#whenIdle?.();
      this.onWritten(error, () => {
        const seconds = (clock.monotonicMs() - startedAtMs) / 1_000;
        metrics.observe("db_seconds", seconds, { op: "commit" });
        for (const { certified } of blocks.slice(1)) gossip.evidence.decided(certified, []);
        for (const block of blocks) this.#onCommitted(block);
        this.#onHeadMoved();
      });
    });
  }

  // From one height to the next.

  #onCommitted({ certified, applied }: DecidedBlock): void {
    const { chain, pool, log, flow, transactions, gossip, timing, onCommit } = this.#parts;
    const { height, round } = certified.certificate;
    log.info({ height, round, txs: applied.txids.length }, "block committed");
    if (chain.selfIndexAt(height + 1) === undefined && chain.selfIndexAt(height) !== undefined)
      log.info({ height }, "this node's key has left the validator set: it follows without a vote");
    this.#meter.committed(certified.block);
    timing.committed();
    pool.committed(applied, certified.block);
    flow.committed(certified);
    transactions.committed(applied);
    onCommit(certified, applied);
    gossip.decidedPrecommits.committed(certified.certificate);
  }

  #onHeadMoved(): void {
    const { chain, wal, metrics, safety, gossip, sync, heartbeat } = this.#parts;
    const { height } = chain.head;
    metrics.gauge("consensus_height", height + 1);
    if (wal.height <= height) wal.reset(height + 1);
    gossip.evidence.committed();
    heartbeat.announceHeight(gossip.relay.wasRelayed(height));
    safety.reviewHold();
    safety.forks.headMoved();
    sync.claims.headMoved();
    this.#enterHeight();
    sync.catchUp.advance();
  }

  #resume(): void {
    const { wal, safety } = this.#parts;
    if (safety.ownSignatures.keepsLog(wal.height)) this.#keptLogHeight = wal.height;
    else if (this.#replay(this.#nextContext())) return;
    this.#enterHeight();
  }

  /** Enters the height by replaying its log. If the log is of another height or chain, it is reset, and the result is false. */
  #replay(context: HeightContext): boolean {
    const { chain, wal, log, clock, loop, safety, signer } = this.#parts;
    const records = wal.replay(context.height);
    if (records.length === 0 || !buildsOn(chain.head.blockHash, records)) {
      safety.ownSignatures.replayed(undefined);
      wal.reset(context.height);
      return false;
    }
    log.info(
      { height: context.height, records: records.length },
      "replaying the height in progress",
    );
    const begin = { type: "enterHeight", context, startInMs: 0 } as const;
    const replayed = replayLog(loop, { nowMs: clock.nowMs(), input: begin }, records);
    safety.ownSignatures.replayed(replayed);
    for (const effect of replayed.effects(signer?.last)) this.perform(effect);
    return true;
  }

  #enterHeight(): void {
    const { hold, flow, pace, loop, sync } = this.#parts;
    const context = this.#nextContext();
    pace.entering(context);
    if (context.height !== this.#keptLogHeight || !this.#replay(context)) {
      const startInMs = pace.delayMs(flow.expectsTransactions);
      loop.feed({ type: "enterHeight", context, startInMs });
    }
    this.#parts.gossip.uncounted.entered();
    if (hold.mayBegin(context.height)) this.#takeFuture();
    sync.catchUp.deliver();
    this.#parts.gossip.entered();
  }

  #nextContext(): HeightContext {
    const { chain, peers, timing, gossip, ruleWatch } = this.#parts;
    ruleWatch.requireNextRules();
    const context = chain.nextContext();
    const hops = gossip.relay.entered(context);
    const timeouts = timing.timeouts(context.validators, context.self, peers.validators(), hops);
    return { ...context, timeouts };
  }

  /** Handles what peers sent for this height before it began here. */
  #takeFuture(): void {
    for (const { peerId, frame } of this.#parts.gossip.takeFuture()) {
      const state = this.peers.get(peerId);
      if (state !== undefined) this.#onFrame(state.peer, frame);
    }
  }
}
