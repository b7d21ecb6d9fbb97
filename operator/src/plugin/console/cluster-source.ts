/** The networks of a cluster as the console's source. It reads objects and forwards ports, with the user's rights. */
import type { Duplex } from "node:stream";
import type { NetworkFacts } from "@timecoin/console/api";
import { sharedReads } from "@timecoin/console/server/shared-reads";
import type { ClusterSource, ConsoleSource, MemberPort } from "@timecoin/console/server/source";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { NETWORK_LABEL } from "../../desired/labels.ts";
import { genesisName, podName } from "../../desired/names.ts";
import { portsOf } from "../../desired/ports.ts";
import type { KubeObject } from "../../kube/types.ts";
import { textIn } from "../../observe/object-facts.ts";
import { PluginError } from "../errors.ts";
import type { Target } from "../kubectl.ts";
import { openForward } from "../port-forward.ts";
import { FACT_KINDS } from "../reported-facts.ts";
import { membersIn } from "../view.ts";
import { ClusterReads, type ReadKind } from "./cluster-reads.ts";
import { chaosOf, experimentOf, timelineOfChaos } from "./experiments.ts";
import {
  consortiumOf,
  hasWork,
  memberFactsOf,
  memberVotesOf,
  operatorWorkOf,
  summaryIn,
  summaryOf,
} from "./network-facts.ts";

export interface ClusterOptions {
  readonly title: string;
  /** The socket of `kubectl proxy`. */
  readonly proxy: string;
  /** Undefined for all. */
  readonly namespace: string | undefined;
  /** The cluster as the user named it. The commands on the page name it too. */
  readonly target: Target;
}

const KEPT_MS = 1_500;
/** By the HTTP status with which a port forward is refused. */
const REFUSALS: ReadonlyMap<string, string> = new Map([
  ["403", "you lack the rights get and create on pods/portforward"],
  ["404", "it has no pod"],
]);
const MEMBER_KINDS = ["TimeCoinNode", "Pod"] as const;
const PLAN_KINDS = FACT_KINDS.filter((kind) => kind !== "TimeCoinNode" && kind !== "Pod");

export class KubernetesSource implements ConsoleSource, ClusterSource {
  readonly title: string;
  readonly scope: ClusterSource = this;
  readonly #options: ClusterOptions;
  readonly #reads: ClusterReads;
  readonly #object = sharedReads(KEPT_MS, (id) => this.#readObject(id));
  readonly #chaos = sharedReads(KEPT_MS, (namespace) =>
    this.#reads.list("TimeCoinChaos", namespace),
  );
  readonly network = sharedReads(KEPT_MS, (id) => this.#readFacts(id));

  constructor(options: ClusterOptions) {
    this.title = options.title;
    this.#options = options;
    this.#reads = new ClusterReads(options.proxy);
  }

  async networks() {
    const objects = await this.#reads.list("TimeCoinNetwork", this.#options.namespace);
    return objects
      .map(summaryIn)
      .toSorted((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
  }

  async #readObject(id: string): Promise<TimeCoinNetwork> {
    const [namespace = "", name = ""] = id.split("/");
    if (namespace !== (this.#options.namespace ?? namespace))
      throw new CodedError(
        "CONSOLE_NOT_FOUND",
        `this console shows only the namespace ${this.#options.namespace}`,
      );
    const object = await this.#reads
      .get("TimeCoinNetwork", namespace, name)
      .catch((cause: unknown) => {
        if (!(cause instanceof CodedError) || cause.code !== "CONSOLE_NOT_FOUND") throw cause;
        throw new CodedError(
          "CONSOLE_NOT_FOUND",
          `the namespace ${namespace} has no network ${name}`,
          {
            action: "Check the name, or start the console with another --namespace (-n).",
          },
        );
      });
    const parsed = parseNetwork(object);
    if (parsed.ok) return parsed.network;
    throw new PluginError("PLUGIN_UNREADABLE", `${id}: ${parsed.reason}`);
  }

  async #children(
    { name, namespace }: TimeCoinNetwork,
    kinds: readonly ReadKind[],
  ): Promise<KubeObject[]> {
    const lists = kinds.map((kind) =>
      this.#reads.list(kind, namespace, `${NETWORK_LABEL}=${name}`),
    );
    return (await Promise.all(lists)).flat();
  }

  async #readFacts(id: string): Promise<NetworkFacts> {
    const network = await this.#object(id);
    const own = await this.#children(network, MEMBER_KINDS);
    const members = membersIn(own.filter(({ kind }) => kind === "TimeCoinNode"));
    const pods = own.filter(({ kind }) => kind === "Pod");
    const facts = {
      ...summaryOf(network),
      members: memberFactsOf(network, members, pods),
      consortium: consortiumOf(network),
      votes: memberVotesOf(network),
    };
    const workOf = (objects?: readonly KubeObject[]) =>
      operatorWorkOf(network, members, objects, this.#options.target);
    try {
      const objects = hasWork(network)
        ? [...own, ...(await this.#children(network, PLAN_KINDS))]
        : undefined;
      return { ...facts, operator: workOf(objects) };
    } catch (cause) {
      // A user who may not list these objects still sees the rest.
      const notes = [`The order of the changes is not known: ${reasonOf(cause)}`];
      return { ...facts, operator: { ...workOf(), notes } };
    }
  }

  async genesis(id: string): Promise<string> {
    const { name, namespace } = await this.#object(id);
    return textIn(
      (await this.#reads.get("ConfigMap", namespace, genesisName(name))).data,
      GENESIS_KEY,
    );
  }

  async dial(id: string, member: string, which: MemberPort): Promise<Duplex> {
    const { name, namespace, spec } = await this.#object(id);
    const pod = encodeURIComponent(podName(name, member));
    const port = portsOf(spec.chain.profile)[which];
    return await openForward(this.#options.proxy, { namespace, pod, port }).catch(
      (cause: unknown) => {
        // Without a cause, because the innermost reason is the one that is shown.
        const reason = reasonOf(cause);
        throw new Error(REFUSALS.get(reason.slice(-3)) ?? `no port forward: ${reason}`);
      },
    );
  }

  async #chaosOf(id: string) {
    const { name, namespace } = await this.#object(id);
    return chaosOf(await this.#chaos(namespace), name);
  }

  async experiments(id: string) {
    return (await this.#chaosOf(id)).map(experimentOf);
  }

  async timeline(id: string, experiment: string) {
    const chaos = (await this.#chaosOf(id)).find(({ name }) => name === experiment);
    if (chaos === undefined)
      throw new CodedError("CONSOLE_NOT_FOUND", `${id} has no experiment ${experiment}`);
    return await timelineOfChaos(this.#reads, this.#options.proxy, chaos);
  }

  close(): void {
    this.#reads.close();
  }
}
