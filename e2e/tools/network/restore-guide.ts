// A reader of docs/incidents/restore.md, for the network `demo`. Each method runs the blocks of a section as they are
// printed, and those of the pages that it refers to. What the reader saves outlives the namespace.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { STATEMENT } from "@timecoin/operator/internal/api/backup-spec";
import { blocksOf, followGuide, runCommands } from "./guides.ts";
import type { KubeAccess } from "./kube-access.ts";

const PAGE = "restore";
/** Longer than any wait of the pages. */
const TIMEOUT_MS = 660_000;

export class RestoreGuide implements Disposable {
  readonly #kube: KubeAccess;
  readonly #folder = mkdtempSync(join(tmpdir(), "timecoin-restore-"));
  readonly #atHand = join(this.#folder, "at-hand");
  /** Each backup has a new name. A restore takes the latest. */
  #chainBackups = 0;
  #veleroBackups = 0;

  /** `velero` is that program with its first arguments, if the reader has it. */
  constructor(kube: KubeAccess, velero?: readonly string[]) {
    this.#kube = kube;
    mkdirSync(this.#atHand);
    if (velero === undefined) return;
    const script = `#!/bin/sh\nexec ${velero.map((word) => `'${word}'`).join(" ")} "$@"\n`;
    writeFileSync(join(this.#atHand, "velero"), script, { mode: 0o755 });
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Returns the manifest with the genesis pinned, which is from then on the reader's `network.yaml`. */
  async pinGenesis(manifest: object): Promise<object> {
    const expectedGenesisHash = await this.#follow(PAGE, "Pin the genesis");
    const { spec } = manifest as { readonly spec: object };
    const pinned = { ...manifest, spec: { ...spec, expectedGenesisHash } };
    writeFileSync(join(this.#atHand, "network.yaml"), JSON.stringify(pinned));
    return pinned;
  }

  /** Backs up the chain of val-0, and returns the height of the backup. */
  async saveToFiles(): Promise<number> {
    this.#chainBackups += 1;
    const result = await this.#follow("backup", "Back up the chain");
    await this.saveKeys();
    await this.#follow(PAGE, "Save to files");
    return Number(/saved blocks 1 to (\d+)/.exec(result)?.[1]);
  }

  async saveKeys(): Promise<void> {
    await this.#follow(PAGE, "Save the keys");
  }

  async createBucketSecret(credentials: Readonly<Record<string, string>>): Promise<void> {
    const lines = Object.entries(credentials).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(this.#atHand, "bucket.env"), lines.join(""), { mode: 0o600 });
    await this.#follow("backup", "Back up to a bucket");
  }

  async backUpNow(): Promise<void> {
    await this.#follow("backup", "On request");
  }

  /** Applies the manifest with a request and a statement of this moment. */
  async restoreFromBucket(pinned: object): Promise<void> {
    const { spec } = pinned as { readonly spec: object };
    const restore = { requestedAt: new Date().toISOString(), statement: STATEMENT };
    const manifest = { ...pinned, spec: { ...spec, restore } };
    writeFileSync(join(this.#atHand, "network.yaml"), JSON.stringify(manifest));
    await this.#follow(PAGE, "Restore from a bucket");
  }

  async keepVolumes(): Promise<void> {
    await this.#follow(PAGE, "Keep the volumes");
  }

  /** Returns the name of the backup. */
  async backUpWithVelero(): Promise<string> {
    this.#veleroBackups += 1;
    await this.#follow(PAGE, "Back up with Velero");
    return this.#variables().VELERO_BACKUP;
  }

  async applyNetwork(): Promise<void> {
    await this.#follow(PAGE, "Apply the network");
  }

  async removeNewChain(): Promise<void> {
    await this.#follow(PAGE, "Remove a new chain");
  }

  async restoreWithVelero(): Promise<void> {
    await this.#follow(PAGE, "Restore with Velero");
  }

  async restoreKeysAndGenesis(): Promise<void> {
    await this.#follow(PAGE, "Restore keys and genesis");
  }

  async restoreChain(): Promise<void> {
    await this.#approve(await this.#follow(PAGE, "Restore the chain"));
  }

  async recoverQuorum(): Promise<void> {
    await this.#approve(await this.#follow("recovery", "The quorum is lost"));
  }

  /** Applies the network `demo-next`. */
  async startSuccessor(): Promise<void> {
    const [ask = "", apply = ""] = blocksOf("recovery", "A new chain from the last state", 2);
    const options = { member: "", timeoutMs: TIMEOUT_MS };
    await this.#approve(await runCommands(this.#kube, ask, options));
    await runCommands(this.#kube, apply, options);
  }

  /** The last line of `output` names the task. */
  async #approve(output: string): Promise<void> {
    await this.#follow("tasks", "Approve a plan", output.trim().split("\n").at(-1));
  }

  #variables() {
    return {
      NAMESPACE: this.#kube.namespace,
      BACKUP: `demo-backup-${this.#chainBackups}`,
      SAVED: join(this.#folder, `saved-${this.#chainBackups}`),
      VELERO_BACKUP: `${this.#kube.namespace}-${this.#veleroBackups}`,
    };
  }

  /** If the commands fail, the error shows what the network and its tasks wait for. */
  async #follow(page: string, heading: string, task = ""): Promise<string> {
    const reader = { atHand: this.#atHand, variables: this.#variables(), timeoutMs: TIMEOUT_MS };
    try {
      return await followGuide(this.#kube, heading, { page, member: "val-0", task, ...reader });
    } catch (cause) {
      const { stdout } = await this.#kube.run(["get", "tcn,tct,pods,pvc", "-o", "wide"]);
      throw new Error(`"${heading}" failed: ${String(cause)}\n${stdout}`, { cause });
    }
  }
}
