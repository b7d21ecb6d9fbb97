// Checks a node's keys against the chain: whether the validator key can vote, and that the
// validator key and node key belong to the same member. A mismatch is refused before a port opens,
// because it would otherwise show only as a validator that never signs.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Genesis } from "@timecoin/protocol/genesis";
import { CodedError, type ErrorCode } from "@timecoin/protocol/types/errors";
import type { Member } from "@timecoin/protocol/types/validator-state";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { foreignAccess } from "@timecoin/runtime/local-files";
import { readKeyReference, readPublicKey } from "../../adapters/signer/seed-file.ts";
import type { Log, Store } from "../../ports.ts";

/** The genesis validator with this key. For one that joined later, see joinedWith. */
export const memberOf = (genesis: Genesis, publicKey: Uint8Array) =>
  genesis.validators.find((member) => equalBytes(member.publicKey, publicKey));

/** The member that signs with this key, according to the local chain. */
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
 * Warns about a validator key that cannot vote, and about a world-readable key file.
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
    const known = `as of block ${store.head()?.height ?? 0}, this node's latest`;
    log.warn(
      facts,
      `the key in ${validatorKeyFile} is not a validator of ${genesis.chainId} ${known}`,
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

/** The world-readable bit of a file mode. */
const READABLE_BY_ALL = 0o004;

/** Warns if a file that holds a secret is world-readable. */
export function warnOfOpenFile(path: string, code: ErrorCode, log: Pick<Log, "warn">): void {
  if ((foreignAccess(path) & READABLE_BY_ALL) !== 0)
    log.warn({ code }, `${path} can be read by every user: chmod 600`);
}

function publicKeyIn(path: string, log: Log): Uint8Array {
  const publicKey = readPublicKey(path);
  if (readKeyReference(path) === undefined) warnOfOpenFile(path, "KEY_FILE_OPEN", log);
  return publicKey;
}
