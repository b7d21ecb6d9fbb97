// `time-cli faucet`: asks a faucet for test coins. It needs no node and no key.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { decodeReceiver } from "@timecoin/protocol/crypto/address";
import { orThrow } from "@timecoin/protocol/types/errors";
import { FAUCET_PORT, FAUCET_RESPONSE_MS } from "@timecoin/runtime/daemon/faucet-settings";
import { requestFunds } from "@timecoin/sdk/client/faucet-client";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { amountOf, plainEndpoint, show, urlOption } from "./command-tools.ts";

export function addFaucetCommand(program: Command, io: CliIo): void {
  const command = program
    .command("faucet")
    .description(
      "get test coins from the faucet of a Devnet or Testnet, and wait until they are final",
    )
    .argument("<address>", "the receiver, with or without a reference")
    .argument("[amount]", "in TIME; by default the faucet chooses")
    .addOption(
      urlOption(
        "--faucet-url <url>",
        "the faucet (or TIME_FAUCET_URL)",
        io.env["TIME_FAUCET_URL"]?.trim() || `http://127.0.0.1:${FAUCET_PORT}`,
      ),
    );
  command.action(async (receiver: string, amount: string | undefined) => {
    const { faucetUrl } = command.opts<{ faucetUrl: string }>();
    const faucet = plainEndpoint(io, faucetUrl, "--faucet-url");
    const address = receiver.trim();
    orThrow(decodeReceiver(address, "testnet"), "the address ");
    const request = {
      address,
      amount: amount === undefined ? undefined : formatTime(amountOf(amount)),
    };
    const funding = await requestFunds(faucet, request, { timeoutMs: FAUCET_RESPONSE_MS });
    io.handedOver(funding.txid);
    show(io, command, funding);
  });
}
