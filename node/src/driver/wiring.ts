// Builds the driver's parts in the order of their dependencies. Each part's options type names what it uses.

import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { Clock } from "../ports.ts";
import { RuleWatch } from "./chain/rule-watch.ts";
import { type CoreListener, CoreLoop } from "./core/core-loop.ts";
import { ConsensusTimers, type FiredTimeout } from "./core/timers.ts";
import type { DriverOptions } from "./driver-options.ts";
import { Effects } from "./effects.ts";
import { Gossip } from "./gossip/gossip.ts";
import { Inbound } from "./inbound/inbound.ts";
import { InboundScheduler } from "./inbound/scheduler.ts";
import { BlockRequester } from "./peers/block-requester.ts";
import { Heartbeat } from "./peers/heartbeat.ts";
import { Outbound } from "./peers/outbound.ts";
import { PeerBook } from "./peers/peer-book.ts";
import { penalties } from "./peers/penalties.ts";
import { Reachability } from "./peers/reachability.ts";
import { VoterLinks } from "./peers/voter-links.ts";
import { Warnings } from "./peers/warnings.ts";
import { haltOnDivergence, haltOnFork } from "./safety/halt.ts";
import { LockGuard } from "./safety/lock-guard.ts";
import { RemoteSigning, type RemoteSigningListener } from "./safety/remote-signing.ts";
import { type HoldListener, Safety } from "./safety/safety.ts";
import { Sync } from "./sync/sync.ts";
import { LiveLeaders } from "./timing/live-leaders.ts";
import { isCurrent, Pace } from "./timing/pacing.ts";
import { RoundTrips } from "./timing/round-trips.ts";
import { RoundWaits } from "./timing/round-waits.ts";
import { SlowLeaders } from "./timing/slow-leaders.ts";
import { Timing } from "./timing/timing.ts";
import { TxFlow } from "./transactions/tx-flow.ts";
import { TxRelay } from "./transactions/tx-relay.ts";

/** What the parts call back on the driver. */
export interface DriverCallbacks extends CoreListener, HoldListener, RemoteSigningListener {
  onTimeout(timeout: FiredTimeout): void;
  onDecided(certified: CertifiedBlock, blockHash: Uint8Array): void;
  onWritten(error: Error | undefined, next: () => void): void;
}

export type Parts = ReturnType<typeof buildParts>;

export function buildParts(options: DriverOptions, driver: DriverCallbacks) {
  const shared = buildShared(options, driver);
  const { consensus, store } = options;
  const safety = new Safety(shared, driver);
  const { forks, clocks } = safety;
  const floor = { proposeMs: consensus.timeoutProposeMs, voteMs: consensus.timeoutVoteMs };
  const timing = new Timing({ ...shared, floor });
  const pace = new Pace(shared);
  const roundTrips = new RoundTrips({ ...shared, clocks });
  const heartbeat = new Heartbeat({ ...shared, roundTrips, clocks });
  const leaders = new LiveLeaders({ ...shared, roundTrips });
  const slowLeaders = new SlowLeaders(shared);
  const gossip = new Gossip({ ...shared, forks, timing, pace, leaders, slowLeaders });
  const flow = new TxFlow({ ...shared, leaders, slowLeaders, onAdmitted: () => pace.hurry() });
  const waits = new RoundWaits({ ...shared, pace, leaders, slowLeaders, gossip, flow });
  const sync = new Sync({
    ...shared,
    safety,
    written: (error, next) => driver.onWritten(error, next),
  });
  const transactions: TxRelay = new TxRelay({
    ...shared,
    flow,
    delayWork: (peer, ms) => scheduler.delay(peer, ms),
    isFinal: (txid) => store.transaction(txid) !== undefined,
  });
  const features = { safety, gossip, transactions, flow, sync, roundTrips, waits, heartbeat };
  const inbound = new Inbound({ ...shared, ...features });
  const scheduler = new InboundScheduler({
    ...shared,
    inbound,
    flow,
    requests: shared.outbound.requests,
  });
  const effects = new Effects({
    ...shared,
    ...features,
    timing,
    leaders,
    decide: (certified, blockHash) => driver.onDecided(certified, blockHash),
  });
  return { ...shared, ...features, timing, pace, leaders, scheduler, effects };
}

/** The ports, the core and the peer links, which all features use. */
function buildShared(options: DriverOptions, driver: DriverCallbacks) {
  const { transport, chain, metrics, log, consensus, pacing, signer, remoteKeys } = options;
  // Timers run under the guard, so that none fires after the node has stopped.
  const clock: Clock = {
    nowMs: () => options.clock.nowMs(),
    monotonicMs: () => options.clock.monotonicMs(),
    startTimer: (delayMs, fire) => options.clock.startTimer(delayMs, () => driver.guard(fire)),
  };
  const loop = new CoreLoop(options, consensus, driver);
  const peers = new PeerBook(chain.validators, chain.validatorsAt(chain.head.height + 2));
  const outbound = new Outbound(transport, peers, metrics);
  const warnings = new Warnings({ clock, log });
  const voters = new VoterLinks(chain);
  return {
    ...options,
    clock,
    loop,
    core: loop.view,
    locks: new LockGuard({ ...options, core: loop.view }),
    timers: new ConsensusTimers(clock, (timeout) => driver.onTimeout(timeout)),
    peers,
    outbound,
    warnings,
    voters,
    remote:
      signer && remoteKeys && new RemoteSigning({ ...options, signer, remoteKeys, clock }, driver),
    ruleWatch: new RuleWatch(options),
    reach: new Reachability({ ...options, clock, peers, outbound }),
    requester: new BlockRequester({ clock, outbound }),
    penalize: penalties({ transport, metrics, warnings, voters }),
    precisionMs: consensus.precisionMs,
    emptyBlockIntervalMs: pacing.emptyBlockIntervalMs,
    isHeadRecent: () => isCurrent(pacing, clock.nowMs() - chain.head.timestampMs),
    onFork: (found: ForkFound): never => haltOnFork(found, { log, record: options.onFork }),
    onDivergence: (found: Divergence): never =>
      haltOnDivergence(found, { log, record: options.onDivergence }),
  };
}
