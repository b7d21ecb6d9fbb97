// A validator and a full node as processes on the loopback address, made only with the commands that a user has.

import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { outputOf, start } from "./programs.ts";

export interface KeyFacts {
  readonly publicKey: string;
  readonly nodeId: string;
  readonly testnetAddress: string;
}

export interface RunningNode {
  readonly urls: { readonly rpc: string; readonly ops: string; readonly admin: string };
  readonly p2pPort: number;
  /** Sends SIGTERM, and returns the exit code. */
  stop(): Promise<number | undefined>;
}

/** Runs `time-cli --json`; `name` is how its output is recorded. */
export type Cli = <T = unknown>(name: string, ...args: readonly string[]) => Promise<T>;

const KEYS = ["validator", "node", "follower", "payer"] as const;
const CHAIN_ID = "surface-1";
const LISTENER = { host: "127.0.0.1", port: 0 };

/** Writes KEY.json for each key, genesis.json and admin-token. */
export async function writeChain(folder: string, cli: Cli) {
  const made = await Promise.all(
    KEYS.map(async (key) => [key, await cli<KeyFacts>("keys generate", `${key}.json`)]),
  );
  const keys = Object.fromEntries(made) as Record<(typeof KEYS)[number], KeyFacts>;
  const member = `--name one --chain-id ${CHAIN_ID} --validator-key validator.json --node-key node.json`;
  await cli("genesis member", ...member.split(" "), "--out", "member.json");
  const coin = { address: keys.payer.testnetAddress, amount: "2000" };
  const source = {
    chainId: CHAIN_ID,
    profile: "Devnet",
    members: ["member.json"],
    parameters: { faultInjection: true, feePermille: 0, admissionKey: keys.payer.publicKey },
    allocations: [coin, coin, coin],
  };
  writeFileSync(join(folder, "genesis.yaml"), stringify(source));
  await cli("genesis create", "--from", "genesis.yaml", "--out", "genesis.json");
  const token = randomBytes(32).toString("hex");
  writeFileSync(join(folder, "admin-token"), token, { mode: 0o600 });
  return { keys, token };
}

/** Starts the validator, or the full node if the validator's address is given. Its dataDir is its name. */
export async function startNode(folder: string, validator?: string): Promise<RunningNode> {
  const name = validator === undefined ? "validator" : "follower";
  const config = {
    profile: "Devnet",
    dataDir: name,
    genesisFile: "genesis.json",
    keys:
      validator === undefined
        ? { validatorKeyFile: "validator.json", nodeKeyFile: "node.json" }
        : { nodeKeyFile: "follower.json" },
    p2p: { ...LISTENER, peers: validator === undefined ? [] : [validator] },
    rpc: LISTENER,
    ops: LISTENER,
    admin: { ...LISTENER, tokenFile: "admin-token" },
    log: { format: "json" },
  };
  writeFileSync(join(folder, `${name}.yaml`), stringify(config, { aliasDuplicateObjects: false }));
  const flags = ["--config", `${name}.yaml`];
  if (validator === undefined) await outputOf(folder, ["timed", "init", ...flags]);
  const daemon = start(folder, ["timed", "run", ...flags]);
  const started = Promise.withResolvers<RunningNode["urls"] & { readonly p2p: number }>();
  let log = "";
  daemon.stdout.on("data", (chunk: Buffer) => {
    log += chunk.toString();
    const [line] = /^.*"node started".*\n/m.exec(log) ?? [];
    if (line !== undefined) started.resolve(JSON.parse(line));
  });
  void daemon.then(({ stderr }) => started.reject(new Error(`${name} ended: ${stderr}\n${log}`)));
  const { rpc, ops, admin, p2p } = await started.promise;
  const stop = async (): Promise<number | undefined> => {
    daemon.kill("SIGTERM");
    return (await daemon).exitCode;
  };
  return { urls: { rpc, ops, admin }, p2pPort: p2p, stop };
}
