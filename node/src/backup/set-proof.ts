// The proof that leads from the genesis validators to those of a snapshot: the last header of each earlier set, with
// its certificate (docs/design/backups.md#the-chain-returns-first). It also has the snapshot's head, from which the next
// backup extends it.

import { gunzipSync, gzipSync } from "node:zlib";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeLightBlock, encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import {
  decodeHead,
  encodeFrame,
  encodeHead,
  FRAME,
  framesOf,
} from "../daemon/backup/chain-stream.ts";
import { ChainProof, withValidatorsAfter } from "../daemon/backup/prove-chain.ts";
import { type Manifest, PROOF, sha256Of } from "./layout.ts";
import type { BlockLog, Route } from "./log/block-log.ts";
import { isSameBlock } from "./log/range.ts";
import { blocksUpTo } from "./log/read-blocks.ts";
import { isFaultOfBackup, type Repository } from "./repository.ts";

/** About 2,000 changes of a set of 100 validators. A longer proof is cut, and the backup then needs its signer. */
const MAX_LINKS_BYTES = 24 * 1024 * 1024;
const MAX_PROOF_BYTES = 32 * 1024 * 1024;

export interface SetProof {
  readonly head: ChainHead;
  /** Encoded light blocks, the oldest first. */
  readonly links: readonly Uint8Array[];
}

export const encodeProof = ({ head, links }: SetProof): Buffer =>
  gzipSync(
    Buffer.concat([
      encodeFrame({ kind: FRAME.head, payload: encodeHead({ head, utxoCount: 0 }) }),
      ...links.map((payload) => encodeFrame({ kind: FRAME.lightBlock, payload })),
    ]),
  );

/** Nothing in it is verified yet. @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNREADABLE. */
export async function readProof(repository: Repository, manifest: Manifest): Promise<SetProof> {
  const bytes = await repository.read(manifest.id, PROOF, MAX_PROOF_BYTES);
  try {
    if (sha256Of(bytes) !== manifest.proofSha256)
      throw new Error("it does not have the hash in its manifest");
    const unpacked = gunzipSync(bytes, { maxOutputLength: MAX_PROOF_BYTES });
    const frames = await Array.fromAsync(framesOf([unpacked]));
    const [head = new Uint8Array(), ...links] = frames.map(({ payload }) => payload);
    return { head: decodeHead(head).head, links };
  } catch (error) {
    throw repository.damaged(manifest.id, PROOF, reasonOf(error));
  }
}

export interface ProofInput {
  readonly repository: Repository;
  readonly genesis: Genesis;
  readonly log: BlockLog;
  /** That of the snapshot. */
  readonly head: ChainHead;
  /** From that block down. */
  readonly route: Route;
  /** An earlier backup. It may be of another branch. */
  readonly previous: Manifest | undefined;
}

/**
 * Reads the blocks after the previous backup, or else all. If the log has a gap, the proof may end early.
 * @throws CodedError BACKUP_*, RULES_UNSUPPORTED, and what the bucket does.
 */
export async function makeProof(input: ProofInput): Promise<SetProof> {
  const { repository, genesis, log, route, previous } = input;
  const first = { head: genesisState(genesis, genesisHashOf(genesis)).head, links: [] };
  if (previous?.proofSha256 === undefined) return (await extend(first, input)).proof;
  const found = await log.ancestor(route.top, previous.height);
  const isBelowGap = previous.height < route.below.height;
  if (isBelowGap || (found !== undefined && isSameBlock(found, previous)))
    try {
      const { proof, isProven } = await extend(await readProof(repository, previous), input);
      if (isProven || route.below.height > 0) return proof;
    } catch (error) {
      const isFalse = error instanceof CodedError && error.code === "BACKUP_UNPROVEN";
      if (!isFalse && !isFaultOfBackup(error)) throw error;
    }
  return (await extend(first, input)).proof;
}

async function extend(start: SetProof, { genesis, log, head, route }: ProofInput) {
  const params = ledgerParamsOf(genesis, genesisHashOf(genesis));
  const chain = new ChainProof(genesis, head, head.height);
  const links = start.links.filter((link) => chain.skipTo(decodeLightBlock(link)));
  let sizeBytes = links.reduce((sum, link) => sum + link.length, 0);
  const from = { height: start.head.height, blockHash: toHex(start.head.blockHash) };
  // After a gap, only the sets that the snapshot's state remembers are known.
  let before = route.below.height <= from.height ? start.head : undefined;
  let isProven = true;
  for await (const { certified } of blocksUpTo(log, before ? from : route.below, route.top)) {
    const { block, certificate } = certified;
    const { header } = block;
    const validators = before?.validatorState.validators ?? validatorsAt(head, header.height);
    before &&= withValidatorsAfter(before, block, params);
    const endsSet = !equalBytes(header.validatorsHash, header.nextValidatorsHash);
    if (!endsSet && header.height < head.height) continue;
    isProven =
      sizeBytes < MAX_LINKS_BYTES &&
      equalBytes(header.validatorsHash, validatorsHashOf(validators)) &&
      chain.skipTo({ header, certificate, validators });
    if (!isProven || !endsSet) continue;
    const link = encodeLightBlock({ header, certificate, validators });
    links.push(link);
    sizeBytes += link.length;
  }
  return { proof: { head, links }, isProven };
}
