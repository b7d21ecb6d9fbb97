// A newcomer's machine as a container. It has its own engine, which pulls from a registry on its loopback, and a
// checkout of the committed files. On the host's engine it creates only this one container.
import { dirname, join } from "node:path";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { docker, dockerBuild } from "../../../tools/cluster/docker.ts";
import { mirrored } from "../../../tools/cluster/download.ts";
import { lacksSysResource } from "../../../tools/cluster/packages/capability.ts";
import { ensureRuntimeWrapper } from "../../../tools/cluster/packages/runtime-wrapper.ts";
import { releaseOf, type ToolName } from "../../../tools/cluster/releases.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { type RunResult, run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";

const image = "timecoin-newcomer";
const registry = "127.0.0.1:5000";
const home = "/home/node/timecoin";
const limit = { timeoutMs: 600_000 };
/** engine.sh serves it as the mirror of downloads. */
const releaseFolder = "/srv";

/** A text to replace in a file of the checkout. */
export interface Replacement {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Where the engine keeps its images. Each has a configuration file of its name. */
export type ImageStore = "overlay2" | "containerd";

export class NewcomerMachine implements AsyncDisposable {
  readonly #name: string;

  private constructor(name: string) {
    this.#name = name;
  }

  /** A machine with an empty registry. */
  static async start(progress: Progress, store: ImageStore): Promise<NewcomerMachine> {
    await progress.step("newcomer", "building the machine", async () => {
      await dockerBuild(["--network", "host", "-t", image, import.meta.dirname], limit);
    });
    const name = `${image}-${process.pid}`;
    const args = ["run", "-d", "--name", name, "--privileged", "-v", "/var/lib/docker"];
    if (lacksSysResource()) {
      args.push("-v", `${await ensureRuntimeWrapper(progress)}:/usr/local/bin/runtime:ro`);
    }
    await docker([...args, "-e", `IMAGE_STORE=${store}`, image], limit);
    const machine = new NewcomerMachine(name);
    await waitFor("the newcomer's engine", 60_000, async () => {
      const { exitCode } = await machine.root("docker info", true);
      return exitCode === 0 ? { done: undefined } : { waiting: "it does not respond" };
    });
    return machine;
  }

  /** Puts a local image into the machine's registry as `official`. Returns the digest that it has there. */
  async offer(local: string, official: string): Promise<string> {
    using scratch = disposableFolder("newcomer");
    const archive = join(scratch.path, "image.tar");
    await docker(["save", "-o", archive, local], limit);
    await this.#send("docker load --quiet", archive, "root");
    const pushed = `${registry}/${official}`;
    await this.root(`docker tag ${local} ${pushed} && docker push --quiet ${pushed}`);
    const digests = await this.root(`docker inspect -f '{{join .RepoDigests " "}}' ${pushed}`);
    // Only the registry keeps it: the newcomer has pulled nothing yet.
    await this.root(`docker image rm --force ${local} ${pushed}`);
    return /sha256:[0-9a-f]{64}/.exec(digests.stdout)?.[0] ?? "";
  }

  /** Offers a program as its official release. Returns the change that makes the checkout expect its sum. */
  async release(tool: ToolName, path: string): Promise<Replacement> {
    const platform = process.arch === "arm64" ? "linux-arm64" : "linux-amd64";
    const { address, sha256, member } = releaseOf(tool, platform);
    const file = mirrored(address, releaseFolder);
    await this.#send(
      `install -D /dev/stdin ${member === undefined ? file : `/tmp/${member}`}`,
      path,
      "root",
    );
    if (member !== undefined)
      await this.root(`mkdir -p ${dirname(file)} && tar -czf ${file} -C /tmp ${member}`);
    const { stdout } = await this.root(`sha256sum ${file}`);
    return { file: "tools/cluster/releases.ts", from: sha256, to: stdout.slice(0, 64) };
  }

  /** Empties the engine and the newcomer's home. Then unpacks what is committed of the repository at `root`. */
  async checkOut(root: string, replacements: readonly Replacement[]): Promise<void> {
    await this.root(
      "docker system prune --all --force --volumes && find /home/node -mindepth 1 -delete",
    );
    using scratch = disposableFolder("newcomer");
    const archive = join(scratch.path, "checkout.tar");
    await run("git", ["-C", root, "archive", "-o", archive, "HEAD"], limit);
    await this.#send(`mkdir -p ${home} && tar -x -C ${home}`, archive, "node");
    for (const { file, from, to } of replacements)
      await this.newcomer(`sed -i 's|${from}|${to}|' ${file} && grep -q '${to}' ${file}`);
  }

  /** Runs a shell command in the checkout as the newcomer. */
  async newcomer(command: string, timeoutMs = limit.timeoutMs): Promise<RunResult> {
    const args = ["exec", "-u", "node", "-w", home, this.#name, "sh", "-c", command];
    return await docker(args, { timeoutMs });
  }

  async root(command: string, allowFailure = false): Promise<RunResult> {
    return await docker(["exec", this.#name, "sh", "-c", command], { ...limit, allowFailure });
  }

  async #send(command: string, inputFile: string, user: string): Promise<void> {
    const args = ["exec", "-i", "-u", user, this.#name, "sh", "-c", command];
    await docker(args, { ...limit, inputFile });
  }

  /** Removes the machine with all that it made. */
  async [Symbol.asyncDispose](): Promise<void> {
    await docker(["rm", "-f", "-v", this.#name], limit);
  }
}
