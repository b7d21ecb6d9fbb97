// The write-ahead log and sign state as lists in memory, for fast runs. A record survives a crash only after sync(). A
// signature is released only after its position is durable, and the double-sign guard is the production rule
// (adapters/signer/sign-guard.ts).

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { guardSigning, type LastSignature } from "../../src/adapters/signer/sign-guard.ts";
import type { DurableSigner, SignRequest, SignResult, Wal } from "../../src/ports.ts";
import type { CrashKeeps } from "../../test/memory/memory-disk.ts";
import type { Disks, DiskTrouble, OpenDisks } from "./disks.ts";
import type { ProcessGate } from "./process-gate.ts";

/** The records of one height. The list only grows, so a count identifies its durable part. */
interface HeightLog {
  readonly height: Height;
  readonly records: Uint8Array[];
}

const emptyLog = (height: Height): HeightLog => ({ height, records: [] });

export class QuickDisks implements Disks {
  trouble: DiskTrouble;
  lies = false;
  readonly #first: LastSignature | undefined;
  #key: SigningKey;
  #log = emptyLog(0);
  #durable = this.#log;
  #durableCount = 0;
  #last: LastSignature | undefined;
  #isLost = false;
  #minHeight: Height = 0;
  /** Only its sign state is used. */
  #next: QuickDisks | undefined;

  /** @param last what the key signed in the initial blocks. */
  constructor(key: SigningKey, last?: LastSignature) {
    this.#key = key;
    this.#first = last;
    this.#last = last;
  }

  open(gate: ProcessGate): OpenDisks {
    const nextSigner = this.#next === undefined ? undefined : this.#next.#openSigner(gate);
    return { wal: this.#openLog(gate), signer: this.#openSigner(gate), nextSigner };
  }

  addNextKey(key: SigningKey): void {
    this.#next = new QuickDisks(key);
    this.#next.#isLost = this.#isLost && this.#last === undefined;
  }

  changeKey(key: SigningKey): void {
    this.#key = key;
    this.#isLost &&= this.#last === undefined;
    this.#last = this.#next === undefined ? undefined : this.#next.#last;
    this.#next = undefined;
  }

  crash(keeps: CrashKeeps): void {
    if (this.lies) this.#last = undefined;
    const isExtended = this.#log === this.#durable;
    const { height, records } = this.#durable;
    const unsynced = isExtended ? records.length - this.#durableCount : 0;
    if (keeps === "everything") this.#sync();
    else {
      const kept = keeps === "half" ? unsynced >> 1 : 0;
      this.#log = { height, records: records.slice(0, this.#durableCount + kept) };
      this.#sync();
    }
  }

  wipe(): void {
    this.renew();
    this.#isLost = true;
  }

  putBack(): void {
    this.renew();
    this.#last = this.#first;
  }

  renew(): void {
    this.#log = emptyLog(0);
    this.#sync();
    this.#last = undefined;
    this.#isLost = false;
    this.#minHeight = 0;
  }

  #sync(): void {
    this.#durable = this.#log;
    this.#durableCount = this.#log.records.length;
  }

  #change(gate: ProcessGate, code: "WAL" | "SIGN"): void {
    gate.pass(code === "WAL" ? "sync" : "disk");
    if (this.trouble === undefined) return;
    if (code === "SIGN") throw new CodedError("SIGN_DISK", `${this.trouble}: simulated`);
    const walCode = this.trouble === "EIO" ? "WAL_IO" : "WAL_DISK_FULL";
    throw new CodedError(walCode, `${this.trouble}: simulated`);
  }

  #openLog(gate: ProcessGate): Wal {
    const current = (): HeightLog => this.#log;
    return {
      get height() {
        return current().height;
      },
      append: (record) => {
        current().records.push(record.slice());
      },
      sync: () => {
        const isDurable = current() === this.#durable;
        if (isDurable && current().records.length === this.#durableCount) return;
        this.#change(gate, "WAL");
        if (!this.lies) this.#sync();
      },
      replay: (height) => (height === current().height ? current().records.slice() : []),
      reset: (height) => {
        this.#log = emptyLog(height);
      },
      close: () => undefined,
    };
  }

  #openSigner(gate: ProcessGate): DurableSigner {
    const last = (): LastSignature | undefined => this.#last;
    const isLost = (): boolean => this.#isLost && this.#last === undefined;
    const minHeight = (): Height => this.#minHeight;
    return {
      publicKey: this.#key.publicKey,
      get minHeight() {
        return minHeight();
      },
      get last() {
        return last();
      },
      get isLost() {
        return isLost();
      },
      forget: (height) => {
        this.#change(gate, "SIGN");
        this.#minHeight = Math.max(this.#minHeight, this.#last?.height ?? 0, height);
        this.#last = undefined;
        this.#isLost = true;
        gate.pass("disk");
      },
      beginAsNew: () => {
        if (!isLost()) return;
        this.#change(gate, "SIGN");
        this.#isLost = false;
      },
      sign: (request: SignRequest): SignResult => {
        const verdict = guardSigning(this.#last, this.#minHeight, request);
        if (!verdict.sign) return verdict.result;
        const { height, round, step } = request;
        const signBytes = request.signBytes.slice();
        const signature = request.signature ?? this.#key.sign(signBytes);
        this.#change(gate, "SIGN");
        this.#last = { height, round, step, signBytes, signature };
        // It may crash with the position durable and the signature not yet released.
        gate.pass("disk");
        return { ok: true, signature };
      },
    };
  }
}
