/**
 * The sign states on the first claims of the fake cluster. Each is lost until its node accepts a token, or a pod with
 * `--init` has run on it. Tests set the states of later claims with `FakeCluster.lostStates`.
 */

import { firstStartToken } from "@timecoin/runtime/daemon/first-start";
import { FIRST_CLAIMS_KEY } from "../src/desired/keys/genesis-config-map.ts";
import { GENESIS_HASH_ANNOTATION, NETWORK_LABEL } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { sha256Of } from "../src/observe/keys/genesis-reader.ts";
import { fileIn } from "../src/observe/keys/key-custody.ts";
import { claimFactsOf, listIn, objectIn, podFactsOf, textIn } from "../src/observe/object-facts.ts";
import type { FakeApiServer } from "./fake-apiserver/server.ts";
import { NAMESPACE } from "./kube-harness.ts";

export const nonceOf = ({ metadata }: KubeObject): string =>
  sha256Of(metadata.uid ?? "").slice(0, 32);

export function claimNameOf({ spec }: KubeObject): string {
  const data = listIn(spec, "volumes").find(({ name }) => name === "data");
  return textIn(objectIn(data, "persistentVolumeClaim"), "claimName");
}

/** The Secret with the keys that the pod mounts. */
export const keysNameOf = ({ spec }: KubeObject): string =>
  listIn(spec, "volumes")
    .flatMap((volume) => listIn(objectIn(volume, "projected"), "sources"))
    .map((source) => textIn(objectIn(source, "secret"), "name"))
    .find((name) => name !== "") ?? "";

export class FakeFirstStarts {
  readonly #fake: FakeApiServer;
  /** The UIDs of the claims that got a new sign state. */
  readonly #begun = new Set<string | undefined>();

  constructor(fake: FakeApiServer) {
    this.#fake = fake;
  }

  /** Whether the pod's claim got a new sign state. */
  hasBegun(pod: KubeObject): boolean {
    return this.#begun.has(this.#claimOf(pod)?.metadata.uid);
  }

  /** Whether the pod runs on a first claim without a sign state. */
  isAwaited(pod: KubeObject): boolean {
    const claim = this.#claimOf(pod);
    if (claim === undefined || this.hasBegun(pod)) return false;
    const { uid, signsFor } = claimFactsOf(claim);
    return signsFor === "" && (this.#genesisOf(pod)?.data?.[FIRST_CLAIMS_KEY] ?? "").includes(uid);
  }

  begin(pod: KubeObject): void {
    this.#begun.add(this.#claimOf(pod)?.metadata.uid ?? "");
  }

  /** As POST /first-start. */
  grant(pod: KubeObject, token: string): boolean {
    const secret = this.#fake.table.row(KINDS.Secret, NAMESPACE, keysNameOf(pod));
    const isRemote = podFactsOf(pod).signer !== undefined;
    const file = secret && fileIn(secret.object, isRemote ? "node.json" : "validator.json");
    const genesisHash = this.#genesisOf(pod)?.metadata.annotations?.[GENESIS_HASH_ANNOTATION] ?? "";
    if (file?.ok !== true) return false;
    if (token !== firstStartToken(file.seed, { genesisHash, nonce: nonceOf(pod) })) return false;
    this.begin(pod);
    return true;
  }

  #claimOf(pod: KubeObject): KubeObject | undefined {
    return this.#fake.table.row(KINDS.PersistentVolumeClaim, NAMESPACE, claimNameOf(pod))?.object;
  }

  #genesisOf({ metadata }: KubeObject): KubeObject | undefined {
    const name = `${metadata.labels?.[NETWORK_LABEL]}-genesis`;
    return this.#fake.table.row(KINDS.ConfigMap, NAMESPACE, name)?.object;
  }
}
