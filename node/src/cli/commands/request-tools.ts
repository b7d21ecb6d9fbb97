// Shared by the commands that send a validator's request in a transaction that another key pays for.

import { existsSync } from "node:fs";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { refundAmount } from "@timecoin/sdk/draft/send-transfer";
import { signerOf } from "@timecoin/sdk/validators/validator-requests";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { readStoredKey } from "../stored-key.ts";
import { readKeyring } from "../wallet-store.ts";
import { clientOf } from "./command-tools.ts";
import { type CarriedRequest, pay, type SendOptions } from "./send-command.ts";

export const VALIDATOR_KEY = [
  "--validator-key <file>",
  "the validator's key file or key reference",
] as const;

export interface RequestOptions extends SendOptions {
  readonly validatorKey: string;
}

const Chain = z.object({ profile: z.enum(["Mainnet", "Testnet", "Devnet"]) });

/** Parses hex of exactly this length. @throws CodedError CLI_USAGE, which names the option. */
export function hexOption(typed: string, sizeBytes: number, name: string): Uint8Array {
  const text = plainHex(typed);
  if (new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`).test(text)) return fromHex(text, sizeBytes);
  throw new CodedError("CLI_USAGE", `${name}: expected ${2 * sizeBytes} hex digits`);
}

const publicKeyIn = (hexOrFile: string, name: string): Uint8Array =>
  existsSync(hexOrFile) ? readStoredKey(hexOrFile).publicKey : hexOption(hexOrFile, 32, name);

/** The two public keys of a new validator, each in hex or in a file. */
export const candidateIn = ([publicKey, nodeKey]: readonly [string, string]) => ({
  publicKey: publicKeyIn(publicKey, "the validator's key"),
  nodeKey: publicKeyIn(nodeKey, "its node's key"),
});

/** For a key that no signer can hold: a node key or an admission key. */
export const signerIn = (file: string): ReturnType<typeof signerOf> => signerOf(readKeyFile(file));

export const networkOf = async (client: RpcClient): Promise<AddressNetwork> =>
  addressNetworkOf((await ask(client, "getblockchaininfo", {}, Chain)).profile);

export async function sendValidatorRequest(
  io: CliIo,
  validatorRequest: CarriedRequest,
  options: SendOptions,
  command: Command,
): Promise<void> {
  const [publicKey] = readKeyring(options.key).publicKeys;
  const to = addressOf(publicKey, await networkOf(clientOf(io, command)));
  const receivers = [{ to, amount: refundAmount(validatorRequest) }] as const;
  await pay(io, { spending: { kind: "pay", receivers }, validatorRequest }, options, command);
}

/** Whether a request that was sent with these options, without an error, is in a block. */
export const isMadeFinal = ({ wait, signOnly, preview }: SendOptions): boolean =>
  wait && !signOnly && !preview;

/** The chain's refusal of a vote as VOTE_REFUSED, whose message begins with `subject`. Any other error as it is. */
export function voteRefusal(error: unknown, subject: string): unknown {
  if (!(error instanceof RemoteError) || error.code !== "TX_MEMBERSHIP") return error;
  const [reason] = error.message.split("; this node does not know");
  return new CodedError("VOTE_REFUSED", `${subject}: ${reason}`, { cause: error });
}
