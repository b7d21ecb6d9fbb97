/**
 * The operator as the administrator of signers. It reads their Secrets by name and caches only ids. A request has a
 * short timeout, and after a failure its pod is not asked for a while, so a broken signer cannot hold up reconciles.
 * The failure is kept for the status.
 */

import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, fail } from "@timecoin/protocol/types/errors";
import { SignerClient, type SignerClientOptions } from "@timecoin/runtime/signer/signer-client";
import {
  SIGNER_PORT,
  type SignerRequest,
  type SignerResult,
  type SignerValue,
} from "@timecoin/runtime/signer/signer-protocol";
import { keyInSigner, type ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import type { KubeObject } from "../../api/manifest.ts";
import { NODE_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { signerAdminName, signerName } from "../../desired/names.ts";
import { SIGNER_ADMIN_FILE } from "../../desired/signers/signer.ts";
import { SIGNER_IDENTITY_FILE } from "../../desired/signers/signer-pod.ts";
import type { Clock } from "../../kube/clock.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { Facts, SignerFacts, SignerPodFacts } from "../../plan/facts.ts";
import { YOUNG_KEY_MS } from "../keys/key-age.ts";
import { fileIn, type NetworkRef } from "../keys/key-custody.ts";
import { lruCache } from "../lru.ts";
import { isLeftover } from "../object-facts.ts";

export interface SignerAdminOptions {
  readonly http: Pick<KubeHttp, "get">;
  readonly clock: Clock;
  readonly connect?:
    | ((options: SignerClientOptions) => Pick<SignerClient, "request" | "close">)
    | undefined;
}

export interface SignerTarget {
  readonly network: NetworkRef;
  readonly member: string;
  readonly pod: SignerPodFacts | undefined;
}

interface SecretIds {
  /** One for each file; absent if the Secret is missing or unusable. */
  readonly ids?: readonly string[];
  readonly problem?: string;
}

type Failure = Extract<SignerResult<never>, { ok: false }>;

/** Longer than a signer waits for Vault, so that its own reason arrives. */
const TIMEOUT_MS = 6_000;
const PAUSE_MS = 2_000;
/** The pause is also this many times as long as the failed request took. */
const PAUSE_FACTOR = 4;
/** A failed check of Vault holds up an observation, so its pause is longer. */
const CHECK_PAUSE_FACTOR = 15;
const REPORTED_MS = 30_000;
const MAX_REMEMBERED = 10_000;

export class SignerAdmin {
  readonly #options: SignerAdminOptions;
  readonly #secrets = lruCache<SecretIds & { readonly readMs: number }>(MAX_REMEMBERED);
  /** By the UID of the pod. */
  readonly #failures = lruCache<{ readonly failure: Failure; readonly againMs: number }>(
    MAX_REMEMBERED,
  );
  /** By the UID of the pod. */
  readonly #vaultChecks = lruCache<{
    readonly problem: string | undefined;
    readonly againMs: number;
  }>(MAX_REMEMBERED);

  constructor(options: SignerAdminOptions) {
    this.#options = options;
  }

  /** At most `maxAgeMs` old. */
  async idsOf(
    network: NetworkRef,
    member: string,
    maxAgeMs: number,
  ): Promise<Pick<SignerFacts, "ids" | "problem">> {
    const shared = await this.#idsIn(
      network,
      signerAdminName(network.name),
      [SIGNER_ADMIN_FILE],
      maxAgeMs,
    );
    const own = await this.#idsIn(
      network,
      signerName(network.name, member),
      [SIGNER_IDENTITY_FILE, NODE_KEY_FILE],
      maxAgeMs,
    );
    const problem = shared.problem ?? own.problem;
    if (problem !== undefined) return { problem };
    const [admin] = shared.ids ?? [];
    const [signer, firstNode] = own.ids ?? [];
    return admin && signer && firstNode ? { ids: { admin, signer, firstNode } } : {};
  }

  /** Why a recent request to this pod has failed. */
  problemOf(pod: SignerPodFacts | undefined): string | undefined {
    const last = this.#failures.get(pod?.uid ?? "");
    if (last === undefined || this.#options.clock.monotonicMs() > last.againMs + REPORTED_MS)
      return undefined;
    return `${last.failure.code}: ${last.failure.reason.slice(0, 300)}`;
  }

  /** Asks a signer that is ready without Vault whether it can use Vault, until it has done so once. */
  async vaultProblemOf(target: SignerTarget): Promise<string | undefined> {
    const { pod } = target;
    if (pod?.ready !== true || pod.hasKeyFile !== true || pod.vaultAddress === undefined)
      return undefined;
    const { clock } = this.#options;
    const last = this.#vaultChecks.get(pod.uid);
    const sentMs = clock.monotonicMs();
    if (last !== undefined && (last.problem === undefined || sentMs < last.againMs))
      return last.problem;
    const status = await this.request(target, { method: "status" });
    const problem = (status.ok ? status.value.problem : status.reason)?.slice(0, 300);
    const againMs =
      sentMs + Math.max(PAUSE_MS, CHECK_PAUSE_FACTOR * (clock.monotonicMs() - sentMs));
    this.#vaultChecks.set(pod.uid, { problem, againMs });
    return problem;
  }

  /** Undefined if the signer or Vault fails, because a key may then exist without being listed. */
  async keysHeldBy(target: SignerTarget): Promise<readonly string[] | undefined> {
    const status = await this.request(target, { method: "status" });
    if (!status.ok || status.value.problem !== null) return undefined;
    return status.value.keys.map(({ publicKey }) => publicKey);
  }

  /** Rejects only if the API server fails. */
  async request<R extends SignerRequest>(
    { network, member, pod }: SignerTarget,
    request: R,
  ): Promise<SignerResult<SignerValue<R["method"]>>> {
    const { clock, connect = (options) => new SignerClient(options) } = this.#options;
    if (pod?.address === undefined) return fail("SIGNER_UNREACHABLE", "the signer does not run");
    const last = this.#failures.get(pod.uid);
    if (last !== undefined && clock.monotonicMs() < last.againMs) return last.failure;
    const { ids } = await this.idsOf(network, member, YOUNG_KEY_MS);
    const secret = ids && (await this.#read(network, signerAdminName(network.name)));
    const admin = secret && fileIn(secret, SIGNER_ADMIN_FILE);
    if (ids === undefined || admin?.ok !== true)
      return fail("SIGNER_FORBIDDEN", "a Secret of the signer is missing");
    const address = { id: ids.signer, host: pod.address, port: SIGNER_PORT };
    const client = connect({ address, identity: admin.seed, timeoutMs: TIMEOUT_MS });
    admin.seed.fill(0);
    const sentMs = clock.monotonicMs();
    const result = await client.request(request);
    client.close();
    const nowMs = clock.monotonicMs();
    const againMs = nowMs + Math.max(PAUSE_MS, PAUSE_FACTOR * (nowMs - sentMs));
    if (result.ok) this.#failures.delete(pod.uid);
    else this.#failures.set(pod.uid, { failure: result, againMs });
    return result;
  }

  /** A key in this signer. */
  keyIn(target: SignerTarget, publicKey: Uint8Array): ValidatorKey {
    return keyInSigner({ request: (request) => this.request(target, request) }, publicKey);
  }

  async #idsIn(
    network: NetworkRef,
    name: string,
    files: readonly string[],
    maxAgeMs: number,
  ): Promise<SecretIds> {
    const key = `${network.uid}/${name}`;
    const known = this.#secrets.get(key);
    const readMs = this.#options.clock.monotonicMs();
    if (known !== undefined && readMs - known.readMs < maxAgeMs) return known;
    const secret = await this.#read(network, name);
    this.#secrets.delete(key);
    if (secret === undefined) return {};
    if (secret.metadata.deletionTimestamp !== undefined || isLeftover(secret, network))
      return { problem: `Secret ${name} is being deleted` };
    const ids: string[] = [];
    for (const file of files) {
      const loaded = fileIn(secret, file);
      if (!loaded.ok)
        return { problem: `Secret ${name} ${loaded.reason}. Delete it, and it is recreated` };
      loaded.seed.fill(0);
      ids.push(nodeIdOf(loaded.publicKey));
    }
    this.#secrets.set(key, { ids, readMs });
    return { ids };
  }

  #read({ namespace }: NetworkRef, name: string): Promise<KubeObject | undefined> {
    return readIfThere(this.#options.http, { kind: KINDS.Secret, namespace, name });
  }
}

export const signerTargetOf = ({ network, members }: Facts, member: string): SignerTarget => ({
  network,
  member,
  pod: members.find((each) => each.member.name === member)?.signer?.pod,
});

/** Undefined if a signer has failed, which the status reports. */
export async function unlessSignerFails<T>(work: T | Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof CodedError && error.code.startsWith("SIGNER_")) return undefined;
    throw error;
  }
}
