import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { loadKubeConfig } from "./kubeconfig.ts";
import { reloadingEndpoint } from "./reloading-kubeconfig.ts";

const FILE = `apiVersion: v1
kind: Config
current-context: one
clusters:
- {name: a, cluster: {server: "https://a.test:6443"}}
- {name: b, cluster: {server: "https://b.test:6443"}}
users:
- {name: u, user: {token: t}}
contexts:
- {name: one, context: {cluster: a, user: u}}
- {name: two, context: {cluster: b, user: u}}
`;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "kubeconfig-"));
});
afterEach(() => rm(folder, { recursive: true }));

describe("loadKubeConfig", () => {
  it("takes the file's current context, or the one named", async () => {
    const path = join(folder, "config");
    await writeFile(path, FILE);
    expect(loadKubeConfig({ path }).getCurrentCluster()?.server).toBe("https://a.test:6443");
    const named = loadKubeConfig({ path, context: "two" });
    expect(named.getCurrentCluster()?.server).toBe("https://b.test:6443");
  });

  it("names the missing context or file", async () => {
    const path = join(folder, "config");
    expect(() => loadKubeConfig({ path })).toThrow(`cannot load the kubeconfig ${path}`);
    await writeFile(path, FILE);
    expect(() => loadKubeConfig({ path, context: "three" })).toThrow("no context named three");
  });
});

describe("reloadingEndpoint", () => {
  const withToken = (token: string): string =>
    FILE.replace("token: t", `token: ${token}`).replace(
      "{server",
      "{certificate-authority: ca.crt, server",
    );

  it("follows the token and the CA file, but no incomplete file and no other cluster", async () => {
    const path = join(folder, "config");
    await writeFile(path, withToken("old"));
    const endpoint = reloadingEndpoint({ path, intervalMs: 0 });
    for (const [file, text, expected] of [
      ["ca.crt", "first", "Bearer old, first"],
      ["ca.crt", "-----BEGIN CERT", "Bearer old, first"],
      ["ca.crt", "second", "Bearer old, second"],
      ["config", FILE.slice(0, 90), "Bearer old, second"],
      ["config", withToken('""'), "Bearer old, second"],
      ["config", withToken("new").replace("a.test", "c.test"), "Bearer old, second"],
      ["config", withToken("new").replace("context: one", "context: two"), "Bearer new, second"],
      ["config", withToken('"", tokenFile: token'), "Bearer new, second"],
      ["token", "one\n", "Bearer one, second"],
      ["token", "", "Bearer one, second"],
      ["token", "two", "Bearer two, second"],
    ] as const) {
      await writeFile(join(folder, file), text);
      const { headers, ca } = await endpoint.requestOptions();
      expect([headers["Authorization"], ca].join(", "), text).toBe(expected);
    }
  });
});
