// The nodes of the payment trials: two validators, a full node whose link is held most of the time, and a validator of
// another chain.

import { mkdirSync, writeFileSync } from "node:fs";
import { Agent } from "node:http";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import {
  type ConnectOptions,
  connect,
  formatKey,
  generateKey,
  type Network,
  parseKey,
} from "@timecoin/sdk";
import { fetchWith } from "@timecoin/sdk/client/http";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { DaemonProcess } from "../processes/daemon-process.ts";
import { freePort } from "../processes/free-port.ts";
import { LinkRelay } from "../processes/link-relay.ts";
import { LocalNetwork, TIMED } from "../processes/local-network.ts";

/** Long enough for requests to meet a payment while it is pending. */
const PACE = { minBlockMs: 200, emptyBlockIntervalMs: 1_000 };
const HELD_MS = 2_000;
const LINKED_MS = 400;
const START_MS = 120_000;
/** All clients come from one address. */
const RPC_LIMITS = ["--rpc-max-per-address=1000", "--rpc-max-connections=1000"];

const overNodeHttp = fetchWith(new Agent({ keepAlive: true }));

/** The global `fetch` would take much of a trial's CPU time. Chromium and time-cli use their own. */
export const plainFetch: NonNullable<ConnectOptions["fetch"]> = async (url, init) => {
  const { status = 0, body } = await overNodeHttp(url, init);
  return { status, headers: { get: () => null }, body };
};

class FullNode extends DaemonProcess {
  start(configFile: string): void {
    this.run(process.execPath, [TIMED, "run", "--config", configFile, ...RPC_LIMITS]);
  }
}

export interface TrialNetwork extends AsyncDisposable {
  /** A folder for files, which is removed with the network. */
  readonly directory: string;
  readonly genesisFile: string;
  readonly genesisText: string;
  readonly urls: {
    readonly validators: readonly [string, string];
    readonly lagging: string;
    readonly otherChain: string;
  };
  /** One for each validator, without the proxy. */
  readonly direct: readonly [Network, Network];
  /** Gives each address one coin for each time that it is listed, on both chains. */
  fund(addresses: readonly string[], amount: string): Promise<void>;
}

async function startLagging(main: LocalNetwork, relay: LinkRelay, node: FullNode): Promise<string> {
  const directory = join(main.directory, "lagging");
  mkdirSync(directory);
  writeFileSync(join(directory, "key.json"), formatKey(generateKey()), { mode: 0o600 });
  const [host, port] = ["127.0.0.1", await freePort()];
  const config = {
    profile: "Devnet",
    dataDir: "data",
    genesisFile: main.paths.genesis,
    keys: { nodeKeyFile: "key.json" },
    p2p: {
      host,
      port: 0,
      peers: [`${main.nodeIdOf(main.node(0))}@${host}:${relay.port}`],
    },
    rpc: { host, port },
    ops: { host, port: 0 },
  };
  writeFileSync(join(directory, "config.yaml"), JSON.stringify(config));
  node.start(join(directory, "config.yaml"));
  return `http://${host}:${port}`;
}

const connectWhenReady = (url: string): Promise<Network> =>
  waitFor(`${url} has caught up`, START_MS, async () => ({
    done: await connect(url, { timeoutMs: START_MS, fetch: plainFetch }),
  }));

export async function startTrialNetwork(): Promise<TrialNetwork> {
  await using started = new AsyncDisposableStack();
  const remove = (network: LocalNetwork): Promise<void> => network.remove();
  const main = started.adopt(await LocalNetwork.create(2, PACE), remove);
  const other = started.adopt(await LocalNetwork.create(1, PACE), remove);
  for (const node of [...main.nodes, ...other.nodes]) node.start(...RPC_LIMITS);
  const { host, p2pPort: port } = main.node(0).plan;
  const relay = started.adopt(await LinkRelay.open({ host, port }), (one) => one.close());
  const fullNode = new FullNode(join(main.directory, "lagging.log"));
  started.defer(async () => void (await fullNode.end("SIGKILL")));
  const urls = {
    validators: [rpcUrlOf(main.node(0).plan), rpcUrlOf(main.node(1).plan)],
    lagging: await startLagging(main, relay, fullNode),
    otherChain: rpcUrlOf(other.node(0).plan),
  } as const;
  const [first, second, elsewhere, lagging] = await Promise.all([
    connectWhenReady(urls.validators[0]),
    connectWhenReady(urls.validators[1]),
    connectWhenReady(urls.otherChain),
    connectWhenReady(urls.lagging),
  ]);
  const hold = (): void => (["there", "back"] as const).forEach((way) => relay.hold(way));
  const relink = (): void => {
    relay.heal();
    setTimeout(hold, LINKED_MS).unref();
  };
  started.adopt(setInterval(relink, HELD_MS + LINKED_MS), clearInterval);
  const fund = async (addresses: readonly string[], amount: string): Promise<void> => {
    const receivers = addresses.map((to) => ({ to, amount }));
    const [{ txid }] = await Promise.all([
      first.send({ from: parseKey(main.payerKeyText), receivers }),
      elsewhere.send({ from: parseKey(other.payerKeyText), receivers }),
    ]);
    for (const node of [second, lagging]) await node.call("waitfortransaction", { txid });
  };
  const running = started.move();
  return {
    directory: main.directory,
    genesisFile: main.paths.genesis,
    urls,
    fund,
    genesisText: main.genesisText,
    direct: [first, second],
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
