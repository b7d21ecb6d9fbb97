// `timed backup ship`: its flags, and the listener that serves its status.

import type { RequestListener } from "node:http";
import { shortened } from "@timecoin/protocol/types/user-text";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { printable } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import type { Command } from "commander";
import { listenHttp } from "../../adapters/http/http-server.ts";
import type { BucketFlags } from "../bucket-options.ts";
import type { Outcome } from "../reporting.ts";
import type { Repository } from "../repository.ts";
import {
  addTokenOptions,
  collect,
  lowerPriority,
  type NodesFlags,
  nodesOf,
  noteOf,
  retentionOf,
  type SeriesFlags,
} from "../source-options.ts";
import { Shipper } from "./shipper.ts";

const MAX_LINE = 2_000;

interface ShipFlags extends BucketFlags, SeriesFlags, NodesFlags {
  readonly from: readonly string[];
  readonly interval: number;
  readonly statusHost: string;
  readonly statusPort?: number;
}

export const addShipOptions = (command: Command): Command =>
  addTokenOptions(command, "--from")
    .requiredOption(
      "--from <url>",
      "a node's operations port, such as http://127.0.0.1:24103. Repeat it, and shipping continues while a node is down",
      collect,
    )
    .option(
      "--interval <seconds>",
      "how often new blocks are shipped",
      secondsOption(0.1, 3_600),
      5,
    )
    .option("--note-file <file>", "a text of up to 32 KiB to store with the blocks; never a key")
    .option("--status-port <port>", "serve the lag as JSON at /status", wholeNumber(1, 65_535))
    .option("--status-host <address>", "the address of --status-port", "127.0.0.1");

const statusRoute =
  (shipper: Shipper): RequestListener =>
  ({ url }, response) => {
    const isKnown = url === "/status";
    response
      .writeHead(isKnown ? 200 : 404, { "content-type": "application/json; charset=utf-8" })
      .end(JSON.stringify(isKnown ? shipper.status() : { ok: false, reason: "GET /status" }));
  };

/** Ends without an error at the first signal. */
export async function ship(
  repository: Repository,
  flags: ShipFlags,
  signal: AbortSignal,
): Promise<Outcome> {
  const note = (): string | undefined => noteOf(flags);
  note();
  const shipper = new Shipper({
    repository,
    signal,
    note,
    sources: nodesOf("--from", flags.from, flags),
    ...retentionOf(flags),
    intervalMs: msOfSeconds(flags.interval),
    // A message may quote the bucket's content.
    log: (line) => void process.stderr.write(`${shortened(printable(line), MAX_LINE)}\n`),
  });
  const { statusHost: host, statusPort: port } = flags;
  const listener =
    port === undefined
      ? undefined
      : await listenHttp(statusRoute(shipper), { what: "status", host, port });
  lowerPriority();
  try {
    await shipper.run();
  } finally {
    await listener?.close(0);
  }
  const result = shipper.status();
  const last = result.shipped && `; the bucket has the blocks up to ${result.shipped.height}`;
  return { result, text: `stopped${last ?? ""}\n` };
}
