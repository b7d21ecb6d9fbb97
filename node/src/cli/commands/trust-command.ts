// `time-cli trusted-block`: the node's newest block, in the form that --trust takes. It proves nothing.

import { CodedError } from "@timecoin/protocol/types/errors";
import { ask } from "@timecoin/sdk/client/rpc-client";
import { type Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { clientOf, show } from "./command-tools.ts";

const ChainInfo = z.object({ blocks: z.int(), bestblockhash: z.string() });

export function addTrustCommand(program: Command, io: CliIo): void {
  const command = program
    .command("trusted-block")
    .description(
      "HEIGHT:HASH of the newest block, for `timed run --trust`: use your own node, or one that you trust as much as the genesis",
    );
  command.action(async () => {
    const client = clientOf(io, command);
    const { blocks: height, bestblockhash: hash } = await ask(
      client,
      "getblockchaininfo",
      {},
      ChainInfo,
    );
    if (height === 0) throw new CodedError("RPC_NOT_FOUND", `${client.url} has no block yet`);
    const trust = `${height}:${hash}`;
    show(io, command, { height, hash, trust }, `${trust}\n`);
  });
}
