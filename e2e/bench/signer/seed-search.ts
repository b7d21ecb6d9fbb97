// Searches a namespace and its operator for private keys that only Vault knows. Every 32 bytes that are written in hex
// or base64 are taken as a seed, and their public key is derived. Raw bytes and compressed data are not searched.

import { setTimeout as sleep } from "node:timers/promises";
import { toHex } from "@timecoin/protocol/codec/hex";
import { publicKeyOfNative } from "@timecoin/protocol/crypto/keys";
import { docker } from "../../tools/cluster/docker.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";

const SEED_BYTES = 32;
/** Fits a seed with its public key, or in PKCS #8. Longer base64 is searched only for text. */
const MAX_KEY_BYTES = 96;
/** Hex, base64 or base64url of at least 32 bytes, for grep and for JavaScript. */
const ENCODED = "[A-Za-z0-9+/_-]{43,}";
const KEPT_LOGS = "/var/log/seed-search";
const KEEP_EVERY_MS = 3_000;

function* windowsOf(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at + SEED_BYTES <= bytes.length; at++) yield bytes.subarray(at, at + SEED_BYTES);
}

function* candidatesIn(text: string): Generator<Buffer> {
  for (const word of new Set(text.match(new RegExp(ENCODED, "g")))) {
    const hexRuns = word.match(/[\da-f]{64,}/gi) ?? [];
    // A run may begin with a digit that belongs to the text before it.
    for (const hex of hexRuns.flatMap((run) => [run, run.slice(1)]))
      yield* windowsOf(Buffer.from(hex, "hex"));
    if (hexRuns.length > 0) continue;
    const decoded = Buffer.from(word, "base64");
    if (decoded.length <= MAX_KEY_BYTES) yield* windowsOf(decoded);
    yield* candidatesIn(decoded.toString("latin1"));
  }
}

/** The public keys, as hex, of all possible seeds in a text. */
export const keysExposedBy = (text: string): ReadonlySet<string> =>
  new Set(Array.from(candidatesIn(text), (seed) => toHex(publicKeyOfNative(seed))));

/** Works on kind, whose nodes are containers of the local engine. */
export class SeedSearch implements AsyncDisposable {
  readonly #kube: KubeAccess;
  readonly #nodes: readonly string[];
  readonly #keeping: Promise<unknown>;
  #isOver = false;

  private constructor(kube: KubeAccess, nodes: readonly string[]) {
    this.#kube = kube;
    this.#nodes = nodes;
    // A failure is thrown by the disposal.
    this.#keeping = this.#keepLogsUntilOver().catch((error: unknown) => error);
  }

  /** From now on, the logs of deleted pods are kept. */
  static async begin(kube: KubeAccess): Promise<SeedSearch> {
    return new SeedSearch(
      kube,
      (await kube.list("nodes")).map(({ metadata }) => metadata.name),
    );
  }

  async exposedKeys(): Promise<ReadonlySet<string>> {
    const kube = this.#kube;
    const texts: string[] = [];
    for (const namespace of [kube.namespace, OPERATOR_NAMESPACE]) {
      const kinds = "secrets,configmaps,pods,events,tcn,tct";
      texts.push((await kube.run(["get", kinds, "--namespace", namespace, "-o=json"])).stdout);
    }
    await this.#keepLogs();
    const mounted = (await kube.list("pods")).map(
      ({ metadata }) => `/var/lib/kubelet/pods/${metadata.uid}/volumes`,
    );
    const folders = [KEPT_LOGS, ...mounted, ...(await this.#claimFolders())].join(" ");
    texts.push(await this.#onNodes(`LC_ALL=C grep -rsaohE '${ENCODED}' ${folders} | sort -u`));
    return keysExposedBy(texts.join("\n"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    const cause = await this.#keeping;
    await this.#onNodes(`rm -rf ${KEPT_LOGS}`);
    if (cause !== undefined) throw new Error("the logs of deleted pods were not kept", { cause });
  }

  async #claimFolders(): Promise<readonly string[]> {
    const path = `{.items[?(@.spec.claimRef.namespace=="${this.#kube.namespace}")].spec.hostPath.path}`;
    return (await this.#kube.run(["get", "pv", `-o=jsonpath=${path}`])).stdout.trim().split(" ");
  }

  async #keepLogsUntilOver(): Promise<void> {
    for (; !this.#isOver; await sleep(KEEP_EVERY_MS)) await this.#keepLogs();
  }

  /** A hard link also has the lines that are written later. A pod may vanish during the copy. */
  async #keepLogs(): Promise<void> {
    const logs = [this.#kube.namespace, OPERATOR_NAMESPACE].map(
      (name) => `/var/log/pods/${name}_*`,
    );
    await this.#onNodes(
      `mkdir -p ${KEPT_LOGS} && { cp -rlf ${logs.join(" ")} ${KEPT_LOGS} || true; }`,
    );
  }

  async #onNodes(script: string): Promise<string> {
    const results = await Promise.all(
      this.#nodes.map((node) => docker(["exec", node, "sh", "-c", script], { timeoutMs: 300_000 })),
    );
    return results.map(({ stdout }) => stdout).join("\n");
  }
}
