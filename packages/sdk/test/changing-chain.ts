// Light blocks of a chain with four validators, one of them new with every ten heights.

import { compareBytes } from "@timecoin/protocol/codec/bytes";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { GENESIS_HASH, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { HEADER } from "@timecoin/protocol/test/sample-messages";
import { type BlockHeader, type LightBlock, PRECOMMIT } from "@timecoin/protocol/types/chain";

/** @param from starts another row of keys. */
export function changingBlockAt(
  height: number,
  from = 0,
  genesisHash: Uint8Array = GENESIS_HASH,
  fields: Partial<BlockHeader> = {},
): LightBlock {
  const keysAt = (at: number) =>
    Array.from({ length: 4 }, (_, i) => walletOf(from + Math.floor(at / 10) + i).key).sort((a, b) =>
      compareBytes(a.publicKey, b.publicKey),
    );
  const setAt = (at: number) =>
    keysAt(at).map(({ publicKey }) => ({ publicKey, nodeKey: publicKey, power: 1 }));
  const header = {
    ...HEADER,
    height,
    timestampMs: height,
    validatorsHash: validatorsHashOf(setAt(height)),
    nextValidatorsHash: validatorsHashOf(setAt(height + 1)),
    ...fields,
  };
  const vote = { type: PRECOMMIT, height, round: 0, blockHash: blockHashOf(header) } as const;
  const keys = keysAt(height);
  const signatures = keys.map((key) => key.sign(voteSignBytes(genesisHash, vote)));
  const certificate = { ...vote, signers: keys.map(() => true), signatures };
  return { header, certificate, validators: setAt(height) };
}
