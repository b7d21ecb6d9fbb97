// Lets the holder of a validator's keys tell a running node that the key has never signed, as
// `timed init` tells a stopped one (docs/design/custody.md#first-start). The grant names a nonce
// that only this process knows, so no stored or copied grant starts another process. It never
// overrides a floor, a signature that was found, or a damaged log.

import { toHex } from "@timecoin/protocol/codec/hex";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { firstStartToken } from "@timecoin/runtime/daemon/first-start";
import { readKeyReference, readSeedFile } from "../../adapters/signer/seed-file.ts";
import { systemRandom } from "../../adapters/system-random.ts";
import type { Driver } from "../../driver/driver.ts";
import { BearerToken } from "../../ops/bearer-token.ts";
import type { FirstStartOutcome } from "../../ops/ops-app.ts";
import type { Log } from "../../ports.ts";
import type { OpenChain } from "../open-chain.ts";
import type { Signers } from "./open-signer.ts";
import { memberOf } from "./own-keys.ts";

export interface FirstStartOptions extends Signers, OpenChain {
  readonly config: NodeConfig;
  readonly log: Log;
}

export class FirstStart {
  readonly #options: FirstStartOptions;
  readonly #challenge: { readonly nonce: string; readonly token: BearerToken } | undefined;

  constructor(options: FirstStartOptions) {
    this.#options = options;
    const { config, signer, nextSigner, genesis, genesisHash, wal } = options;
    const { validatorKeyFile, nodeKeyFile } = config.keys;
    if (validatorKeyFile === undefined || signer?.isLost !== true) return;
    if (nextSigner !== undefined || wal.damage !== undefined) return;
    if (memberOf(genesis, signer.publicKey) === undefined) return;
    const nonce = toHex(systemRandom.bytes(16));
    const isLocal = readKeyReference(validatorKeyFile) === undefined;
    const { seed } = readSeedFile(isLocal ? validatorKeyFile : nodeKeyFile);
    const token = firstStartToken(seed, { genesisHash: toHex(genesisHash), nonce });
    seed.fill(0);
    this.#challenge = { nonce, token: orThrow(BearerToken.read(token)) };
  }

  /** Null if no first start can be granted. A signature that is found raises the floor. */
  get nonce(): string | null {
    const { signer } = this.#options;
    const isOpen = signer?.isLost === true && signer.minHeight === 0;
    return isOpen ? (this.#challenge?.nonce ?? null) : null;
  }

  grant(authorization: string | undefined, driver: Pick<Driver, "beginAsNew">): FirstStartOutcome {
    if (this.nonce === null) return "NotFirst";
    if (this.#challenge?.token.matchesHeader(authorization) !== true) return "WrongToken";
    if (!driver.beginAsNew()) return "NotFirst";
    this.#options.log.info({}, "the first start was granted: the sign state is new");
    return "Granted";
  }
}
