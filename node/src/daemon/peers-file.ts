// Follows p2p.peersFile. It depends on no block, so peers also change while the chain is halted.
// - A change applies once two reads agree, so a file that is being written removes no peer.
// - While the file cannot be read, the peers stay as they are. An empty or deleted file has no peers.
// - Each fault is logged once, when it appears.

import { reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import { errorCodeOf } from "../adapters/disk.ts";
import {
  type BadLine,
  type PeerList,
  parsePeerList,
} from "../adapters/ws-transport/addresses/peer-list.ts";
import type { WsTransport } from "../adapters/ws-transport/ws-transport.ts";
import type { Clock, Log, Timer } from "../ports.ts";

const MAX_FILE_BYTES = 1024 * 1024;
const READ_EVERY_MS = 2_000;
/** Between the read that finds a change and the one that confirms it. */
const CONFIRM_AFTER_MS = 500;
const MAX_REPORTED_LINES = 10;

export interface PeersFileOptions {
  readonly transport: Pick<WsTransport, "setListedPeers">;
  readonly clock: Clock;
  readonly log: Log;
}

/** Reads the file now, and from then on. Undefined if none is configured. */
export const followPeersFile = (
  path: string | undefined,
  options: PeersFileOptions,
): PeersFile | undefined => (path === undefined ? undefined : new PeersFile(path, options));

export class PeersFile {
  readonly #path: string;
  readonly #options: PeersFileOptions;
  #list: PeerList = { peers: [], badLines: [] };
  #appliedText: string | undefined;
  #unconfirmedText: string | undefined;
  #readFault: string | undefined;
  #timer: Timer;

  constructor(path: string, options: PeersFileOptions) {
    this.#path = path;
    this.#options = options;
    this.readNow();
    this.#timer = options.clock.startTimer(READ_EVERY_MS, () => this.#poll());
  }

  /** Applies the file without a second read. True if it has changed. */
  readNow(): boolean {
    const text = this.#changedText();
    if (text !== undefined) this.#apply(text);
    return text !== undefined;
  }

  stop(): void {
    this.#timer.cancel();
  }

  #poll(): void {
    const text = this.#changedText();
    if (text !== undefined && text === this.#unconfirmedText) this.#apply(text);
    else this.#unconfirmedText = text;
    const waitMs = this.#unconfirmedText === undefined ? READ_EVERY_MS : CONFIRM_AFTER_MS;
    this.#timer = this.#options.clock.startTimer(waitMs, () => this.#poll());
  }

  /** Undefined if the file is as it was applied, or cannot be read. A deleted file counts as empty. */
  #changedText(): string | undefined {
    try {
      const text = decodeText(readPlainFile(this.#path, MAX_FILE_BYTES));
      this.#readFault = undefined;
      return text === this.#appliedText ? undefined : text;
    } catch (cause) {
      const reason = reasonOf(cause);
      const isMissing = errorCodeOf(cause) === "ENOENT";
      const fields = { code: "PEERS_FILE_UNREADABLE", file: this.#path, reason };
      if (reason !== this.#readFault) this.#options.log.warn(fields, "cannot read the peers file");
      this.#readFault = reason;
      return isMissing && this.#list.peers.length > 0 ? "" : undefined;
    }
  }

  #apply(text: string): void {
    const { transport, log } = this.#options;
    const reported = new Set(this.#list.badLines.map((line) => line.text));
    this.#list = parsePeerList(text, this.#list.peers);
    this.#appliedText = text;
    this.#unconfirmedText = undefined;
    const { peers, badLines } = this.#list;
    this.#report(badLines.filter((line) => !reported.has(line.text)));
    transport.setListedPeers(peers);
    const counts = { peers: peers.length, ignoredLines: badLines.length };
    log.info({ file: this.#path, ...counts }, "peers file read");
  }

  #report(lines: readonly BadLine[]): void {
    for (const { number, reason } of lines.slice(0, MAX_REPORTED_LINES)) {
      const fields = { code: "PEERS_FILE_LINE", file: this.#path, line: number, reason };
      this.#options.log.warn(fields, "a line of the peers file is ignored");
    }
  }
}
