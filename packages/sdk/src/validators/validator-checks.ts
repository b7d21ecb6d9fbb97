// What is checked before a validator's request is sent. The ledger accepts a join or an exit that leaves too few
// signers, and no block can undo it afterwards.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { CodedError } from "@timecoin/protocol/types/errors";
import { printable } from "@timecoin/runtime/pure/print";
import * as z from "zod";
import { ask, type RpcClient } from "../client/rpc-client.ts";

const Signer = z.object({
  height: z.int(),
  nextKey: z.string().optional(),
  signer: z
    .object({ publicKey: z.string(), isStateLost: z.boolean(), signsFrom: z.int() })
    .nullable(),
  remoteSigner: z.object({ problem: z.string().nullable() }).optional(),
});

/**
 * `client` is the validator's own node.
 * @throws CodedError VALIDATOR_NODE_ABSENT, VALIDATOR_KEY_WAITS.
 */
export async function requireKeyMaySign(client: RpcClient, publicKey: string): Promise<void> {
  const { height, nextKey, signer, remoteSigner } = await ask(
    client,
    "getconsensusinfo",
    {},
    Signer,
  );
  if (signer === null || ![signer.publicKey, nextKey].includes(publicKey))
    throw new CodedError(
      "VALIDATOR_NODE_ABSENT",
      `${client.url} runs without the validator key ${publicKey}`,
    );
  if (typeof remoteSigner?.problem === "string")
    throw new CodedError(
      "VALIDATOR_KEY_WAITS",
      `${client.url} gets no signatures from its signer: ${printable(remoteSigner.problem)}`,
      { action: "Fix what self.signer in the node's /status names, and try again." },
    );
  if (signer.isStateLost)
    throw new CodedError(
      "VALIDATOR_KEY_WAITS",
      `${client.url} has not yet proven that the key has never signed`,
    );
  // A `ready` in the block being decided gives the key a vote two heights later.
  if (signer.signsFrom > height + 2)
    throw new CodedError(
      "VALIDATOR_KEY_WAITS",
      `${client.url} signs only from height ${signer.signsFrom} on, and the chain is at ${height}`,
    );
}

const Members = z.object({
  height: z.int(),
  minValidators: z.int(),
  signedRecently: z.array(z.string()).optional(),
  members: z.array(
    z.object({ publicKey: z.string(), state: z.string(), lastSigned: z.int().optional() }),
  ),
});

type Members = z.output<typeof Members>;

/** A node of 0.3.0 does not report who signs now. Then a signature in one of this many recent blocks counts. */
const SIGNING_BLOCKS = 10;

/** @throws CodedError VALIDATOR_NEEDED if the validators that stay and sign are no quorum of those that stay. */
export async function requireQuorumWithout(client: RpcClient, publicKey: string): Promise<void> {
  const chain = await ask(client, "getvalidators", {}, Members);
  // Otherwise the ledger rejects the exit with its own error.
  if (chain.members.filter(isVoting).length > chain.minValidators)
    requireSigners(chain, [publicKey]);
}

/** The same for removals by vote. `minValidators` only delays those, so it is no reason to skip the check. */
export async function requireQuorumWithoutAll(
  client: RpcClient,
  publicKeys: readonly string[],
): Promise<void> {
  requireSigners(await ask(client, "getvalidators", {}, Members), publicKeys);
}

const isVoting = ({ state }: { readonly state: string }): boolean =>
  state === "active" || state === "joining";

const isSigning = (
  { publicKey, lastSigned = -Infinity }: Members["members"][number],
  { height, signedRecently }: Members,
): boolean => signedRecently?.includes(publicKey) ?? lastSigned >= height - SIGNING_BLOCKS;

/** Whether the chain continues if the validator `publicKey` joins and does not sign. */
export async function toleratesSilentJoiner(
  client: RpcClient,
  publicKey: string,
): Promise<boolean> {
  const chain = await ask(client, "getvalidators", {}, Members);
  const others = chain.members.filter(
    (member) => isVoting(member) && member.publicKey !== publicKey,
  );
  const signing = others.filter((member) => isSigning(member, chain));
  return signing.length >= quorumPower(others.length + 1);
}

function requireSigners(chain: Members, publicKeys: readonly string[]): void {
  const voting = chain.members.filter(isVoting);
  const staying = voting.filter(({ publicKey }) => !publicKeys.includes(publicKey));
  if (staying.length === voting.length) return;
  const silent = staying.filter((member) => !isSigning(member, chain));
  const [signing, needed] = [staying.length - silent.length, quorumPower(staying.length)];
  if (signing >= needed) return;
  const keys = silent.map((member) => printable(member.publicKey)).join(", ");
  throw new CodedError(
    "VALIDATOR_NEEDED",
    `the ${staying.length} validators that would stay need ${needed} for a block, and ${signing} have signed recently. These have not: ${keys}`,
  );
}
