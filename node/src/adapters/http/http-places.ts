// The connection slots of an HTTP listener. At the limit, a new connection replaces the longest
// idle one: from its own address if that is at its limit, otherwise from the address with the most
// connections. A connection is busy only between a complete request and its response. So a client
// that sends nothing, trickles a body or never reads cannot keep others out.

import type { Socket } from "node:net";
import { SIDECAR_ADDRESSES } from "../../types/ip-range.ts";

export interface PlaceLimits {
  readonly maxConnections: number;
  readonly maxPerAddress: number;
}

interface Place {
  readonly name: string;
  readonly socket: Socket;
  readonly address: string;
  isWaiting: boolean;
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

/** Behind a sidecar all clients share one address, so only the listener's total limit applies. */
const isSidecar = (address: string): boolean =>
  SIDECAR_ADDRESSES.includes(address.replace(/^::ffff:/, ""));

export class HttpPlaces {
  readonly #limits: PlaceLimits;
  /** Least recently used first. */
  readonly #places = new Map<string, Place>();
  readonly #countByAddress = new Map<string, number>();

  constructor(limits: PlaceLimits) {
    this.#limits = limits;
  }

  /** Gives the socket a slot, or closes it. */
  admit(socket: Socket): void {
    const address = socket.remoteAddress ?? "";
    const count = this.#countByAddress.get(address) ?? 0;
    const isAddressFull = count >= this.#limits.maxPerAddress && !isSidecar(address);
    if (isAddressFull || this.#places.size >= this.#limits.maxConnections) {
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
    const place = this.#places.get(nameOf(socket));
    if (place !== undefined) place.isWaiting = true;
  }

  /** The response is being sent, so the connection counts as idle again. */
  answered(socket: Socket): void {
    const place = this.#places.get(nameOf(socket));
    if (place === undefined) return;
    place.isWaiting = false;
    this.#places.delete(place.name);
    this.#places.set(place.name, place);
  }

  #add(place: Place): void {
    const { name, socket, address } = place;
    this.#places.set(name, place);
    this.#countByAddress.set(address, (this.#countByAddress.get(address) ?? 0) + 1);
    socket.once("close", () => this.#drop(place));
  }

  #drop({ name, socket, address }: Place): void {
    if (this.#places.get(name)?.socket !== socket) return;
    this.#places.delete(name);
    const left = (this.#countByAddress.get(address) ?? 1) - 1;
    if (left > 0) this.#countByAddress.set(address, left);
    else this.#countByAddress.delete(address);
  }

  #oldestIdle(address: string): Place | undefined {
    for (const place of this.#places.values()) {
      if (place.address === address && !place.isWaiting) return place;
    }
    return undefined;
  }

  #idleOfLargestAddress(): Place | undefined {
    let found: Place | undefined;
    let most = 0;
    for (const place of this.#places.values()) {
      const count = this.#countByAddress.get(place.address) ?? 0;
      if (!place.isWaiting && count > most) [found, most] = [place, count];
    }
    return found;
  }
}
