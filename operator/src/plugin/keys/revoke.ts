/** Adds recipients to those that the genesis ConfigMap lists as revoked. */
import { REVOKED_ANNOTATION, revokedRecipientsOf } from "../../api/stored-keys.ts";
import { genesisName } from "../../desired/names.ts";
import type { Kubectl } from "../kubectl.ts";
import { findBy } from "../view.ts";

/** Returns false if the recipients are not recorded, because the network has no genesis. */
export async function revoke(
  kubectl: Kubectl,
  network: string,
  recipients: readonly string[],
): Promise<boolean> {
  if (recipients.length === 0) return true;
  const name = genesisName(network);
  const genesis = await findBy(kubectl, "configmaps", name);
  if (genesis === undefined) return false;
  const all = [...new Set([...revokedRecipientsOf(genesis), ...recipients])];
  const annotation = `${REVOKED_ANNOTATION}=${all.join(",")}`;
  await kubectl.run(["annotate", "configmaps", name, annotation, "--overwrite"]);
  return true;
}
