// `time-cli status`: a short summary of a node and its chain, as the node reports it.

import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { printable } from "@timecoin/runtime/pure/print";
import { ask } from "@timecoin/sdk/client/rpc-client";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { clientOf, show } from "./command-tools.ts";

const ChainInfo = z.object({
  chainId: z.string(),
  blocks: z.int(),
  caughtUp: z.boolean(),
  rulesVersion: z.int(),
});
const Advice = z.object({ advice: z.string().optional() });
const Ejected = z.object({ publicKey: z.string(), height: z.int(), outFrom: z.int() });
const RemoteSigner = z.object({ problem: z.string().nullable(), delayMs: z.int().nullable() });
const ConsensusInfo = z.object({
  height: z.int(),
  round: z.int(),
  step: z.string(),
  totalPower: z.int(),
  quorumPower: z.int(),
  toleratedPower: z.int(),
  validators: z.array(z.unknown()),
  ejected: z.array(Ejected),
  remoteSigner: RemoteSigner.optional(),
});

async function status(io: CliIo, command: Command): Promise<void> {
  const client = clientOf(io, command);
  const { chainId, blocks, caughtUp, rulesVersion } = await ask(
    client,
    "getblockchaininfo",
    {},
    ChainInfo,
  );
  const { validators, ejected, ...at } = await ask(client, "getconsensusinfo", {}, ConsensusInfo);
  const rules = rulesVersion < PAYMENT_ID_RULES ? await ask(client, "getrules", {}, Advice) : {};
  const lines = [
    `${chainId} at block ${blocks}${caughtUp ? "" : ", catching up"}; round ${at.round} of height ${at.height}: ${at.step}`,
    `validators ${validators.length}, power ${at.totalPower}: quorum ${at.quorumPower}, tolerates ${at.toleratedPower}`,
    ...(at.remoteSigner === undefined ? [] : [`signer: ${signerText(at.remoteSigner)}`]),
    ...(ejected.length === 0 ? [] : [`ejected: ${ejected.map(describe).join("; ")}`]),
    ...(rules.advice === undefined ? [] : [`rules version ${rulesVersion}: ${rules.advice}`]),
  ];
  const result = {
    chainId,
    blocks,
    caughtUp,
    ...at,
    validators: validators.length,
    ejected,
    ...rules,
  };
  show(io, command, result, `${lines.map(printable).join("\n")}\n`);
}

function signerText({ problem, delayMs }: z.infer<typeof RemoteSigner>): string {
  if (problem !== null)
    return `gives no signatures (${problem}); self.signer in the node's /status has the reason`;
  return delayMs === null ? "available" : `available; the last signature took ${delayMs} ms`;
}

const describe = ({ publicKey, height, outFrom }: z.infer<typeof Ejected>): string =>
  `${publicKey} (evidence in block ${height}, out from ${outFrom})`;

export function addStatusCommand(program: Command, io: CliIo): void {
  program
    .command("status")
    .description("the state of the node, its signer and its chain, and ejected validators")
    .action((_options: unknown, command: Command) => status(io, command));
}
