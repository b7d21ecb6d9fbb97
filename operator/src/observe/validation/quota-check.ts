/**
 * Reads the ResourceQuotas of a new network's namespace, and refuses it if one cannot hold all members
 * (plan/validation/quota.ts). Scoped quotas are left to the API server, as are all quotas if the operator may not list
 * them. Bound: 1,000 networks.
 */

import { z } from "zod";
import { hasFaultInjection } from "../../desired/keys/chaos-secret.ts";
import {
  chaosSecretName,
  keysName,
  signerAdminName,
  signerName,
  treasuryName,
} from "../../desired/names.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KubeError } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import { type Facts, isValidator } from "../../plan/facts.ts";
import { type Quota, quotaFault } from "../../plan/validation/quota.ts";
import { lruCache } from "../lru.ts";

const MAX_REMEMBERED = 1_000;
const PARALLEL_READS = 8;

const Quantities = z.record(z.string(), z.string()).default({});
const UnscopedQuota = z.object({
  spec: z.object({
    hard: Quantities,
    scopes: z.tuple([]).optional(),
    scopeSelector: z.never().optional(),
  }),
  status: z.object({ used: Quantities }).prefault({}),
});

export class QuotaCheck {
  readonly #http: Pick<KubeHttp, "get" | "list">;
  /** How many Secrets a network lacked. While spec and quotas are the same, they are not read one by one again. */
  readonly #lacked = lruCache<number>(MAX_REMEMBERED);

  constructor(http: Pick<KubeHttp, "get" | "list">) {
    this.#http = http;
  }

  /** @throws TerminalError with the quota, the resource and the figures. */
  async check(facts: Facts): Promise<void> {
    const quotas = await this.#quotasOf(facts.network.namespace);
    const countsSecrets = quotas.some(({ hard }) => "secrets" in hard || "count/secrets" in hard);
    const secrets = countsSecrets ? await this.#lackedSecrets(facts, quotas) : 0;
    const fault = quotaFault(facts, quotas, secrets);
    if (fault !== undefined) throw new TerminalError(fault);
  }

  async #quotasOf(namespace: string): Promise<readonly Quota[]> {
    try {
      const { items } = await this.#http.list({ kind: KINDS.ResourceQuota, namespace });
      return items.flatMap(quotaIn);
    } catch (error) {
      if (error instanceof KubeError && error.code === "Forbidden") return [];
      throw error;
    }
  }

  async #lackedSecrets(facts: Facts, quotas: readonly Quota[]): Promise<number> {
    const { uid, generation, namespace } = facts.network;
    const key = JSON.stringify([uid, generation, quotas]);
    const known = this.#lacked.get(key);
    if (known !== undefined) return known;
    let lacked = 0;
    await eachLimited(secretNamesOf(facts), PARALLEL_READS, async (name) => {
      const secret = await readIfThere(this.#http, { kind: KINDS.Secret, namespace, name });
      if (secret === undefined) lacked += 1;
    });
    this.#lacked.set(key, lacked);
    return lacked;
  }
}

function quotaIn(object: KubeObject): Quota[] {
  const { data } = UnscopedQuota.safeParse(object);
  const { name = "" } = object.metadata;
  return data === undefined ? [] : [{ name, hard: data.spec.hard, used: data.status.used }];
}

function secretNamesOf({ network, members }: Facts): readonly string[] {
  const { name, spec } = network;
  return [
    ...members.map(({ member }) => keysName(name, member)),
    ...(spec.validators.membership.treasurySecretRef === undefined ? [treasuryName(name)] : []),
    ...(spec.validators.signer === undefined
      ? []
      : [
          signerAdminName(name),
          ...members.filter(isValidator).map(({ member }) => signerName(name, member.name)),
        ]),
    ...(hasFaultInjection(network) ? [chaosSecretName(name)] : []),
  ];
}
