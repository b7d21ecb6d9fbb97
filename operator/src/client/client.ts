/**
 * Reports whether a network is serving, caught up and ready. It only reads the status that the operator wrote. The
 * package ships the types of this file only, so no export may refer to a type of another file.
 */
import { setTimeout } from "node:timers/promises";
import { isFresh, reportedGeneration } from "../api/heartbeat.ts";
import type { NetworkSpecInput } from "../api/network-spec.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import type { NodeStatus } from "../api/node.ts";
import { servesRpc } from "../desired/access/rpc-servers.ts";
import { GROUP_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { KINDS } from "../kube/kinds.ts";
import type { KubeObject } from "../kube/types.ts";

const POLL_INTERVAL_MS = 1_000;

export const CLIENT_ERRORS = {
  CLIENT_READ: {
    meaning: "The network or its members could not be read. The message says why.",
    action:
      "Check the name and the namespace. The client needs `get` on timecoinnetworks and `list` on timecoinnodes.",
  },
  CLIENT_TIMEOUT: {
    meaning: "The network did not reach the state in time. The message has the last reason.",
    action: "`kubectl timecoin status NETWORK` shows what it is waiting for.",
  },
};

export class ClientError extends Error {
  override readonly name = "ClientError";
  readonly code: keyof typeof CLIENT_ERRORS;
  /** The next step. */
  readonly action: string;

  constructor(code: keyof typeof CLIENT_ERRORS, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
    this.action = CLIENT_ERRORS[code].action;
  }
}

type Collection = Record<"group" | "version" | "plural" | "namespace", string>;

/** The CustomObjectsApi of `@kubernetes/client-node` implements this. */
export interface ObjectReader {
  getNamespacedCustomObject(request: Collection & { name: string }): Promise<unknown>;
  listNamespacedCustomObject(request: Collection & { labelSelector: string }): Promise<unknown>;
}

export interface NetworkRef {
  readonly namespace: string;
  readonly name: string;
}

export interface NetworkState {
  /** A member behind the RPC Service responds. The chain may be halted. */
  readonly serving: boolean;
  /** As many members as the spec requests are responding and caught up with their peers. */
  readonly caughtUp: boolean;
  /** The Ready condition: blocks are being decided, and no member has been failing for long. */
  readonly ready: boolean;
  /** The status is out of date. The three fields above are then false. */
  readonly stale: boolean;
  /** A human-readable explanation. */
  readonly message: string;
  /** URLs of JSON-RPC. Undefined before the genesis, and while the status is stale. */
  readonly endpoints: { readonly rpc: string; readonly ingress?: string | undefined } | undefined;
}

/** The API server has checked these against the CRDs. */
interface Network extends Pick<KubeObject, "metadata"> {
  readonly spec: NetworkSpecInput;
  readonly status?: NetworkStatus;
}

interface Member extends Pick<KubeObject, "metadata"> {
  readonly spec: { readonly member: string };
  readonly status?: NodeStatus;
}

/** Reads the current state. Errors: CLIENT_READ, also if the network does not exist. */
export async function readNetwork(
  api: ObjectReader,
  { namespace, name }: NetworkRef,
): Promise<NetworkState> {
  const labelSelector = `${NETWORK_LABEL}=${name}`;
  const [network, members] = await Promise.all([
    api.getNamespacedCustomObject({ ...KINDS.TimeCoinNetwork, namespace, name }),
    // The counts in the network's status may be a minute old, but a member's status is written on every change.
    api.listNamespacedCustomObject({ ...KINDS.TimeCoinNode, namespace, labelSelector }),
  ]).catch((cause: unknown) => {
    throw new ClientError("CLIENT_READ", `network ${namespace}/${name}: ${String(cause)}`, cause);
  });
  return stateOf(network as Network, (members as { items: Member[] }).items);
}

/** Polls once a second, and retries failed reads. Errors: CLIENT_TIMEOUT. */
export async function waitForNetwork(
  api: ObjectReader,
  network: NetworkRef,
  {
    until,
    timeoutMs,
  }: { readonly until: "serving" | "caughtUp" | "ready"; readonly timeoutMs: number },
): Promise<NetworkState> {
  const signal = AbortSignal.timeout(timeoutMs);
  const timeUp = new Promise<undefined>((resolve) =>
    signal.addEventListener("abort", () => resolve(undefined)),
  );
  let reason = "the API server does not respond";
  while (!signal.aborted) {
    try {
      const state = await Promise.race([readNetwork(api, network), timeUp]);
      if (state?.[until]) return state;
      reason = state?.message ?? reason;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      reason = error.message;
    }
    await Promise.race([setTimeout(POLL_INTERVAL_MS), timeUp]);
  }
  const message = `network ${network.name} is not ${until} after ${timeoutMs} ms: ${reason}`;
  throw new ClientError("CLIENT_TIMEOUT", message);
}

function whyStale({ metadata, status }: Network): string | undefined {
  if (metadata.deletionTimestamp !== undefined) return "it is being deleted";
  if (status?.observedAt === undefined) return "no operator has observed it yet";
  if (!isFresh(status.observedAt, Date.now())) return `its status dates from ${status.observedAt}`;
  return reportedGeneration(status) === metadata.generation
    ? undefined
    : "its status reflects an earlier spec";
}

const readyOf = ({ status }: Network | Member) =>
  status?.conditions?.find(({ type }) => type === "Ready");

/** A validator is `val-N` in every group. */
const groupOf = ({ metadata, spec }: Member): string =>
  metadata.labels?.[GROUP_LABEL] ?? spec.member.replace(/-\d+$/, "");

/** A starting member has no status until it signs, but may serve before that. Only its group's count shows this. */
function readyIn(
  group: { readonly name: string; readonly ready: number },
  members: readonly Member[],
): number {
  const own = members.filter((each) => groupOf(each) === group.name);
  const ready = own.filter((each) => readyOf(each)?.status === "True").length;
  const withoutStatus = own.filter((each) => readyOf(each) === undefined).length;
  return Math.max(ready, Math.min(group.ready, ready + withoutStatus));
}

function stateOf(network: Network, members: readonly Member[]): NetworkState {
  const why = whyStale(network);
  if (why !== undefined) {
    const nothing = { serving: false, caughtUp: false, ready: false, endpoints: undefined };
    return { ...nothing, stale: true, message: why };
  }
  const { groups = [], endpoints } = network.status ?? {};
  const own = members.filter(
    ({ metadata }) => metadata.ownerReferences?.[0]?.uid === network.metadata.uid,
  );
  const counted = groups.map((group) => ({ ...group, ready: readyIn(group, own) }));
  const withReadyMembers = counted.filter(({ ready }) => ready > 0);
  const behind = counted
    .filter(({ ready, desired }) => ready < desired)
    .map(
      ({ name, ready, desired }) =>
        `${ready} of ${desired} in group ${name} ${ready === 1 || desired === 1 ? "is" : "are"} caught up`,
    );
  // A member without peers is not caught up, but it responds.
  const alone = own.filter((each) => readyOf(each)?.reason === "NoPeers").map(groupOf);
  const responding = counted.filter(({ name, ready }) => ready > 0 || alone.includes(name));
  return {
    serving:
      endpoints !== undefined &&
      responding.some(({ name: group, role }) => servesRpc(network.spec, { group, role })),
    caughtUp: withReadyMembers.length > 0 && behind.length === 0,
    ready: readyOf(network)?.status === "True",
    stale: false,
    message: [readyOf(network)?.message, ...behind].join("; "),
    endpoints,
  };
}
