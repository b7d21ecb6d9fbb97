/**
 * The console's reads of the API server, through `kubectl proxy` with the user's rights. Only READ_KINDS can be named,
 * and the proxy itself refuses every other path, so no Secret is ever read.
 */
import { connect } from "node:net";
import { DialAgent, failureOf } from "@timecoin/console/server/dial-agent";
import { CodedError } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/client/http";
import { KINDS } from "../../kube/kinds.ts";
import { collectionPath, objectPath } from "../../kube/paths.ts";
import type { KubeObject } from "../../kube/types.ts";
import { FACT_KINDS } from "../reported-facts.ts";

const READ_KINDS = [...FACT_KINDS, "TimeCoinNetwork", "TimeCoinChaos"] as const;
export type ReadKind = (typeof READ_KINDS)[number];

/** For the proxy's --accept-paths. */
export const READ_PATHS: readonly string[] = READ_KINDS.map((name) => {
  const { group, version, plural } = KINDS[name];
  const root =
    group === "" ? `/api/${version}` : `/apis/${group.replaceAll(".", "\\.")}/${version}`;
  return `^${root}(/namespaces/[^/]+)?/${plural}(/[^/]+)?$`;
});

const READ = { timeoutMs: 8_000 };

export class ClusterReads {
  readonly #agent: DialAgent;

  constructor(socketPath: string) {
    this.#agent = new DialAgent(() => Promise.resolve(connect(socketPath)));
  }

  async #get(path: string): Promise<unknown> {
    const { status, text } = await this.#agent.send(path, READ).catch((cause: unknown) => {
      throw new CodedError(
        "CONSOLE_SOURCE",
        `the API server does not respond: ${failureOf(cause)}`,
        { cause },
      );
    });
    const body = parseJson(text);
    if (status === 200 && body !== undefined) return body;
    const { message = `the API server cannot be reached: HTTP ${status} from kubectl proxy` } =
      (body ?? {}) as { message?: string };
    throw new CodedError(status === 404 ? "CONSOLE_NOT_FOUND" : "CONSOLE_SOURCE", message);
  }

  async get(kind: ReadKind, namespace: string, name: string): Promise<KubeObject> {
    return (await this.#get(objectPath({ kind: KINDS[kind], namespace, name }))) as KubeObject;
  }

  /** Of all namespaces if none is given. */
  async list(
    kind: ReadKind,
    namespace: string | undefined,
    labelSelector = "",
  ): Promise<KubeObject[]> {
    const path = collectionPath({
      kind: KINDS[kind],
      ...(namespace === undefined ? {} : { namespace }),
    });
    // This version is served from the API server's cache.
    const query = new URLSearchParams({ resourceVersion: "0", labelSelector });
    const { items } = (await this.#get(`${path}?${query.toString()}`)) as { items: KubeObject[] };
    return items.map((item) => ({ ...item, kind }));
  }

  close(): void {
    this.#agent.destroy();
  }
}
