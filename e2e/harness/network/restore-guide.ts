// A reader of the pages on backups and restores, for the network `demo`. Each method runs the blocks of a section as
// they are printed. What the reader saves outlives the namespace.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { followGuide } from "../../../tools/network/guides.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";

/** Longer than any wait of the pages. */
const TIMEOUT_MS = 660_000;

export interface BucketRestore {
  /** s3://NAME/PREFIX */
  readonly bucket: string;
  readonly endpoint: string;
  /** By the names of their files, such as AWS_ACCESS_KEY_ID. */
  readonly credentials: Readonly<Record<string, string>>;
  readonly identity: string;
  /** Needed unless the node's image is beside the operator's, with the same tag. */
  readonly image?: string;
}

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
    const expectedGenesisHash = await this.#follow("guides/kubernetes/keys.md", "Pin the genesis");
    const { spec } = manifest as { readonly spec: object };
    const pinned = { ...manifest, spec: { ...spec, expectedGenesisHash } };
    writeFileSync(join(this.#atHand, "network.yaml"), JSON.stringify(pinned));
    return pinned;
  }

  /** Backs up the chain of val-0, and returns the height of the backup. */
  async saveToFiles(): Promise<number> {
    this.#chainBackups += 1;
    const result = await this.#follow("guides/kubernetes/backup.md", "Back up the chain");
    await this.saveKeys();
    await this.download();
    return Number(/saved blocks 1 to (\d+)/.exec(result)?.[1]);
  }

  async download(): Promise<void> {
    await this.#follow("guides/kubernetes/backup.md", "Save to files");
  }

  async saveKeys(): Promise<void> {
    await this.#follow("guides/kubernetes/keys.md", "Save the keys");
  }

  async createBucketSecret(credentials: Readonly<Record<string, string>>): Promise<void> {
    const lines = Object.entries(credentials).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(this.#atHand, "bucket.env"), lines.join(""), { mode: 0o600 });
    await this.#follow("backup", "Back up to a bucket");
  }

  async backUpNow(): Promise<void> {
    await this.#follow("backup", "On request");
  }

  async listBackups(): Promise<string> {
    return await this.#follow("backup", "List the backups");
  }

  async checkKeysAgainstBackup(): Promise<void> {
    await this.#follow("backup", "Check your keys against a backup");
  }

  /** Restores the saved keys and the bucket's credentials too, and gives the statement. */
  async restoreFromBucket(manifest: object): Promise<void> {
    writeFileSync(join(this.#atHand, "network.yaml"), JSON.stringify(manifest));
    await this.#follow("incidents/restore.md", "With a file of saved keys");
  }

  /** Needs no manifest and no genesis hash, and gives the statement. Returns the output. */
  async restoreWithIdentity({
    bucket,
    endpoint,
    credentials,
    identity,
    image,
  }: BucketRestore): Promise<string> {
    const [CREDENTIALS, IDENTITY] = [
      join(this.#folder, "credentials"),
      join(this.#folder, "identity.txt"),
    ];
    mkdirSync(CREDENTIALS, { recursive: true });
    for (const [name, value] of Object.entries(credentials))
      writeFileSync(join(CREDENTIALS, name), value, { mode: 0o600 });
    writeFileSync(IDENTITY, `${identity}\n`, { mode: 0o600 });
    // The page's variables are not quoted, so one of them can carry a further option.
    const ENDPOINT = image === undefined ? endpoint : `${endpoint} --image ${image}`;
    const variables = { BUCKET: bucket, ENDPOINT, CREDENTIALS, IDENTITY };
    return await this.#follow(
      "incidents/restore.md",
      "Restore a lost network from a bucket",
      variables,
    );
  }

  /** For a network that has its chain. It gives the statement, and returns the output. */
  async restoreToTime(time: string): Promise<string> {
    return await this.#follow("incidents/earlier-time.md", "Restore to a time", { TIME: time });
  }

  async keepVolumes(): Promise<void> {
    await this.#follow("guides/kubernetes/backup.md", "Keep the volumes");
  }

  /** Returns the name of the backup. */
  async backUpWithVelero(): Promise<string> {
    this.#veleroBackups += 1;
    await this.#follow("guides/kubernetes/backup.md", "Back up with Velero");
    return this.#variables().VELERO_BACKUP;
  }

  async applyNetwork(): Promise<void> {
    await this.#follow("incidents/restore.md", "1. Apply the network");
  }

  async removeNewChain(): Promise<void> {
    await this.#follow("incidents/restore.md", "Remove a chain that began by mistake");
  }

  async restoreWithVelero(): Promise<void> {
    await this.#follow("incidents/restore.md", "Restore a lost network with Velero");
  }

  async restoreKeysAndGenesis(): Promise<void> {
    await this.#follow("incidents/restore.md", "2. Restore the keys and the genesis");
  }

  async restoreChain(): Promise<void> {
    await this.#follow("incidents/restore.md", "3. Restore the chain");
  }

  async recoverQuorum(): Promise<void> {
    await this.#follow("incidents/halted-chain.md", "Recover the quorum");
  }

  /** Applies the network `demo-next`. */
  async startSuccessor(): Promise<void> {
    await this.#follow("incidents/halted-chain.md", "Start a new chain from the last balances");
  }

  #variables() {
    return {
      NAMESPACE: this.#kube.namespace,
      BACKUP: `demo-backup-${this.#chainBackups}`,
      KEYS: join(this.#folder, `keys-${this.#chainBackups}.json`),
      SAVED: join(this.#folder, `saved-${this.#chainBackups}`),
      VELERO_BACKUP: `${this.#kube.namespace}-${this.#veleroBackups}`,
    };
  }

  /** If the commands fail, the error shows what the network and its tasks wait for. */
  async #follow(
    page: string,
    heading: string,
    more: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const variables = { ...this.#variables(), ...more };
    const reader = { atHand: this.#atHand, variables, timeoutMs: TIMEOUT_MS };
    try {
      return await followGuide(this.#kube, heading, { page, member: "val-0", ...reader });
    } catch (cause) {
      const { stdout } = await this.#kube.run(["get", "tcn,tct,pods,pvc", "-o", "wide"]);
      throw new Error(`"${heading}" of ${page} failed: ${String(cause)}\n${stdout}`, { cause });
    }
  }
}
