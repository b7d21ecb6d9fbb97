// The sign state of a validator's next key (docs/adr/0061). It lies where the state of any other key waits. So when the
// next key becomes the only one, its start takes that state up (file-signer.ts). Called by open-signer.ts.

import type { SigningKey } from "../../crypto/keys.ts";
import type { LastingSigner } from "../../ports.ts";
import { systemDisk } from "../disk.ts";
import { type FileSigner, guardKey, type SignStateOptions } from "./file-signer.ts";
import { asidePath, readSignState, writeSignState } from "./sign-state-file.ts";

/**
 * The signer of the next key. `first` is the signer that was opened with the same `options`.
 * A missing state begins as lost where that of the first key is lost, and else as new.
 * @throws CodedError as guardKey: also where the state is missing and the chain data shows a signature of the key.
 */
export function guardNextKey(
  key: SigningKey,
  first: Pick<LastingSigner, "isLost">,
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
