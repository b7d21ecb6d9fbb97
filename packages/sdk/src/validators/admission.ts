// How a chain admits validators, and what a candidate lacks. The ledger refuses the same requests, but only after they
// are signed, and without the next step.

import { CodedError } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { printable } from "@timecoin/runtime/pure/print";
import type { RpcClient } from "../client/rpc-client.ts";
import { getRules } from "./get-rules.ts";
import { isAdmissionClosed } from "./rules.ts";

interface AdmissionRules {
  /** Hex. */
  readonly admissionKey?: string | undefined;
  readonly admitsByVote?: boolean | undefined;
}

export function admissionKindOf({
  admissionKey,
  admitsByVote,
}: AdmissionRules): "open" | "closed" | "key" | "vote" {
  if (admitsByVote === true) return "vote";
  if (admissionKey === undefined) return "open";
  // Before rules version 3, the value that selects the vote is a key that nobody holds.
  return isAdmissionClosed(admissionKey) || admissionKey === ADMISSION_BY_VOTE ? "closed" : "key";
}

/**
 * For a chain that admits by vote. The keys are hex.
 * @throws CodedError VALIDATOR_UNAPPROVED unless a quorum approves this candidate.
 */
export async function requireApprovals(
  client: RpcClient,
  { publicKey, nodeKey }: { readonly publicKey: string; readonly nodeKey: string },
): Promise<void> {
  const { memberProposals = [], quorum } = await getRules(client);
  const { power = 0 } =
    memberProposals.find((one) => one.publicKey === publicKey && one.nodeKey === nodeKey) ?? {};
  if (power >= quorum) return;
  const missing = quorum - power;
  throw new CodedError(
    "VALIDATOR_UNAPPROVED",
    `this network admits by vote, and these keys have ${power} of the ${quorum} approvals that they need. ${missing} more ${missing === 1 ? "validator" : "validators"} must run: time-cli validator approve ${printable(`${publicKey} ${nodeKey}`)} --key PAYER_FILE --validator-key KEY_FILE`,
  );
}
