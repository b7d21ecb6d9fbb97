// The connection slots of an HTTP listener. At the limit, a new connection replaces the longest
// idle one: from its own address if that is at its limit, otherwise from the address with the most
// connections. A connection is busy only between a complete request and its response. So a client
// that sends nothing, trickles a body or never reads cannot keep others out.

import type { Socket } from "node:net";
import { SIDECAR_ADDRESSES } from "@timecoin/protocol/types/ip-range";

export interface SlotLimits {
  readonly maxConnections: number;
  readonly maxPerAddress: number;
}

interface Slot {
  readonly name: string;
  readonly socket: Socket;
  readonly address: string;
  isWaiting: boolean;
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

/** Behind a sidecar all clients share one address, so only the listener's total limit applies. */
const isSidecar = (address: string): boolean =>
  SIDECAR_ADDRESSES.includes(address.replace(/^::ffff:/, ""));

export class ConnectionSlots {
  readonly #limits: SlotLimits;
  /** Least recently used first. */
  readonly #slots = new Map<string, Slot>();
  readonly #countByAddress = new Map<string, number>();

  constructor(limits: SlotLimits) {
    this.#limits = limits;
  }

  /** Gives the socket a slot, or closes it. */
  admit(socket: Socket): void {
    const address = socket.remoteAddress ?? "";
    const count = this.#countByAddress.get(address) ?? 0;
    const isAddressFull = count >= this.#limits.maxPerAddress && !isSidecar(address);
    if (isAddressFull || this.#slots.size >= this.#limits.maxConnections) {
      const loser = isAddressFull ? this.#oldestIdle(address) : this.#idleOfLargestAddress();
      if (loser === undefined) {
        socket.destroy();
        return;
      }
      this.#drop(loser);
      loser.socket.destroy();
    }
    this.#add({ name: nameOf(socket), socket, address, isWaiting: false });
  }

  /** A complete request has arrived on the socket. */
  requestRead(socket: Socket): void {
    const slot = this.#slots.get(nameOf(socket));
    if (slot !== undefined) slot.isWaiting = true;
  }

  /** The response is being sent, so the connection counts as idle again. */
  responded(socket: Socket): void {
    const slot = this.#slots.get(nameOf(socket));
    if (slot === undefined) return;
    slot.isWaiting = false;
    this.#slots.delete(slot.name);
    this.#slots.set(slot.name, slot);
  }

  /** The connection has left HTTP for a protocol with limits of its own. */
  release(socket: Socket): void {
    const slot = this.#slots.get(nameOf(socket));
    if (slot !== undefined) this.#drop(slot);
  }

  #add(slot: Slot): void {
    const { name, socket, address } = slot;
    this.#slots.set(name, slot);
    this.#countByAddress.set(address, (this.#countByAddress.get(address) ?? 0) + 1);
    socket.once("close", () => this.#drop(slot));
  }

  #drop({ name, socket, address }: Slot): void {
    if (this.#slots.get(name)?.socket !== socket) return;
    this.#slots.delete(name);
    const left = (this.#countByAddress.get(address) ?? 1) - 1;
    if (left > 0) this.#countByAddress.set(address, left);
    else this.#countByAddress.delete(address);
  }

  #oldestIdle(address: string): Slot | undefined {
    for (const slot of this.#slots.values()) {
      if (slot.address === address && !slot.isWaiting) return slot;
    }
    return undefined;
  }

  #idleOfLargestAddress(): Slot | undefined {
    let found: Slot | undefined;
    let most = 0;
    for (const slot of this.#slots.values()) {
      const count = this.#countByAddress.get(slot.address) ?? 0;
      if (!slot.isWaiting && count > most) [found, most] = [slot, count];
    }
    return found;
  }
}
