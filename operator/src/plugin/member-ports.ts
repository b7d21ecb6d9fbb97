/**
 * Loopback ports that lead to a port of pods. Each connection gets a forward of its own, by the pod's name, so a port
 * keeps working when its pod is replaced. While the pod is away, its connections are closed at once.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Kubectl } from "./kubectl.ts";
import { openForward, type PodPort } from "./port-forward.ts";

const HOST = "127.0.0.1";
const NO_TIMEOUT = 0;

export interface MemberPorts {
  /** Set to the namespace of the pods. */
  readonly kubectl: Kubectl;
  readonly pods: readonly PodPort[];
  /** The port of the first pod. Without it, the system chooses free ports. */
  readonly basePort: number | undefined;
}

/** Resolves when the client's connection has closed. */
async function join(client: Socket, pod: Duplex): Promise<void> {
  pod.on("error", () => client.destroy());
  client.pipe(pod).pipe(client);
  if (!client.destroyed) await new Promise((closed) => client.once("close", closed));
  pod.destroy();
}

/** A `kubectl port-forward` for each connection is slow, but works where the proxy opens no forward (pod-calls.ts). */
async function relay(kubectl: Kubectl, proxy: string | undefined, target: PodPort, client: Socket) {
  if (proxy !== undefined) return await join(client, await openForward(proxy, target));
  const dial = (url: string) => join(client, connect(Number(new URL(url).port), HOST));
  await kubectl.forward(target.pod, target.port, dial, NO_TIMEOUT);
}

async function opensForwards(proxy: string, pods: readonly PodPort[]): Promise<boolean> {
  for (const pod of pods) {
    const forward = await openForward(proxy, pod).catch(() => undefined);
    if (forward?.destroy() !== undefined) return true;
  }
  return false;
}

async function listen(server: Server, port: number): Promise<string> {
  try {
    await once(server.listen(port, HOST), "listening");
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const action = "Choose another --base-port, or leave it out to get free ports.";
    const reason = code === "EADDRINUSE" ? "PORT_IN_USE" : "PORT_DENIED";
    throw new CodedError(reason, message, { cause, action });
  }
  return `http://${HOST}:${(server.address() as AddressInfo).port}`;
}

/** Calls `work` with one URL for each pod. @throws CodedError PORT_IN_USE or PORT_DENIED. */
export function withMemberPorts<T>(
  { kubectl, pods, basePort }: MemberPorts,
  work: (urls: readonly string[]) => Promise<T>,
): Promise<T> {
  const serve = async (offered: string | undefined): Promise<T> => {
    const proxy = offered && (await opensForwards(offered, pods)) ? offered : undefined;
    const clients = new Set<Socket>();
    const servers = pods.map((pod) =>
      createServer({ noDelay: true }, (client) => {
        clients.add(client);
        client.on("error", () => client.destroy()).once("close", () => clients.delete(client));
        relay(kubectl, proxy, pod, client).catch(() => client.destroy());
      }),
    );
    try {
      const urls: string[] = [];
      for (const [index, server] of servers.entries())
        urls.push(await listen(server, basePort === undefined ? 0 : basePort + index));
      return await work(urls);
    } finally {
      for (const server of servers) server.close();
      for (const client of clients) client.destroy();
    }
  };
  return kubectl.proxy(serve, { paths: [] });
}
