/**
 * The treasury: the key that pays when validators join and leave. Like the members' keys it is created once, read by
 * name and never replaced, and its seed stays in memory for one call only (docs/design/rollouts.md#treasury).
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { nextStep } from "../../api/next-steps.ts";
import type { BuildContext } from "../../desired/context.ts";
import type { GenesisTreasury } from "../../desired/keys/genesis-config-map.ts";
import { TREASURY_KEY_FILE, treasurySecret } from "../../desired/keys/treasury-secret.ts";
import { treasuryName } from "../../desired/names.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { isAlreadyExists } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readTreasury, secretNameOf, type Treasury } from "../../observe/keys/treasury-key.ts";
import { isShared } from "../../plan/keys/external-validators.ts";
import { grantCommand } from "../../plan/validation/grants.ts";
import type { ReconcileOptions } from "./options.ts";
import { ScaleRefusal } from "./scale-refusal.ts";

type TreasuryOptions = Pick<ReconcileOptions, "http" | "randomBytes" | "actionLog">;

/** @throws ScaleRefusal if the treasury's Secret is missing, or holds no key. */
export async function openTreasury(
  options: TreasuryOptions,
  context: BuildContext,
): Promise<Treasury> {
  const found = await readTreasury(options, context);
  if (found.ok) return found;
  throw new ScaleRefusal("TreasuryMissing", missingText(context, found.reason), [
    nextStep(context.network, "RestoreKeys"),
    nextStep(context.network, "ReplaceTreasury", { object: secretNameOf(context) }),
  ]);
}

/**
 * The key that the operator created with the genesis, if the spec has since named another treasury. It may still be the
 * admission key. The caller wipes the seed.
 */
export async function openFirstTreasury(
  options: TreasuryOptions,
  context: BuildContext,
): Promise<KeyPair | undefined> {
  const name = treasuryName(context.network.name);
  if (name === secretNameOf(context)) return undefined;
  const found = await readTreasury(options, context, name);
  return found.ok ? found.key : undefined;
}

/** Secrets are not watched, and polling more often would exceed the request budget of a refused network. */
const NEXT_LOOK =
  "The operator checks again within about four minutes, and at once when the spec changes";

/**
 * The treasury's entry in a new genesis. Its key is created here, unless the spec names one.
 * @throws TerminalError if its Secret is missing, or holds no key.
 */
export async function treasuryOfGenesis(
  options: TreasuryOptions,
  context: BuildContext,
): Promise<GenesisTreasury> {
  await createTreasury(options, context);
  const found = await readTreasury(options, context);
  if (!found.ok) throw new TerminalError(missingText(context, `${found.reason}. ${NEXT_LOOK}`));
  found.key.seed.fill(0);
  return { address: found.address, publicKey: toHex(found.key.publicKey) };
}

function missingText(context: BuildContext, reason: string): string {
  const name = secretNameOf(context);
  const { network } = context;
  const isOwn = name === treasuryName(network.name);
  const grant = isOwn ? "" : ` && ${grantCommand(network, [{ kind: "Secret", name }])}`;
  return `Secret ${name} ${reason}. The Secret must hold the key of the treasury: kubectl create secret generic ${name} --from-file=${TREASURY_KEY_FILE}${grant}`;
}

/** Its address; undefined if there is no key. */
export async function findTreasury(
  options: Pick<TreasuryOptions, "http">,
  context: BuildContext,
): Promise<string | undefined> {
  const found = await readTreasury(options, context);
  if (!found.ok) return undefined;
  found.key.seed.fill(0);
  return found.address;
}

/** Why its key cannot be read, with the next step; undefined if it can. */
export async function whyNoTreasury(
  options: Pick<TreasuryOptions, "http">,
  context: BuildContext,
): Promise<string | undefined> {
  const found = await readTreasury(options, context);
  if (!found.ok) return missingText(context, found.reason);
  found.key.seed.fill(0);
  return undefined;
}

/** Only before the network has its genesis: later a new key would hide that the money of the old one is lost. */
async function createTreasury(options: TreasuryOptions, context: BuildContext): Promise<void> {
  const { network } = context;
  if (network.spec.validators.membership.treasurySecretRef !== undefined) return;
  if ((await findTreasury(options, context)) !== undefined) return;
  const seed = options.randomBytes(32);
  try {
    const secret = treasurySecret(context, formatSeed(seed), isShared(network));
    await options.http.create(KINDS.Secret, secret);
  } catch (error) {
    if (isAlreadyExists(error)) return; // another leader was first
    throw error;
  } finally {
    seed.fill(0);
  }
  options.actionLog.did("created the treasury's key", {
    network: `${network.namespace}/${network.name}`,
    object: `Secret ${treasuryName(network.name)}`,
    reason: "the spec names none",
  });
}
