// The Transport over WebSocket on mutually authenticated TLS 1.3 (docs/design/peers.md#links). It
// composes the listener, the dialler, the gate (docs/design/peers.md#slots-and-bans) and the link
// table. Whatever a peer does results in an event, a log line and a metric, never in an exception.
// An exception from the driver's own handler is not caught.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Bans } from "@timecoin/protocol/types/bans";
import { fail } from "@timecoin/protocol/types/errors";
import type { PeerAddress } from "@timecoin/runtime/peer-address";
import type { Peer, ScoredPenalty, Timer, Transport, TransportEvents } from "../../ports.ts";
import { isFromFile, isListedAt } from "./addresses/address-entry.ts";
import { Dialler } from "./addresses/dialler.ts";
import { systemNameServers } from "./addresses/direct-lookup.ts";
import { DialNames } from "./addresses/host-lookup.ts";
import { KnownAddresses } from "./addresses/known-addresses.ts";
import type { ListedPeer } from "./addresses/peer-list.ts";
import { PendingHandshakes } from "./admission/pending-handshakes.ts";
import { type CloseReason, type LinkEnd, wireCode } from "./close-code.ts";
import { Gate } from "./gate.ts";
import { type DialOutcome, dialPeer } from "./handshake/dial.ts";
import { type Hello, PROTOCOL_VERSION, SESSION_BYTES } from "./handshake/hello.ts";
import { PeerListener } from "./handshake/listener.ts";
import { type PeerLimits, peerLimits } from "./limits.ts";
import type { Channel } from "./links/link.ts";
import { advertisedAddress, type Candidate, LinkTable } from "./links/link-table.ts";
import { PeerReports } from "./peer-reports.ts";
import { configuredPeers, type WsTransportOptions } from "./transport-options.ts";

/** On stop(), closing handshakes get this long before the sockets are destroyed. */
const STOP_GRACE_MS = 600;
/** Points for a frame of addresses that comes too soon. */
const TOO_MANY_ADDRESSES_POINTS = 2;
/** Stall checks and gauge updates per stall timeout. */
const SWEEPS_PER_STALL = 5;
/** No event signals the end of an injected partition, so the dialler polls. */
const LOOK_AGAIN_MS = 250;

export class WsTransport implements Transport {
  readonly #options: WsTransportOptions;
  readonly #limits: PeerLimits;
  readonly #session: Uint8Array;
  readonly #configuredIds: readonly string[];
  readonly #gate: Gate;
  readonly #addresses: KnownAddresses;
  readonly #dialler: Dialler;
  readonly #reports: PeerReports;
  readonly #listener: PeerListener;
  readonly #names: DialNames;
  readonly #dials = new Set<{ abort(): void }>();
  #comingLeaders: () => readonly Uint8Array[] = () => [];
  /** This node's address in the peers file. */
  #listedSelf: PeerAddress | undefined;
  /** A link may have begun with another address in this node's hello. */
  #hasMoved = false;
  #hasPeersFile = false;
  #table: LinkTable | undefined;
  #sweep: Timer | undefined;
  #port = 0;
  #stopping = false;

  constructor(options: WsTransportOptions) {
    this.#options = options;
    this.#limits = peerLimits(options.limits);
    this.#names = new DialNames(this.#limits, options.lookup);
    this.#session = options.random.bytes(SESSION_BYTES);
    const configured = configuredPeers(options);
    this.#configuredIds = configured.map(({ id }) => id);
    this.#reports = new PeerReports(options);
    this.#gate = new Gate(options, {
      configured: this.#configuredIds,
      reports: this.#reports,
      bannedByOperator: () => this.#closeRefused(),
    });
    const { protectedPeers, groupsOf } = this.#gate;
    this.#addresses = new KnownAddresses({
      transport: options,
      limits: this.#limits,
      configured,
      protectedPeers,
      groupsOf,
      isOutbound: (peerId) => this.#table?.channel(peerId)?.outbound === true,
    });
    this.#dialler = new Dialler({
      ...options,
      book: this.#addresses.book,
      limits: this.#limits,
      isValidator: options.role === "validator",
      isProtected: (peerId) => protectedPeers.isValidator(peerId),
      comingLeaders: () => protectedPeers.idsOf(this.#comingLeaders()),
      largeSetIntervalMs: (peerId) =>
        protectedPeers.shareLargeSet(peerId, options.identity.nodeId)
          ? options.dialIntervalMs?.(protectedPeers.validatorCount)
          : undefined,
      lacksQuorum: () => protectedPeers.lacksQuorum(options.identity.nodeId, this.peers()),
      isGroupFull: (group) => this.#isGroupFull(group),
      outboundLinks: () => this.#table?.count(true) ?? 0,
      listedLinks: () => this.#listedLinks(),
      bannedUntil: (peerId) =>
        options.isCutOff?.(peerId)
          ? options.clock.monotonicMs() + LOOK_AGAIN_MS
          : this.#gate.isolation.nodeBannedUntil(peerId),
      dial: (address) => this.#dial(address),
      close: (peerId) =>
        this.#table?.disconnect(peerId, "PEER_DISCONNECTED", "lacks the blocks that are needed"),
    });
    this.#listener = this.#openListener();
  }

  /** The port bound. */
  get port(): number {
    return this.#port;
  }

  get bans(): Bans {
    return this.#gate.bans;
  }

  /** Sets the node keys of the current and upcoming validators, which always get a slot. */
  protect(nodeKeys: readonly Uint8Array[]): void {
    this.#gate.protectedPeers.follow(nodeKeys);
  }

  /**
   * Replaces the peers of the peers file. A peer that moves keeps its link. One that loses its
   * protection is disconnected, so that it returns within the limits of an untrusted peer.
   */
  setListedPeers(peers: readonly ListedPeer[]): void {
    const { protectedPeers } = this.#gate;
    const selfId = this.#options.identity.nodeId;
    const before = this.#ownAddress();
    this.#hasPeersFile = true;
    const self = peers.find(({ id }) => id === selfId);
    this.#listedSelf = self?.advertised ?? self?.address;
    this.#hasMoved ||= this.#table !== undefined && this.#ownAddress() !== before;
    const others = peers.filter((peer) => peer !== self);
    const wereProtected = this.peers().filter(({ id }) => protectedPeers.has(id));
    protectedPeers.configure([...this.#configuredIds, ...others.map(({ id }) => id)]);
    this.#addresses.list(
      others.flatMap(({ address, advertised }) =>
        address === undefined ? [] : { address, advertised, followsPeer: advertised === undefined },
      ),
    );
    for (const { id } of wereProtected.filter((peer) => !protectedPeers.has(peer.id)))
      this.#table?.disconnect(id, "PEER_DISCONNECTED", "removed from p2p.peersFile");
    for (const channel of this.#table?.channels() ?? []) {
      if (this.#addresses.book.get(channel.peerId) === undefined) this.#recordLink(channel);
      else this.#markLinked(channel);
    }
    this.#dialler.wake();
  }

  /** Sets where to read the node keys of the coming leaders, which are dialled before other peers. */
  dialFirst(comingLeaders: () => readonly Uint8Array[]): void {
    this.#comingLeaders = comingLeaders;
  }

  /**
   * Binds the P2P port. Until start(), connections are refused with PEER_STOPPING.
   * @throws CodedError P2P_PORT_IN_USE, P2P_LISTEN_FAILED.
   */
  async listen(): Promise<void> {
    this.#port = await this.#listener.listen(this.#options.host, this.#options.port);
  }

  start(events: TransportEvents): void {
    if (this.#table !== undefined) return this.#table.handOver(events);
    this.#table = new LinkTable({
      selfId: this.#options.identity.nodeId,
      clock: this.#options.clock,
      limits: this.#limits,
      events,
      isProtected: (peerId) => this.#gate.protectedPeers.has(peerId),
      scoreOf: (peerId) => this.#gate.isolation.scoreOf(peerId),
      penalise: (channel, points, reason) => this.#gate.penalise(channel, points, reason),
      changed: (channel, reason) => this.#changed(channel, reason),
    });
    this.#startSweep();
    this.#dialler.start();
  }

  send(peerId: string, frame: Uint8Array): boolean {
    return this.#table?.send(peerId, frame) ?? false;
  }

  peers(): readonly Peer[] {
    return this.#table?.peers() ?? [];
  }

  queuedBytes(peerId: string): number {
    return this.#table?.link(peerId)?.pendingBytes ?? 0;
  }

  workWaitMs(peerId: string): number {
    return this.#table?.link(peerId)?.workWaitMs ?? 0;
  }

  worked(peerId: string, ms: number): void {
    this.#table?.link(peerId)?.worked(ms);
  }

  disconnect(peerId: string, reason: string, banMs: number): void {
    const ip = this.#table?.channel(peerId)?.ip ?? this.#gate.groupsOf(undefined);
    if (banMs > 0) this.#gate.ban({ peerId, ip }, banMs, reason);
    this.#table?.disconnect(peerId, banMs > 0 ? "PEER_BANNED" : "PEER_DISCONNECTED", reason);
  }

  learn(addresses: readonly string[], fromPeerId: string): void {
    const channel = this.#table?.channel(fromPeerId);
    const outcome = this.#addresses.learn(addresses, fromPeerId, channel?.ip.group ?? "");
    if (outcome === "changed") {
      // The peer may have given its first address.
      if (channel !== undefined) this.#markLinked(channel);
      this.#dialler.wake();
    }
    if (outcome !== "tooFast") return;
    const reason = "addresses faster than they are taken";
    this.penalize(fromPeerId, { severity: "load", points: TOO_MANY_ADDRESSES_POINTS, reason });
  }

  known(): readonly string[] {
    const own = this.#hasMoved ? this.#ownAddress() : undefined;
    const others = this.#addresses.addressesToShare();
    return own === undefined ? others : [`${this.#options.identity.nodeId}@${own}`, ...others];
  }

  searchPeers(isInUse: (peerId: string) => boolean): boolean {
    return this.#dialler.search(isInUse);
  }

  penalize(peerId: string, { severity, points, reason }: ScoredPenalty): void {
    this.#table?.charge(peerId, reason, (peer) =>
      severity === "load"
        ? this.#gate.penalise(peer, points, reason)
        : this.#gate.penalizeMisbehavior(peer, points, reason),
    );
  }

  /** Every socket is closed within one second; no event follows. */
  stop(done: () => void): void {
    const table = this.#table;
    this.#stopping = true;
    this.#sweep?.cancel();
    this.#dialler.stop();
    for (const dial of this.#dials) dial.abort();
    let open = 4;
    const closed = (): void => {
      open--;
      if (open > 0) return;
      cut.cancel();
      done();
    };
    const cut = this.#options.clock.startTimer(STOP_GRACE_MS, () => table?.destroyAll());
    this.#addresses.close(closed);
    this.#gate.close(closed);
    this.#listener.close(closed);
    if (table === undefined) closed();
    else table.stop(closed);
  }

  /** The "host:port" that this node advertises. */
  #ownAddress(): string | undefined {
    const listed = this.#listedSelf;
    return listed === undefined ? this.#options.advertise : listed.text.slice(listed.id.length + 1);
  }

  #hello({ dialler }: Pick<Hello, "dialler">): Hello {
    const { chainId, genesisHash, role } = this.#options;
    return {
      protocolVersion: PROTOCOL_VERSION,
      chainId,
      genesisHash,
      role,
      dialler,
      session: this.#session,
      listenAddress: this.#ownAddress() ?? "",
    };
  }

  #openListener(): PeerListener {
    const { identity, clock } = this.#options;
    const listener = new PeerListener({
      identity,
      pending: new PendingHandshakes({
        limits: this.#limits,
        clock,
        groupsOf: this.#gate.groupsOf,
        isExpected: (ip) => this.#gate.isExpected(ip),
        isAssured: (ip) => this.#hasPeersFile && this.#gate.protectedPeers.isOfValidator(ip),
        knownTimeoutMs: () => this.#gate.knownHandshakeMs(this.#limits),
        banOf: (ip) => this.#gate.isolation.addressBan(ip),
        dropped: (pending, reason, detail) => listener.dropped(pending, reason, detail),
      }),
      hello: () => this.#hello({ dialler: false }),
      admit: (candidate) => this.#refusalOf(candidate),
      accepted: (channel) => this.#table?.add(channel),
      refused: (refusal) => this.#gate.refused(refusal),
    });
    return listener;
  }

  #refusalOf(candidate: Candidate): CloseReason | undefined {
    if (this.#table === undefined || this.#stopping) return "PEER_STOPPING";
    if (this.#options.isCutOff?.(candidate.peerId)) return "PEER_DISCONNECTED";
    return this.#gate.refuses(candidate) ? "PEER_BANNED" : this.#table.refusalOf(candidate);
  }

  /** Closes the links that a new manual ban covers. */
  #closeRefused(): void {
    for (const channel of this.#table?.channels() ?? []) {
      if (!this.#gate.refuses(channel)) continue;
      this.#table?.disconnect(channel.peerId, "PEER_BANNED", "banned by the operator");
    }
  }

  #isFromFile(peerId: string): boolean {
    const entry = this.#addresses.book.get(peerId);
    return entry !== undefined && isFromFile(entry);
  }

  #listedLinks(): number | undefined {
    if (!this.#hasPeersFile) return undefined;
    return this.peers().filter(({ id, outbound }) => outbound && this.#isFromFile(id)).length;
  }

  #dial(address: PeerAddress): void {
    const { identity, clock } = this.#options;
    const { protectedPeers, groupsOf } = this.#gate;
    const isConfigured = isListedAt(this.#addresses.book.get(address.id), address);
    const isOnlyListed = this.#isFromFile(address.id) && !protectedPeers.isValidator(address.id);
    const file = this.#hasPeersFile
      ? { isOnlyListed, clock, nameServers: systemNameServers }
      : undefined;
    const name = this.#names.begin(isConfigured, protectedPeers.has(address.id), file);
    const context = {
      identity,
      clock,
      timeoutMs: this.#limits.handshakeTimeoutMs,
      knownTimeoutMs: this.#gate.knownHandshakeMs(this.#limits),
      ...name.options,
      groupsOf,
      hello: this.#hello({ dialler: true }),
      isExpected: this.#gate.isExpected.bind(this.#gate),
      trying: (ip: string): void => {
        if (isConfigured) protectedPeers.foundAt(address.id, groupsOf(ip));
      },
    };
    const dial = dialPeer(address, context, (reached) => {
      name.end();
      this.#dials.delete(dial);
      const outcome = this.#unlessUnwanted(reached);
      if (this.#stopping && !outcome.ok) return;
      const entry = this.#addresses.book.get(address.id);
      if (outcome.ok) {
        this.#table?.add(outcome.value);
        this.#reports.dialled(address.id);
      } else this.#reports.dialFailed(address, entry, outcome);
      this.#dialler.dialled(address.id, outcome.ok ? outcome.value.ip.group : undefined);
    });
    this.#dials.add(dial);
  }

  /**
   * A name's address is known only after connecting, and the peer may have been banned meanwhile.
   */
  #unlessUnwanted(outcome: DialOutcome): DialOutcome {
    if (!outcome.ok) return outcome;
    const { peerId, ip, ws } = outcome.value;
    if (this.#gate.refuses(outcome.value)) {
      ws.close(wireCode("PEER_BANNED"));
      return fail("PEER_BANNED", "banned while it was dialled");
    }
    const isUntrusted = !ip.isCluster && !this.#gate.protectedPeers.has(peerId);
    if (isUntrusted && this.#isGroupFull(ip.group) && !this.#dialler.isSearching(peerId)) {
      ws.close(wireCode("PEER_TOO_MANY"));
      return fail("PEER_TOO_MANY", `too many outbound links to ${ip.group}`);
    }
    return outcome;
  }

  #isGroupFull(group: string): boolean {
    return (this.#table?.outboundOfGroup(group) ?? 0) >= this.#limits.maxOutboundOfGroup;
  }

  #changed(channel: Channel, reason: LinkEnd | undefined): void {
    this.#addresses.changed();
    if (reason !== undefined) {
      this.#reports.disconnected(channel, reason);
      this.#dialler.unlinked(channel.peerId);
      return;
    }
    this.#reports.connected(channel);
    this.#recordLink(channel);
  }

  #recordLink(channel: Channel): void {
    this.#addresses.selfAdvertised(advertisedAddress(channel), channel.ip.group);
    this.#markLinked(channel);
  }

  /** Also for an entry or a protection that is newer than the link. */
  #markLinked(channel: Channel): void {
    this.#gate.protectedPeers.foundAt(channel.peerId, channel.ip);
    this.#dialler.linked(channel.peerId, toHex(channel.hello.session));
  }

  #startSweep(): void {
    const periodMs = this.#limits.stallTimeoutMs / SWEEPS_PER_STALL;
    this.#sweep = this.#options.clock.startTimer(periodMs, () => {
      this.#table?.checkStalled(periodMs);
      // Injected partitions hold frames on open links. Closing one would cut the other direction too.
      if (this.#options.isCutOff === undefined) this.#table?.checkSilent(periodMs);
      this.#reports.gauges(this.peers(), this.#table?.queuedBytes() ?? 0);
      this.#gate.isolation.gauge();
      this.#startSweep();
    });
  }
}

/**
 * A transport with its port bound; start() begins to dial and to accept.
 * @throws CodedError P2P_PORT_IN_USE, P2P_LISTEN_FAILED, PEER_ADDRESS_INVALID, PEER_SELF.
 */
export async function openWsTransport(options: WsTransportOptions): Promise<WsTransport> {
  const transport = new WsTransport(options);
  await transport.listen();
  return transport;
}
