// Opens a node's validator keys, each guarded by its sign state, and initializes that state. Both
// first look for the key's signatures in the chain data.

import { rmSync } from "node:fs";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { type FileSigner, openFileSigner } from "../../adapters/signer/file-signer.ts";
import { type InitOutcome, initSignState } from "../../adapters/signer/init-sign-state.ts";
import { guardNextKey } from "../../adapters/signer/next-key.ts";
import { openValidatorKey, readPublicKey } from "../../adapters/signer/seed-file.ts";
import { asidePath, signStatePath } from "../../adapters/signer/sign-state-file.ts";
import type { Log } from "../../ports.ts";
import type { OpenChain } from "../open-chain.ts";
import { joinedWith, memberOf, validatorWith } from "./own-keys.ts";
import { seenSigning } from "./seen-signing.ts";

export interface SignerOptions {
  readonly config: NodeConfig;
  readonly log: Log;
  /**
   * The caller asserts that the key has signed nothing, so a missing sign state is created as new.
   */
  readonly isFirstStart: boolean;
}

const LOST =
  "this key's past signatures are unknown: its data was lost, or the validator was never initialised (`timed init` before its first start; on Kubernetes the operator grants the first start in a moment). It follows the chain, and signs once the others have produced enough further blocks. If no validator was initialised, no block can be produced: run `timed init --signed-up-to 0` on each, and restart them";

export interface Signers {
  /** Undefined for a node without a validator key. */
  readonly signer: FileSigner | undefined;
  readonly nextSigner: FileSigner | undefined;
}

/** @throws CodedError KEY_FILE_DAMAGED, SIGN_STATE_DAMAGED, SIGN_STATE_MISSING, SIGN_STATE_OLD, SIGN_DISK. */
export function openSigners(options: SignerOptions, chain: OpenChain): Signers {
  const { config, log, isFirstStart } = options;
  const { validatorKeyFile: keyPath, signAboveHeight: minHeight } = config.keys;
  if (keyPath === undefined) return { signer: undefined, nextSigner: undefined };
  // A damaged log was set aside and may have held signatures of the key, so this is not a first
  // start.
  if (isFirstStart && chain.wal.damage === undefined) beginKey(options, keyPath, chain);
  const { genesisHash } = chain;
  const statePath = signStatePath(config.dataDir);
  const state = { statePath, genesisHash, seenHeight: seenBy(config, chain), minHeight };
  const signer = openFileSigner({
    ...state,
    keyPath,
    formerKey: (publicKey) => joinedWith(chain.store, publicKey)?.former?.publicKey,
  });
  // The state that it had as the next key has been adopted. Left behind, it would become a stale
  // copy.
  rmSync(asidePath(statePath, { genesisHash, publicKey: signer.publicKey }), { force: true });
  const nextPath = nextKeyFileOf(config);
  const nextSigner =
    nextPath === undefined ? undefined : guardNextKey(openValidatorKey(nextPath), signer, state);
  const holdBlocks = config.consensus.doubleSignCheckHeight;
  const isLost = signer.isLost && nextSigner?.last === undefined;
  // A key unknown to the chain has no signatures to lose, and has already been reported.
  const isKnown = [signer, nextSigner].some((one) => one && validatorWith(chain, one.publicKey));
  if (isLost && isKnown) log.warn({ code: "SIGN_STATE_UNKNOWN", holdBlocks }, LOST);
  if (isLost && isFirstStart)
    log.warn({}, "--init did nothing: the node was started without it before");
  return { signer, nextSigner };
}

/** Also undefined if both files hold the same key, which must not get two sign states. */
export function nextKeyFileOf({ keys }: NodeConfig): string | undefined {
  const { validatorKeyFile: first, nextValidatorKeyFile: next } = keys;
  if (first === undefined || next === undefined) return undefined;
  return equalBytes(readPublicKey(first), readPublicKey(next)) ? undefined : next;
}

/** A key that cannot vote needs no sign state; startup warns about it separately. */
function beginKey({ config }: SignerOptions, keyPath: string, chain: OpenChain): void {
  const publicKey = readPublicKey(keyPath);
  if (memberOf(chain.genesis, publicKey) !== undefined) initKey(config, publicKey, chain);
}

/**
 * Creates the key's sign state, as initSignState does. `signedUpTo` also applies to the next key.
 */
export function initKey(
  config: NodeConfig,
  publicKey: Uint8Array,
  chain: OpenChain,
  signedUpTo?: Height,
): InitOutcome {
  const { genesisHash } = chain;
  const path = signStatePath(config.dataDir);
  const init = (key: Uint8Array, statePath: string): InitOutcome => {
    const seenHeight = seenBy(config, chain, signedUpTo)(key);
    return initSignState({ statePath, genesisHash, publicKey: key, seenHeight, signedUpTo });
  };
  const nextPath = nextKeyFileOf(config);
  if (nextPath === undefined || signedUpTo === undefined) return init(publicKey, path);
  const next = readPublicKey(nextPath);
  const ofNext = init(next, asidePath(path, { genesisHash, publicKey: next }));
  return init(publicKey, path) === "begun" ? "begun" : ofNext;
}

function seenBy(
  { consensus }: NodeConfig,
  { genesisHash, store, wal }: OpenChain,
  signedUpTo?: Height,
) {
  const lastBlocks = consensus.doubleSignCheckHeight;
  return (publicKey: Uint8Array): Height =>
    seenSigning({ publicKey, genesisHash, store, wal, lastBlocks, signedUpTo });
}
