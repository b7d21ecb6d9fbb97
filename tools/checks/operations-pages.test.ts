// The pages on running a network name only metrics, error codes, /status fields, settings and commands that exist.

import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const read = (path: string): string => readFileSync(path, "utf8");
const pages = globSync([
  "docs/{concepts,incidents,runbooks}/*.md",
  "docs/reference/{bucket-backups,kubernetes-recovery,s3-stores}.md",
  "docs/guides/{kubernetes,standalone,production,consortium}/*.md",
  "docs/guides/{applications/own-client,testing/ci}.md",
  "docs/start/{install,npm-packages,production-checklist}.md",
]).map((path) => [path, read(path)] as const);
const REFERENCE = {
  metrics: read("docs/reference/metrics.md"),
  errors: read("docs/reference/errors.md"),
  status: read("docs/reference/status.md"),
  config: read("docs/reference/config.md"),
  cli: read("docs/reference/cli.md"),
};

/** Names in backticks that look like one kind, and the page that lists that kind. */
const KINDS: readonly (readonly [string, RegExp, (name: string, page: string) => boolean])[] = [
  [
    "metric",
    // Prometheus turns the pod label timecoin.dev/network into timecoin_dev_network.
    /\btimecoin_(?!dev_)[a-z0-9_]+/g,
    (name) => REFERENCE.metrics.includes(`\`${name}\``),
  ],
  [
    "code",
    /`([A-Z][A-Z0-9]+(?:_[A-Z0-9]+)+)`/g,
    // A variable that a command or its runtime reads looks like a code.
    (name, page) =>
      page.includes(`"$${name}"`) ||
      REFERENCE.errors.includes(`\`${name}\``) ||
      REFERENCE.cli.split(/\W/).includes(name) ||
      ["NODE_EXTRA_CA_CERTS", "GCONV_PATH", "BUILD_VERSION", "VAULT_KEY"].includes(name),
  ],
  [
    "field",
    // `sync.` is a part of the status and of the configuration.
    /`((?:sync|peers|validators|self)\.[A-Za-z]+)`/g,
    (name) => [REFERENCE.status, REFERENCE.config].some((page) => page.includes(`\`${name}\``)),
  ],
  [
    "setting",
    /`((?:p2p|rpc|ops|admin|store|consensus|keys|log|mempool)\.(?!json`|discover`)[A-Za-z0-9]+)/g,
    (name) => REFERENCE.config.includes(`\`${name}\``),
  ],
  [
    "command",
    /`?time-cli ([a-z]+(?:-[a-z]+)*)/g,
    (name) => new RegExp(`^### \`time-cli ${name}\\b`, "m").test(REFERENCE.cli),
  ],
];

it.each(pages)("%s names only what exists", (_name, text) => {
  const unknown = KINDS.flatMap(([kind, pattern, isKnown]) =>
    [...text.matchAll(pattern)]
      .map((match) => match[1] ?? match[0])
      .filter((name) => !isKnown(name, text))
      .map((name) => `${kind} ${name}`),
  );
  expect(unknown).toEqual([]);
});

it("finds names of every kind", () => {
  const all = pages.map(([, text]) => text).join();
  for (const [kind, pattern] of KINDS)
    expect([...all.matchAll(pattern)].length, kind).toBeGreaterThan(3);
});
