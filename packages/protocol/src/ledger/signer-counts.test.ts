// The counts of departed keys stay until their slot ends, so a state can hold more counts than members.

import { expect, it } from "vitest";
import { commitOf, ledgerWorld, sampleGenesis } from "../../test/ledger-fixtures.ts";
import { encodeFrame } from "../codec/frames.ts";
import { ValidatorStateSchema } from "../codec/schemas.ts";
import { encodeValidatorState, validatorStateFromWire } from "../codec/validator-state.ts";
import { sha256 } from "../crypto/hash.ts";
import { LtHash } from "../crypto/lthash.ts";
import { orThrow } from "../types/errors.ts";
import type { ChainHead } from "../types/ledger.ts";
import { MAX_FRAME_BYTES, MAX_MEMBERS, MIN_EVIDENCE_AGE_BLOCKS } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { keysOf } from "../types/member-sets.ts";
import type { ValidatorState } from "../types/validator-state.ts";
import { effectsOf } from "./apply-block.ts";
import { BlockMembers } from "./block-members.ts";
import { BlockState } from "./block-state.ts";
import type { LedgerParams } from "./params.ts";
import { ManifestSums } from "./snapshot.ts";

const signature = new Uint8Array(64);
const keyOf = (name: string): Uint8Array => sha256(new TextEncoder().encode(name));

/** The head after a block 1 ms later. Requests are taken as if signed, and every validator has signed the parent. */
function after(
  head: ChainHead,
  requests: readonly MemberRequest[],
  params: LedgerParams,
): ChainHead {
  const view = { utxo: () => undefined };
  const members = new BlockMembers({ head, view, params, culprits: [] });
  expect(requests.map((request) => members.take(request)).filter(({ ok }) => !ok)).toEqual([]);
  const { lastValidators, validators } = head.validatorState;
  const signers = lastValidators.map(() => true);
  const lastCommit =
    head.height === 0 ? undefined : { ...commitOf(head.height, head.blockHash), signers };
  const [height, timestampMs] = [head.height + 1, head.timestampMs + 1];
  const proposer = validators[0]?.publicKey ?? new Uint8Array();
  const parts = { state: new BlockState(view, height), members };
  const { validatorState } = effectsOf({ head, lastCommit, timestampMs, proposer }, parts, params);
  return { ...head, validatorState, height, timestampMs, blockHash: sha256(head.blockHash) };
}

/** Of one validator, in four blocks: it registers, is ready, changes its key and leaves. */
function requestOf(name: string, step: number, { blockHash }: ChainHead): MemberRequest {
  const [publicKey, nodeKey, newKey] = [keyOf(`a${name}`), keyOf(`n${name}`), keyOf(`b${name}`)];
  const proofs = { signature, nodeSignature: signature, admission: signature };
  const owner = new Uint8Array(20);
  if (step === 0) return { kind: "register", tier: "Bronze", publicKey, nodeKey, owner, ...proofs };
  if (step === 1) return { kind: "ready", publicKey, blockHash, signature };
  if (step === 2) return { kind: "rotate", publicKey, newKey, signature, newSignature: signature };
  return { kind: "exit", publicKey: newKey, signature };
}

it("a state is read again after more keys have signed in one slot than the members can hold", () => {
  const parameters = {
    validatorBond: 0n,
    setChangesPerEpoch: 256,
    maxEvidenceAgeBlocks: MIN_EVIDENCE_AGE_BLOCKS,
  };
  const { params, head: genesis } = ledgerWorld(sampleGenesis(8, parameters));
  let head = genesis;
  // The premise of MAX_SIGNER_COUNTS: every counted key is among the members at a hundredth block, or at the head.
  const sampled = new Set<string>();
  const sample = (): void => {
    for (const key of head.validatorState.members.flatMap(keysOf)) sampled.add(key.join());
  };
  while (head.validatorState.signerCounts.length <= 2 * MAX_MEMBERS) {
    const names = Array.from({ length: 8 }, (_, i) => `${Math.floor(head.height / 4)}/${i}`);
    head = after(
      head,
      names.map((name) => requestOf(name, head.height % 4, head)),
      params,
    );
    if (head.height % MIN_EVIDENCE_AGE_BLOCKS === 1) sample();
  }
  sample();
  const { validatorState, height } = head;
  expect(
    validatorState.signerCounts.filter(({ publicKey }) => !sampled.has(publicKey.join())),
  ).toEqual([]);
  const wire = ValidatorStateSchema.deserialize(encodeValidatorState(validatorState));
  expect(validatorStateFromWire(wire, height)).toEqual(validatorState);
});

it("no snapshot is made of a state whose counts do not fit into a frame", () => {
  const { head } = ledgerWorld();
  const publicKey = keyOf("any");
  const manifestWith = (lists: Partial<ValidatorState>) => {
    const validatorState = { ...head.validatorState, ...lists };
    const utxoAccumulator = LtHash.empty().toBytes();
    return new ManifestSums({ ...head, utxoAccumulator, validatorState }).finish();
  };
  const sizeOf = (lists: Partial<ValidatorState>): number =>
    encodeFrame({ type: "snapshot", requestId: 0, manifest: orThrow(manifestWith(lists)).manifest })
      .length;
  // A count has 44 bytes, a failed slot 41 and a leader 2: together they fill the frame to the byte.
  const isOdd = (MAX_FRAME_BYTES - sizeOf({})) % 2 === 1;
  const failedSlots = isOdd ? [{ publicKey, failures: 1, skippedThrough: 0 }] : [];
  const freeBytes = MAX_FRAME_BYTES - sizeOf({ failedSlots });
  const signerCounts = Array.from({ length: Math.floor(freeBytes / 44) }, () => ({
    publicKey,
    blocks: 1,
    lastHeight: 1,
  }));
  const lastLeaders = Array.from({ length: (freeBytes % 44) / 2 }, () => 0);
  const full = { failedSlots, signerCounts, lastLeaders };
  expect(sizeOf(full)).toBe(MAX_FRAME_BYTES);
  expect(manifestWith({ ...full, lastLeaders: [...lastLeaders, 0] })).toMatchObject({
    code: "SNAPSHOT_TOO_LARGE",
  });
});
