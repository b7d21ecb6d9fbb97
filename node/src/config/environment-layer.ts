// The environment as a configuration layer: TIMECOIN_RPC_PORT sets rpc.port. A TIMECOIN_ variable
// that names no key is rejected like any unknown key. Two kinds are ignored because others set
// them: the development tooling's, and Kubernetes service links (a Service named timecoin becomes
// TIMECOIN_SERVICE_HOST in every pod of its namespace).

import { fail, firstFaults, ok, type Result } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import { type ConfigLayer, textLayer } from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES, type ConfigLeaf } from "@timecoin/runtime/daemon/config-leaves";

/** Names the configuration file if no flag does. */
export const CONFIG_FILE_VARIABLE = "TIMECOIN_CONFIG";

const OTHERS = new Set([
  CONFIG_FILE_VARIABLE,
  "TIMECOIN_BUILD_VERSION",
  "TIMECOIN_CACHE",
  "TIMECOIN_IMAGES",
]);
const SERVICE_VARIABLE = /_SERVICE_(HOST|PORT)(_[A-Z0-9_]+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_[A-Z]+)?$/;
const SERVICE_VALUE = /^(tcp|udp|sctp):\/\//;

const isServiceLink = (name: string, value: string): boolean =>
  SERVICE_VARIABLE.test(name) || SERVICE_VALUE.test(value);

/** The layer of all TIMECOIN_ variables. */
export function environmentLayer(
  env: Readonly<Record<string, string | undefined>>,
  directory: string,
): Result<ConfigLayer, "CONFIG_INVALID"> {
  const leaves = new Map(CONFIG_LEAVES.map((leaf) => [leaf.variable, leaf]));
  const texts = new Map<ConfigLeaf, string>();
  const problems: string[] = [];
  for (const [name, value] of Object.entries(env)) {
    if (!name.startsWith("TIMECOIN_") || value === undefined || OTHERS.has(name)) continue;
    const leaf = leaves.get(name);
    if (isServiceLink(name, value)) {
      // A Service's port variable collides with one of our keys, and either guess could be wrong.
      if (leaf !== undefined) {
        problems.push(
          `${leaf.path} (environment variable ${name}): set by Kubernetes for a Service of that ` +
            "name; set enableServiceLinks: false on the pod",
        );
      }
      continue;
    }
    if (leaf === undefined) {
      const suggestion = closest(name, leaves.keys());
      const hint = suggestion === undefined ? "" : `; did you mean ${suggestion}?`;
      problems.push(`environment variable ${name}: names no configuration key${hint}`);
      continue;
    }
    // Compose files and templates pass an empty value for what is not set. An empty list is a value.
    if (value.trim() !== "" || leaf.kind === "list") texts.set(leaf, value);
  }
  if (problems.length > 0) return fail("CONFIG_INVALID", firstFaults(problems).join("\n"));
  return ok(textLayer(texts, directory, (leaf) => `environment variable ${leaf.variable}`));
}
