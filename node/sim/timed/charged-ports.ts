// Wraps a production node's ports for a simulated processor. Every input becomes a task of its thread, and every output
// is charged what it costs on a real machine (costs.ts). Only the timing changes.

import type { VerifyFunction } from "@timecoin/protocol/crypto/verify/verify";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import type { NodePorts } from "../../src/daemon/consensus-node.ts";
import { around } from "../../src/faults/around.ts";
import type {
  Clock,
  DurableSigner,
  SignRequest,
  Store,
  Timer,
  Transport,
  TransportEvents,
  Wal,
} from "../../src/ports.ts";
import type { Scheduler } from "../../test/memory/memory-hub.ts";
import type { FrameReader } from "../world/frame-reader.ts";
import { type Costs, costOf, HANDLED, type TaskType, transactionsOf } from "./costs.ts";
import type { Thread } from "./processor.ts";

export interface ChargedNode {
  /** The number of links once all are connected. */
  readonly peers: number;
  readonly thread: Thread;
  readonly costs: Costs;
  readonly time: Scheduler;
  readonly reader: FrameReader;
  /** When a frame that starts to arrive now has arrived completely. */
  readonly receivedMs: (frame: Uint8Array) => number;
}

export function chargedPorts(ports: NodePorts, node: ChargedNode): NodePorts {
  const clock = threadClock(ports.clock, node);
  return {
    ...ports,
    clock,
    transport: threadTransport(ports.transport, node),
    store: threadStore(ports.store, node),
    wal: chargedWal(ports.wal, node),
    signer: ports.signer === undefined ? undefined : chargedSigner(ports.signer, node),
    ...(ports.verify === undefined ? {} : { verify: chargedVerify(ports.verify, node) }),
  };
}

/** Runs a task other than a frame. */
function run(node: ChargedNode, type: TaskType, work: () => void): void {
  node.thread.enqueue(() => {
    const { thread, costs, peers } = node;
    thread.spend("handle", costOf(costs.handle[type], { peers }));
    if (type === "linked") thread.spend("link", costs.handshakeUs);
    work();
  });
}

function threadClock(clock: Clock, node: ChargedNode): Clock {
  const { thread } = node;
  return {
    nowMs: () => clock.nowMs() + Math.floor(thread.aheadMs),
    monotonicMs: () => clock.monotonicMs() + thread.aheadMs,
    startTimer: (delayMs, fire): Timer => {
      let isCancelled = false;
      const due = () => run(node, "timer", () => (isCancelled ? undefined : fire()));
      const timer = clock.startTimer(delayMs + thread.aheadMs, due);
      return {
        cancel: () => {
          isCancelled = true;
          timer.cancel();
        },
      };
    },
  };
}

/** Type bytes of the frames that hold a block (codec/frames.ts). */
const PROPOSALS: ReadonlySet<number> = new Set([0x10, 0x14]);

function threadTransport(transport: Transport, node: ChargedNode): Transport {
  const { thread, costs, peers, reader, receivedMs } = node;
  let last: Uint8Array | undefined;
  /** Charges the building of the node's own block once, although its proposal goes to many peers. */
  const chargeBlock = (frame: Uint8Array): void => {
    if (frame === last || !PROPOSALS.has(frame[0] ?? 0)) return;
    last = frame;
    thread.spend("handle", costs.ownProposal.perTxUs * transactionsOf(reader.read(frame)));
  };
  const events = (inner: TransportEvents): TransportEvents => ({
    connected: (peer) => run(node, "linked", () => inner.connected(peer)),
    disconnected: (peer, reason) => run(node, "linked", () => inner.disconnected(peer, reason)),
    frame: (peer, frame) => {
      const handle = () => {
        thread.spend("link", costOf(costs.receive, { bytes: frame.length }));
        const message = reader.tryRead(frame);
        if (message !== undefined && HANDLED.includes(message.type)) {
          const size = { bytes: frame.length, peers, txs: transactionsOf(message) };
          thread.spend("handle", costOf(costs.handle[message.type], size));
        }
        inner.frame(peer, frame);
      };
      thread.enqueue(handle, receivedMs(frame));
    },
  });
  return around(transport, {
    start: (inner) => transport.start(events(inner)),
    send(peerId, frame) {
      chargeBlock(frame);
      thread.spend("link", costOf(costs.send, { bytes: frame.length }));
      return transport.send(peerId, frame);
    },
  });
}

/** The time that the simulated store itself takes for a write. */
const STORE_MS = 1;

function threadStore(store: Store, node: ChargedNode): Store {
  const { thread, costs, peers, time } = node;
  const commit = (blocks: readonly BlockCommit[], done: (error?: Error) => void): void => {
    const txs = blocks.reduce((sum, { txids }) => sum + txids.length, 0);
    thread.spend("handle", costOf(costs.decide, { peers, txs }));
    thread.spend("disk", costs.store.us + costs.store.perTxUs * txs);
    const restMs = thread.aheadMs + Math.max(0, costs.store.waitMs - STORE_MS);
    const written = (error?: Error) => run(node, "written", () => done(error));
    store.commit(blocks, (error) => {
      if (restMs === 0) written(error);
      else time.startTimer(restMs, () => written(error));
    });
  };
  return around(store, { commit });
}

/** A sync without anything new touches no disk. */
function chargedWal(wal: Wal, { thread, costs }: ChargedNode): Wal {
  let isDirty = true;
  return around(wal, {
    append(record) {
      isDirty = true;
      wal.append(record);
    },
    sync() {
      if (isDirty) {
        thread.spend("disk", costs.log.us);
        thread.wait(costs.log.waitMs);
      }
      isDirty = false;
      wal.sync();
    },
    reset(height) {
      isDirty = true;
      wal.reset(height);
    },
  });
}

function chargedSigner(signer: DurableSigner, node: ChargedNode): DurableSigner {
  const { thread, costs, peers } = node;
  return around(signer, {
    sign(request: SignRequest) {
      const own = request.step === 1 ? costs.ownProposal : costs.ownVote;
      thread.spend("handle", costOf(own, { peers }));
      thread.spend("sign", costs.signUs);
      thread.spend("disk", costs.guard.us);
      thread.wait(costs.guard.waitMs);
      return signer.sign(request);
    },
  });
}

function chargedVerify(verify: VerifyFunction, { thread, costs }: ChargedNode): VerifyFunction {
  return (signature, message, publicKey) => {
    thread.spend("verify", costs.verifyUs);
    return verify(signature, message, publicKey);
  };
}
