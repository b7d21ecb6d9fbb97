/** Connects the user's application to the network of an experiment: local RPC URLs, and a key that the load's key funds. */
import type { Application } from "@timecoin/chaos/application/application";
import { fundNewKey } from "@timecoin/chaos/application/funded-key";
import { RUNNER_FILES } from "@timecoin/chaos/plan/runner-protocol";
import type { Seed } from "@timecoin/protocol/crypto/pure-keys";
import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import type { TimeCoinNetwork } from "../api/network.ts";
import { isRehearsal } from "../api/rehearsal-name.ts";
import { hasFaultInjection } from "../desired/keys/chaos-secret.ts";
import { GENESIS_KEY } from "../desired/keys/genesis-config-map.ts";
import { chaosSecretName, genesisName, podName } from "../desired/names.ts";
import { fileIn } from "../observe/keys/key-custody.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";
import { withMemberPorts } from "./member-ports.ts";
import { type Permission, requirePermissions } from "./permissions.ts";
import { findBy, listBy, NETWORKS, viewOf } from "./view.ts";

/** What a run with an application needs beyond the permissions of any run. */
export const applicationPermissions = (network: string): readonly Permission[] => [
  { verb: "get", resource: "secrets", name: chaosSecretName(network) },
  { verb: "create", resource: "pods", subresource: "portforward" },
];

export interface ApplicationTarget {
  /** Set to the namespace of the experiment. */
  readonly kubectl: Kubectl;
  /** Undefined for the only network of the namespace. */
  readonly network: string | undefined;
  readonly basePort: number | undefined;
}

async function onlyNetwork(kubectl: Kubectl): Promise<string> {
  const networks = await listBy(kubectl, [NETWORKS]);
  const [only, ...others] = networks.filter(({ metadata }) => !isRehearsal(metadata.name ?? ""));
  if (only?.metadata.name !== undefined && others.length === 0) return only.metadata.name;
  const reason = only === undefined ? "no network" : "several networks. Set networkRef";
  throw new PluginError("PLUGIN_USAGE", `the namespace has ${reason}`);
}

async function loadSeedOf(kubectl: Kubectl, network: TimeCoinNetwork): Promise<Seed> {
  if (!hasFaultInjection(network) || network.spec.chaos.policy === "Forbidden") {
    const reason =
      "allows no experiment. See docs/guides/testing/experiments.md#run-an-experiment-on-your-own-network";
    throw new PluginError("PLUGIN_USAGE", `${network.name} ${reason}`);
  }
  const name = chaosSecretName(network.name);
  await requirePermissions(kubectl, network.namespace, applicationPermissions(network.name));
  const secret = await findBy(kubectl, "secrets", name);
  const file = secret && fileIn(secret, RUNNER_FILES.loadKey);
  if (file?.ok === true) return file.seed;
  throw new PluginError("PLUGIN_USAGE", `Secret ${name} ${file?.reason ?? "does not exist"}`);
}

async function readGenesis(kubectl: Kubectl, network: string): Promise<string> {
  const name = genesisName(network);
  const text = (await findBy(kubectl, "configmaps", name))?.data?.[GENESIS_KEY];
  if (text !== undefined) return text;
  throw new PluginError("PLUGIN_USAGE", `${network} has no genesis in ConfigMap ${name} yet`);
}

/** Calls `work` while the application runs and its URLs work. The application has ended when this returns. */
export async function withApplicationOn<T>(
  { kubectl, network: given, basePort }: ApplicationTarget,
  application: Application,
  work: () => Promise<T>,
): Promise<T> {
  const { network, members } = await viewOf(kubectl, given ?? (await onlyNetwork(kubectl)));
  const payer = await loadSeedOf(kubectl, network);
  const { name, namespace, spec } = network;
  const genesisText = await readGenesis(kubectl, name);
  const port = DEFAULT_PORTS[spec.chain.profile].rpc;
  const pods = members.map((member) => ({ namespace, pod: podName(name, member.name), port }));
  return await withMemberPorts({ kubectl, pods, basePort }, async (urls) => {
    try {
      await application.start({ urls, genesisText, ...(await fundNewKey(urls, payer)) });
      const result = await work();
      await application.finish();
      return result;
    } finally {
      await application.stop();
    }
  });
}
