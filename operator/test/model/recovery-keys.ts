/** The keys that the user of operator.recovery can restore: those of a file, or those that the plugin finds in the bucket. */

import { Decrypter } from "age-encryption";
import { parseNetwork } from "../../src/api/network.ts";
import { NETWORK_LABEL } from "../../src/desired/labels.ts";
import { KINDS } from "../../src/kube/kinds.ts";
import type { KubeObject } from "../../src/kube/types.ts";
import { PluginError } from "../../src/plugin/errors.ts";
import { openStoredKeys } from "../../src/plugin/keys/stored-keys.ts";
import { networkObject } from "../facts-fixture.ts";
import { AGE } from "./recovery-features.ts";
import type { RestoreChain } from "./restore-chain.ts";
import type { RestoreWorld } from "./restore-world.ts";

const contentOf = ({ metadata, data }: KubeObject): string => JSON.stringify([metadata.name, data]);

export class SavedKeys {
  /** By their names. */
  readonly objects = new Map<string, KubeObject>();
  readonly #world: RestoreWorld;
  /** The contents of the Secrets of which no saved copy is left. */
  readonly #destroyed = new Set<string>();
  readonly #decrypter = new Decrypter();
  /** By the file's bytes, because decrypting is slow. */
  readonly #texts = new Map<string, Promise<string>>();
  #inputs = "";

  constructor(world: RestoreWorld) {
    this.#world = world;
    this.#decrypter.addIdentity(AGE.identity);
  }

  /** A user whose keys go to the bucket keeps no file. */
  saveToFile(): void {
    if (this.#world.spec.backup?.keys !== undefined) return;
    const { table } = this.#world.bench.fake;
    for (const object of [...table.all(KINDS.Secret), ...table.all(KINDS.ConfigMap)]) {
      const { name = "", labels = {} } = object.metadata;
      if (NETWORK_LABEL in labels && /-(keys(-\d+)?|treasury|genesis)$/.test(name))
        this.objects.set(name, object);
    }
  }

  /** Loses the saved copies of the Secrets with these names. */
  destroy(names: RegExp): void {
    const live = this.#world.bench.fake.table.all(KINDS.Secret);
    for (const object of [...this.objects.values(), ...live]) {
      const { name = "" } = object.metadata;
      if (!names.test(name)) continue;
      this.#destroyed.add(contentOf(object));
      this.objects.delete(name);
    }
  }

  isDestroyed(secret: KubeObject): boolean {
    return this.#destroyed.has(contentOf(secret));
  }

  /** Decrypts the bucket's files as `restore-keys --identity` does, if they have changed. */
  async readBucket(chain: RestoreChain): Promise<void> {
    const { files } = this.#world.kubelet.commands.bucket.keys;
    const nodeId = this.#replacementOf(chain);
    const inputs = files.length === 0 ? "" : [nodeId, ...files.map(({ name }) => name)].join();
    if (inputs === this.#inputs) return;
    this.#inputs = inputs;
    const items = await this.#open(chain, undefined);
    const vouched = nodeId === undefined ? [] : await this.#open(chain, nodeId);
    this.objects.clear();
    for (const item of [...items, ...vouched])
      if (!this.#destroyed.has(contentOf(item))) this.objects.set(item.metadata.name ?? "", item);
  }

  /** No file links the replacement of a party's only key to the genesis, so the user passes its --node-id. */
  #replacementOf({ root, newest }: RestoreChain): string | undefined {
    if (this.#destroyed.size === 0 || this.#world.spec.consortium === undefined) return undefined;
    const first = new Set(root.voters.values());
    return [...newest.voters.values()].find((nodeId) => !first.has(nodeId));
  }

  /** Empty if the plugin finds no keys, which the judge notices if the status says otherwise. */
  async #open(
    { genesisHash }: RestoreChain,
    nodeId: string | undefined,
  ): Promise<readonly KubeObject[]> {
    const { files } = this.#world.kubelet.commands.bucket.keys;
    const parsed = parseNetwork(networkObject({ spec: this.#world.spec }));
    if (!parsed.ok) throw new Error(parsed.reason);
    const decrypt = (bytes: Uint8Array) => this.#decrypt(bytes);
    try {
      const input = { network: parsed.network, genesisHash, files, decrypt, nodeId };
      return (await openStoredKeys(input)).file.items;
    } catch (error) {
      if (error instanceof PluginError) return [];
      throw error;
    }
  }

  #decrypt(bytes: Uint8Array): Promise<string> {
    const file = Buffer.from(bytes).toString("base64");
    const text = this.#texts.get(file) ?? this.#decrypter.decrypt(bytes, "text");
    this.#texts.set(file, text);
    return text;
  }
}
