// Wraps the store and the transport of one process. Each output is a crash point, and a failing disk fails the store's
// batches with the database's errors.

import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import { storeError } from "../../src/adapters/level-store/errors.ts";
import { around } from "../../src/faults/around.ts";
import type { Clock, Store, Transport } from "../../src/ports.ts";
import type { Disks } from "./disks.ts";
import type { ProcessGate } from "./process-gate.ts";

/** Wraps `store` with a crash point before and after each batch is handed over. */
export function gatedStore(
  store: Store,
  gate: ProcessGate,
  machine: { readonly disks: Disks; readonly clock: Clock },
): Store {
  const commit = (blocks: readonly BlockCommit[], done: (error?: Error) => void): void => {
    const { trouble } = machine.disks;
    gate.pass("store");
    if (trouble === undefined) store.commit(blocks, done);
    else {
      const cause = Object.assign(new Error(`${trouble}: simulated`), { code: trouble });
      machine.clock.startTimer(1, () => done(storeError(cause, "/data/chain")));
    }
    gate.pass("store");
  };
  return around(store, { commit });
}

interface LinkEvents {
  /** The node bans a peer. */
  banned(peerId: string, reason: string): void;
  /** The node sends a frame, which the link may still lose. */
  sent(frame: Uint8Array): void;
  /** A link has ended. */
  unlinked(): void;
  /** A peer's frame has arrived. */
  arrived(peerId: string, frame: Uint8Array): void;
}

/** Wraps `transport` with a crash point before each frame, and reports every ban and frame to `events`. */
export function gatedTransport(
  transport: Transport,
  gate: ProcessGate,
  events: LinkEvents,
): Transport {
  return around(transport, {
    start: (inner) =>
      transport.start({
        ...inner,
        disconnected(peer, reason) {
          events.unlinked();
          inner.disconnected(peer, reason);
        },
        frame(peer, frame) {
          events.arrived(peer.id, frame);
          inner.frame(peer, frame);
        },
      }),
    send(peerId, frame) {
      gate.pass("send");
      events.sent(frame);
      return transport.send(peerId, frame);
    },
    disconnect(peerId, reason, banMs) {
      if (banMs > 0) events.banned(peerId, reason);
      transport.disconnect(peerId, reason, banMs);
    },
  });
}
