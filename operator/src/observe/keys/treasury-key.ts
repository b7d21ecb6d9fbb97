/** Reads the treasury's Secret, by name. */

import { addressOf } from "@timecoin/protocol/crypto/address";
import { type KeyPair, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { BuildContext } from "../../desired/context.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { treasuryName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { whyNotGranted } from "../../plan/validation/grants.ts";
import { isLeftover } from "../object-facts.ts";
import type { ObserveOptions } from "../observation.ts";
import { fileIn } from "./key-custody.ts";

export interface Treasury {
  /** The caller wipes the seed. */
  readonly key: KeyPair;
  readonly address: string;
}

export const secretNameOf = ({ network }: Pick<BuildContext, "network">): string =>
  network.spec.validators.membership.treasurySecretRef?.name ?? treasuryName(network.name);

type Found = (Treasury & { readonly ok: true }) | { readonly ok: false; readonly reason: string };

export async function readTreasury(
  { http }: Pick<ObserveOptions, "http">,
  context: Pick<BuildContext, "network">,
  name = secretNameOf(context),
): Promise<Found> {
  const { network } = context;
  const ref = { kind: KINDS.Secret, namespace: network.namespace, name };
  const secret = await readIfThere(http, ref);
  if (secret === undefined) return { ok: false, reason: "is not there" };
  if (secret.metadata.deletionTimestamp !== undefined || isLeftover(secret, network))
    return { ok: false, reason: "is about to be deleted" };
  const refusal = whyNotGranted(network, secret);
  if (refusal !== undefined) return { ok: false, reason: refusal };
  const file = fileIn(secret, TREASURY_KEY_FILE);
  if (!file.ok) return { ok: false, reason: file.reason };
  const key = { seed: file.seed, publicKey: publicKeyOf(file.seed) };
  return {
    ok: true,
    key,
    address: addressOf(key.publicKey, addressNetworkOf(network.spec.chain.profile)),
  };
}
