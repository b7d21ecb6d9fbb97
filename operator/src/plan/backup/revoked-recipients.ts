/**
 * The recipients that get no keys. The genesis ConfigMap lists them, and the status has a copy of that list. Only an
 * edit of the same ConfigMap ends a revocation: one that was created again, restored or replaced inherits the copy.
 */
import type { RevokedRecipients } from "../../api/stored-keys.ts";
import type { Facts } from "../facts.ts";

/** Undefined if nobody is revoked. `genesisUID` changes only once the new ConfigMap lists all recipients. */
export function revocationsOf({ network, genesis }: Facts): RevokedRecipients | undefined {
  const copy = network.status.revoked;
  if (genesis.state !== "Present") return copy;
  const { uid, revokedRecipients: listed = [] } = genesis.genesis;
  const inherited = copy?.genesisUID === uid ? [] : (copy?.recipients ?? []);
  const lacking = inherited.filter((each) => !listed.includes(each));
  if (copy !== undefined && lacking.length > 0)
    return { ...copy, recipients: [...listed, ...lacking] };
  return listed.length === 0 ? undefined : { recipients: [...listed], genesisUID: uid };
}
