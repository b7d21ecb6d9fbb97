// `time-cli validator report`: convicts a validator that signed a forged header
// (docs/reference/protocol.md#false-headers). A transaction reports one signer, so the command is repeated for each.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { encodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { type LightBlock, PRECOMMIT } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ReportRequest } from "@timecoin/protocol/types/member-request";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { ask, createRpcClient, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { lightBlockAt } from "@timecoin/sdk/prove/follow-chain";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { clientOf, plainEndpoint, warn } from "./command-tools.ts";
import { sendValidatorRequest } from "./request-tools.ts";
import { addPayOptions, type SendOptions } from "./send-command.ts";

interface ReportOptions extends SendOptions {
  readonly from: string;
  readonly height: number;
}

const FETCH_TIMEOUT_MS = 30_000;

const Chain = z.object({ genesisHash: z.string().regex(/^[0-9a-f]{64}$/) });
const Validators = z.object({
  members: z.array(
    z.object({
      publicKey: z.string(),
      formerKey: z.string().optional(),
      convictedAt: z.int().optional(),
    }),
  ),
});

/** The precommits of a light block whose signers can still be convicted. */
async function reportsOf(client: RpcClient, block: LightBlock): Promise<ReportRequest[]> {
  const { members } = await ask(client, "getvalidators", {}, Validators);
  const keys = members
    .filter(({ convictedAt }) => convictedAt === undefined)
    .flatMap(({ publicKey, formerKey }) => [publicKey, formerKey]);
  const { header, certificate, validators } = block;
  const { genesisHash } = await ask(client, "getblockchaininfo", {}, Chain);
  const { height } = header;
  const vote = { height, round: certificate.round, blockHash: blockHashOf(header) };
  const signBytes = voteSignBytes(fromHex(genesisHash, 32), { type: PRECOMMIT, ...vote });
  return validators
    .filter((_, index) => certificate.signers[index] === true)
    .flatMap(({ publicKey }, i) => {
      const signature = certificate.signatures[i];
      if (signature === undefined || !keys.includes(toHex(publicKey))) return [];
      // The forger may list honest validators with made-up signatures.
      if (!verifyPure(signature, signBytes, publicKey)) return [];
      return [{ kind: "report", publicKey, header, round: certificate.round, signature } as const];
    });
}

async function report(io: CliIo, options: ReportOptions, command: Command): Promise<void> {
  const forger = plainEndpoint(io, options.from, "--from");
  const source = createRpcClient(forger, { timeoutMs: FETCH_TIMEOUT_MS });
  const block = await lightBlockAt(source, options.height);
  const [first, ...others] = await reportsOf(clientOf(io, command), block);
  if (first === undefined)
    throw new CodedError(
      "TX_MEMBERSHIP",
      `no signer of block ${options.height} of ${source.url} is a member that can still be convicted`,
    );
  const payload = encodeMemberRequest(first);
  await sendValidatorRequest(io, { locked: 0n, payloadFor: () => payload }, options, command);
  if (others.length > 0)
    warn(
      io,
      command,
      `this reports ${toHex(first.publicKey)}. Repeat the command for the other signers: ${others.length}`,
    );
}

export function addReportCommand(validator: Command, io: CliIo): void {
  addPayOptions(
    validator
      .command("report")
      .description(
        "convict a validator that signed a forged header; --rpc-url names an honest node",
      )
      .requiredOption("--from <url>", "RPC URL of the node that serves the forged block")
      .requiredOption("--height <height>", "its height", wholeNumber(1, Number.MAX_SAFE_INTEGER)),
  ).action((options: ReportOptions, command: Command) => report(io, options, command));
}
