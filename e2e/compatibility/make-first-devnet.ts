// Makes the stopped devnet of the rules-0 build with its own programs, by their command lines only, and notes what they
// reported. Its chain has everything that the state of those rules can hold: payments, failed rounds, a second epoch
// and an ejected validator.

import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { type NodePlan, opsUrlOf, planNodes, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { DaemonProcess } from "../tools/processes/daemon-process.ts";
import { LocalNode } from "../tools/processes/local-network.ts";
import { run } from "../tools/run-command.ts";
import { waitFor } from "../tools/wait-for.ts";
import type { ChainFacts } from "./fixtures.ts";

const WAIT_MS = 120_000;
const BASE_PORT = 24_900;
const SECOND_EPOCH = 61;

type Five = readonly [LocalNode, LocalNode, LocalNode, LocalNode, LocalNode];

/** The fields of /status that are used here. Today's schema refuses that release's response. */
interface Status {
  readonly genesisHash: string;
  readonly validators: { readonly ejected: readonly unknown[] };
}

class DevnetProcess extends DaemonProcess {
  start(args: readonly string[]): void {
    this.run(process.execPath, args);
  }
}

const statusOf = async ({ plan }: LocalNode): Promise<Status> =>
  (await (await fetch(`${opsUrlOf(plan)}/status`)).json()) as Status;

/** Returns the height that it has reached. */
const reach = (node: LocalNode, height: number): Promise<number> =>
  waitFor(
    `${node.plan.name}: height ${height}`,
    WAIT_MS,
    async () => {
      const found = await node.rpc<number>("getblockcount");
      return found >= height ? { done: found } : { waiting: `height ${found}` };
    },
    10,
  );

class Maker {
  readonly #checkout: string;
  readonly #directory: string;
  readonly #nodes: Five;
  /** A second process with the key of the fifth validator. */
  readonly #twin: LocalNode;

  constructor(checkout: string, directory: string) {
    this.#checkout = checkout;
    this.#directory = directory;
    const entry = join(checkout, "node/src/timed.ts");
    const nodeOf = (plan: NodePlan) => new LocalNode(plan, directory, { entry });
    const nodes = planNodes(6, BASE_PORT, "own").map(nodeOf) as [...Five, LocalNode];
    this.#twin = nodes[5];
    this.#nodes = [nodes[0], nodes[1], nodes[2], nodes[3], nodes[4]];
  }

  async make(): Promise<ChainFacts> {
    try {
      const addresses = await this.#begin();
      await this.#eject();
      const txids = [];
      for (const amount of ["12.5", "0.001", "700000"])
        txids.push(
          (
            await this.#timeCli(
              "send",
              addresses[1] ?? "",
              amount,
              "--key",
              "accounts/account-1.json",
            )
          )["txid"] ?? "",
        );
      await this.#stopOneBlockApart();
      return await this.#facts(addresses, txids);
    } finally {
      await Promise.all([...this.#nodes, this.#twin].map((node) => node.end("SIGKILL")));
    }
  }

  /** `time-cli`, at the first node. */
  async #timeCli(...args: readonly string[]): Promise<Record<string, string>> {
    const cli = [
      join(this.#checkout, "node/src/time-cli.ts"),
      "--json",
      "-r",
      rpcUrlOf(this.#nodes[0].plan),
    ];
    const options = { cwd: this.#directory, timeoutMs: WAIT_MS };
    return JSON.parse((await run(process.execPath, [...cli, ...args], options)).stdout) as never;
  }

  /** `timed devnet` until its second block. Returns the addresses of its accounts. */
  async #begin(): Promise<readonly string[]> {
    const devnet = new DevnetProcess(`${this.#directory}.log`);
    const shape = ["-n", "5", "--block-interval", "400", "--base-port", `${BASE_PORT}`];
    const timed = join(this.#checkout, "node/src/timed.ts");
    devnet.start([timed, "devnet", "--dir", this.#directory, ...shape]);
    try {
      await Promise.all(this.#nodes.map((node) => reach(node, 2)));
    } finally {
      await devnet.end("SIGTERM");
    }
    return readDevnet(this.#directory)?.accounts.map(({ address }) => address) ?? [];
  }

  /** The fifth validator and its twin propose different blocks in one round. */
  async #eject(): Promise<void> {
    const [first, second, third, fourth, fifth] = this.#nodes;
    const twin = join(this.#directory, this.#twin.plan.name);
    cpSync(join(this.#directory, fifth.plan.name), twin, { recursive: true });
    rmSync(join(twin, "node-key.json"));
    await this.#timeCli("keys", "generate", join(twin, "node-key.json"));
    const { host, p2pPort } = this.#twin.plan;
    const hosts = ["p2p", "rpc", "ops"].map((listener) => `--${listener}-host=${host}`);
    this.#twin.start(...hosts, `--p2p-advertise=${host}:${p2pPort}`);
    // Both must be up before there is a quorum, or one finds the other's signatures and stops signing.
    for (const node of [first, second, fifth]) node.start();
    await Promise.all([first, second, fifth, this.#twin].map((node) => reach(node, 2)));
    for (const node of [third, fourth]) node.start();
    await waitFor("the fifth validator is ejected", WAIT_MS, async () =>
      (await statusOf(first)).validators.ejected.length > 0
        ? { done: undefined }
        : { waiting: "no evidence" },
    );
    await Promise.all([fifth, this.#twin].map((node) => node.end("SIGTERM")));
    rmSync(twin, { recursive: true });
  }

  /**
   * The fourth validator is down for some of its leader slots. Then the second is killed, and the first and third a
   * block later. The fourth stops last, because the others need it for that block.
   */
  async #stopOneBlockApart(): Promise<void> {
    const [first, second, third, fourth] = this.#nodes;
    await fourth.end("SIGTERM");
    await reach(first, Math.max(SECOND_EPOCH - 6, (await reach(first, 0)) + 9));
    fourth.start();
    await reach(fourth, SECOND_EPOCH);
    const height = await reach(second, (await reach(second, 0)) + 1);
    await second.end("SIGKILL");
    await Promise.all([first, third].map((node) => reach(node, height + 1)));
    await Promise.all([first, third, fourth].map((node) => node.end("SIGKILL")));
  }

  /** Alone, a node has no quorum, so its chain does not change. */
  async #alone<T>(node: LocalNode, query: (height: number) => Promise<T>): Promise<T> {
    node.start();
    const result = await query(await reach(node, 1));
    await node.end("SIGTERM");
    return result;
  }

  async #facts(addresses: readonly string[], txids: readonly string[]): Promise<ChainFacts> {
    const [first, second] = this.#nodes;
    const behind = await this.#alone(second, (height) => Promise.resolve(height));
    return await this.#alone(first, async (height) => {
      if (height !== behind + 1)
        throw new Error(`it stopped at ${behind} and ${height}: run it again`);
      const calls: readonly (readonly [string, ...unknown[]])[] = [
        ...addresses.flatMap(
          (address) =>
            [
              ["getbalance", address],
              ["listunspent", address],
            ] as const,
        ),
        ...txids.map((txid) => ["gettransaction", txid] as const),
        ...Array.from({ length: height }, (_, index) => ["getblock", index + 1] as const),
      ];
      const answers = [];
      for (const [method, ...params] of calls)
        answers.push({ method, params, result: await first.rpc(method, params) });
      const { genesisHash } = await statusOf(first);
      const blockHash = await first.rpc<string>("getblockhash", [height]);
      return { stoppedAtMs: Date.now(), genesisHash, height, blockHash, answers };
    });
  }
}

/** `directory` is empty, and holds the devnet afterwards. */
export const makeFirstDevnet = (checkout: string, directory: string): Promise<ChainFacts> =>
  new Maker(checkout, directory).make();
