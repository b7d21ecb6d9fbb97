// The Signer on a key file and its sign state. A signature is released only once the state that
// records it is durable. So whenever the process or machine dies, the file holds the last signature
// that anyone can have seen, or a later one. After a disk error nothing is signed until a restart.
//
// A sign state is created together with the key (init-sign-state.ts). At startup:
// - A missing state counts as lost, and SignHold decides when the key may sign.
// - If the chain data shows signatures that the state lacks, the state was lost or the key is in
//   use elsewhere. The key then signs only above a floor that its operator sets (minHeight).
// - If the directory holds the state of another key that never signed, nothing here was lost, and
//   the key starts with a lost state without needing a floor.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import {
  accountedHeight,
  type DurableSigner,
  type SignPosition,
  type SignRequest,
  type SignResult,
} from "../../ports.ts";
import { type Disk, systemDisk } from "../disk.ts";
import { openValidatorKey } from "./seed-file.ts";
import { guardSigning, type LastSignature } from "./sign-guard.ts";
import type { SignState } from "./sign-state.ts";
import {
  asidePath,
  keepAside,
  readSignState,
  sameOwner,
  signStateMissing,
  updateSignState,
  writeSignState,
} from "./sign-state-file.ts";

export interface SignStateOptions {
  readonly statePath: string;
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  /** The highest height at which the local chain data has a signature of the key; 0 if none. */
  readonly seenHeight: (publicKey: Uint8Array) => Height;
  /** The key that this one replaced on chain; undefined if there is none. */
  readonly formerKey?: (publicKey: Uint8Array) => Uint8Array | undefined;
  /** Sign only above this height. Persisted, so a later start cannot lower it. */
  readonly minHeight?: number | undefined;
  readonly disk?: Disk;
}

export interface FileSignerOptions extends SignStateOptions {
  readonly keyPath: string;
}

export interface FileSigner extends DurableSigner {
  /** Wipes the key. */
  close(): void;
}

/**
 * Opens the key and its sign state, durably creating a lost state if there is none. A state of
 * another genesis proves nothing here, and is set aside.
 * @throws CodedError KEY_FILE_DAMAGED, SIGN_STATE_DAMAGED, SIGN_DISK; SIGN_STATE_MISSING and
 * SIGN_STATE_OLD unless minHeight is given.
 */
export function openFileSigner(options: FileSignerOptions): FileSigner {
  const key = openValidatorKey(options.keyPath, options.disk);
  try {
    return guardKey(key, options);
  } catch (error) {
    key.destroy();
    throw error;
  }
}

/** Like openFileSigner, for a key that is already open. */
export function guardKey(key: SigningKey, options: SignStateOptions): FileSigner {
  const disk = options.disk ?? systemDisk;
  const state = openState(options, key.publicKey, disk);
  return new StateGuardedSigner(key, state, (next) =>
    updateSignState(options.statePath, next, disk),
  );
}

class StateGuardedSigner implements FileSigner {
  readonly publicKey: Uint8Array;
  readonly #key: SigningKey;
  readonly #persist: (state: SignState) => void;
  #state: SignState;
  #failure: CodedError | undefined;

  constructor(key: SigningKey, state: SignState, persist: (state: SignState) => void) {
    this.publicKey = key.publicKey;
    this.#key = key;
    this.#state = state;
    this.#persist = persist;
  }

  get last(): SignPosition | undefined {
    return lastSignatureOf(this.#state);
  }

  get isLost(): boolean {
    return this.#state.last === "unknown";
  }

  get minHeight(): Height {
    return this.#state.minHeight;
  }

  sign(request: SignRequest): SignResult {
    if (this.#failure !== undefined) throw this.#failure;
    const verdict = guardSigning(lastSignatureOf(this.#state), this.#state.minHeight, request);
    if (!verdict.sign) return verdict.result;
    const { height, round, step } = request;
    const signBytes = Uint8Array.from(request.signBytes);
    const signature = request.signature ?? this.#key.sign(signBytes);
    this.#keep({ ...this.#state, last: { height, round, step, signBytes, signature } });
    return { ok: true, signature };
  }

  forget(height: Height): void {
    if (this.#failure !== undefined) throw this.#failure;
    const minHeight = Math.max(this.minHeight, this.last?.height ?? 0, height);
    this.#keep({ ...this.#state, minHeight, last: "unknown" });
  }

  beginAsNew(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.isLost) this.#keep({ ...this.#state, last: "none" });
  }

  close(): void {
    this.#key.destroy();
  }

  /** Persists the state. After a failure nothing more is signed. */
  #keep(next: SignState): void {
    try {
      this.#persist(next);
    } catch (error) {
      invariant(error instanceof CodedError, "the sign state fails with a code");
      this.#failure = error;
      throw error;
    }
    this.#state = next;
  }
}

const lastSignatureOf = ({ last }: SignState): LastSignature | undefined =>
  last === "none" || last === "unknown" ? undefined : last;

function openState(options: SignStateOptions, publicKey: Uint8Array, disk: Disk): SignState {
  const { statePath, genesisHash, minHeight = 0 } = options;
  const stored = readSignState(statePath, disk);
  const own = { genesisHash, publicKey };
  const seenHeight = options.seenHeight(publicKey);
  if (stored !== undefined && sameOwner(stored, own)) {
    refuseOlder(statePath, stored, { seenHeight, minHeight });
    return begin({ ...stored, minHeight: Math.max(minHeight, stored.minHeight) });
  }
  // The key may be returning to a chain that it signed for before.
  const earlier = readSignState(asidePath(statePath, own), disk);
  const isBack = earlier !== undefined && sameOwner(earlier, own);
  if (isBack) refuseOlder(statePath, earlier, { seenHeight, minHeight });
  // These states are no sign of a loss: one of another genesis (signed bytes bind the genesis), the
  // former key's,
  const formerKey = options.formerKey?.(publicKey);
  const isFormer = (one: SignState): boolean =>
    formerKey !== undefined && equalBytes(one.publicKey, formerKey);
  const isOfChain = stored !== undefined && equalBytes(stored.genesisHash, genesisHash);
  // and that of a key that never signed here.
  const hasPast = (one: SignState): boolean =>
    lastSignatureOf(one) !== undefined || one.minHeight > 0;
  const ofOtherKey = isOfChain && !isFormer(stored) && hasPast(stored);
  // A node with such a key has only followed the chain, so the signatures in its blocks were made
  // elsewhere.
  const hasOnlyFollowed = isOfChain && !hasPast(stored);
  if (!isBack && !hasOnlyFollowed && (ofOtherKey || seenHeight > 0)) {
    if (minHeight === 0 || minHeight < seenHeight) {
      throw signStateMissing(statePath, ofOtherKey, seenHeight);
    }
  }
  if (stored !== undefined) keepAside(statePath, stored, disk);
  // The former key's state is intact, so the new key has not signed in this directory.
  const isNext = isOfChain && isFormer(stored) && stored.last !== "unknown";
  if (isBack) {
    // Any copy from before a next key's first vote shows it as new, so only the former key's state
    // can vouch for that.
    const isInDoubt = earlier.last === "none" && !isNext && (isOfChain || stored === undefined);
    const last = isInDoubt ? "unknown" : earlier.last;
    return begin({ ...own, minHeight: Math.max(minHeight, earlier.minHeight), last });
  }
  if (isNext && seenHeight === 0) return begin({ ...own, minHeight, last: "none" });
  return begin({ ...own, minHeight: Math.max(minHeight, seenHeight), last: "unknown" });

  /** Every start rewrites the file, so that both copies in it are intact. */
  function begin(state: SignState): SignState {
    writeSignState(statePath, state, disk);
    return state;
  }
}

/**
 * A state that is behind the chain data is an old copy, or another process is signing with the key.
 */
function refuseOlder(
  path: string,
  state: SignState,
  { seenHeight, minHeight }: { seenHeight: Height; minHeight: Height },
): void {
  // A lost state has no last signature to compare; SignHold keeps it from signing.
  if (state.last === "unknown") return;
  const last = lastSignatureOf(state);
  const accounted = accountedHeight({ last, isLost: false, minHeight: state.minHeight });
  if (seenHeight <= Math.max(accounted, minHeight)) return;
  throw new CodedError(
    "SIGN_STATE_OLD",
    `${path}: the state ends at height ${last?.height ?? 0}, but the chain data shows a signature of this key at height ${seenHeight}`,
    { details: { path, height: seenHeight } },
  );
}
