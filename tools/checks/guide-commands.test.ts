// Every command block of a guide is run by a test, or is listed here with the reason why not. A test or benchmark
// counts if its source names the page and, in quotes, the heading. tools/network/guides.ts reads the blocks for it.

import { globSync, readFileSync } from "node:fs";
import { basename, relative } from "node:path";
import { expect, it } from "vitest";

const SETS_VARIABLES = "it only sets variables, as the tests do";
const PARSED = "tools/checks/chaos-page.test.ts parses the command line";
const FOUNDS =
  "operator/src/controllers/network/keys/founding.test.ts runs the command on the fake API server";
const PATCHES_PARTY =
  "operator/src/controllers/network/membership/party.test.ts makes this change on the fake API server";
/** By "PAGE: HEADING". */
const EXEMPT: Readonly<Record<string, string>> = {
  "guides/standalone/bucket.md: Prerequisites": SETS_VARIABLES,
  "guides/standalone/bucket.md: If every node was lost":
    "node/src/daemon/remedies.test.ts follows the steps, and node/src/cli/signer.test.ts runs the rewind as it is printed",
  "guides/consortium/consortium-founding.md: Accept the genesis": FOUNDS,
  "guides/consortium/consortium-founding.md: Assemble the genesis": FOUNDS,
  "guides/consortium/consortium-founding.md: Publish your entry": FOUNDS,
  "guides/consortium/consortium-membership.md: Join without Kubernetes":
    "it only unpacks a file; e2e/process/joining-guide.test.ts starts a node with --trust",
  "guides/consortium/consortium-membership.md: Leave": PATCHES_PARTY,
  "guides/consortium/consortium-tutorial.md: Tutorial: four parties, one chain":
    "e2e/release/npm-start.test.ts runs `npm start`, and the tutorial's test reads the same env.sh",
  "guides/kubernetes/drain.md: Signers":
    "it needs several workers; operator/src/controllers/network/signers/signers.test.ts evicts a signer on the fake API server",
  "guides/kubernetes/keys.md: Change the recipients":
    "operator/src/plugin/stored-keys.test.ts runs reencrypt-keys on the fake API server",
  "guides/standalone/validators.md: By RPC": "e2e/process/admin.test.ts makes the same calls",
  "guides/standalone/validators.md: With a key in a signer":
    "node/src/cli/signer.test.ts writes and uses a key reference",
  "guides/production/sizing.md: Many validators on one machine":
    "the benchmarks devnet.hundred and stress.hundred-validators start these networks",
  "start/install.md: Install": SETS_VARIABLES,
  "incidents/consortium.md: Copy the chain from a cluster":
    "it only copies files out of a pod and a ConfigMap",
  "incidents/lost-key.md: Steps":
    "operator/src/controllers/network/keys/lost-keys.test.ts makes these changes on the fake API server",
  "incidents/lost-key.md: The chain has older rules":
    "operator/src/controllers/network/keys/lost-keys.test.ts makes these changes on the fake API server",
  "incidents/stolen-key.md: Steps":
    "operator/src/controllers/network/keys/lost-keys.test.ts rotates a key as a thief, and declares it lost on the fake API server",
  "guides/production/vault.md: Log in with service accounts":
    "e2e/release/production/vault-pod.ts sets up the same login and policy through Vault's API",
  "start/quickstart.md: Start on Kubernetes": "e2e/release/npm-start.test.ts runs `npm start`",
  "guides/testing/tutorial.md: Run it in a cluster": `${PARSED}; e2e/cluster/chaos.test.ts runs a shorter experiment`,
  "guides/testing/experiments.md: Remove a failed fault":
    "it needs Chaos Mesh; e2e/release/chaos-mesh.test.ts cleans up the same way",
};

const read = (path: string): string => readFileSync(path, "utf8");
const tests = globSync([
  "e2e/{cluster,image,process}/*.test.ts",
  "operator/src/plugin/{*,consortium/*}.test.ts",
  "e2e/bench/clusters/*.ts",
  "e2e/release/{*.test,install/*}.ts",
  "tools/network/consortium-tutorial.ts",
  "e2e/harness/network/{plugin-console,restore-guide}.ts",
]).map(read);

const pages = globSync([
  "docs/{start,concepts,guides/*,incidents,examples,runbooks}/*.md",
  "docs/{README,glossary,limitations}.md",
]);

const sections = pages.flatMap((path) =>
  read(path)
    .replace(/^# /, "")
    .split(/^##+ /m)
    .filter((text) => /^ *```(sh|bash|shell|console)$/m.test(text))
    .map((text) => ({ page: relative("docs", path), heading: text.slice(0, text.indexOf("\n")) })),
);

it("knows the language of every block, so that no commands are overlooked", () => {
  const hasBareBlock = (path: string) =>
    [...read(path).matchAll(/^ *```(\w*)\n.*?^ *```$/gms)].some(([, language]) => language === "");
  expect(pages.filter(hasBareBlock)).toEqual([]);
});

it("has a test or a reason for every block of commands", () => {
  const namesPage = (text: string, page: string) =>
    text.includes(page) ||
    text.includes(`"${basename(page, ".md")}"`) ||
    (page.startsWith("runbooks/") && text.includes("runbookPageOf("));
  const unrun = sections
    .filter(
      ({ page, heading }) =>
        !tests.some((text) => namesPage(text, page) && text.includes(`"${heading}"`)),
    )
    .map(({ page, heading }) => `${page}: ${heading}`);
  expect(unrun.toSorted()).toEqual(Object.keys(EXEMPT).toSorted());
});
