// A network of CometBFT validators on loopback addresses, each a process of its own, with the application in it: the
// peer that ours is measured against. The files are those of `cometbft testnet`, with other ports and settings.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type NodePlan, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { run } from "../../../../tools/programs/run-command.ts";
import { DaemonProcess } from "../daemon-process.ts";
import { type Settings, withSettings } from "./settings.ts";

const TESTNET_MS = 60_000;
const ANSWER_MS = 20_000;

/** What all need on loopback, and metrics, which our nodes always have. */
const loopback = ({ host, p2pPort, rpcPort, opsPort }: NodePlan, peers: string): Settings => ({
  ".proxy_app": "kvstore",
  "p2p.laddr": `tcp://${host}:${p2pPort}`,
  "p2p.persistent_peers": peers,
  "p2p.addr_book_strict": false,
  "p2p.allow_duplicate_ip": true,
  "p2p.max_num_inbound_peers": 200,
  "p2p.max_num_outbound_peers": 200,
  "rpc.laddr": `tcp://${host}:${rpcPort}`,
  "rpc.max_request_batch_size": 100,
  "instrumentation.prometheus": true,
  "instrumentation.prometheus_listen_addr": `${host}:${opsPort}`,
});

export class CometbftNode extends DaemonProcess {
  readonly plan: NodePlan;
  readonly #program: string;
  readonly #home: string;

  constructor(plan: NodePlan, program: string, home: string) {
    super(join(home, "node.log"));
    this.plan = plan;
    this.#program = program;
    this.#home = home;
  }

  start(): void {
    this.run(this.#program, ["start", "--home", this.#home]);
  }

  /** The result of an RPC call, such as `commit?height=7`. Throws on an error or no response. */
  async ask<T>(call: string): Promise<T> {
    const url = `${rpcUrlOf(this.plan)}/${call}`;
    const response = await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS) });
    const { result, error } = (await response.json()) as { result?: T; error?: object };
    if (result === undefined) throw new Error(`${call}: ${JSON.stringify(error)}`);
    return result;
  }

  /** Its metrics in the text format of Prometheus. */
  async metrics(): Promise<string> {
    const url = `http://${this.plan.host}:${this.plan.opsPort}/metrics`;
    return await (await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS) })).text();
  }
}

export interface CometbftPlan {
  readonly validators: number;
  readonly settings: Settings;
  /** Peers that each node dials; all if absent. It has about twice as many links. */
  readonly dialled?: number;
  /** The application's part of the genesis. */
  readonly appState?: object;
}

function addAppState(home: string, appState: object): void {
  const path = join(home, "config/genesis.json");
  const genesis = JSON.parse(readFileSync(path, "utf8")) as object;
  writeFileSync(path, JSON.stringify({ ...genesis, app_state: appState }));
}

/** The 1st, 3rd, 7th, ... in the circle: few links, and every node is near. */
const spread = (others: readonly string[]): readonly string[] =>
  others.filter((_, index) => Number.isInteger(Math.log2(index + 2)));

export class CometbftNetwork {
  readonly nodes: readonly CometbftNode[];
  readonly #directory: string;
  readonly #claim: PortClaim;

  private constructor(directory: string, nodes: readonly CometbftNode[], claim: PortClaim) {
    this.#directory = directory;
    this.nodes = nodes;
    this.#claim = claim;
  }

  /** Keys, genesis and configuration of `validators` nodes in a new directory; nothing runs yet. */
  static async create(
    program: string,
    { validators, settings, dialled, appState }: CometbftPlan,
  ): Promise<CometbftNetwork> {
    const directory = mkdtempSync(join(tmpdir(), "cometbft-net-"));
    const addresses = ["--populate-persistent-peers", "--starting-ip-address", "127.0.0.1"];
    const args = ["testnet", "--v", `${validators}`, "--n", "0", "--o", directory, ...addresses];
    await run(program, args, { timeoutMs: TESTNET_MS });
    const { nodes: plans, claim } = await choosePorts(validators, undefined);
    const homes = plans.map((_, index) => join(directory, `node${index}`));
    if (appState !== undefined) for (const home of homes) addAppState(home, appState);
    const configs = homes.map((home) => join(home, "config/config.toml"));
    const written = readFileSync(configs[0] ?? "", "utf8");
    const ids = [...written.matchAll(/([0-9a-f]{40})@/g)].map(([, id]) => id);
    const peers = plans.map(({ host, p2pPort }, index) => `${ids[index]}@${host}:${p2pPort}`);
    const nodes = plans.map((plan, index) => {
      const others = [...peers.slice(index + 1), ...peers.slice(0, index)];
      const linked = dialled === undefined ? others : spread(others).slice(0, dialled);
      const all = { ...loopback(plan, linked.join(",")), ...settings };
      const config = configs[index] ?? "";
      writeFileSync(config, withSettings(readFileSync(config, "utf8"), all));
      return new CometbftNode(plan, program, homes[index] ?? "");
    });
    return new CometbftNetwork(directory, nodes, claim);
  }

  /** Ends every node that still runs and removes the directory. */
  async remove(): Promise<void> {
    for (const node of this.nodes) node.signal("SIGCONT");
    await Promise.all(this.nodes.map((node) => node.end("SIGKILL")));
    rmSync(this.#directory, { recursive: true, force: true });
    this.#claim.release();
  }
}
