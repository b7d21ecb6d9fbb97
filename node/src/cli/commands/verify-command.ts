// `time-cli verify`: proves a block, or that a transaction is final, without trusting the node. It trusts only the
// genesis file and, if given, one block (docs/reference/protocol.md#light-clients).

import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeReceiver, type Receiver } from "@timecoin/protocol/crypto/address";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { anchorOfGenesis, proveFinality } from "@timecoin/sdk/prove/prove-finality";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { readGenesisFile } from "../genesis-source.ts";
import { clientOf, show } from "./command-tools.ts";
import { trustedBlockOf } from "./trust-option.ts";

interface VerifyOptions {
  readonly genesis: string;
  readonly trust?: string;
  readonly address?: string;
  readonly ownAddress?: readonly string[];
  readonly oldTrust: boolean;
}

const PROGRESS_MS = 10_000;

const Chain = z.object({ genesisHash: z.string().regex(/^[0-9a-f]{64}$/) });

/** The node's claim proves nothing, but it explains why no signature would verify. */
async function refuseOtherChain(client: RpcClient, genesis: Genesis): Promise<void> {
  const { genesisHash } = await ask(client, "getblockchaininfo", {}, Chain);
  const own = toHex(genesisHashOf(genesis));
  if (genesisHash === own) return;
  throw new CodedError(
    "CLI_CHAIN_MISMATCH",
    `${client.url} serves another chain: its genesis hash is ${genesisHash}, and that of --genesis is ${own}`,
  );
}

const isBlockMissing = (error: unknown): boolean =>
  error instanceof CodedError && "missingHeight" in error.details;

/** It loads the ledger, which no other proof needs. */
async function replayingClientOf(io: CliIo, node: RpcClient, genesis: Genesis): Promise<RpcClient> {
  const { ReplayingClient } = await import("../replaying-client.ts");
  let reportedAtMs = -Infinity;
  return new ReplayingClient(node, genesis, (height, target) => {
    if (io.monotonicMs() - reportedAtMs < PROGRESS_MS) return;
    reportedAtMs = io.monotonicMs();
    io.err(`rebuilding the validators of block ${target}: replaying block ${height}\n`);
  });
}

async function verify(
  io: CliIo,
  txid: string | undefined,
  options: VerifyOptions,
  command: Command,
): Promise<void> {
  const client = clientOf(io, command);
  const genesis = readGenesisFile(options.genesis, io);
  const trust = trustedBlockOf(options);
  const { address, ownAddress = [], oldTrust } = options;
  if (address !== undefined && txid === undefined)
    throw new CodedError("CLI_USAGE", "--address needs the txid of a payment");
  const receiverOf = (text: string, flag: string): Receiver =>
    orThrow(decodeReceiver(text.trim(), addressNetworkOf(genesis.profile)), `${flag} `);
  const receiver = address === undefined ? undefined : receiverOf(address, "--address");
  const own = ownAddress.map((text) => receiverOf(text, "--own-address").address);
  await refuseOtherChain(client, genesis);
  const anchor = anchorOfGenesis(genesis, trust);
  const request = { anchor, txid, receiver, own, oldTrust, nowMs: io.nowMs() };
  const proof = await proveFinality(client, request).catch(async (error: unknown) => {
    // Within the trust period, an honest node knows all validators that a proof needs.
    if (!oldTrust || !isBlockMissing(error)) throw error;
    return await proveFinality(await replayingClientOf(io, client, genesis), request);
  });
  show(io, command, proof);
}

export function addVerifyCommand(program: Command, io: CliIo): void {
  program
    .command("verify [txid]")
    .description(
      "prove the newest block, or that a transaction is final, without trusting the node",
    )
    .requiredOption("--genesis <file>", "genesis.json of the network")
    .option(
      "--trust <height:hash>",
      "a recent block that you trust, before or after the transaction; without it the genesis",
    )
    .option(
      "--address <address>",
      "also prove what the transaction pays to this address, or to its reference if it has one; receivedFromOthers and references leave out change",
    )
    .option(
      "--own-address <address>",
      "another address of the receiver, whose coins do not count in receivedFromOthers; repeatable",
      (address: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), address],
    )
    .option(
      "--old-trust",
      "accept a trusted block so old that former validators could present another chain; validators that the node has forgotten are rebuilt from all earlier blocks, which is slow",
      false,
    )
    .action((txid: string | undefined, options: VerifyOptions, command: Command) =>
      verify(io, txid === undefined ? undefined : plainHex(txid), options, command),
    );
}
