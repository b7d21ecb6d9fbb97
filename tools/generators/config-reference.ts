// docs/reference/config.md: every key of the node's configuration.

import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import { CONFIG_LEAVES, type ConfigLeaf } from "@timecoin/runtime/daemon/config-leaves";
import { NARROWER } from "../../operator/src/api/node-settings.ts";
import { SETTING_OWNERS } from "../../operator/src/api/setting-owners.ts";
import {
  anchorOf,
  code,
  type Entry,
  entryList,
  linkTo,
  pageHead,
  sentence,
  table,
} from "./markdown.ts";

function fallbackOf({ fallback, required, path }: ConfigLeaf): string {
  if (required) return "**required**";
  if (fallback !== undefined) return `default ${code(JSON.stringify(fallback))}`;
  return path.endsWith(".port") ? "default [by profile](#default-ports)" : "";
}

const INTRO = `\`timed\` reads its configuration from four layers. Later ones override earlier ones:

1. the defaults below,
2. the YAML file named by \`--config\` or \`TIMECOIN_CONFIG\`,
3. environment variables,
4. flags.

An unknown key or an invalid value is refused with \`CONFIG_INVALID\`, which gives its location, the reason and the most similar key. Lists are comma-separated in variables and flags. A relative path in the file is relative to the file's directory, and any other to the working directory. \`timed config\` prints the effective configuration and the source of each value. Variables that Kubernetes sets for Services, such as \`TIMECOIN_…_SERVICE_HOST\`, are ignored.
`;

const VALUES = `## Values

| kind | accepted in the file, in variables and in flags |
| --- | --- |
| boolean | \`true\`, \`yes\`, \`on\`, \`1\` and \`false\`, \`no\`, \`off\`, \`0\`, in any case; in the file, quote the digits |
| one of several words | in any case |
| a key that ends in \`Ms\` | milliseconds, or a [duration](#durations) |
| host | an IP address such as \`0.0.0.0\` or \`::\`, or a name; no scheme, port or brackets |

Whitespace around a value is ignored, except in paths. An empty variable counts as not set, except for a list.

### Durations

A duration is one or more numbers with the units \`h\`, \`m\`, \`s\` and \`ms\`: \`1h\`, \`1m30s\`, \`1.5s\`, \`500 ms\`. A number may have
three decimals, except with \`ms\`. The same grammar applies to experiments, custom resources, chart values outside \`alerts\`, the parameters of
\`genesis create --from\`, and every option that takes a time; there a bare number is in the option's own unit. genesis.json,
JSON-RPC and the admin API have plain numbers.

### Files

Configuration, genesis, key, token and experiment files are UTF-8 or UTF-16, with or without a byte order mark. Files in a
Secret or ConfigMap must be UTF-8. Between the values of YAML and JSON, a no-break space counts as a space. YAML may nest 64 levels deep, with 1,000 keys in a mapping, 10,000 items in a list, and 1,000 anchors and aliases.
`;

const FIXED = `## Fixed limits

The limits that no key sets are in [rpc.md](rpc.md#limits) for the HTTP listeners, [protocol.md](protocol.md) for blocks and transactions, [peer-limits.md](peer-limits.md) for peers, and [the driver's README](../../node/src/driver/README.md) for a node's buffers. The configuration file may have at most 1 MiB, and genesis.json 8 MiB.

SIGHUP reloads the configuration. \`log.level\` and the admin token take effect at once. Other changes are logged, and take effect at the next start.
`;

function inNetworks(): string {
  const keys = Map.groupBy(Object.keys(SETTING_OWNERS), (key) => SETTING_OWNERS[key]);
  const listed = (why: string | undefined): string =>
    (keys.get(why) ?? []).map((name) => linkTo({ name, anchor: anchorOf(name) })).join(", ");
  const refused = [...keys.keys()].flatMap((why) =>
    why === undefined ? [] : [[listed(why), why]],
  );
  const narrower = NARROWER.map(
    ({ key, min, max }) => `${code(key)} must be ${min} to ${max}`,
  ).join(". ");
  return `## In a TimeCoinNetwork

[\`template.settings\`](../guides/kubernetes/configure.md#node-settings) takes these keys: ${listed(undefined)}. ${narrower}.

${table(["refused key", "because it"], refused)}
`;
}

/** The introduction says this once. */
const RELATIVE_PATH = " A relative path is resolved against the configuration file.";

const entryOf = (leaf: ConfigLeaf): Entry => ({
  anchor: anchorOf(leaf.path),
  name: leaf.path,
  facts: [leaf.kind, leaf.bounds, fallbackOf(leaf)],
  lines: [
    sentence(leaf.description).replace(RELATIVE_PATH, ""),
    `${code(leaf.variable)}, ${code(leaf.flag)}`,
  ],
});

function keySections(): string[] {
  const groups = Map.groupBy(CONFIG_LEAVES, ({ path }) => /^\w+(?=\.)/.exec(path)?.[0]);
  return [...groups].map(
    ([group, leaves]) =>
      `### ${group === undefined ? "Top level" : code(`${group}.*`)}\n\n${entryList(leaves.map(entryOf))}`,
  );
}

export function configReference(): string {
  const ports = Object.entries(DEFAULT_PORTS).map(([profile, { p2p, rpc, ops, admin }]) => [
    profile,
    String(p2p),
    String(rpc),
    String(ops),
    String(admin),
  ]);
  return [
    pageHead("Configuration of timed", "packages/runtime/src/daemon/config.ts", INTRO),
    "## Keys\n\nThe last line of each key has its environment variable and its flag.\n",
    ...keySections(),
    `## Default ports\n\n${table(["profile", "peers", "RPC", "operations", "admin"], ports)}\n`,
    VALUES,
    FIXED,
    inNetworks(),
  ].join("\n");
}
