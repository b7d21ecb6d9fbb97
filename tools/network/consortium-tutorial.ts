// A reader of docs/guides/consortium/consortium-tutorial.md. Each method runs the block of a section as it is printed, for the
// parties that this reader plays on its cluster. Readers on several clusters exchange files through a common folder.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "../cluster/cluster.ts";
import { clusterStages } from "../cluster/cluster-stages.ts";
import { type RunResult, run } from "../programs/run-command.ts";
import { blocksOf } from "./guides.ts";
import { quoted, writeShellSetup } from "./shell-setup.ts";

const PAGE = "consortium-tutorial";
/** Without progress. A party that has missed its turn to restart waits two minutes for the next one. */
const TIMEOUT_MS = 300_000;

/** As the page names them. */
export const FOUNDERS = ["north", "east", "south", "west"] as const;
export const NETWORK = "joint";
/** Of each party's validator. */
export const POD = `${NETWORK}-val-0-0`;

/** Replace the values that the page sets. */
export type Variables = Readonly<Record<string, string>>;

export interface PublishedValidator {
  readonly owner: string;
  readonly publicKey: string;
}

export class ConsortiumTutorial {
  readonly cluster: Cluster;
  /** The reader's working directory. */
  readonly folder: string;
  readonly #parties: readonly string[];
  readonly #setup: string;

  constructor(cluster: Cluster, folder: string, parties: readonly string[] = FOUNDERS) {
    this.cluster = cluster;
    this.folder = folder;
    this.#parties = parties;
    this.#setup = writeShellSetup(cluster);
  }

  async installOperators(): Promise<void> {
    await this.#follow("Install the operators");
  }

  /** Keeps the wallets that exist. */
  async applyNetworks(variables: Variables = {}): Promise<void> {
    const lacking = this.#parties.filter((party) => !this.#has(`${party}-wallet.json`));
    if (lacking.length > 0) await this.#follow("Make the wallets", {}, lacking);
    await this.#follow("Apply the networks", variables);
  }

  async publishEntries(): Promise<void> {
    await this.#follow("Publish the entries");
  }

  /** Keeps a genesis that exists. */
  async assemble(): Promise<void> {
    if (!this.#has("founding.json")) await this.#follow("Assemble the genesis");
  }

  async tryForgedGenesis(): Promise<RunResult> {
    return await this.#follow("Try a forged genesis");
  }

  async accept(): Promise<string> {
    return (await this.#follow("Accept the genesis")).stdout;
  }

  async waitForChain(): Promise<string> {
    return (await this.#follow("Wait for the chain")).stdout;
  }

  async pay(): Promise<string> {
    return (await this.#follow("Make a payment")).stdout;
  }

  async restartAll(): Promise<void> {
    await this.#follow("Restart all at once");
  }

  async cleanUp(): Promise<void> {
    await this.#follow("Clean up");
  }

  /** Runs any commands in the reader's shell, and stops at the first that fails. */
  async shell(
    commands: string,
    variables: Variables = {},
    parties = this.#parties,
  ): Promise<RunResult> {
    const preamble = [
      "set -eu",
      // A port-forward would outlive a failed command.
      "trap 'kill $(jobs -p) 2> /dev/null || true' EXIT",
      `. ${quoted(this.#setup)}`,
      ...blocksOf(PAGE, "Name the parties"),
      `PARTIES=(${parties.join(" ")})`,
      ...Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`),
    ];
    // A failure quotes the start of the arguments, which should be the commands.
    return await run("bash", ["-c", `eval "$PREAMBLE"\n${commands}`], {
      env: { PREAMBLE: preamble.join("\n") },
      cwd: this.folder,
      timeoutMs: TIMEOUT_MS,
      stages: clusterStages(this.cluster),
    });
  }

  /** The validator in the entry file of this name. */
  validatorIn(entry: string): PublishedValidator {
    const text = readFileSync(join(this.folder, `${entry}.json`), "utf8");
    return (JSON.parse(text) as { validators: [PublishedValidator] }).validators[0];
  }

  #has(file: string): boolean {
    return existsSync(join(this.folder, file));
  }

  async #follow(heading: string, variables?: Variables, parties?: readonly string[]) {
    return await this.shell(blocksOf(PAGE, heading).join(""), variables, parties);
  }
}
