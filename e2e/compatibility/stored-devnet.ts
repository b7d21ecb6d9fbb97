// The stopped devnet of a release (fixtures/README.md), unpacked for today's programs, on free ports and a year later.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type NodePlan, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNode, TIME_CLI, TIMED } from "../harness/processes/local-network.ts";
import { type ChainFacts, fixturePaths } from "./fixtures.ts";

const WAIT_MS = 120_000;
export const YEAR_MS = 365 * 86_400_000;
/** The largest fixture has five nodes, and one more may join. */
const MAX_NODES = 6;

/** Node's flag for a program whose clock shows `nowMs` now. Bans expire, and no node takes blocks from the future. */
export function clockAt(nowMs: number): string {
  const code = `const now = Date.now; Date.now = () => now() + ${nowMs - Date.now()};`;
  return `--import=data:text/javascript,${encodeURIComponent(code)}`;
}

/** The fixture's own ports may be taken. */
export const addressFlags = ({ host, p2pPort, rpcPort, opsPort }: NodePlan): readonly string[] => [
  ...["p2p", "rpc", "ops", "admin"].map((listener) => `--${listener}-host=${host}`),
  `--p2p-port=${p2pPort}`,
  `--p2p-advertise=${host}:${p2pPort}`,
  `--rpc-port=${rpcPort}`,
  `--ops-port=${opsPort}`,
  "--admin-port=0",
];

/** Whether `found` has every value of `recorded`. Later releases add fields. */
function covers(found: unknown, recorded: unknown): boolean {
  if (typeof recorded !== "object" || recorded === null) return found === recorded;
  if (typeof found !== "object" || found === null) return false;
  if (Array.isArray(recorded) && (found as unknown[]).length !== recorded.length) return false;
  return Object.entries(recorded).every(([name, value]) => covers(Reflect.get(found, name), value));
}

/** A release may list the outputs of an address in any order. */
function inOrder(method: string, result: unknown): unknown {
  if (method !== "listunspent") return result;
  const outputs = result as readonly { readonly txid: string; readonly vout: number }[];
  return outputs.toSorted((a, b) => a.txid.localeCompare(b.txid) || a.vout - b.vout);
}

export class StoredDevnet {
  readonly directory: string;
  readonly facts: ChainFacts;
  readonly clock: string;
  readonly #nodes: readonly LocalNode[];
  readonly #claim: PortClaim;

  private constructor(
    release: string,
    { directory, entry }: { readonly directory: string; readonly entry: string },
    ports: Awaited<ReturnType<typeof choosePorts>>,
  ) {
    this.directory = directory;
    this.facts = JSON.parse(readFileSync(fixturePaths(release).facts, "utf8")) as ChainFacts;
    this.clock = clockAt(this.facts.stoppedAtMs + YEAR_MS);
    this.#claim = ports.claim;
    this.#nodes = ports.nodes.map(
      (plan) => new LocalNode(plan, directory, { entry, nodeFlags: [this.clock] }),
    );
  }

  /** `entry` is the nodes' program. Without `basePort`, they get the first free ports of a devnet. */
  static async unpack(release: string, entry = TIMED, basePort?: number): Promise<StoredDevnet> {
    const directory = mkdtempSync(join(tmpdir(), "timecoin-stored-"));
    await run("tar", ["-xzf", fixturePaths(release).devnet, "-C", directory], {
      timeoutMs: WAIT_MS,
    });
    return new StoredDevnet(release, { directory, entry }, await choosePorts(MAX_NODES, basePort));
  }

  /** `number` counts from 1, as the nodes' names do. */
  node(number: number): LocalNode {
    const node = this.#nodes[number - 1];
    if (node === undefined) throw new RangeError(`there is no node ${number}`);
    return node;
  }

  /** Starts a node that dials the first one. */
  start(number: number, ...options: readonly string[]): LocalNode {
    const { host, p2pPort } = this.node(1).plan;
    const nodeId = nodeIdOf(readKeyFile(join(this.directory, "node-1/node-key.json")).publicKey);
    const peers = `--p2p-peers=${number === 1 ? "" : `${nodeId}@${host}:${p2pPort}`}`;
    const node = this.node(number);
    node.start(...addressFlags(node.plan), peers, ...options);
    return node;
  }

  /** Returns what it printed, also if it fails. */
  timed(...args: readonly string[]): Promise<string> {
    return this.#program(TIMED, args);
  }

  /** Like `timed`, for `time-cli` against the first node. */
  cli(...args: readonly string[]): Promise<string> {
    return this.#program(TIME_CLI, ["-r", rpcUrlOf(this.node(1).plan), ...args]);
  }

  /** The recorded calls to which the first node now responds differently. It must be running alone. */
  async differences(): Promise<readonly string[]> {
    const first = this.node(1);
    await waitFor("the RPC listens", WAIT_MS, async () => ({ done: await first.rpc("uptime") }));
    const { genesisHash, height, blockHash, answers } = this.facts;
    const different = covers(await first.answer(), { genesisHash, height, blockHash })
      ? []
      : ["/status"];
    for (const { method, params, result: stored } of answers) {
      // This field describes the release, and not the chain.
      const result =
        method === "getrules" ? { ...(stored as object), newestVersion: NEWEST_RULES } : stored;
      const byHash = method === "getblock" ? [[(result as { hash: string }).hash]] : [];
      for (const each of [params, ...byHash]) {
        const found = await first.rpc(method, each);
        if (!covers(inOrder(method, found), inOrder(method, result)))
          different.push(`${method} ${each.join(" ")}`);
      }
    }
    return different;
  }

  /** Pays from the third account, and returns what `time-cli send --json` printed. */
  pay(genesisFile = "genesis.json"): Promise<string> {
    const to = this.facts.answers.find(({ method }) => method === "getbalance")?.params[0];
    const key = ["--key", "accounts/account-3.json", "--genesis", genesisFile];
    return this.cli("--json", "send", String(to), "1", ...key);
  }

  /** For a program that claims them itself. */
  releasePorts(): void {
    this.#claim.release();
  }

  async remove(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.end("SIGKILL")));
    rmSync(this.directory, { recursive: true, force: true });
    this.#claim.release();
  }

  async #program(entry: string, args: readonly string[]): Promise<string> {
    const options = { cwd: this.directory, timeoutMs: WAIT_MS, allowFailure: true };
    const { stdout, stderr } = await run(process.execPath, [this.clock, entry, ...args], options);
    return stdout + stderr;
  }
}
