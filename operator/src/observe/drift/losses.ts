/**
 * Tracks the children that someone else deleted, so that recreating one can be reported as such. In memory only: an
 * object deleted while no operator ran is recreated with just a log line. Bound: 10,000 objects.
 */

import { NETWORK_LABEL } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { lruCache } from "../lru.ts";
import { CHILD_KINDS, type Reflectors } from "../stores.ts";

const MAX_REMEMBERED = 10_000;

export class Losses {
  /** UIDs of what has left the stores, by namespace, the network's UID, kind and name. */
  readonly #gone = lruCache<string>(MAX_REMEMBERED);
  /** UIDs of what the operator deletes itself. */
  readonly #meant = lruCache<true>(MAX_REMEMBERED);

  constructor(reflectors: Reflectors) {
    for (const kind of CHILD_KINDS.filter((each) => each !== "Pod")) {
      reflectors[kind].onChange(({ type, object: { metadata } }) => {
        if (type !== "deleted") return;
        const { name, namespace, labels, uid = "", ownerReferences } = metadata;
        const networks = reflectors.TimeCoinNetwork.store;
        // An object deleted with an earlier network of this name is not a loss of the current one.
        const owner =
          ownerReferences?.[0] ?? networks.get(`${namespace}/${labels?.[NETWORK_LABEL]}`)?.metadata;
        this.#gone.set(`${namespace} ${owner?.uid} ${kind} ${name}`, uid);
      });
    }
  }

  /** The operator is about to delete the object of this UID. */
  mean(uid: string): void {
    this.#meant.set(uid, true);
  }

  /** Whether the child that was just created replaces a lost one. True once for each loss. */
  wasLost(network: KubeObject, kind: string, name: string): boolean {
    const key = `${network.metadata.namespace} ${network.metadata.uid} ${kind} ${name}`;
    const uid = this.#gone.get(key);
    this.#gone.delete(key);
    return uid !== undefined && !this.#meant.has(uid);
  }
}
