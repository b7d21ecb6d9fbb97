// A peer that sends an honest validator an invalid certificate must lose its link (driver/peers/penalties.ts). If it
// keeps the link, the node has accepted the certificate. So a gap in verification shows at the first forgery, whether
// or not that does harm. Likewise, a node must enter a later round once a valid certificate justifies it.
//
// A node drops known messages before it verifies them. So only certificates that are certainly new are checked: those
// of the machine's height that are the first of their kind or advance its round. Holds with at most f faulty. Bound:
// one height per machine.

import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Certificate, Height, Round } from "@timecoin/protocol/types/chain";
import type { Genuine } from "./genuine.ts";

/** The part of a machine that this check reads. */
interface ObservedMachine {
  readonly options: { readonly index: number };
  /** The height of its last durable block. */
  readonly height: Height;
}

/** An upper bound on the time from a decision to its durable block. A node that has decided enters no new round. */
const WRITE_MS = 3;

/** A message, its sender, and when it is read. */
export interface Reading {
  readonly message: Message;
  readonly peerId: string;
  readonly nowMs: number;
}

interface Received {
  readonly height: Height;
  round: Round;
  /** The certified values seen so far, by `keyOf`. */
  readonly values: Set<string>;
  /** The highest round that a received certificate justifies, and when that arrived. */
  open: { readonly round: Round; readonly atMs: number };
}

export interface ForgeriesOptions {
  readonly genuine: Genuine;
  /** Whether a peer votes at a height. Messages of other peers are ignored. */
  readonly votes: (peerId: string, height: Height) => boolean;
  readonly report: (what: string) => void;
}

export class Forgeries {
  readonly #options: ForgeriesOptions;
  readonly #received = new Map<ObservedMachine, Received>();
  /** The defect of the last certificate that a machine received, until it bans the sender. */
  readonly #pendingFaults = new Map<ObservedMachine, string>();
  /** Valid certificates of a machine's next height that it has read before it began that height, by `keyOf`. */
  readonly #early = new Map<ObservedMachine, Set<string>>();
  /** The peers that a machine has banned. Their frames may still be in flight. */
  readonly #banned = new Map<ObservedMachine, Set<string>>();

  constructor(options: ForgeriesOptions) {
    this.#options = options;
  }

  starts(machine: ObservedMachine): void {
    this.#received.delete(machine);
    this.#pendingFaults.delete(machine);
  }

  enters(machine: ObservedMachine, { height, round }: { height: Height; round: Round }): void {
    const received = this.#received.get(machine);
    if (received?.height === height) {
      received.round = round;
      return;
    }
    const values = this.#early.get(machine) ?? new Set();
    this.#early.delete(machine);
    this.#received.set(machine, { height, round, values, open: { round, atMs: 0 } });
  }

  /** The machine has banned a peer. */
  bans(machine: ObservedMachine, peerId: string): void {
    this.#banned.set(machine, (this.#banned.get(machine) ?? new Set()).add(peerId));
    this.#pendingFaults.delete(machine);
  }

  /** The node reads a message, so it has finished with the previous one. */
  receives(machine: ObservedMachine, reading: Reading): void {
    const { votes, report } = this.#options;
    const { index } = machine.options;
    const pendingFault = this.#pendingFaults.get(machine);
    if (pendingFault !== undefined)
      report(`taken: validator ${index} takes a certificate with ${pendingFault}`);
    const received = this.#received.get(machine);
    if (received === undefined || received.height <= machine.height) {
      this.#receivesEarly(machine, reading);
      return;
    }
    const { height, round, open } = received;
    if (round < open.round && reading.nowMs > open.atMs + WRITE_MS)
      report(`taken: validator ${index} stays in ${height}/${round}, and ${open.round} is open`);
    if (this.#banned.get(machine)?.has(reading.peerId) === true) return;
    if (!votes(reading.peerId, height)) return;
    const fault = this.#faultOf(received, reading);
    if (fault !== undefined) this.#pendingFaults.set(machine, fault);
  }

  #receivesEarly(machine: ObservedMachine, { message }: Reading): void {
    if (message.type !== "certificate") return;
    const { certificate } = message;
    if (certificate.height !== machine.height + 1) return;
    if (this.#options.genuine.certificateFault(certificate) !== undefined) return;
    this.#early.set(machine, (this.#early.get(machine) ?? new Set()).add(keyOf(certificate)));
  }

  /** The defect of a certificate that the node must verify, if it has one. */
  #faultOf(received: Received, { message, nowMs }: Reading): string | undefined {
    if (message.type !== "certificate" && message.type !== "roundCertificate") return undefined;
    const { height, round } = message.certificate;
    if (received.height !== height) return undefined;
    const { genuine } = this.#options;
    if (message.type === "certificate") {
      const key = keyOf(message.certificate);
      const isNew = !received.values.has(key) && round >= received.round;
      received.values.add(key);
      return isNew ? genuine.certificateFault(message.certificate) : undefined;
    }
    if (round <= received.round) return undefined;
    const fault = genuine.roundCertificateFault(message.certificate);
    if (fault === undefined && round > received.open.round) received.open = { round, atMs: nowMs };
    return fault;
  }
}

const keyOf = ({ type, round, blockHash }: Certificate): string =>
  `${type}/${round}/${toHex(blockHash)}`;
