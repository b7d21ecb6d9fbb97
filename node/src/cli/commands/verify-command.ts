// `time-cli verify`: proves a block, or that a transaction is final, without trusting the node. It trusts only the
// genesis file and, if given, one block (docs/reference/protocol.md#light-clients).

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf, txidOf, validatorsHashOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, validatorSetOf } from "@timecoin/protocol/genesis";
import {
  latestHeaderTime,
  type TrustedHeader,
  trustPeriodOf,
} from "@timecoin/protocol/ledger/light-client";
import type { BlockHeader, Height, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { ask, type RpcClient } from "@timecoin/sdk/rpc-client";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { blockAt, followChain, followParents, lightBlockAt } from "../follow-chain.ts";
import { readGenesisFile } from "../genesis-source.ts";
import { clientOf, show } from "./command-tools.ts";

interface VerifyOptions {
  readonly genesis: string;
  readonly trust?: string;
  readonly oldTrust: boolean;
}

const Place = z.object({ finality: z.object({ height: z.int().min(1) }).optional() });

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

/** A block whose hash the user gave. */
interface Trust {
  readonly height: Height;
  readonly hash: string;
}

function trustOf(text: string): Trust {
  const [, height, typed = ""] = /^([1-9]\d{0,14}):(.*)$/.exec(text.trim()) ?? [];
  const hash = plainHex(typed);
  if (height === undefined || !/^[0-9a-f]{64}$/.test(hash))
    throw new CodedError("CLI_USAGE", `--trust ${text}: expected HEIGHT:HASH`);
  return { height: Number(height), hash };
}

function refuseOtherBlock(client: RpcClient, { height, hash }: Trust, header: BlockHeader): void {
  const found = toHex(blockHashOf(header));
  if (found === hash && header.height === height) return;
  throw new CodedError(
    "TRUST_MISMATCH",
    `--trust names ${hash} at height ${height}; ${client.url} shows ${found}`,
  );
}

/** Where the chain is followed from: the trusted block, or the genesis. */
async function startOf(
  client: RpcClient,
  genesis: Genesis,
  trust: Trust | undefined,
): Promise<TrustedHeader> {
  if (trust === undefined) {
    const validators = validatorSetOf(genesis);
    const nextValidatorsHash = validatorsHashOf(validators);
    return { header: { height: 0, timestampMs: genesis.timeMs, nextValidatorsHash }, validators };
  }
  const { header, validators } = await lightBlockAt(client, trust.height);
  refuseOtherBlock(client, trust, header);
  if (equalBytes(validatorsHashOf(validators), header.validatorsHash))
    return { header, validators };
  throw new CodedError(
    "TRUST_MISMATCH",
    `${client.url} shows other validators than those of the trusted block`,
  );
}

function refuseOld(
  { header }: TrustedHeader,
  { parameters }: Genesis,
  now: { readonly height: Height; readonly timeMs: UnixMs },
): void {
  const most = trustPeriodOf(parameters, header);
  if (now.height - header.height <= most.blocks && now.timeMs - header.timestampMs <= most.ms)
    return;
  throw new CodedError(
    "TRUST_OLD",
    `the trusted block is of height ${header.height} and ${new Date(header.timestampMs).toISOString()}; ${Math.round(most.ms / 60_000)} minutes or ${most.blocks} blocks later it proves nothing against validators that have left since`,
  );
}

/** The height of the block that is to be proven. */
async function targetOf(client: RpcClient, txid: string | undefined): Promise<Height> {
  if (txid === undefined) return await ask(client, "getblockcount", {}, z.int().min(0));
  const { finality } = await ask(client, "gettransaction", { txid }, Place);
  if (finality !== undefined) return finality.height;
  throw new CodedError("PAYMENT_PENDING", `${txid} waits for a block at ${client.url}`);
}

/** @throws CodedError CHAIN_UNPROVEN if the proven block does not hold the transaction. */
async function findIn(client: RpcClient, header: BlockHeader, txid: string): Promise<void> {
  const { transactions, ...block } = await blockAt(client, header.height);
  const isWhole =
    equalBytes(blockHashOf(block.header), blockHashOf(header)) &&
    equalBytes(merkleRoot(transactions.map(witnessIdOf)), header.txRoot);
  if (isWhole && transactions.some(({ body }) => toHex(txidOf(body)) === txid)) return;
  throw new CodedError("CHAIN_UNPROVEN", `${client.url}: block ${header.height} lacks ${txid}`);
}

interface Proof {
  readonly header: BlockHeader;
  /** Absent if parent hashes prove it, and no signature. */
  readonly signedBy?: string;
  readonly blocksChecked: number;
}

async function proveEarlier(client: RpcClient, trust: Trust, height: Height): Promise<Proof> {
  const trusted = (await blockAt(client, trust.height)).header;
  refuseOtherBlock(client, trust, trusted);
  const header = await followParents(client, trusted, height);
  return { header, blocksChecked: trust.height - height + 1 };
}

interface LaterContext {
  readonly genesis: Genesis;
  readonly trust: Trust | undefined;
  readonly oldTrust: boolean;
  readonly nowMs: UnixMs;
}

async function proveLater(
  client: RpcClient,
  height: Height,
  { genesis, trust, oldTrust, nowMs }: LaterContext,
): Promise<Proof> {
  if (height === 0) throw new CodedError("CLI_USAGE", `${client.url} has no block yet`);
  const start = await startOf(client, genesis, trust);
  const latestMs = latestHeaderTime(nowMs, genesis.parameters);
  const rules = { genesisHash: genesisHashOf(genesis), verify: verifyPure, latestMs };
  const { block, steps } = await followChain(client, start, height, rules);
  // Only now: a height that the node merely claims says nothing about the trusted block.
  if (!oldTrust) refuseOld(start, genesis, { height, timeMs: nowMs });
  const signedBy = `${block.certificate.signatures.length} of ${block.validators.length} validators`;
  return { header: block.header, signedBy, blocksChecked: steps };
}

async function verify(
  io: CliIo,
  txid: string | undefined,
  options: VerifyOptions,
  command: Command,
): Promise<void> {
  const client = clientOf(io, command);
  const genesis = readGenesisFile(options.genesis, io);
  const trust = options.trust === undefined ? undefined : trustOf(options.trust);
  await refuseOtherChain(client, genesis);
  const height = await targetOf(client, txid);
  const { header, signedBy, blocksChecked } =
    trust !== undefined && height > 0 && height <= trust.height
      ? await proveEarlier(client, trust, height)
      : await proveLater(client, height, { ...options, genesis, trust, nowMs: io.nowMs() });
  if (txid !== undefined) await findIn(client, header, txid);
  show(io, command, {
    ...(txid === undefined ? {} : { txid }),
    final: true,
    height,
    hash: toHex(blockHashOf(header)),
    time: new Date(header.timestampMs).toISOString(),
    // Nothing proves that there is no newer block: a node that hides blocks would show an old one.
    ageSeconds: Math.round((io.nowMs() - header.timestampMs) / 1000),
    ...(signedBy === undefined ? {} : { signedBy }),
    provenFrom: `${trust?.height ?? 0}:${trust?.hash ?? toHex(genesisHashOf(genesis))}`,
    blocksChecked,
  });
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
      "--old-trust",
      "accept a trusted block so old that former validators could present another chain",
      false,
    )
    .action((txid: string | undefined, options: VerifyOptions, command: Command) =>
      verify(io, txid === undefined ? undefined : plainHex(txid), options, command),
    );
}
