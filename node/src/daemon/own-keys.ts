// What the chain says of the keys that a node was given: whether its validator key has a vote, and that
// validator key and node key are of one member. What cannot work is refused before a port opens, as it
// would only show as a validator that never signs. Called by daemon.ts and init-command.ts.

import { foreignAccess } from "../adapters/local-files.ts";
import { readPublicKey } from "../adapters/signer/seed-file.ts";
import { equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import type { NodeConfig } from "../config.ts";
import { nodeIdOf } from "../crypto/pure-keys.ts";
import type { Genesis } from "../genesis.ts";
import type { Log, Store } from "../ports.ts";
import { CodedError, type ErrorCode } from "../types/errors.ts";
import type { Member } from "../types/validator-state.ts";

/**
 * The member of the genesis that votes with this key. A validator that joins later is known from the chain, once it is
 * at hand.
 */
export const memberOf = (genesis: Genesis, publicKey: Uint8Array) =>
  genesis.validators.find((member) => equalBytes(member.publicKey, publicKey));

/** The member that signs with this key, as far as the blocks that are here tell. */
export const joinedWith = (store: Pick<Store, "head">, publicKey: Uint8Array): Member | undefined =>
  store
    .head()
    ?.validatorState.members.find(({ validator }) => equalBytes(validator.publicKey, publicKey));

/** The validator of the genesis or of the chain that has this key. */
export const validatorWith = (
  { genesis, store }: { readonly genesis: Genesis; readonly store: Pick<Store, "head"> },
  publicKey: Uint8Array,
) => memberOf(genesis, publicKey) ?? joinedWith(store, publicKey)?.validator;

/** Whether a peer's node key is that of a member of the genesis. */
export const isValidatorOf =
  (genesis: Genesis) =>
  ({ nodeKey }: { readonly nodeKey: Uint8Array }): boolean =>
    genesis.validators.some((member) => equalBytes(member.nodeKey, nodeKey));

/**
 * Warns of a validator key without a vote, and of a key file that everybody can read.
 * @throws CodedError KEY_FILE_*, KEY_PAIR_MISMATCH.
 */
export function checkOwnKeys(
  { keys }: NodeConfig,
  { genesis, store }: { readonly genesis: Genesis; readonly store: Pick<Store, "head"> },
  log: Log,
): void {
  const { validatorKeyFile, nextValidatorKeyFile, nodeKeyFile } = keys;
  const nodeKey = publicKeyIn(nodeKeyFile, log);
  if (validatorKeyFile === undefined) return;
  const publicKey = publicKeyIn(validatorKeyFile, log);
  const next = nextValidatorKeyFile === undefined ? [] : [publicKeyIn(nextValidatorKeyFile, log)];
  const members = [publicKey, ...next].flatMap(
    (key) => validatorWith({ genesis, store }, key) ?? [],
  );
  if (members.length === 0) {
    const facts = { code: "KEY_NOT_VALIDATOR", publicKey: toHex(publicKey) };
    const known = `up to block ${store.head()?.height ?? 0}, the last one here`;
    log.warn(
      facts,
      `the key in ${validatorKeyFile} is no validator of ${genesis.chainId} ${known}`,
    );
  }
  const member = members.find((each) => !equalBytes(each.nodeKey, nodeKey));
  if (member === undefined) return;
  const [wanted, has] = [nodeIdOf(member.nodeKey), nodeIdOf(nodeKey)];
  const name = memberOf(genesis, member.publicKey)?.name ?? toHex(member.publicKey);
  throw new CodedError(
    "KEY_PAIR_MISMATCH",
    `validator ${name} of ${genesis.chainId} has node id ${wanted}, but the key in ${nodeKeyFile} has ${has}`,
  );
}

/** Of foreignAccess(): every user of the machine may read it. */
const READABLE_BY_ALL = 0o004;

/** A file with a secret, that every user of the machine can read. */
export function warnOfOpenFile(path: string, code: ErrorCode, log: Pick<Log, "warn">): void {
  if ((foreignAccess(path) & READABLE_BY_ALL) !== 0)
    log.warn({ code }, `${path} can be read by every user: chmod 600`);
}

function publicKeyIn(path: string, log: Log): Uint8Array {
  const publicKey = readPublicKey(path);
  warnOfOpenFile(path, "KEY_FILE_OPEN", log);
  return publicKey;
}
