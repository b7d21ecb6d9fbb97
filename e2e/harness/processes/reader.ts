// The environment of a user who follows a guide outside Kubernetes: a directory, the two programs, and ports for one
// node.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type NodePlan, opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { installPrograms } from "../../../tools/network/guides.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { DaemonProcess } from "./daemon-process.ts";

const WAIT_MS = 120_000;

export class Reader extends DaemonProcess {
  readonly directory: string;
  /** Where its own node listens. */
  readonly plan: NodePlan;
  /** The node that `time-cli` asks. */
  rpcUrl = "";
  readonly #claim: PortClaim;

  private constructor(directory: string, plan: NodePlan, claim: PortClaim) {
    super(join(directory, "node.log"));
    this.directory = directory;
    this.plan = plan;
    this.#claim = claim;
  }

  static async create(): Promise<Reader> {
    const directory = mkdtempSync(join(tmpdir(), "timecoin-reader-"));
    installPrograms(directory);
    const { nodes, claim } = await choosePorts(1, undefined);
    if (nodes[0] === undefined) throw new Error("no ports were chosen");
    return new Reader(directory, nodes[0], claim);
  }

  /** What the commands print. */
  async type(commands: string): Promise<string> {
    return (await run("bash", this.#script(commands), { timeoutMs: WAIT_MS })).stdout;
  }

  /** Commands that end with `timed run`. It returns once that node has a block; the log begins again. */
  async start(commands: string): Promise<void> {
    const { host, p2pPort, rpcPort, opsPort } = this.plan;
    const ports = Object.entries({ p2p: p2pPort, rpc: rpcPort, ops: opsPort })
      .map(([name, port]) => `--${name}-host ${host} --${name}-port ${port}`)
      .join(" ");
    rmSync(join(this.directory, "node.log"), { force: true });
    this.run("bash", this.#script(commands.replace(/^timed run/m, `exec timed run ${ports}`)));
    await this.waitForLog("block committed", WAIT_MS);
  }

  async remove(): Promise<void> {
    await this.end("SIGKILL");
    rmSync(this.directory, { recursive: true });
    this.#claim.release();
  }

  /** Beside other nodes on one machine its node cannot have the usual ports. */
  #script(commands: string): readonly string[] {
    const own = commands.replaceAll("http://127.0.0.1:24103", opsUrlOf(this.plan));
    const settings = `PATH="$PWD:$PATH" TIME_RPC_URL='${this.rpcUrl}' no_proxy='*'`;
    return ["-euc", `cd '${this.directory}'\nexport ${settings}\n${own}`];
  }
}
