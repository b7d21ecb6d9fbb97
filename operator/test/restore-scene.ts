/** A network whose blocks, keys and spec are in a bucket, and a user who restores it with the plugin. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import { Decrypter, Encrypter, generateIdentity, identityToRecipient } from "age-encryption";
import { parseNetwork, type TimeCoinNetwork } from "../src/api/network.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { BackupBench, BUCKET, CREDENTIALS, type Spec } from "./backup-bench.ts";
import { BenchKubectl } from "./bench-kubectl.ts";
import { endsIn } from "./fake-plugin-reads.ts";
import { OWNED } from "./operator-bench.ts";

export const IDENTITY = await generateIdentity();
const RECIPIENT = await identityToRecipient(IDENTITY);
export const BACKUP = { schedule: "Never", bucket: BUCKET, keys: { recipients: [RECIPIENT] } };

export interface StoredFile {
  readonly items: readonly KubeObject[];
  readonly spec?: JsonObject;
}

export class RestoreScene implements AsyncDisposable {
  readonly world: BackupBench;
  readonly kubectl: BenchKubectl;
  readonly folder = mkdtempSync(join(tmpdir(), "timecoin-restore-"));
  genesisHash = "";

  private constructor(world: BackupBench) {
    this.world = world;
    this.kubectl = new BenchKubectl(world);
    for (const [name, text] of Object.entries({ ...CREDENTIALS, identity: IDENTITY }))
      this.write(name, text);
  }

  static async start(spec: Spec = {}): Promise<RestoreScene> {
    const scene = new RestoreScene(await BackupBench.start());
    const { world } = scene;
    await world.createSecret();
    world.bench.applyNetwork({ spec: { backup: BACKUP, ...spec } });
    await world.bench.converge();
    scene.genesisHash = world.status().chain?.genesisHash ?? "";
    await world.reach("Stored", "KeysSaved");
    await world.until(() => endsIn(world.bucket, scene.genesisHash).length > 4);
    return scene;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.folder, { recursive: true });
    await this.world.close();
    if (this.kubectl.transcript.includes(IDENTITY.slice(16, 40)))
      throw new Error("an argument or the output has the identity");
  }

  write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }

  /** The options of a restore that has no manifest. */
  get fromBucket(): string {
    const { folder } = this;
    return `--bucket=s3://${BUCKET.name} --endpoint=${BUCKET.endpoint} --credentials-dir=${folder} --identity=${folder}/identity`;
  }

  network(): TimeCoinNetwork {
    const parsed = parseNetwork(this.world.bench.object("TimeCoinNetwork", "demo"));
    if (!parsed.ok) throw new Error(parsed.reason);
    return parsed.network;
  }

  /** The oldest first. */
  blocks(): LastBlock[] {
    return endsIn(this.world.bucket, this.genesisHash);
  }

  /** The next members have the blocks up to this one, and no sign states. */
  expectMembersAt({ height }: LastBlock): void {
    const { cluster } = this.world.bench;
    for (let number = 0; number < 4; number++) {
      cluster.lostStates.add(`demo-val-${number}-0`);
      cluster.behind.set(`demo-val-${number}-0`, height);
    }
  }

  loseNamespace(last = this.blocks().at(-1)): void {
    const { bench } = this.world;
    if (last !== undefined) this.expectMembersAt(last);
    for (const kind of [...OWNED, "Pod", "TimeCoinTask", "TimeCoinNetwork"] as const)
      for (const name of bench.names(kind)) bench.remove(kind, name);
    bench.restart();
  }

  installOperator(image = "registry.example/operator:1.5.0", name = "operator"): Promise<void> {
    const labels = { "app.kubernetes.io/name": "timecoin-operator" };
    const spec = { template: { spec: { containers: [{ name: "operator", image }] } } };
    const metadata = { name, namespace: "chain", labels };
    return this.world.bench.createForeign("Deployment", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec,
    });
  }

  async newestFile(): Promise<StoredFile> {
    const decrypter = new Decrypter();
    decrypter.addIdentity(IDENTITY);
    const bytes = Buffer.from(this.world.bucket.keys.files.at(-1)?.base64 ?? "", "base64");
    return JSON.parse(await decrypter.decrypt(bytes, "text")) as StoredFile;
  }

  /** As anyone can who may write to the bucket. */
  async addFile(file: object): Promise<void> {
    const encrypter = new Encrypter();
    encrypter.addRecipient(RECIPIENT);
    this.world.bucket.keys.add("other", await encrypter.encrypt(JSON.stringify(file)));
  }
}
