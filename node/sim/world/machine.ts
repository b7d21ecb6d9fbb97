// A production node (buildNode: driver, ledger and codecs) on the simulator's disks, store, clock and links. The
// machine outlives its processes. A process ends at a crash point, by a fatal error or by power loss, and the next one
// starts from what the disks kept. Only signatures are fake (chain.ts), and fast runs skip the file formats (disks.ts).

import type { Message } from "@timecoin/protocol/codec/frames";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import { type HaltMarker, haltMarkerOf } from "../../src/adapters/halt-marker.ts";
import {
  buildNode,
  type ConsensusNode,
  type NodeOptions,
  type NodePorts,
} from "../../src/daemon/consensus-node.ts";
import { seenSigning } from "../../src/daemon/keys/seen-signing.ts";
import { signRequestOf } from "../../src/driver/safety/signing.ts";
import { around } from "../../src/faults/around.ts";
import type {
  DurableSigner,
  Log,
  Metrics,
  Peer,
  SignRequest,
  SignResult,
  Transport,
} from "../../src/ports.ts";
import { ALL_CRASHES, type CrashKeeps } from "../../test/memory/memory-disk.ts";
import type { MemoryHub } from "../../test/memory/memory-hub.ts";
import { type BatchKeeps, MemoryStore } from "../../test/memory/memory-store.ts";
import { MemoryTransport } from "../../test/memory/memory-transport.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { addressesOf, type Chain, identityOf, keyOf } from "./chain.ts";
import type { Disks, NewDisks } from "./disks.ts";
import { forgetful, HeedlessHold } from "./forgetful.ts";
import type { FrameReader } from "./frame-reader.ts";
import { lastSigned } from "./history.ts";
import { fakeVerify } from "./keyring.ts";
import { MachineClock, type Power } from "./machine-clock.ts";
import { type PointKind, ProcessDeath, ProcessGate } from "./process-gate.ts";
import { gatedStore, gatedTransport } from "./process-ports.ts";
import type { Rng } from "./rng.ts";
import { SignerConnection } from "./signer-connection.ts";
import type { SignerMachine } from "./signer-machine.ts";
import type { ProcessLinks } from "./twin-links.ts";

/** The time that the store takes to make a block durable. */
const WRITE_MS = 1;

/** How much of the data that was not durable survives a crash. */
export interface Losses {
  readonly disk: CrashKeeps;
  readonly batch: BatchKeeps;
}

export const drawLosses = (rng: Rng): Losses => ({
  disk: rng.pick(ALL_CRASHES),
  batch: rng.pick(["lost", "kept"]),
});

/**
 * The way of a signature if a node has a signer: the core wants it, the driver requests it, it leaves the signer, and
 * the node uses it. Without a signer, all four are one moment.
 */
export type SignStage = "wanted" | "requested" | "released" | "used";

/** The events that machines report to the run. */
export interface MachineEvents {
  signed(machine: Machine, request: SignRequest, stage?: SignStage): void;
  /** The double-sign guard refused a signature to a process that had signed before, or that has a signer. */
  refused(machine: Machine, reason: string): void;
  committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void;
  /** The node closed a link and banned the peer. */
  banned(machine: Machine, peerId: string, reason: string): void;
  /** Its node sends a frame. The link may still lose it, and a Byzantine validator may alter it. */
  sent(machine: Machine, frame: Uint8Array): void;
  /** One of its links has ended. */
  unlinked(machine: Machine): void;
  /** The node has read a message from this peer. */
  readonly received: ((machine: Machine, message: Message, from: string) => void) | undefined;
  /** It saw two certified blocks at one height, and has written its halt marker. */
  forked(machine: Machine, found: ForkFound): void;
  /** The node wrote a log line. Debug lines are included, because they carry the core's notes. */
  logged(machine: Machine, message: string, fields: object): void;
  /** The process has ended. `error` is set unless the crash was planned. */
  stopped(machine: Machine, error: unknown): void;
  /** Called at each crash. */
  losses(): Losses;
}

export interface MachineOptions {
  readonly chain: Chain;
  /** Validator index; twins share it. */
  readonly index: number;
  readonly time: VirtualClock;
  /** An accurate clock by default. */
  readonly clock?: MachineClock;
  readonly hub: MemoryHub;
  /** Shared by the machines of a run. */
  readonly reader: FrameReader;
  readonly newDisks: NewDisks;
  readonly config: NodeOptions["config"];
  /** Blocks that the store holds from the beginning. */
  readonly history: readonly BlockCommit[];
  readonly events: MachineEvents;
  /** Wraps the transport of a Byzantine node. */
  readonly corrupt?: ((transport: Transport) => Transport) | undefined;
  /** Opens its links, if it shares its node id with a twin. */
  readonly openLinks?: (() => ProcessLinks) | undefined;
  /** Adjusts the built node before it starts. */
  readonly prepare?: ((node: ConsensusNode) => void) | undefined;
  /** If true, the node remembers nothing of what its key has signed. */
  readonly forgetful?: boolean;
  readonly signer?: SignerMachine | undefined;
  /** Replaces the node's ports. */
  readonly ports?: ((ports: NodePorts, machine: Machine) => NodePorts) | undefined;
}

interface Running extends ConsensusNode {
  readonly links: ProcessLinks;
  readonly power: Power;
}

export class Machine {
  readonly options: MachineOptions;
  readonly clock: MachineClock;
  readonly disks: Disks;
  store: MemoryStore;
  readonly id: string;
  /** The gate of the last process. */
  gate = new ProcessGate();
  /** Once it is set, no process starts. */
  haltMarker: HaltMarker | undefined;
  /** The crash point at which the next process dies. */
  nextDiesAt = Infinity;
  /** If set, later processes record their crash points here. */
  trace: PointKind[] | undefined;
  /** It has a next key beside its own. */
  hasNextKey = false;
  /** These replace the options of the same names for the next process. */
  config: MachineOptions["config"];
  #key: SigningKey;
  #running: Running | undefined;
  #starts = 0n;
  /** The signer of the next process, and the connection of the present one. */
  #signer: SignerMachine | undefined;
  #connection: SignerConnection | undefined;

  constructor(options: MachineOptions) {
    this.options = options;
    this.config = options.config;
    this.#signer = options.signer;
    const { chain, index, time } = options;
    this.clock = options.clock ?? new MachineClock(time, { rate: 1, skewMs: 0 });
    this.#key = keyOf(chain, index);
    const last = lastSigned(options.history, chain.genesisHash, index);
    this.disks = options.newDisks(this.#key, chain.genesisHash, last);
    this.id = chain.nodeIds[index] ?? "";
    this.store = newStore(options, options.history);
  }

  get height(): Height {
    return this.store.head()?.height ?? 0;
  }

  get node(): ConsensusNode | undefined {
    return this.#running;
  }

  get peers(): readonly Peer[] {
    return this.#running?.links.peers() ?? [];
  }

  get isUp(): boolean {
    return this.#running !== undefined;
  }

  /** Starts a process. If it dies before it has started, `events.stopped` is called as for a later death. */
  start(dieAt = this.nextDiesAt): void {
    if (this.#running !== undefined || this.haltMarker !== undefined) return;
    this.nextDiesAt = Infinity;
    this.gate = new ProcessGate(this.trace);
    this.gate.dieAt(dieAt);
    try {
      this.#start(this.gate);
    } catch (error) {
      this.#stop(error);
    }
  }

  /** Gives the node a transaction, and returns whether it is admitted. The process may die while it passes that on. */
  submit(tx: Transaction): boolean {
    try {
      return this.#running?.driver.submit(tx).ok ?? false;
    } catch (error) {
      this.#stop(error);
      return false;
    }
  }

  /** Power off. */
  crash(): void {
    if (this.#running !== undefined) this.#stop(undefined);
  }

  /** The process ends, and the next one has this key beside its own. */
  addNextKey(key: SigningKey): void {
    this.hasNextKey = true;
    this.disks.addNextKey(key);
    this.crash();
  }

  /** The process ends, and the next one has only this validator key. Nothing happens if it has the key already. */
  changeKey(key: SigningKey): void {
    if (key === this.#key) return;
    this.#key = key;
    this.hasNextKey = false;
    this.disks.changeKey(key);
    this.crash();
  }

  /** When the signer last served this process; Infinity if the key is local. */
  get servedAtMs(): number {
    return this.#connection?.servedAtMs ?? Infinity;
  }

  /** The process ends. The next one has a local key if this one had the signer, and the reverse. */
  moveKey(): void {
    this.#signer = this.#signer === undefined ? this.options.signer : undefined;
    this.crash();
  }

  /** Breaks the link to a peer, if there is one. */
  cut(peerId: string): void {
    this.#running?.links.cut(peerId);
  }

  /**
   * Replaces the disk by an empty one, so that the key's earlier signatures are unknown, or by a copy from the start of
   * the run.
   */
  loseDisk(isOld: boolean): void {
    this.crash();
    if (isOld) this.disks.putBack();
    else this.disks.wipe();
    this.store = newStore(this.options, isOld ? this.options.history : []);
  }

  #start(gate: ProcessGate): void {
    const { chain, events, corrupt, reader } = this.options;
    const { config } = this;
    const { genesis, genesisHash } = chain;
    const power: Power = { on: true };
    const processClock = this.clock.forProcess(power);
    const { store } = this;
    const lastBlocks = config.consensus.doubleSignCheckHeight;
    const { wal, signer, nextSigner } = this.disks.open(gate, (log, publicKey) =>
      seenSigning({ publicKey, genesisHash, store, wal: log, lastBlocks }),
    );
    const links = this.options.openLinks?.() ?? newTransport(this.options);
    const ports: NodePorts = {
      clock: processClock,
      store: gatedStore(store, gate, { disks: this.disks, clock: processClock }),
      wal,
      transport: gatedTransport(corrupt?.(links) ?? links, gate, {
        banned: (peerId, reason) => events.banned(this, peerId, reason),
        sent: (frame) => events.sent(this, frame),
        unlinked: () => events.unlinked(this),
        arrived: (peerId, frame) => events.received && reader.arrived(frame, peerId),
      }),
      signer: this.#reportingSigner(
        this.options.forgetful === true ? forgetful(this.#key) : signer,
      ),
      nextSigner: nextSigner && this.#reportingSigner(nextSigner),
      identity: identityOf(chain, this.options.index),
      startNonce: (BigInt(this.options.index) << 32n) + ++this.#starts,
      metrics,
      ...this.#connectSigner(),
      log: this.#log(),
      verify: fakeVerify,
      decode: (frame) => {
        const message = reader.read(frame);
        events.received?.(this, message, reader.senderOf(frame));
        return message;
      },
      ...(this.options.forgetful === true ? { hold: new HeedlessHold() } : {}),
    };
    const node = buildNode(this.options.ports?.(ports, this) ?? ports, {
      genesis,
      config,
      onFatal: (error) => this.#stop(error),
      onFork: (found) => {
        this.haltMarker = haltMarkerOf(found, { genesisHash, nowMs: this.clock.nowMs() });
        events.forked(this, found);
      },
      onCommit: (certified, { head }) => events.committed(this, certified, head),
    });
    if (this.#connection !== undefined) this.#reportWanted(node);
    this.options.prepare?.(node);
    this.#running = { ...node, links, power };
    node.driver.start();
  }

  /** The ports that differ if the process has a signer. */
  #connectSigner(): Partial<NodePorts> {
    const { events } = this.options;
    if (this.#signer === undefined) return {};
    this.#connection = new SignerConnection(this.#signer, (request, stage) =>
      events.signed(this, request, stage),
    );
    const count = (name: string): void => {
      if (name === "double_sign_refused_total") events.refused(this, `it counts in ${name}`);
    };
    return { remoteKeys: this.#connection, metrics: { ...metrics, count } };
  }

  /** A request may queue behind others, so no port shows what the node knew when it chose its vote. */
  #reportWanted({ driver }: ConsensusNode): void {
    const { events, chain } = this.options;
    const perform = driver.perform.bind(driver);
    driver.perform = (effect) => {
      if (effect.type === "signVote" || effect.type === "signProposal")
        events.signed(this, signRequestOf(chain.genesisHash, effect), "wanted");
      perform(effect);
    };
  }

  /** Wraps `signer` to report every signature to the run. */
  #reportingSigner(signer: DurableSigner): DurableSigner {
    const { events } = this.options;
    let hasSigned = false;
    return around(signer, {
      sign: (request: SignRequest) => {
        if (this.#connection !== undefined) return this.#signBesideSigner(signer, request);
        const result = signer.sign(request);
        if (result.ok) events.signed(this, request);
        else if (hasSigned) events.refused(this, result.reason);
        hasSigned ||= result.ok;
        return result;
      },
    });
  }

  /** The sign state stores a signer's signature, or returns it. During a rotation, one key may still be local. */
  #signBesideSigner(state: DurableSigner, request: SignRequest): SignResult {
    const { events } = this.options;
    const { last } = state;
    const result = state.sign(request);
    if (!result.ok || request.signature !== undefined) return result;
    if (this.#connection?.holds(state.publicKey) === true)
      invariant(state.last === last, "a node cannot sign with a key that is in its signer");
    else
      for (const stage of ["requested", "released"] as const) events.signed(this, request, stage);
    events.signed(this, request, "used");
    return result;
  }

  #log(): Log {
    const { events } = this.options;
    const record = (fields: object, message: string): void => events.logged(this, message, fields);
    return { debug: record, info: record, warn: record, error: record };
  }

  /** Ends the process for any cause, and applies the crash to its store and disks. */
  #stop(error: unknown): void {
    const { events } = this.options;
    const running = this.#running;
    this.#running = undefined;
    if (running !== undefined) {
      running.power.on = false;
      running.links.crash();
    }
    this.#connection?.close();
    this.#connection = undefined;
    const { disk, batch } = events.losses();
    this.store.crash(batch);
    this.disks.crash(disk);
    const isDeath = this.gate.died || error instanceof ProcessDeath;
    events.stopped(this, isDeath ? undefined : error);
  }
}

/** The transport of a machine that does not share its node id. */
export function newTransport(
  options: Pick<MachineOptions, "chain" | "index" | "hub">,
): MemoryTransport {
  const { chain, index, hub } = options;
  const peers = addressesOf(chain);
  const [address = ""] = peers.splice(index, 1);
  const id = chain.nodeIds[index] ?? "";
  const { nodeKey } = identityOf(chain, index);
  return new MemoryTransport({ hub, id, nodeKey, role: "validator", address, peers });
}

/** A store with genesis and `history` in it; what is written later is durable after WRITE_MS. */
function newStore(
  { chain: { genesisHash, state }, time }: Pick<MachineOptions, "chain" | "time">,
  history: readonly BlockCommit[],
): MemoryStore {
  let isNew = true;
  const store = new MemoryStore((run) => {
    if (isNew) run();
    else time.startTimer(WRITE_MS, run);
  });
  store.initialise(genesisHash, state.utxos, state.head, () => undefined);
  for (const commit of history) store.commit([commit], () => undefined);
  isNew = false;
  return store;
}

const nothing = (): void => undefined;
const metrics: Metrics = { count: nothing, gauge: nothing, observe: nothing };
