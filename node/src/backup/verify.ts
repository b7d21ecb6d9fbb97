// Reads the snapshot of a backup from the bucket and verifies it, without a disk and in constant memory. Creating,
// checking and restoring all run this, so a backup that was verified can be restored.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { decodeOutputs } from "@timecoin/protocol/codec/output-records";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import type { Genesis } from "@timecoin/protocol/genesis";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import type { CertifiedBlock, OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import type { BackupChecked } from "@timecoin/sdk/node/backup";
import {
  aboutSignBytes,
  decodeHead,
  FRAME,
  type Frame,
  framesOf,
  type StreamedHead,
} from "../daemon/backup/chain-stream.ts";
import { ChainProof } from "../daemon/backup/prove-chain.ts";
import { freeDeadBuffers } from "./dead-buffers.ts";
import { backupOf, baseOf, MANIFEST, type Manifest } from "./layout.ts";
import { readParts } from "./parts.ts";
import type { Repository } from "./repository.ts";
import { readProof } from "./set-proof.ts";

/** Gets the chain while it is read. Nothing of it may be used unless the verification succeeds. */
export interface ChainSink {
  addOutputs(utxos: readonly Utxo[]): Promise<void>;
  addBlock(certified: CertifiedBlock): Promise<void>;
}

export interface VerifyOptions {
  readonly manifest: Manifest;
  /** The user trusts the hash of its last block, or of a later block that the caller links to it. */
  readonly isHashTrusted?: boolean;
  /** The ids of nodes whose signature proves a backup that the genesis cannot. */
  readonly signers?: readonly string[] | undefined;
  /** Already checked against the repository's hash. */
  readonly genesis: Genesis;
  readonly sink?: ChainSink;
}

/**
 * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNPROVEN, RULES_UNSUPPORTED, and what
 * the bucket and the sink throw.
 */
export async function verifyBackup(
  repository: Repository,
  options: VerifyOptions,
): Promise<BackupChecked & { readonly head: ChainHead }> {
  const { manifest, isHashTrusted = false, signers = [] } = options;
  const backup = backupOf(manifest);
  const found = `its last block ${backup.height} has the hash ${backup.blockHash}`;
  const [signature, nodeKey] = [fromHex(manifest.signature, 64), fromHex(manifest.nodeKey, 32)];
  if (!verifySignature(signature, aboutSignBytes(manifest), nodeKey))
    throw repository.damaged(backup.id, MANIFEST, "its signature is false");
  const { head, isProven } = await readChain(repository, options);
  if (isProven) return { backup, provenBy: "Genesis", head };
  if (isHashTrusted) return { backup, provenBy: "LastHash", head };
  if (signers.includes(backup.signer)) return { backup, provenBy: "Signer", head };
  throw new CodedError(
    "BACKUP_UNPROVEN",
    `${backup.id} was made without some old blocks, and the remaining ones do not link the genesis validators to its last block. It is signed by the node ${backup.signer}, and ${found}`,
    {
      action:
        "If that node id is the one of your own node key, pass it as --signer. Or compare the hash with a source that you trust, and pass it as --last-hash.",
    },
  );
}

async function readChain(
  repository: Repository,
  options: VerifyOptions,
): Promise<{ readonly head: ChainHead; readonly isProven: boolean }> {
  const { manifest } = options;
  const hasProof = manifest.proofSha256 !== undefined;
  const { links = [] } = hasProof ? await readProof(repository, manifest) : {};
  let part = "";
  const parts = readParts(repository, manifest, (name) => {
    part = name;
  });
  let chain: ChainCheck | undefined;
  try {
    for await (const frame of framesOf(parts)) {
      if (chain === undefined) chain = new ChainCheck(frame, links, options);
      else await chain.add(frame);
      freeDeadBuffers(frame.payload.length);
    }
    if (chain === undefined) throw malformed("it is empty");
    return chain.finish();
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== "CODEC_MALFORMED") throw error;
    throw repository.damaged(manifest.id, part, error.message);
  }
}

const malformed = (reason: string): CodedError => new CodedError("CODEC_MALFORMED", reason);

/** Runs pure code on untrusted data, on which it may fail in any way. */
function onUntrusted<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const isVerdict =
      error instanceof CodedError && ["BACKUP_UNPROVEN", "RULES_UNSUPPORTED"].includes(error.code);
    throw isVerdict ? error : malformed(`${what}: ${reasonOf(error)}`);
  }
}

const isBefore = (a: OutPoint, b: OutPoint): boolean =>
  (Buffer.compare(a.txid, b.txid) || a.index - b.index) < 0;

/** The manifest names the head, the head covers the outputs, and the last block covers the head. */
class ChainCheck {
  readonly #state: StreamedHead;
  readonly #proof: ChainProof;
  readonly #sink: ChainSink | undefined;
  readonly #accumulator = LtHash.empty();
  #coins = 0;
  #supply = 0n;
  #lastOutPoint: OutPoint | undefined;

  constructor(
    { kind, payload }: Frame,
    links: readonly Uint8Array[],
    { manifest, genesis, sink }: VerifyOptions,
  ) {
    if (kind !== FRAME.head) throw malformed("it does not begin with the head");
    this.#state = onUntrusted("the head", () => decodeHead(payload));
    const { head } = this.#state;
    const isNamed =
      head.height === manifest.height &&
      toHex(head.blockHash) === manifest.blockHash &&
      head.timestampMs === Date.parse(manifest.blockTime);
    if (!isNamed) throw malformed("its head is not the one in the manifest");
    this.#proof = new ChainProof(genesis, head, baseOf(manifest));
    for (const bytes of links)
      onUntrusted("the proof", () => {
        const link = decodeLightBlock(bytes);
        if (link.header.height < head.height) this.#proof.skipTo(link);
      });
    this.#sink = sink;
  }

  async add({ kind, payload }: Frame): Promise<void> {
    if (kind === FRAME.outputs) {
      const utxos = onUntrusted("outputs", () => decodeOutputs(payload));
      for (const utxo of utxos) this.#addOutput(utxo);
      await this.#sink?.addOutputs(utxos);
    } else if (kind === FRAME.block) {
      const certified = onUntrusted(`block ${this.#proof.nextHeight}`, () =>
        this.#addBlock(payload),
      );
      await this.#sink?.addBlock(certified);
    } else throw malformed(`it has a frame of the unknown kind ${kind}`);
  }

  finish(): { readonly head: ChainHead; readonly isProven: boolean } {
    const { head, utxoCount } = this.#state;
    if (this.#proof.nextHeight <= head.height) throw malformed("it ends before the last block");
    const isWhole =
      this.#coins === utxoCount &&
      this.#supply === head.supply &&
      equalBytes(this.#accumulator.toBytes(), head.utxoAccumulator);
    if (!isWhole)
      throw new CodedError(
        "BACKUP_UNPROVEN",
        "the unspent outputs are not those of the last block",
      );
    return { head, isProven: onUntrusted("the head", () => this.#proof.finish()) };
  }

  /** In strict order, because a repeated output could cancel out of the accumulator. */
  #addOutput(utxo: Utxo): void {
    if (this.#lastOutPoint !== undefined && !isBefore(this.#lastOutPoint, utxo.outPoint))
      throw malformed("its outputs are out of order");
    this.#lastOutPoint = utxo.outPoint;
    if (!isMarkerRow(utxo.outPoint)) this.#coins += 1;
    this.#supply += utxo.value;
    this.#accumulator.add(utxoElement(utxo));
  }

  #addBlock(payload: Uint8Array): CertifiedBlock {
    const certified = decodeCertifiedBlock(payload);
    const [{ header }, { head }] = [certified.block, this.#state];
    if (header.height !== this.#proof.nextHeight || header.height > head.height)
      throw malformed(`block ${header.height} is in its place`);
    this.#proof.add(certified);
    if (header.height < head.height) return certified;
    const isHeads =
      equalBytes(blockHashOf(header), head.blockHash) &&
      equalBytes(certified.certificate.blockHash, head.blockHash) &&
      equalBytes(header.stateRoot, head.stateRoot);
    if (isHeads) return certified;
    throw new CodedError(
      "BACKUP_UNPROVEN",
      `block ${head.height} is not the one that the head names`,
    );
  }
}
