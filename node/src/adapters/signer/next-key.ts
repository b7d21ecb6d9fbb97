// The sign state of a validator's next key (docs/design/signing.md#rotation). It is stored at the
// key's set-aside path, so startup adopts it once the next key becomes the only one.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { DurableSigner } from "../../ports.ts";
import { systemDisk } from "../disk.ts";
import { type FileSigner, guardKey, type SignStateOptions } from "./file-signer.ts";
import { asidePath, readSignState, writeSignState } from "./sign-state-file.ts";

/**
 * The signer of the next key. `first` is the signer opened with the same `options`. A missing state
 * is created as lost if the first key's is lost, and otherwise as new.
 * @throws CodedError as guardKey, also if the state is missing and the chain data has a signature
 * of the key.
 */
export function guardNextKey(
  key: SigningKey,
  first: Pick<DurableSigner, "isLost">,
  options: SignStateOptions,
): FileSigner {
  const { genesisHash, disk = systemDisk } = options;
  const own = { genesisHash, publicKey: key.publicKey };
  const statePath = asidePath(options.statePath, own);
  const isMissing = readSignState(statePath, disk) === undefined;
  if (isMissing && (first.isLost || options.seenHeight(key.publicKey) === 0)) {
    const last = first.isLost ? "unknown" : "none";
    writeSignState(statePath, { ...own, minHeight: 0, last }, disk);
  }
  return guardKey(key, { ...options, statePath });
}
