// A machine's write-ahead log and sign state, which outlive its processes. The sign state is initialized with the
// machine, as by `timed init`. quick-disks.ts keeps both as lists in memory, for fast runs. file-disks.ts uses the
// production formats on a simulated disk, for whole runs.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { Height } from "@timecoin/protocol/types/chain";
import type { LastSignature } from "../../src/adapters/signer/sign-guard.ts";
import type { DurableSigner, Wal } from "../../src/ports.ts";
import type { CrashKeeps } from "../../test/memory/memory-disk.ts";
import type { ProcessGate } from "./process-gate.ts";

/** EIO: every change fails. ENOSPC: half of a write is done, then it fails. */
export type DiskTrouble = "EIO" | "ENOSPC" | undefined;

export type Seen = (wal: Wal, publicKey: Uint8Array) => Height;

/** What one process works with. */
export interface OpenDisks {
  readonly wal: Wal;
  readonly signer: DurableSigner;
  readonly nextSigner: DurableSigner | undefined;
}

/** `last`: what the key signed in the initial blocks. */
export type NewDisks = (
  key: SigningKey,
  genesisHash: Uint8Array,
  last: LastSignature | undefined,
) => Disks;

export interface Disks {
  /** The error with which changes fail now, or undefined if the disk works. */
  trouble: DiskTrouble;
  /** A planted bug: syncs make nothing durable. */
  lies: boolean;
  /**
   * Opens the log and the sign state for a process. Each later change is a crash point of its gate.
   * @param seen returns the highest height at which the chain data shows a signature of a key.
   */
  open(gate: ProcessGate, seen: Seen): OpenDisks;
  /** From the next process on, the validator has this key beside its own. */
  addNextKey(key: SigningKey): void;
  /** From the next process on the validator has this key alone. The disks hold the sign state of the key before it. */
  changeKey(key: SigningKey): void;
  /** Power loss. `keeps` selects how much unsynced data survives. */
  crash(keeps: CrashKeeps): void;
  /** Loses everything. The missing sign state makes the key wait. */
  wipe(): void;
  /** Restores the initial contents. */
  putBack(): void;
  /** Loses everything, and wrongly initializes the sign state as if the key had never signed. */
  renew(): void;
}
