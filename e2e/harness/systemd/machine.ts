// A server that systemd has booted, as a container without a network, with the node's npm package installed globally.

import { globSync } from "node:fs";
import { join } from "node:path";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { ensureImageBuilder } from "../../../tools/cluster/cluster.ts";
import { docker } from "../../../tools/cluster/docker.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";

const IMAGE = "timecoin-systemd:test";
const LIMIT = { timeoutMs: 300_000 };

/** systemd needs to mount, and Docker's own filter of system calls would hide whether a unit has one. */
const CONTAINER_FLAGS = [
  "--network=none",
  "--cgroupns=private",
  "--tmpfs=/run",
  "--cap-add=SYS_ADMIN",
  "--cap-add=SYS_PTRACE",
  "--security-opt=apparmor=unconfined",
  "--security-opt=seccomp=unconfined",
];

export class SystemdMachine implements AsyncDisposable {
  readonly #container: string;

  private constructor(container: string) {
    this.#container = container;
  }

  /** The machine is off until `boot`. */
  static async create(): Promise<SystemdMachine> {
    const { buildImage } = await ensureImageBuilder({ yes: true });
    await buildImage({
      image: IMAGE,
      root: import.meta.dirname,
      dockerfile: "Dockerfile",
      inputs: [],
    });
    const { stdout } = await docker(["create", ...CONTAINER_FLAGS, IMAGE], LIMIT);
    return new SystemdMachine(stdout.trim());
  }

  /** npm runs on the host, which knows its registry. */
  async installPackage(): Promise<void> {
    using scratch = disposableFolder("systemd");
    const pack = [fromRoot("tools/packaging/pack.ts"), "node", "--out", scratch.path];
    await run(process.execPath, pack, LIMIT);
    const prefix = join(scratch.path, "prefix");
    const flags = ["--global", "--prefix", prefix, "--ignore-scripts", "--prefer-offline"];
    await run("npm", ["install", ...flags, ...globSync(join(scratch.path, "*.tgz"))], LIMIT);
    await docker(["cp", `${prefix}/.`, `${this.#container}:/usr/local`], LIMIT);
  }

  async boot(): Promise<void> {
    await docker(["start", this.#container], LIMIT);
    await waitFor("systemd has booted", LIMIT.timeoutMs, async () => ({
      done: await this.type("systemctl is-active multi-user.target"),
    }));
  }

  /** Returns when systemd has stopped every unit. */
  async shutDown(): Promise<void> {
    await docker(["stop", "-t", "240", this.#container], LIMIT);
  }

  /** Runs commands as root in its home, and returns their output. Throws if one fails. */
  async type(commands: string): Promise<string> {
    const shell = ["bash", "-euo", "pipefail", "-c", commands];
    return (await docker(["exec", "--workdir=/root", this.#container, ...shell], LIMIT)).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await docker(["rm", "--force", "--volumes", this.#container], LIMIT);
  }
}
