// The nodes of the payment trials: a validator that keeps all blocks, one that prunes, a full node whose link is held
// most of the time, and a validator of another chain. The three can be backed up and restored, and their clock can jump.

import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { Agent } from "node:http";
import { join } from "node:path";
import { createState } from "@timecoin/node/backup/state/create-state";
import { openState } from "@timecoin/runtime/state-summary";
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
import { LocalNetwork, type LocalNetworkOptions, TIMED } from "../processes/local-network.ts";

/** For a step without faults. It is long enough to detect only a hang. */
export const WAIT_MS = 120_000;
export const DAY_MS = 86_400_000;
/** Long enough for requests to meet a payment while it is pending. */
const PACE = { minBlockMs: 150, emptyBlockIntervalMs: 150 };
const POLL_MS = 50;
const HELD_MS = 2_000;
const LINKED_MS = 400;
/** All clients come from one address. */
const FLAGS = [
  "--rpc-max-per-address=5000",
  "--rpc-max-connections=5000",
  "--store-reserve-bytes=0",
];
const PRUNING = [
  "--store-snapshot-every-blocks=8",
  "--store-retain-blocks=24",
  "--store-keep-headers=false",
];

/** The global `fetch` would take much of a trial's CPU time. */
export const overNodeHttp = fetchWith(new Agent({ keepAlive: true }));

const plainFetch: NonNullable<ConnectOptions["fetch"]> = async (url, init) => {
  const { status = 0, body } = await overNodeHttp(url, init);
  return { status, headers: { get: () => null }, body };
};

export const connectWhenReady = (urls: string | readonly string[]): Promise<Network> =>
  waitFor(
    `${String(urls)} has caught up`,
    WAIT_MS,
    async () => ({ done: await connect(urls, { timeoutMs: WAIT_MS, fetch: plainFetch }) }),
    POLL_MS,
  );

export const until = (what: string, holds: () => Promise<boolean> | boolean): Promise<void> =>
  waitFor(
    what,
    WAIT_MS,
    async () => ((await holds()) ? { done: undefined } : { waiting: "" }),
    POLL_MS,
  );

/** Node's flag for a daemon whose clock is ahead by the milliseconds in the file `clock` beside its genesis. */
const SHIFTED_CLOCK = `--import=data:text/javascript,${encodeURIComponent(`
  import { readFileSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  const [file, now] = [process.argv[process.argv.indexOf("--config") + 1], Date.now];
  let aheadMs = 0;
  const read = () => (aheadMs = Number(readFileSync(file.replace(/[^/]+.config.yaml$/, "clock"), "utf8")));
  if (isMainThread) setInterval(read, ${POLL_MS}).unref(), read();
  Date.now = () => now() + aheadMs;
`)}`;

function setClock({ directory }: LocalNetwork, aheadMs: number): void {
  writeFileSync(join(directory, "new-clock"), `${aheadMs}`);
  renameSync(join(directory, "new-clock"), join(directory, "clock"));
}

class FullNode extends DaemonProcess {
  readonly dataDirectory: string;
  readonly #configFile: string;

  /** Its only peer is the first validator, behind the relay. */
  constructor(main: LocalNetwork, relay: LinkRelay, rpcPort: number) {
    super(join(main.directory, "lagging.log"));
    const [directory, host] = [join(main.directory, "lagging"), "127.0.0.1"];
    this.dataDirectory = join(directory, "data");
    this.#configFile = join(directory, "config.yaml");
    const config = {
      profile: "Devnet",
      dataDir: this.dataDirectory,
      genesisFile: main.paths.genesis,
      keys: { nodeKeyFile: "key.json" },
      p2p: { host, port: 0, peers: [`${main.nodeIdOf(main.node(0))}@${host}:${relay.port}`] },
      rpc: { host, port: rpcPort },
      ops: { host, port: 0 },
    };
    mkdirSync(directory);
    writeFileSync(join(directory, "key.json"), formatKey(generateKey()), { mode: 0o600 });
    writeFileSync(this.#configFile, JSON.stringify(config));
  }

  start(...options: readonly string[]): void {
    const args = [SHIFTED_CLOCK, TIMED, "run", "--config", this.#configFile, ...options];
    this.run(process.execPath, args);
  }
}

export type Urls = Readonly<Record<"archive" | "pruned" | "lagging" | "otherChain", string>>;

interface Parts {
  readonly main: LocalNetwork;
  readonly lagging: FullNode;
  readonly urls: Urls;
  readonly aheadMs: number;
  readonly held: AsyncDisposableStack;
}

interface Beginning extends Pick<LocalNetworkOptions, "state"> {
  readonly rulesVersion?: number;
  readonly aheadMs?: number;
}

const startNodes = ({ main, lagging }: Pick<Parts, "main" | "lagging">): void => {
  main.node(0).start(...FLAGS);
  main.node(1).start(...FLAGS, ...PRUNING);
  lagging.start(...FLAGS);
};

function holdMostOfTheTime(relay: LinkRelay): NodeJS.Timeout {
  const hold = (): void => (["there", "back"] as const).forEach((way) => relay.hold(way));
  const relink = (): void => {
    relay.heal();
    setTimeout(hold, LINKED_MS).unref();
  };
  return setInterval(relink, HELD_MS + LINKED_MS);
}

export class TrialNetwork implements AsyncDisposable {
  readonly main: LocalNetwork;
  readonly urls: Urls;
  /** A connection to the archive, without faults. */
  readonly direct: Network;
  readonly #parts: Parts;
  #aheadMs: number;

  private constructor(parts: Parts, direct: Network) {
    [this.main, this.urls, this.direct] = [parts.main, parts.urls, direct];
    [this.#parts, this.#aheadMs] = [parts, parts.aheadMs];
  }

  static async start({ aheadMs = 0, state, ...rules }: Beginning = {}): Promise<TrialNetwork> {
    await using held = new AsyncDisposableStack();
    const [options, remove] = [{ nodeFlags: [SHIFTED_CLOCK] }, (one: LocalNetwork) => one.remove()];
    const main = held.adopt(
      await LocalNetwork.create(2, { ...PACE, ...rules }, { ...options, state }),
      remove,
    );
    const other = held.adopt(await LocalNetwork.create(1, {}, options), remove);
    const { host, p2pPort } = main.node(0).plan;
    const relay = held.adopt(await LinkRelay.open({ host, port: p2pPort }), (one) => one.close());
    const rpcPort = await freePort();
    const lagging = new FullNode(main, relay, rpcPort);
    held.defer(async () => void (await lagging.end("SIGKILL")));
    setClock(main, aheadMs);
    // A client that believes the other chain takes each payment for expired.
    setClock(other, 365 * DAY_MS);
    startNodes({ main, lagging });
    other.node(0).start(...FLAGS);
    const [[archive = "", pruned = ""], [otherChain = ""]] = [main.rpcUrls, other.rpcUrls];
    const urls = { archive, pruned, otherChain, lagging: `http://127.0.0.1:${rpcPort}` };
    await Promise.all([
      other.node(0).waitForHeight(1, WAIT_MS),
      ...Object.values(urls).map(connectWhenReady),
    ]);
    held.adopt(holdMostOfTheTime(relay), clearInterval);
    const direct = await connectWhenReady(archive);
    return new TrialNetwork({ main, lagging, urls, aheadMs, held: held.move() }, direct);
  }

  get #nodes(): readonly (DaemonProcess & { readonly dataDirectory: string })[] {
    return [...this.main.nodes, this.#parts.lagging];
  }

  /** By the nodes' clock. */
  get nowMs(): number {
    return Date.now() + this.#aheadMs;
  }

  /** Moves the nodes' clock, and waits until both validators have a block with the new time. */
  async skipTime(ms: number): Promise<void> {
    setClock(this.main, (this.#aheadMs += ms));
    const { nowMs } = this;
    for (const node of this.main.nodes)
      await until(
        "a block has the new time",
        async () => (await node.rpc<{ timeMs: number }>("getblockchaininfo")).timeMs >= nowMs,
      );
  }

  /** Gives each address a coin. */
  async fund(
    receivers: readonly { readonly to: string; readonly amount: string }[],
  ): Promise<void> {
    for (let at = 0; at < receivers.length; at += 500)
      await this.direct.send({
        from: parseKey(this.main.payerKeyText),
        receivers: receivers.slice(at, at + 500),
      });
    await this.main.settle(WAIT_MS);
  }

  /** Waits until neither validator has a pending transaction. */
  async drain(): Promise<void> {
    for (const node of [...this.main.nodes, this.main.node(0)])
      await until(
        "no transaction is pending",
        async () => (await node.rpc<{ size: number }>("getmempoolinfo")).size === 0,
      );
    await this.main.settle(WAIT_MS);
  }

  /** Copies the disks of the running nodes, all at one moment. */
  async backUp(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.freeze()));
    for (const { dataDirectory } of this.#nodes) {
      rmSync(`${dataDirectory}.backup`, { recursive: true, force: true });
      cpSync(dataDirectory, `${dataDirectory}.backup`, { recursive: true });
    }
    for (const node of this.#nodes) node.signal("SIGCONT");
  }

  async restore(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.end("SIGKILL")));
    for (const { dataDirectory } of this.#nodes) {
      rmSync(dataDirectory, { recursive: true });
      renameSync(`${dataDirectory}.backup`, dataDirectory);
    }
    startNodes(this.#parts);
    await Promise.all([this.urls.archive, this.urls.pruned].map(connectWhenReady));
  }

  /** Ends this chain, and starts another from its backup. Returns that chain, and the last height that it inherits. */
  async startSuccessor(): Promise<{ readonly next: TrialNetwork; readonly height: number }> {
    await Promise.all(this.#nodes.map((node) => node.end("SIGKILL")));
    const { directory, paths } = this.main;
    const source = {
      dataDir: `${this.main.node(0).dataDirectory}.backup`,
      genesisFile: paths.genesis,
    };
    const out = join(directory, "state");
    const { state } = await createState(source, { out, signal: AbortSignal.timeout(WAIT_MS) });
    const next = await TrialNetwork.start({ state: openState(out), aheadMs: this.#aheadMs });
    return { next, height: state.height };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.held.disposeAsync();
  }
}
