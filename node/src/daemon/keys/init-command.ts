// `timed init`: creates a new validator's sign state, once, before its first start
// (docs/design/signing.md#new-keys). Whoever runs it asserts that the key has signed nothing under
// this genesis. The node must be stopped.

import { toHex } from "@timecoin/protocol/codec/hex";
import { bondText, holdingsOf } from "@timecoin/protocol/consortium/difference";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { lockDataDir } from "../../adapters/data-dir-lock.ts";
import { refuseIfMoved } from "../../adapters/move-markers.ts";
import type { InitOutcome } from "../../adapters/signer/init-sign-state.ts";
import { readPublicKey } from "../../adapters/signer/seed-file.ts";
import { signStatePath } from "../../adapters/signer/sign-state-file.ts";
import { refuseBackup } from "../backup/refuse-backup.ts";
import { finished, openChain } from "../open-chain.ts";
import { initKey, nextKeyFileOf } from "./open-signer.ts";
import { validatorWith } from "./own-keys.ts";

/**
 * Returns a message for the user.
 * @throws CodedError INIT_WITHOUT_KEY, KEY_NOT_VALIDATOR, SIGN_STATE_KEPT, SIGN_STATE_UNKNOWN,
 * WAL_CORRUPT, and the errors of opening the directory.
 */
export async function initValidator(
  config: NodeConfig,
  signedUpTo: Height | undefined,
): Promise<string> {
  const { dataDir, keys } = config;
  const { validatorKeyFile } = keys;
  if (validatorKeyFile === undefined) {
    throw new CodedError("INIT_WITHOUT_KEY", "keys.validatorKeyFile is not set");
  }
  refuseBackup(dataDir);
  const lock = await lockDataDir(dataDir);
  try {
    refuseIfMoved(dataDir);
    const chain = await openChain(config);
    try {
      const publicKey = readPublicKey(validatorKeyFile);
      const files = [validatorKeyFile, nextKeyFileOf(config) ?? validatorKeyFile];
      if (files.every((file) => validatorWith(chain, readPublicKey(file)) === undefined)) {
        const reason = `${validatorKeyFile} holds no validator of ${chain.genesis.chainId}; no sign state was created`;
        throw new CodedError("KEY_NOT_VALIDATOR", reason);
      }
      // The damaged log may have held a signature of the key, so only --signed-up-to may proceed
      // without it.
      if (chain.wal.damage !== undefined && signedUpTo === undefined) throw chain.wal.damage;
      const done = describe(initKey(config, publicKey, chain, signedUpTo), config, signedUpTo);
      return [...(signedUpTo === undefined ? bondOf(chain.genesis, publicKey) : []), done].join(
        "\n",
      );
    } finally {
      chain.wal.close();
      await finished((done) => chain.store.close(done));
    }
  } finally {
    await lock.release();
  }
}

/** No proof covers the owner and the tier, so whoever wrote the genesis has chosen them. */
const bondOf = (genesis: Genesis, publicKey: Uint8Array): readonly string[] =>
  holdingsOf(genesis)
    .validators.filter((each) => each.publicKey === toHex(publicKey))
    .map((each) => `in the genesis, ${bondText(each)}`);

function describe(
  outcome: InitOutcome,
  { dataDir }: NodeConfig,
  signedUpTo: Height | undefined,
): string {
  const path = signStatePath(dataDir);
  switch (outcome) {
    case "begun":
      return signedUpTo === undefined
        ? `${path}: created. The key has signed nothing; start the node with \`timed run\``
        : `${path}: created. The key signs above height ${signedUpTo}; start the node with \`timed run\``;
    case "kept":
      if (signedUpTo === undefined)
        return `${path}: nothing to do, the key already has a sign state`;
      throw new CodedError("SIGN_STATE_KEPT", `${path}: nothing was changed`);
    case "lost":
      throw new CodedError("SIGN_STATE_UNKNOWN", `${path}: the key's past signatures are unknown`);
  }
}
