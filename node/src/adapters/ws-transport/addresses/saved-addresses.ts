// Persists the address book as peers.json in the data directory. It holds learned and tried
// addresses, the last IP addresses of protected peers, and anchors: untrusted peers that were
// linked at shutdown. Anchors are dialled first, so that a restart does not hand the node to
// whoever advertises the most. Configured peers are not saved.

import { MAX_PEER_ADDRESS_BYTES } from "@timecoin/protocol/types/limits";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { parsePeerAddress } from "@timecoin/runtime/peer-address";
import * as z from "zod";
import type { Clock, Log } from "../../../ports.ts";
import { SavedFile } from "../../saved-file.ts";
import type { AddressBook } from "./address-book.ts";
import { type AddressEntry, isConfigured } from "./address-entry.ts";

const FORMAT = STORED_FORMATS.peers;
const MAX_BYTES = 2 * 1024 * 1024;
const MAX_ENTRIES = 2_048;
const MAX_PROTECTED_ADDRESSES = 1_024;
const MAX_ANCHORS = 4;
const WRITE_DELAY_MS = 30_000;
/** A node learns most addresses from its first links, and needs them if it is killed soon after. */
const FIRST_WRITE_DELAY_MS = 500;

const text = z.string().max(MAX_PEER_ADDRESS_BYTES);
const AddressesSchema = z.strictObject({
  type: z.literal(FORMAT),
  addresses: z
    .array(
      z.strictObject({
        address: text,
        source: text,
        group: text,
        isTried: z.boolean(),
        isAnchor: z.boolean(),
        lastLinkedMs: z.int().min(0),
      }),
    )
    .max(MAX_ENTRIES),
  /** Node id and IP address of protected peers. */
  places: z.array(z.tuple([z.string().max(40), z.string().max(64)])).max(MAX_PROTECTED_ADDRESSES),
});

export interface SavedAddressesOptions {
  readonly path: string;
  readonly book: AddressBook;
  /** The last known IP addresses of protected peers, by node id. */
  readonly places: () => readonly (readonly [string, string])[];
  /** Whether the current link to the peer is outbound. */
  readonly isOutbound: (peerId: string) => boolean;
  readonly clock: Clock;
  readonly log: Log;
}

export class SavedAddresses {
  readonly #options: SavedAddressesOptions;
  readonly #file: SavedFile<typeof AddressesSchema>;

  constructor(options: SavedAddressesOptions) {
    this.#options = options;
    const { path, clock, log } = options;
    this.#file = new SavedFile({
      path,
      clock,
      log,
      schema: AddressesSchema,
      maxBytes: MAX_BYTES,
      delayMs: WRITE_DELAY_MS,
      firstDelayMs: FIRST_WRITE_DELAY_MS,
      contents: () => this.#contents(),
    });
  }

  /** Loads the saved addresses into the book, and returns those of protected peers. */
  restore(): readonly (readonly [string, string])[] {
    const saved = this.#file.read();
    for (const { address, ...about } of saved?.addresses ?? []) {
      const parsed = parsePeerAddress(address);
      if (parsed.ok) this.#options.book.restore(parsed.value, about);
    }
    return saved?.places ?? [];
  }

  changed(): void {
    this.#file.changed();
  }

  close(done: () => void): void {
    this.#file.close(done);
  }

  #contents(): z.input<typeof AddressesSchema> {
    const { book, places, isOutbound } = this.#options;
    const entries = [...book.entries()].filter((entry) => !isConfigured(entry));
    const isLinked = ({ linkedSinceMs, isTried, address }: AddressEntry): boolean =>
      linkedSinceMs !== undefined && isTried && isOutbound(address.id);
    const anchors = new Set(entries.filter(isLinked).slice(0, MAX_ANCHORS));
    return {
      type: FORMAT,
      addresses: entries.slice(0, MAX_ENTRIES).map((entry) => ({
        address: entry.address.text,
        source: entry.source,
        group: entry.group,
        isTried: entry.isTried,
        isAnchor: anchors.has(entry),
        lastLinkedMs: Math.round(entry.lastLinkedMs),
      })),
      places: places()
        .slice(0, MAX_PROTECTED_ADDRESSES)
        .map(([id, ip]) => [id, ip]),
    };
  }
}
