// Decides which votes and proposals the signer signs (docs/design/signing.md#signers). It is synchronous, so the
// simulator runs it too.
//
// - Whatever the nodes do, each position is signed with one message only, in rising order. It is
//   durable before it is allowed.
// - A correct node gets a signature only if it has got all earlier ones of that height. So its log
//   has every lock that they imply, even if a second node has its identity.
// - After a disk error nothing is allowed.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { fail, ok } from "@timecoin/protocol/types/errors";
import type { SignerResult } from "@timecoin/runtime/signer/signer-protocol";
import type { Disk } from "../adapters/disk.ts";
import { comparePositions, positionText, type SignPosition } from "../ports.ts";
import type { ConsensusBytes } from "./signed-bytes.ts";
import {
  readSignerState,
  type SignerState,
  updateSignerState,
  writeSignerState,
} from "./signer-state.ts";

type Last = NonNullable<SignerState["last"]>;

export class SignerGuard {
  readonly #path: string;
  readonly #disk: Disk;
  #state: SignerState | undefined;
  #failure: unknown;

  /** @throws CodedError SIGN_STATE_DAMAGED, FORMAT_VERSION, SIGN_DISK. */
  constructor(path: string, disk: Disk) {
    this.#path = path;
    this.#disk = disk;
    const stored = readSignerState(path, disk);
    // What was read may not be durable yet, and one of its copies may be torn.
    if (stored !== undefined) this.#keep(stored, writeSignerState);
  }

  /** Undefined before the first vote. */
  get state(): SignerState | undefined {
    return this.#state;
  }

  /**
   * Whether these bytes may be signed. A signer without a state takes their chain.
   * @param after the last signature in the node's sign state.
   * @throws CodedError SIGN_DISK.
   */
  allow(request: ConsensusBytes, after: SignPosition | undefined): SignerResult<undefined> {
    if (this.#failure !== undefined) throw this.#failure;
    const { genesisHash, height, round, step } = request;
    const state = this.#state ?? this.#switchTo(genesisHash);
    if (state.genesisHash !== genesisHash) return otherChain(state);
    if (height <= state.minHeight)
      return fail("SIGNER_AHEAD", `the signer signs only above height ${state.minHeight}`);
    const signBytes = toHex(request.signBytes);
    const next = { height, round, step, signBytes, after: after?.height === height ? after : null };
    const { last } = state;
    if (last !== null && isRepeat(last, next)) return ok(undefined);
    const refusal = last === null ? undefined : refuse(last, next, after);
    if (refusal !== undefined) return refusal;
    this.#keep({ ...state, last: next }, updateSignerState);
    return ok(undefined);
  }

  /** Whether allow() would store these bytes now. It permits nothing. */
  expects(request: ConsensusBytes, after: SignPosition | undefined): boolean {
    const { genesisHash, last = null } = this.#state ?? {};
    return genesisHash === request.genesisHash && last !== null && !refuse(last, request, after);
  }

  /** Signs for this chain from now on, and keeps the state of the other. Returns whether that is a change. */
  serve(genesisHash: string): boolean {
    if (this.#state?.genesisHash === genesisHash) return false;
    this.#switchTo(genesisHash);
    return true;
  }

  /** Whether rewind() would change the state. */
  isAbove(height: Height): boolean {
    return Math.max(this.#state?.last?.height ?? 0, this.#state?.minHeight ?? 0) > height;
  }

  /** Forgets what was signed above `height`, which can then be signed again. Returns whether there was any. */
  rewind(genesisHash: string, height: Height): SignerResult<boolean> {
    const state = this.#state;
    if (state !== undefined && state.genesisHash !== genesisHash) return otherChain(state);
    if (!this.isAbove(height)) return ok(false);
    this.#keep({ genesisHash, minHeight: height, last: null }, writeSignerState);
    return ok(true);
  }

  #switchTo(genesisHash: string): SignerState {
    const current = this.#state;
    if (current !== undefined)
      writeSignerState(`${this.#path}.${current.genesisHash}`, current, this.#disk);
    const earlier = readSignerState(`${this.#path}.${genesisHash}`, this.#disk);
    const state = earlier ?? { genesisHash, minHeight: 0, last: null };
    this.#keep(state, writeSignerState);
    return state;
  }

  #keep(state: SignerState, write: typeof writeSignerState): void {
    try {
      write(this.#path, state, this.#disk);
    } catch (error) {
      this.#failure = error;
      throw error;
    }
    this.#state = state;
  }
}

const otherChain = ({ genesisHash }: SignerState) =>
  fail("SIGNER_OTHER_CHAIN", `the signer signs for the genesis ${genesisHash}`);

/** The same request from a node with the same history, as after a lost response. */
function isRepeat(last: Last, next: Last): boolean {
  if (last.signBytes !== next.signBytes) return false;
  if (last.after === null || next.after === null) return last.after === next.after;
  return comparePositions(last.after, next.after) === 0;
}

function refuse(
  last: Last,
  next: SignPosition,
  after: SignPosition | undefined,
): SignerResult<never> | undefined {
  if (next.height > last.height) return undefined;
  const signed = `the signer has signed ${positionText(last)}`;
  if (after === undefined || comparePositions(after, last) < 0)
    return fail("SIGNER_AHEAD", `${signed}, of which this node has no record`);
  // A correct node's own sign state refuses the rest.
  const order = comparePositions(next, last);
  if (order < 0) return fail("SIGN_REGRESSION", `${signed}, which is later`);
  return order === 0 ? fail("SIGN_CONFLICT", `${signed} for another request`) : undefined;
}
