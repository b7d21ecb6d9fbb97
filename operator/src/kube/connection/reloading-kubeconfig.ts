/**
 * An endpoint that follows changes of a kubeconfig's credentials and authorities, and of the files that it names.
 * The context and the server stay those of the start, so `kubectl config use-context` never moves a running operator.
 */
import { existsSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import type { Cluster, KubeConfig, User } from "@kubernetes/client-node";
import { Reloading, type ReloadingOptions, readCompleteText } from "@timecoin/runtime/reloading";
import { parse } from "yaml";
import * as z from "zod";
import { type Endpoint, kubeEndpoint } from "./endpoint.ts";
import { type KubeConfigSource, loadKubeConfig } from "./kubeconfig.ts";

const INTERVAL_MS = 1_000;

/** A context's entries, with the contents of their files in place of the paths. */
interface Entries {
  readonly clusters: Cluster[];
  readonly users: User[];
}

type Options = KubeConfigSource & Pick<ReloadingOptions<Entries>, "log" | "intervalMs">;

/** Throws Credentials if the kubeconfig is unreadable, or lacks the context or its cluster. */
export function reloadingEndpoint(options: Options): Endpoint {
  const { path, log, intervalMs = INTERVAL_MS } = options;
  const config = loadKubeConfig(options);
  const endpoint = kubeEndpoint(config);
  // A pipe can be read only once.
  if (path !== undefined && !statSync(path).isFile()) return endpoint;
  const context = config.getCurrentContext();
  const read = (): Entries => entriesOf(loadKubeConfig({ path, context }), config, path);
  const initial = structuredClone({ clusters: config.clusters, users: config.users });
  const entries = new Reloading({ read, initial, intervalMs, log });
  let applied = "";
  return {
    server: endpoint.server,
    async requestOptions() {
      // client-node stores a refreshed OIDC token in the user's entry, so only a change replaces the entry.
      const latest = JSON.stringify(entries.current());
      if (latest !== applied) Object.assign(config, JSON.parse(latest));
      applied = latest;
      return await endpoint.requestOptions();
    },
  };
}

function entriesOf(latest: KubeConfig, running: KubeConfig, path: string | undefined): Entries {
  const [cluster, user] = [
    latest.getCurrentCluster(),
    withTokenFile(latest.getCurrentUser(), path),
  ];
  const [oldCluster, oldUser] = [running.getCurrentCluster(), running.getCurrentUser()];
  if (!cluster || cluster.name !== oldCluster?.name || cluster.server !== oldCluster.server)
    throw new Error(
      "the kubeconfig's context names another cluster: restart the operator to use it",
    );
  if (user?.name !== oldUser?.name || (hasCredentials(oldUser) && !hasCredentials(user)))
    throw new Error("the kubeconfig's context has another user, or no credentials");
  const { caFile, ...rest } = cluster;
  return {
    clusters: [{ ...rest, ...(caFile && { caData: base64Of(caFile) }) }],
    users: user ? [withFileContents(user)] : [],
  };
}

const TokenFiles = z.object({
  users: z.array(
    z.object({ name: z.string(), user: z.object({ tokenFile: z.string().optional() }).nullish() }),
  ),
});

/** client-node ignores the field `tokenFile`. As for kubectl, its path is relative to the kubeconfig. */
function withTokenFile(user: User | null, path: string | undefined): User | null {
  if (user === null) return null;
  const defaults = process.env["KUBECONFIG"] || join(homedir(), ".kube", "config");
  for (const file of path === undefined ? defaults.split(delimiter).filter(existsSync) : [path]) {
    const users = TokenFiles.safeParse(parse(readCompleteText(file))).data?.users;
    const tokenFile = users?.find(({ name }) => name === user.name)?.user?.tokenFile;
    if (tokenFile) return { ...user, token: readCompleteText(resolve(dirname(file), tokenFile)) };
  }
  return user;
}

const hasCredentials = (user: User | null): boolean =>
  Object.entries(user ?? {}).some(([field, value]) => field !== "name" && Boolean(value));

const withFileContents = ({ certFile, keyFile, ...rest }: User): User => ({
  ...rest,
  ...(certFile && { certData: base64Of(certFile) }),
  ...(keyFile && { keyData: base64Of(keyFile) }),
});

const base64Of = (path: string): string => Buffer.from(readCompleteText(path)).toString("base64");
