/**
 * The signers of the fake cluster. Each is the real service with the real guard, started from its pod's arguments and
 * mounts. Only TLS and Vault are replaced.
 */

import { randomBytes } from "node:crypto";
import type { KeyBackend } from "@timecoin/node/signer/key-backend";
import { SignerGuard } from "@timecoin/node/signer/signer-guard";
import { SignerService } from "@timecoin/node/signer/signer-service";
import { MemoryDisk } from "@timecoin/node/test/memory/memory-disk";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import {
  generateKeyPair,
  type KeyPair,
  nodeIdOf,
  publicKeyOf,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import { fail, ok } from "@timecoin/protocol/types/errors";
import { loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import type { SignerClient } from "@timecoin/runtime/signer/signer-client";
import type { SignerRequest } from "@timecoin/runtime/signer/signer-protocol";
import type { JsonObject, KubeObject } from "../src/api/manifest.ts";
import {
  GENESIS_HASH_ANNOTATION,
  NEXT_REFERENCE_ANNOTATION,
  REFERENCE_ANNOTATION,
  SIGNER_LABEL,
} from "../src/desired/labels.ts";
import { systemClock } from "../src/kube/clock.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { NodeResponse } from "../src/observe/health/node-probe.ts";
import { fileIn } from "../src/observe/keys/key-custody.ts";
import { listIn, objectIn, textIn } from "../src/observe/object-facts.ts";
import type { SignerAdminOptions } from "../src/observe/signers/signer-admin.ts";
import { signerFlag } from "../src/observe/signers/signer-facts.ts";
import type { FakeApiServer } from "./fake-apiserver/server.ts";
import { NAMESPACE, silent } from "./kube-harness.ts";

export const VAULT = { address: "https://vault.example:8200", role: "timecoin" };

export const isSignerPod = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[SIGNER_LABEL] !== undefined;

/** The key reference that the pod mounts from this annotation. */
export function referenceIn({ metadata }: KubeObject, annotation: string) {
  const text = metadata.annotations?.[annotation];
  if (text === undefined) return undefined;
  const loaded = loadValidatorKey(text, annotation);
  return loaded.ok && "signer" in loaded.value ? loaded.value : undefined;
}

interface Process {
  readonly id: string;
  readonly files: readonly KeyPair[];
  readonly guard: SignerGuard;
  readonly service: SignerService;
}

export class FakeSigners {
  /** The versions of each transit key. */
  readonly vault = new Map<string, KeyPair[]>();
  isSealed = false;
  /** The source of Vault's keys. */
  randomBytes: (sizeBytes: number) => Uint8Array = randomBytes;
  /** Where Vault listens. */
  address = VAULT.address;
  /** Images whose signer crashes. */
  readonly crashingTags = new Set<string>();
  /** The methods that the operator has called. */
  readonly calls: string[] = [];
  readonly #fake: FakeApiServer;
  /** By the UID of the pod. */
  readonly #processes = new Map<string | undefined, Process>();
  readonly #disk = new MemoryDisk();

  constructor(fake: FakeApiServer) {
    this.#fake = fake;
  }

  /** Starts the pod's process if it can. Returns the status that the kubelet would report. */
  run(pod: KubeObject, tag: string): JsonObject {
    const status = (isReady: boolean, container: JsonObject) => ({
      ...pod.status,
      conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
      containerStatuses: [{ name: "timed", ...container }],
    });
    if (this.crashingTags.has(tag))
      return status(false, { state: { terminated: { exitCode: 1, reason: "Error" } } });
    if ((this.#processes.get(pod.metadata.uid) ?? this.#start(pod)) === undefined)
      return status(false, { state: { waiting: { reason: "ContainerCreating" } } });
    const needsVault = JSON.stringify(pod.spec).includes("/readyz");
    return status(!needsVault || this.#vaultProblem(pod) === undefined, { state: { running: {} } });
  }

  guardOf(member: string): SignerGuard | undefined {
    return this.#processes.get(this.#object("Pod", `demo-${member}-signer-0`)?.metadata.uid)?.guard;
  }

  /** What this node would report. One that gets signatures has bound its signer to its chain. */
  problemOf(node: KubeObject): NodeResponse["signerProblem"] {
    const references = [REFERENCE_ANNOTATION, NEXT_REFERENCE_ANNOTATION].flatMap(
      (each) => referenceIn(node, each) ?? [],
    );
    const { id, host } = references[0]?.signer ?? {};
    if (host === undefined) return undefined;
    const [service = ""] = host.split(".");
    const pod = this.#object("Service", service) && this.#object("Pod", `${service}-0`);
    const running = this.#processes.get(pod?.metadata.uid);
    if (pod === undefined || running === undefined || running.id !== id)
      return { code: "SIGNER_UNREACHABLE", reason: "no such signer" };
    const genesisHash = node.metadata.annotations?.[GENESIS_HASH_ANNOTATION] ?? "";
    if (running.guard.state === undefined) running.guard.serve(genesisHash);
    if (running.guard.state?.genesisHash !== genesisHash)
      return { code: "SIGNER_OTHER_CHAIN", reason: "another chain" };
    const problem = this.#vaultProblem(pod);
    const held = [...running.files, ...(problem === undefined ? this.#versionsFor(pod) : [])];
    if (
      held.some((key) => references.some(({ publicKey }) => equalBytes(publicKey, key.publicKey)))
    )
      return undefined;
    return {
      code: problem === undefined ? "SIGNER_KEY_UNKNOWN" : "SIGNER_BACKEND",
      reason: problem ?? "no such key",
    };
  }

  readonly connect: SignerAdminOptions["connect"] = ({ address, identity }) => {
    const id = nodeIdOf(publicKeyOf(identity));
    const pod = this.#fake.table
      .all(KINDS.Pod)
      .find(({ status }) => status?.["podIP"] === address.host);
    const running = this.#processes.get(pod?.metadata.uid);
    const request = async (sent: SignerRequest) => {
      this.calls.push(sent.method);
      if (running?.id !== address.id || signerFlag(pod?.spec, "admin") !== id)
        return fail("SIGNER_UNREACHABLE", "the handshake failed");
      return await running.service.respond(
        { id, role: "admin", ip: undefined },
        JSON.stringify(sent),
      );
    };
    return { request: request as SignerClient["request"], close: () => undefined };
  };

  #start(pod: KubeObject): Process | undefined {
    const claim = this.#object(
      "PersistentVolumeClaim",
      pod.metadata.name?.replace(/-0$/, "") ?? "",
    );
    const mounted = listIn(objectIn(listIn(pod.spec, "volumes")[0], "projected"), "sources")
      .map((source) => objectIn(source, "secret"))
      .map((source) => [textIn(source, "name"), textIn(listIn(source, "items")[0], "key")] as const)
      .filter(([, file]) => file.endsWith(".json"));
    const [identity, ...files] = mounted.flatMap(([name, file]) => {
      const secret = this.#object("Secret", name);
      const loaded = secret && fileIn(secret, file);
      return loaded?.ok === true ? [loaded] : [];
    });
    if (claim === undefined || identity === undefined || files.length + 1 < mounted.length)
      return undefined;
    const guard = new SignerGuard(`/${claim.metadata.uid}`, this.#disk);
    const backends = [
      backendOf(() => files),
      ...(signerFlag(pod.spec, "vault-key") ? [this.#transit(pod)] : []),
    ];
    const service = new SignerService({ guard, backends, clock: systemClock, log: silent });
    const started = { id: nodeIdOf(identity.publicKey), files, guard, service };
    this.#processes.set(pod.metadata.uid, started);
    return started;
  }

  #transit(pod: KubeObject): KeyBackend {
    const open = backendOf(() => this.#versionsFor(pod));
    const refusal = () => {
      const problem = this.#vaultProblem(pod);
      return problem === undefined ? undefined : fail("SIGNER_BACKEND", problem);
    };
    const create = (version: number) => {
      const versions = this.#versionsFor(pod);
      while (versions.length < version) versions.push(generateKeyPair(this.randomBytes(32)));
      this.vault.set(signerFlag(pod.spec, "vault-key") ?? "", versions);
      return ok(heldKey(versions[version - 1] as KeyPair));
    };
    return {
      ...open,
      keys: async () => refusal() ?? (await open.keys()),
      sign: async (key, message) => refusal() ?? (await open.sign(key, message)),
      create: async (version) => refusal() ?? create(version),
    };
  }

  #versionsFor({ spec }: KubeObject): KeyPair[] {
    return this.vault.get(signerFlag(spec, "vault-key") ?? "") ?? [];
  }

  #vaultProblem({ spec }: KubeObject): string | undefined {
    if (signerFlag(spec, "vault-address") !== this.address)
      return "Vault does not respond: check --vault-address and --vault-ca-file";
    return this.isSealed ? "Vault is sealed" : undefined;
  }

  #object(kind: keyof typeof KINDS, name: string): KubeObject | undefined {
    return this.#fake.table.row(KINDS[kind], NAMESPACE, name)?.object;
  }
}

const heldKey = ({ publicKey }: KeyPair) => ({ publicKey: toHex(publicKey), backend: "memory" });

const backendOf = (pairs: () => readonly KeyPair[]): KeyBackend => ({
  keys: async () => ok(pairs().map(heldKey)),
  async sign({ publicKey }, message) {
    const pair = pairs().find((each) => toHex(each.publicKey) === publicKey);
    return pair ? ok(signWithSeed(pair.seed, message)) : fail("SIGNER_BACKEND", "no such key");
  },
  close: () => undefined,
});
