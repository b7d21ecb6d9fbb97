// Puts the parts of the driver together, in the order of the import rules. Each part is given by name what it
// needs, and nothing else; what is made later it is given as a function. Called by the driver, once.

import { decodeFrame } from "@timecoin/protocol/codec/frames";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { Input } from "../consensus/api.ts";
import type { CoreView } from "../consensus/core-view.ts";
import type { Clock } from "../ports.ts";
import { CoreLoop } from "./core/core-loop.ts";
import { ConsensusTimers, type FiredTimeout } from "./core/timers.ts";
import type { DriverOptions } from "./driver-options.ts";
import { Effects } from "./effects.ts";
import { BlockBodies } from "./gossip/block-bodies.ts";
import { CompactProposals } from "./gossip/compact-proposals.ts";
import { EvidenceExchange } from "./gossip/evidence-exchange.ts";
import { Forwarding } from "./gossip/forwarding.ts";
import { KnownMessages } from "./gossip/known-messages.ts";
import { ProposalFetch } from "./gossip/proposal-fetch.ts";
import { ResponseQuota } from "./gossip/response-quota.ts";
import { VoteRelay } from "./gossip/vote-relay.ts";
import { Inbound } from "./inbound/inbound.ts";
import { InboundScheduler } from "./inbound/scheduler.ts";
import { PeerMessages, type PeerMessagesOptions } from "./peers/heartbeat.ts";
import { Outbound } from "./peers/outbound.ts";
import { PeerBook } from "./peers/peer-book.ts";
import { penalties } from "./peers/penalties.ts";
import { Reachability } from "./peers/reachability.ts";
import { VoterLinks } from "./peers/voter-links.ts";
import { Warnings } from "./peers/warnings.ts";
import { ClockGuard } from "./safety/clock-guard.ts";
import { haltOnDivergence } from "./safety/divergence-halt.ts";
import { ForkWatch } from "./safety/fork-watch.ts";
import { haltOnFork } from "./safety/halt.ts";
import { HeightReports } from "./safety/height-reports.ts";
import { OwnSignatures } from "./safety/own-signatures.ts";
import { Signing } from "./safety/signing.ts";
import { Standstill } from "./safety/standstill.ts";
import { BlockRepair, type Written } from "./sync/block-repair.ts";
import { BlockSync } from "./sync/block-sync.ts";
import { CatchUp } from "./sync/catch-up.ts";
import { HeightClaims } from "./sync/height-claims.ts";
import { PrunedPeers } from "./sync/pruned-peers.ts";
import { SnapshotResponses } from "./sync/snapshot-responses.ts";
import { guardedClock } from "./timing/guarded-clock.ts";
import { isCurrent, Pace } from "./timing/pacing.ts";
import { Timing } from "./timing/timing.ts";
import { TxRelay } from "./transactions/tx-relay.ts";

/** A share of the round's T_propose: how long a peer has for the transactions that a compact proposal lacks. */
const RESPONSE_SHARE = 1 / 3;

/** What the parts call the driver for. */
export interface DriverCalls {
  /** Runs what a timer does: a broken invariant in it ends the node. */
  readonly guard: (work: () => void) => void;
  readonly timeout: (fired: FiredTimeout) => void;
  readonly written: Written;
  readonly decide: (certified: CertifiedBlock, blockHash: Uint8Array) => void;
  /** A peer has said where it is. */
  readonly compared: () => void;
}

export type Links = ReturnType<typeof openLinks>;
export type Watches = ReturnType<typeof openWatches>;
export type Course = ReturnType<typeof openCourse>;
export type Intake = ReturnType<typeof openIntake>;

/** All parts of a driver. */
export function connectParts(options: DriverOptions, calls: DriverCalls) {
  const clock = guardedClock(options.clock, calls.guard);
  const loop: CoreLoop = new CoreLoop(options, options.consensus, {
    perform: (effect) => effects.perform(effect),
    news: (input) => {
      intake.known.took(input);
      course.votes.news();
      course.pace.news();
      links.forwarding.news(input);
    },
    replayed: (input) => intake.known.took(input),
  });
  const timers = new ConsensusTimers(clock, calls.timeout);
  const links = openLinks(options);
  const watches = openWatches(options, links, calls.written);
  const course = openCourse(options, { clock, core: loop.view, timers, links });
  const made = { clock, loop, timers, links, watches, course };
  const catchUp = openCatchUp(options, made);
  const effects = openEffects(options, made, { catchUp, decide: calls.decide });
  const intake: Intake = openIntake(options, made, { catchUp, compared: calls.compared });
  return { loop, timers, links, watches, course, catchUp, effects, intake };
}

/** Who stands at the other end, and who gets what. */
function openLinks(options: DriverOptions) {
  const { clock, transport, chain, metrics, log, compactFromBytes } = options;
  const peers = new PeerBook(chain.validators, chain.validatorsAt(chain.head.height + 2));
  const outbound = new Outbound(transport, peers, metrics);
  const warnings = new Warnings({ clock, log });
  const voters = new VoterLinks(chain);
  const reach = new Reachability({ clock, chain, peers, outbound });
  return {
    peers,
    outbound,
    warnings,
    reach,
    voters,
    penalize: penalties({ transport, metrics, warnings, voters }),
    quota: new ResponseQuota({ clock, peers, outbound }),
    forwarding: new Forwarding({ chain, outbound, metrics, reach, compactFromBytes }),
  };
}

/** What keeps the key and the chain safe beside consensus. */
function openWatches(options: DriverOptions, links: Links, written: Written) {
  const { clock, chain, store, signer, identity, startNonce, hold, metrics, log } = options;
  const { peers, outbound, penalize, reach, warnings } = links;
  const onFork = (found: ForkFound): never => haltOnFork(found, { log, record: options.onFork });
  const { precisionMs } = options.consensus;
  const voters = () => chain.nextContext();
  const { emptyBlockIntervalMs } = options.pacing;
  const own = { identity, startNonce, hold };
  const clocks = new ClockGuard({ clock, peers, hold, metrics, log, precisionMs, voters });
  const offsetMs = () => clocks.offsetMs;
  const watches = {
    reports: new HeightReports({ clock, log, chain, peers, outbound, penalize, reach, ...own }),
    past: new OwnSignatures({ chain, signer, hold, log }),
    forks: new ForkWatch({
      clock,
      chain,
      store,
      peers,
      outbound,
      metrics,
      penalize,
      warnings,
      onFork,
    }),
    repair: new BlockRepair({ clock, log, metrics, chain, store, peers, outbound, written }),
    clocks,
    heights: new HeightClaims({ clock, chain, peers, precisionMs, offsetMs, penalize }),
    standstill: new Standstill({ clock, log, chain, hold, emptyBlockIntervalMs }),
    pruned: new PrunedPeers({ clock, log, chain, peers }),
  };
  const check = (): void => {
    const { clocks, forks, repair, standstill, pruned, reports } = watches;
    for (const watch of [clocks, forks, repair, standstill, pruned, reports]) watch.check();
  };
  return { ...watches, /** From time to time. */ check };
}

/** How a height goes: how long it waits, how votes and missing proposals travel, who is accused. */
function openCourse(
  options: DriverOptions,
  made: {
    readonly clock: Clock;
    readonly core: CoreView;
    readonly timers: ConsensusTimers;
    readonly links: Links;
  },
) {
  const { chain, transport, metrics, log, evidence, consensus, adaptive, pacing } = options;
  const { clock, core, timers } = made;
  const { peers, outbound, reach, warnings, quota } = made.links;
  const floor = { proposeMs: consensus.timeoutProposeMs, voteMs: consensus.timeoutVoteMs };
  const mode = options.voteRelay;
  return {
    timing: new Timing({ clock, adaptive, floor, metrics }),
    pace: new Pace({ clock, pacing, timers, core }),
    votes: new VoteRelay({ clock, mode, peers, outbound, reach, metrics, core }),
    proposals: new ProposalFetch({ peers, outbound, quota, metrics, core }),
    exchange: new EvidenceExchange({
      chain,
      evidence,
      peers,
      outbound,
      transport,
      metrics,
      log,
      warnings,
    }),
  };
}

/** What has been made before the effects and the intake. */
interface Made {
  /** Its timers run under the guard. */
  readonly clock: Clock;
  readonly loop: CoreLoop;
  readonly timers: ConsensusTimers;
  readonly links: Links;
  readonly watches: Watches;
  readonly course: Course;
}

function openCatchUp(options: DriverOptions, { loop, links, watches }: Made): CatchUp {
  const { clock, chain, hold } = options;
  const { peers, outbound, penalize } = links;
  const { forks } = watches;
  const sync = new BlockSync({ clock, outbound, peers }, options.sync);
  const feed = (input: Input) => loop.feed(input);
  const onDivergence = (found: Divergence): never =>
    haltOnDivergence(found, { log: options.log, record: options.onDivergence });
  return new CatchUp({ chain, hold, peers, sync, feed, forks, penalize, onDivergence });
}

function openEffects(
  options: DriverOptions,
  { loop, timers, links, course }: Made,
  { catchUp, decide }: { readonly catchUp: CatchUp } & Pick<DriverCalls, "decide">,
): Effects {
  const { chain, clock, pool, hold, log, metrics, signer, compactFromBytes } = options;
  const { outbound, reach, forwarding } = links;
  const { timing, votes, proposals, exchange } = course;
  return new Effects({
    clock,
    chain,
    pool,
    hold,
    log,
    metrics,
    outbound,
    timers,
    timing,
    votes,
    signing: new Signing({ chain, signer, log, metrics }),
    catchUp,
    proposals,
    compactFromBytes,
    exchange,
    reach,
    forwarding,
    feed: (input) => loop.feed(input),
    decide,
  });
}

/** The gate before the core, and what is not of consensus. */
function openIntake(
  options: DriverOptions,
  made: Made,
  { catchUp, compared }: { readonly catchUp: CatchUp } & Pick<DriverCalls, "compared">,
) {
  const { clock, chain, pool, hold, metrics } = options;
  const { loop, links, course, watches } = made;
  const { peers, outbound, warnings, penalize, reach } = links;
  const { timing, pace, votes, exchange } = course;
  const { forks } = watches;
  const core = loop.view;
  const known = new KnownMessages(core);
  const compact: CompactProposals = new CompactProposals({
    clock: made.clock,
    pool,
    peers,
    outbound,
    metrics,
    warnings,
    core,
    responseMs: () => core.proposeMs * RESPONSE_SHARE,
    penalize,
    reach,
    intake: () => inbound.proposals,
  });
  const { voters } = links;
  const { order, relay } = openWork(options, made, { voters, inbound: () => inbound });
  const messages = openMessages(options, made, { catchUp, compared, compact, relay });
  const inbound: Inbound = new Inbound({
    clock,
    chain,
    hold,
    exchange,
    forks,
    timing,
    metrics,
    penalize,
    known,
    voters,
    votes,
    warnings,
    compact,
    decode: options.decode ?? decodeFrame,
    feed: (input) => {
      pace.received(input);
      loop.feed(input);
    },
    other: (peer, message) => messages.handle(peer, message),
  });
  return { known, compact, order, relay, inbound, messages };
}

/** When the frames of peers are handled, and what becomes of their transactions. */
function openWork(
  { transport, metrics, pool, store, chain, pacing }: DriverOptions,
  { clock, loop, links, course }: Made,
  { voters, inbound }: { readonly voters: VoterLinks; readonly inbound: () => Inbound },
) {
  const { peers, outbound, penalize, forwarding } = links;
  const order = new InboundScheduler({
    clock,
    voters,
    transport,
    metrics,
    penalize,
    requests: outbound.requests,
    handle: (peer, frame) => forwarding.from(peer.id, () => inbound().frame(peer, frame)),
  });
  const relay = new TxRelay({
    core: loop.view,
    clock,
    transport,
    outbound,
    peers,
    pool,
    metrics,
    penalize,
    delayWork: (peer, ms) => order.delay(peer, ms),
    isFinal: (txid) => store.transaction(txid) !== undefined,
    isCurrent: () => isCurrent(pacing, clock.nowMs() - chain.head.timestampMs),
    onAdmitted: () => course.pace.hurry(),
  });
  return { order, relay };
}

function openMessages(
  options: DriverOptions,
  { loop, links, course, watches }: Made,
  made: Pick<PeerMessagesOptions, "catchUp" | "compact" | "relay"> & Pick<DriverCalls, "compared">,
): PeerMessages {
  const { clock, store, snapshots, transport, chain, pool, log, metrics } = options;
  const { peers, outbound, penalize, quota, reach, forwarding } = links;
  const core = loop.view;
  return new PeerMessages({
    clock,
    store,
    transport,
    log,
    metrics,
    chain,
    pool,
    peers,
    outbound,
    relay: made.relay,
    catchUp: made.catchUp,
    exchange: course.exchange,
    forks: watches.forks,
    heights: watches.heights,
    reports: watches.reports,
    repair: watches.repair,
    clocks: watches.clocks,
    compact: made.compact,
    bodies: new BlockBodies({ chain, store, quota, metrics, penalize, core }),
    snapshots: new SnapshotResponses({ snapshots, peers, transport, outbound, metrics }),
    proposals: course.proposals,
    reach,
    forwarding,
    onCompared: made.compared,
  });
}
