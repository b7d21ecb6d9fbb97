// What a running node and time-cli return: --json output, exit codes and HTTP routes.
// Each call sees the same state of the chain in every run, so that the same optional fields are present.

import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { createLog } from "@timecoin/node/adapters/log";
import { runCli } from "@timecoin/node/cli/program";
import { fileBackend } from "@timecoin/node/signer/key-backend";
import { startSigner } from "@timecoin/node/signer/start-signer";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { LONGEST_RUN_MS, outputOf, start } from "./programs.ts";
import { type Entry, valueEntries } from "./shapes.ts";
import { type Cli, type RunningNode, startNode, writeChain } from "./small-chain.ts";

const CLI_WORLD = {
  env: {},
  handedOver: () => undefined,
  fetch: globalThis.fetch,
  randomBytes,
  nowMs: Date.now,
  monotonicMs: () => performance.now(),
  pause: (delayMs: number) => setTimeout(delayMs),
  timedEntry: "",
};

interface Run {
  readonly folder: string;
  readonly entries: Entry[];
}

type Chain = Run & Awaited<ReturnType<typeof writeChain>> & { readonly node: RunningNode };

function cliOf({ folder, entries }: Run, flags: readonly string[] = []): Cli {
  return async <T>(name: string, ...args: readonly string[]) => {
    const command = ["time-cli", "--json", ...name.split(" "), ...args, ...flags];
    const value = JSON.parse(await outputOf(folder, command)) as T;
    entries.push(...valueEntries(`json time-cli ${name}`, value));
    return value;
  };
}

/**
 * For the thirty commands that only print the node's response. A process for each would double the time. The nested
 * fields of the responses are in the generated reference of the RPC methods, or recorded with their admin
 * routes.
 */
function relayingCliOf({ entries }: Run, flags: readonly string[], depth = 1): Cli {
  return async <T>(name: string, ...args: readonly string[]) => {
    let printed = "";
    const out = (more: string): void => void (printed += more);
    const io = { ...CLI_WORLD, out, err: out };
    if ((await runCli(["--json", name, ...args, ...flags], io, "")) !== 0)
      throw new Error(`time-cli ${name} failed: ${printed}`);
    const value = JSON.parse(printed) as T;
    entries.push(...valueEntries(`json time-cli ${name}`, value, depth));
    return value;
  };
}

/** Runs the lines two at a time. A line is the name of a command, and after a colon its arguments. */
async function runLines(cli: Cli, lines: readonly string[]): Promise<void> {
  const waiting = lines.values();
  const work = async (): Promise<void> => {
    for (const line of waiting) {
      const [name = "", args] = line.split(": ");
      await cli(name, ...(args?.split(" ") ?? []));
    }
  };
  await Promise.all([work(), work()]);
}

async function exchange(url: string, method: string, body?: unknown, token?: string) {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  // The admin listener's certificate is signed by the node's own key.
  const options = { method, headers, rejectUnauthorized: false };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.startsWith("https:") ? httpsRequest : httpRequest)(url, options, resolve)
      .once("error", reject)
      .end(JSON.stringify(body));
  });
  return { status: response.statusCode, body: await text(response) };
}

async function takeOffline(chain: Chain): Promise<void> {
  const { follower, payer } = chain.keys;
  await runLines(cliOf(chain), [
    "keys show: payer.json",
    "keys inspect: payer.json",
    "address: payer.json",
    "genesis inspect: genesis.json",
    "genesis hash: genesis.json",
    `validator admit: ${follower.publicKey} ${payer.publicKey} --admission-key payer.json --genesis genesis.json`,
  ]);
}

async function takeSigner(chain: Chain): Promise<void> {
  const { folder, keys } = chain;
  await using signer = await startSigner({
    dataDir: join(folder, "signer"),
    identity: readKeyFile(join(folder, "follower.json")),
    node: keys.node.nodeId,
    admins: [keys.payer.nodeId],
    backends: [fileBackend([join(folder, "validator.json")])],
    host: "127.0.0.1",
    port: 0,
    log: createLog({ level: "error", format: "json" }),
    onFatal: (error) => {
      throw error;
    },
  });
  const address = `${signer.id}@127.0.0.1:${signer.port}`;
  const cli = cliOf(chain, ["--signer", address, "--signer-identity", "payer.json"]);
  const genesis = `--genesis-hash ${"a".repeat(64)}`;
  await runLines(cli, ["signer key: --out reference.json", `signer serve: ${genesis}`]);
  await runLines(cli, ["signer status", `signer rewind: ${genesis} --height 1 --force`]);
}

async function takeWallet({ folder }: Chain, cli: Cli, address: string): Promise<void> {
  writeFileSync(join(folder, "passphrase"), randomBytes(12).toString("hex"));
  await runLines(cli, [
    "wallet create: my.wallet --passphrase-file passphrase",
    `draft-payment: ${address} 1 --from payer.json --out draft.json`,
  ]);
  await runLines(cli, [
    "wallet addresses: my.wallet",
    "wallet balance: my.wallet",
    "sign-payment: draft.json --key payer.json --genesis genesis.json --out signed.hex",
    `send-many --sign-only: ${address} 1 ${address} 2 --key payer.json`,
  ]);
}

async function takePayments(chain: Chain): Promise<void> {
  const rpcUrl = ["--rpc-url", chain.node.urls.rpc];
  const cli = cliOf(chain, rpcUrl);
  const address = chain.keys.node.testnetAddress;
  const payment = [address, "1", "--key", "payer.json"];
  const { txid } = await cli<{ txid: string }>("send", ...payment);
  await cli("send --idempotency-key", "surface", ...payment);
  await cli("find-payment", "payer.json", "--idempotency-key", "surface");
  const { hex } = await cli<{ hex: string }>("send --sign-only", ...payment);
  const request = "--key payer.json --validator-key validator.json";
  await runLines(cli, [
    `validator register --sign-only: ${request} --node-key node.json --admission ${"0".repeat(128)}`,
    `validator ready --sign-only: ${request}`,
    `validator rotate --sign-only: ${request} --new-key follower.json --skip-node-check`,
    `validator exit --sign-only: ${request}`,
    `resume-payment: ${txid}`,
    "validator status",
    "status",
    "trusted-block",
    `verify: ${txid} --genesis genesis.json`,
  ]);
  const relaying = relayingCliOf(chain, rpcUrl);
  await runLines(relaying, [
    ..."get-blockchain-info get-block-count get-raw-mempool get-mempool-info uptime".split(" "),
    ..."get-network-info get-consensus-info get-validators get-bonds get-evidence".split(" "),
    ...["get-block", "get-block-hash", "get-commit", "get-light-block"].map((name) => `${name}: 1`),
    ...["get-balance", "list-unspent", "validate-address"].map((name) => `${name}: ${address}`),
    ...["get-transaction", "wait-for-transaction"].map((name) => `${name}: ${txid}`),
  ]);
  await runLines(relaying, [
    ..."get-best-block-hash get-tx-out-set-info estimate-fee masternode-list".split(" "),
    "get-block-header: 1",
    "get-rules",
    `get-transaction-finality: ${txid}`,
    `decode-raw-transaction: ${hex}`,
    `list-payments: ${address}`,
    `order-address: ${address}`,
    `find-reference: ${"ab".repeat(16)}`,
  ]);
  await takeWallet(chain, cli, address);
  await relayingCliOf(chain, rpcUrl, 0)("get-peer-info");
  await relaying("wait-for-transaction", await relaying<string>("send-raw-transaction", hex));
  await cli("load", ..."--key payer.json --seconds 1 --rate 2 --accounts 2".split(" "));
}

async function takeAdmin(chain: Chain): Promise<void> {
  const { node, keys, token, entries } = chain;
  const ban = { target: "127.9.9.9", durationMs: 600_000 };
  const follower = keys.follower.nodeId;
  const address = `${follower}@127.0.0.1:${node.p2pPort}`;
  const requests: readonly (readonly [route: string, body?: unknown])[] = [
    ["GET /log-level"],
    ["PUT /log-level", { level: "info" }],
    ["GET /peers"],
    ["GET /links"],
    ["PUT /bans", ban],
    ["GET /bans"],
    ["POST /bans/lift", { target: ban.target }],
    ["DELETE /bans"],
    ["GET /drain"],
    ["PUT /drain", { draining: false }],
    ["POST /reload"],
    ["POST /rpc", { jsonrpc: "2.0", id: 1, method: "getblockcount" }],
    ["PUT /faults/:id", { ttlMs: 600_000, dns: { action: "Fail" } }],
    ["GET /faults"],
    ["DELETE /faults/:id"],
    ["DELETE /faults"],
    ["GET /rounds"],
    ["GET /disk"],
    ["DELETE /peers/:id"],
    ["POST /peers", { address }],
    ["GET /unknown"],
  ];
  const linkTimes = async (): Promise<number[]> => {
    const { body } = await exchange(`${node.urls.admin}/peers`, "GET", undefined, token);
    return (JSON.parse(body) as { connectedAtMs: number }[]).map((link) => link.connectedAtMs);
  };
  const [firstLinkAtMs] = await linkTimes();
  for (const [route, body] of requests) {
    const [method = "", path = ""] = route.replace(":id", follower).split(" ");
    const response = await exchange(new URL(path, node.urls.admin).href, method, body, token);
    entries.push([`http admin ${route} status`, String(response.status)]);
    // A link's round-trip time is null if its pongs come late.
    const depth = route === "GET /links" ? 1 : undefined;
    entries.push(...valueEntries(`http admin ${route} body`, JSON.parse(response.body), depth));
  }
  await waitFor("a new link in place of the dropped one", LONGEST_RUN_MS, async () => {
    const isNew = (await linkTimes()).some((atMs) => atMs !== firstLinkAtMs);
    return isNew ? { done: true } : { waiting: "none" };
  });
  const tokenFile = join(chain.folder, "admin-token");
  const cli = relayingCliOf(chain, ["--admin-url", node.urls.admin, "--token-file", tokenFile]);
  await runLines(cli, ["log-level", "reload", "drain: off", "measure-links"]);
  await runLines(cli, [`set-ban: ${ban.target}`, "set-fault: names dns action=Fail"]);
  await runLines(cli, ["list-banned", "list-faults"]);
  await runLines(cli, [`lift-ban: ${ban.target}`, "end-faults", `drop-peer: ${follower}`]);
  await runLines(cli, ["clear-bans", `add-peer: ${address}`]);
}

async function takeListeners({ node, entries }: Chain): Promise<void> {
  for (const path of ["/livez", "/startupz", "/readyz", "/caught-up", "/safe-to-stop", "/status"]) {
    const { status, body } = await exchange(new URL(path, node.urls.ops).href, "GET");
    // Which nested fields of /status are null depends on timing. The generated reference lists them.
    if (status !== 404)
      entries.push(...valueEntries(`http ops GET ${path} body`, JSON.parse(body), 1));
  }
  for (const path of ["/", "/health"]) {
    const { status, body } = await exchange(new URL(path, node.urls.rpc).href, "GET");
    if (status === 200 || status === 503)
      entries.push(...valueEntries(`http rpc GET ${path} body`, JSON.parse(body)));
  }
  const unknown = await exchange(node.urls.rpc, "POST", { jsonrpc: "2.0", id: 1, method: "none" });
  entries.push(...valueEntries("http rpc POST / error", JSON.parse(unknown.body)));
}

async function takeExit({ folder, entries }: Run, cause: string, line: string): Promise<void> {
  const command = line.split(" ");
  const { exitCode, stderr } = await start(folder, command);
  entries.push([`exits ${command[0]} ${cause}`, String(exitCode)]);
  if (command.includes("--json"))
    entries.push(...valueEntries(`json ${command[0]} error`, JSON.parse(stderr)));
}

async function takeExits(chain: Chain): Promise<void> {
  const cli = `time-cli --json --rpc-url ${chain.node.urls.rpc}`;
  await takeExit(chain, "wrong command line", `${cli} get-block`);
  await takeExit(chain, "missing file", `${cli} keys show none.json`);
  await takeExit(chain, "unknown block", `${cli} get-block 999999999`);
  const { testnetAddress } = chain.keys.payer;
  await takeExit(chain, "no coins", `${cli} send ${testnetAddress} 1 --key follower.json`);
  await takeExit(chain, "wrong command line", "timed run --no-such-flag");
  await takeExit(chain, "refused start", "timed run --config none.yaml");
}

const untilLinked = ({ urls }: RunningNode): Promise<boolean> =>
  waitFor("a block and a peer", LONGEST_RUN_MS, async () => {
    const { body } = await exchange(new URL("/status", urls.ops).href, "GET");
    const { height, peers } = JSON.parse(body) as { height: number; peers: { connected: number } };
    return height > 1 && peers.connected > 0 ? { done: true } : { waiting: body };
  });

/** `whileRunning` gets the URL of the validator's operations port. */
export async function takeNode(
  folder: string,
  whileRunning: (opsUrl: string) => Promise<readonly Entry[]>,
): Promise<Entry[]> {
  const run: Run = { folder, entries: [] };
  const files = await writeChain(folder, cliOf(run));
  const node = await startNode(folder);
  const chain = { ...run, ...files, node };
  let follower: RunningNode | undefined;
  try {
    follower = await startNode(folder, `${files.keys.node.nodeId}@127.0.0.1:${node.p2pPort}`);
    await takeOffline(chain);
    await takeSigner(chain);
    await untilLinked(node);
    await takeListeners(chain);
    const [more] = await Promise.all([
      whileRunning(node.urls.ops),
      takePayments(chain),
      takeExits(chain),
    ]);
    run.entries.push(...more);
    await untilLinked(node);
    await takeAdmin(chain);
  } finally {
    const [exitCode] = await Promise.all([node.stop(), follower?.stop()]);
    run.entries.push(["exits timed SIGTERM", String(exitCode)]);
  }
  await takeExit(run, "no node", `time-cli --json --rpc-url ${node.urls.rpc} uptime`);
  const halt = await outputOf(folder, "timed halt show --json --data-dir validator".split(" "));
  return [...run.entries, ...valueEntries("json timed halt show", JSON.parse(halt))];
}
