// Three subnets, each in a network namespace, and a router between them. The router is the namespace of this process,
// which must be new. No namespace has a link to the machine's network, and all of them end with this process.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { run } from "../../../tools/programs/run-command.ts";

/** The first three bytes of each /24. The public ones are reserved for documentation. */
const PREFIXES = { east: "192.0.2", west: "198.51.100", private: "10.0.0" } as const;
const COMMAND_MS = 60_000;

/** Also the name of the router's interface to the subnet. */
export type Subnet = keyof typeof PREFIXES;

/** The router is host 1 of each subnet. */
export const addressIn = (subnet: Subnet, host: number): string => `${PREFIXES[subnet]}.${host}`;

async function execute(line: string, launcher: readonly string[] = []): Promise<void> {
  const [command = "", ...args] = [...launcher, ...line.split(" ")];
  await run(command, args, { timeoutMs: COMMAND_MS, failure: { code: "BENCHMARK_NAMESPACES" } });
}

export class Subnets implements Disposable {
  readonly #pids = new Map<Subnet, number | undefined>();
  readonly #cleanUp = new DisposableStack();

  constructor() {
    // In a new namespace, even the loopback interface is down.
    if (Object.keys(networkInterfaces()).length > 0)
      throw new Error(
        "this needs a new network namespace: use `npm run benchmarks -- net.discovery`",
      );
  }

  /** Creates the subnets. Nobody can open a connection into the private one, except for the router itself. */
  async create(): Promise<void> {
    await execute("ip link set lo up");
    writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
    for (const subnet of Object.keys(PREFIXES) as Subnet[]) await this.#add(subnet);
    await execute("iptables -A FORWARD -o private -m conntrack --ctstate NEW -j DROP");
  }

  /** The command that runs a program in a subnet. */
  launcher(subnet: Subnet): readonly string[] {
    return ["nsenter", `--net=/proc/${this.#pids.get(subnet)}/ns/net`];
  }

  async addAddress(subnet: Subnet, address: string): Promise<void> {
    await execute(`ip address add ${address}/24 dev eth0`, this.launcher(subnet));
    await execute(`ip route replace default via ${addressIn(subnet, 1)}`, this.launcher(subnet));
  }

  /** New connections from the private subnet get this source address, and a random port. */
  async setNatAddress(address: string): Promise<void> {
    const rule = `-s ${addressIn("private", 0)}/24 ! -o private -j SNAT --to-source ${address}`;
    await execute("iptables -t nat -F POSTROUTING");
    await execute(`iptables -t nat -A POSTROUTING ${rule} --random`);
  }

  /** Separates all subnets. The router drops their packets silently. */
  async partition(): Promise<void> {
    await execute("iptables -I FORWARD 1 -j DROP");
  }

  async heal(): Promise<void> {
    await execute("iptables -D FORWARD 1");
  }

  [Symbol.dispose](): void {
    this.#cleanUp.dispose();
  }

  async #add(subnet: Subnet): Promise<void> {
    // `cat` holds the namespace until its input closes. Its echo shows that the namespace exists.
    const holder = spawn("unshare", ["--net", "cat"], { stdio: ["pipe", "pipe", "inherit"] });
    this.#cleanUp.defer(() => holder.stdin.end());
    holder.stdin.write("\n");
    await once(holder.stdout, "data", { signal: AbortSignal.timeout(COMMAND_MS) });
    this.#pids.set(subnet, holder.pid);
    await execute(`ip link add name ${subnet} type veth peer name eth0 netns ${holder.pid}`);
    await execute(`ip address add ${addressIn(subnet, 1)}/24 dev ${subnet}`);
    await execute(`ip link set dev ${subnet} up`);
    for (const device of ["lo", "eth0"])
      await execute(`ip link set dev ${device} up`, this.launcher(subnet));
  }
}
