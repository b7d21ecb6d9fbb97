// Keys for applications. The seed of a key is not enumerable, so a log or JSON.stringify does not show it.

import { formatSeed, loadSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, type KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { orThrow } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { checked } from "../arguments.ts";

export const withHiddenSeed = (key: KeyPair): KeyPair =>
  Object.defineProperty({ ...key }, "seed", { enumerable: false });

/** A new random key. */
export const generateKey = (): KeyPair =>
  withHiddenSeed(generateKeyPair(crypto.getRandomValues(new Uint8Array(32))));

/** The key in the text of a key file. @throws CodedError KEY_FILE_DAMAGED */
export const parseKey = (text: string): KeyPair =>
  withHiddenSeed(
    orThrow(
      loadSeed(
        checked("the key", z.string("expected the text of a key file").check(z.trim()), text),
        "the key",
      ),
    ),
  );

/** The text of a key file, as time-cli reads it. It holds the secret. */
export const formatKey = ({ seed }: KeyPair): string => formatSeed(seed);
