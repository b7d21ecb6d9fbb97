// A devnet that is run by the programs of another checkout: what the makers of fixtures share.

import { join } from "node:path";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { planNodes, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { run } from "../../tools/programs/run-command.ts";
import { DaemonProcess } from "../harness/processes/daemon-process.ts";
import { LocalNode } from "../harness/processes/local-network.ts";
import type { ChainFacts } from "./fixtures.ts";

export const WAIT_MS = 120_000;

class DevnetProcess extends DaemonProcess {
  start(args: readonly string[]): void {
    this.run(process.execPath, args);
  }
}

export abstract class CheckoutDevnet<Nodes extends readonly [LocalNode, ...LocalNode[]]> {
  protected readonly checkout: string;
  protected readonly directory: string;
  protected readonly nodes: Nodes;

  constructor(checkout: string, directory: string, count: Nodes["length"], basePort: number) {
    this.checkout = checkout;
    this.directory = directory;
    const entry = join(checkout, "node/src/timed.ts");
    const plans = planNodes(count, basePort, "own");
    this.nodes = plans.map((plan) => new LocalNode(plan, directory, { entry })) as never;
  }

  protected async program(name: "timed" | "time-cli", args: readonly string[]): Promise<string> {
    const entry = join(this.checkout, `node/src/${name}.ts`);
    const options = { cwd: this.directory, timeoutMs: WAIT_MS };
    return (await run(process.execPath, [entry, ...args], options)).stdout;
  }

  /** `time-cli`, at the first node. */
  protected async timeCli(...args: readonly string[]): Promise<Record<string, string>> {
    const url = rpcUrlOf(this.nodes[0].plan);
    return JSON.parse(await this.program("time-cli", ["--json", "-r", url, ...args])) as never;
  }

  /** From the first account. Returns the txid. */
  protected async pay(
    address: string,
    amount: string,
    ...more: readonly string[]
  ): Promise<string> {
    const key = ["--key", "accounts/account-1.json"];
    return (await this.timeCli("send", address, amount, ...key, ...more))["txid"] ?? "";
  }

  /** Runs `timed devnet` until `until` resolves. Returns the addresses of its accounts. */
  protected async begin(flags: string, until: () => Promise<unknown>): Promise<readonly string[]> {
    const devnet = new DevnetProcess(`${this.directory}.log`);
    const timed = join(this.checkout, "node/src/timed.ts");
    devnet.start([timed, "devnet", "--dir", this.directory, ...flags.split(" ")]);
    try {
      await until();
    } finally {
      await devnet.end("SIGTERM");
    }
    return readDevnet(this.directory)?.accounts.map(({ address }) => address) ?? [];
  }

  /** The first node's responses to calls of the form `[method, ...params]`. */
  protected async responses(
    calls: readonly (readonly [string, ...unknown[]])[],
  ): Promise<ChainFacts["answers"]> {
    const responses = [];
    for (const [method, ...params] of calls)
      responses.push({ method, params, result: await this.nodes[0].rpc(method, params) });
    return responses;
  }
}
