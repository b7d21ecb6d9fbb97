// Shared by the commands that send a validator's request in a transaction that another key pays for.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { AsyncValidatorRequest } from "@timecoin/sdk/draft-transfer";
import { ask, type RpcClient } from "@timecoin/sdk/rpc-client";
import { refundAmount } from "@timecoin/sdk/send-transfer";
import { signerOf } from "@timecoin/sdk/validator-requests";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { readKeyring } from "../wallet-store.ts";
import { clientOf } from "./command-tools.ts";
import { pay, type SendOptions } from "./send-command.ts";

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

/** For a key that no signer can hold: a node key or an admission key. */
export const signerIn = (file: string): ReturnType<typeof signerOf> => signerOf(readKeyFile(file));

export const networkOf = async (client: RpcClient): Promise<AddressNetwork> =>
  addressNetworkOf((await ask(client, "getblockchaininfo", {}, Chain)).profile);

export async function sendValidatorRequest(
  io: CliIo,
  validatorRequest: AsyncValidatorRequest,
  options: SendOptions,
  command: Command,
): Promise<void> {
  const [publicKey] = readKeyring(options.key).publicKeys;
  const to = addressOf(publicKey, await networkOf(clientOf(io, command)));
  const receivers = [{ to, amount: refundAmount(validatorRequest) }] as const;
  await pay(io, { spending: { kind: "pay", receivers }, validatorRequest }, options, command);
}

/** @deprecated Use sendValidatorRequest. */
export { sendValidatorRequest as request };
