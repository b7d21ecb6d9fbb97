// The first tier must pass on macOS and without root, with only npm and Docker installed. CI runs on Linux and would
// not notice a test that needs more, so this file searches the tests for the usual causes. It does not follow imports.
// A test that needs Linux or another program belongs in the second tier (test-runner/projects.ts).

import { globSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { expect, it } from "vitest";
import { PROJECTS, type Project } from "../test-runner/projects.ts";
import { testFiles } from "../test-runner/tiers.ts";

const RULES = [
  {
    rule: "binds no socket to another loopback address; use node/test/source-address.ts",
    pattern: /\blocalAddress\b|\blisten\(.*["`]127\.(?!0\.0\.1\b)|\/loopback-client\.ts"/,
    example: 'server.listen(0, "127.0.0.2")',
  },
  {
    rule: "opens no file that only Linux has",
    pattern: /["`]\/dev\/(full|shm)\b|(Sync|readFile|open)\(\s*["`]\/(proc|sys)\//,
    example: 'readFileSync("/proc/self/status")',
  },
  {
    rule: "uses no fixed temporary path, which another user may own; use mkdtempSync",
    pattern: /(Sync|join)\(\s*["`](\/var)?\/tmp\b/,
    example: 'mkdirSync("/tmp/chain")',
  },
  {
    rule: "starts only programs that both Linux and macOS have",
    pattern:
      /\b(execa|execFile|spawn)(Sync)?\(\s*"(?!(bash|docker|git|mkfifo|node|npm|ps|sh|sleep|tar)")|\brun\(\s*"(go|helm|ip|jq|kind|kubectl|openssl|sudo|timeout|unshare)",\s*\[/,
    example: 'spawnSync("openssl", ["version"])',
  },
  {
    rule: "needs no browser, and no program from apt, conda-forge or Go",
    pattern:
      /\b(ensurePackages|runGo)\(|tools\/(browser|monitoring\/(programs|prometheus)|network\/plugin-console|processes\/(api-server|seaweed|traefik|vault))\.ts"/,
    example: 'import { launchBrowser } from "../tools/browser.ts";',
  },
  {
    rule: "skips no test on any system",
    pattern: /\.(runIf|skipIf)\(/,
    example: 'it.runIf(process.platform === "linux")',
  },
];

const sources = [
  ...(Object.keys(PROJECTS) as Project[]).flatMap((project) => testFiles(project, "first")),
  ...globSync("{node,operator,packages/*}/test/**/*.ts"),
]
  .filter((path) => basename(path) !== basename(import.meta.filename))
  .map((path) => ({ path, text: readFileSync(path, "utf8") }));

it.each(RULES.map((each) => [each.rule, each] as const))(
  "the first tier %s",
  (_rule, { pattern, example }) => {
    expect(example).toMatch(pattern);
    expect(sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path)).toEqual([]);
  },
);
