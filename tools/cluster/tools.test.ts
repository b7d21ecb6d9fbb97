// Where kind, kubectl and helm come from: versions that fit, releases with their sums, what is unpacked.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildGroups, outputName } from "./packages/components.ts";
import { checksums, type Platform, platformOf, releaseOf, type ToolName } from "./releases.ts";
import { fits, unpack } from "./tools.ts";

const tools = Object.keys(checksums) as ToolName[];

describe("versions on PATH", () => {
  it.each([
    ["kind", "0.33.0\n", true],
    ["kind", "0.30.0\n", true],
    ["kind", "0.29.0\n", false],
    ["kubectl", '{"clientVersion":{"gitVersion":"v1.37.1"}}', true],
    ["kubectl", '{"clientVersion":{"gitVersion":"v1.32.4-dispatcher"}}', true],
    ["kubectl", '{"clientVersion":{"gitVersion":"v1.27.0"}}', false],
    ["kubectl", "", false],
    ["helm", "v3.12.0+g1", true],
    ["helm", "v3.19\n", true],
    ["helm", "v4.2.4+g1", true],
    ["helm", "v3.11.3", false],
    ["helm", "v5.0.0", false],
    ["helm", "v2.17.0", false],
  ] as const)("%s %s fits: %s", (tool, version, is) => {
    expect(fits(tool, version)).toBe(is);
  });
});

describe("releases", () => {
  it("has a sum of its own for each tool and platform", () => {
    const sums = tools.flatMap((tool) => Object.values(checksums[tool]));
    expect(sums.filter((sum) => !/^[0-9a-f]{64}$/.test(sum))).toEqual([]);
    expect(new Set(sums).size).toBe(12);
  });

  it("knows the platforms by Node's names", () => {
    expect(platformOf("linux", "x64")).toBe("linux-amd64");
    expect(platformOf("darwin", "arm64")).toBe("darwin-arm64");
    expect(platformOf("linux", "riscv64")).toBeUndefined();
  });

  it.each(["linux-amd64", "darwin-arm64"] satisfies Platform[])("has addresses for %s", (name) => {
    const addresses = tools.map((tool) => releaseOf(tool, name).address);
    expect(addresses).toEqual([
      expect.stringMatching(new RegExp(`^https://github\\.com/.+/v[\\d.]+/kind-${name}$`)),
      expect.stringMatching(
        new RegExp(
          `^https://dl\\.k8s\\.io/release/v[\\d.]+/bin/${name.replace("-", "/")}/kubectl$`,
        ),
      ),
      expect.stringMatching(
        new RegExp(`^https://get\\.helm\\.sh/helm-v[\\d.]+-${name}\\.tar\\.gz$`),
      ),
    ]);
  });
});

describe("unpack", () => {
  const folder = mkdtempSync(join(tmpdir(), "tools-"));
  const program = "#!/bin/sh\necho v9.9.9\n";
  const server = createServer((request, response) => {
    response.end(readFileSync(join(folder, request.url ?? "")));
  });
  const release = (name: string) => ({
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`,
    sha256: createHash("sha256")
      .update(readFileSync(join(folder, name)))
      .digest("hex"),
  });

  beforeAll(async () => {
    mkdirSync(join(folder, "linux-amd64"));
    writeFileSync(join(folder, "linux-amd64/helm"), program);
    chmodSync(join(folder, "linux-amd64/helm"), 0o644);
    execFileSync("tar", ["-czf", "helm.tar.gz", "linux-amd64"], { cwd: folder });
    writeFileSync(join(folder, "kind"), program);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  afterAll(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });

  it("leaves a program that runs, from a plain file and from an archive", async () => {
    const to = join(folder, "to");
    mkdirSync(to);
    await unpack(release("kind"), to, "kind");
    await unpack({ ...release("helm.tar.gz"), member: "linux-amd64/helm" }, to, "helm");
    for (const tool of ["kind", "helm"]) {
      expect(execFileSync(join(to, tool), { encoding: "utf8" })).toBe("v9.9.9\n");
    }
  });
});

describe("builds from source", () => {
  it("share one build, except for a program that Go cannot build with the others", () => {
    expect(buildGroups(["etcd", "local-path-provisioner", "kind"])).toEqual([
      ["etcd", "kind"],
      ["local-path-provisioner"],
    ]);
    expect(buildGroups(["kind"])).toEqual([["kind"]]);
  });

  it("finds programs by the names that Go gives them", () => {
    expect(outputName("go.etcd.io/etcd/server/v3")).toBe("server");
    expect(outputName("helm.sh/helm/v3/cmd/helm")).toBe("helm");
    expect(outputName("./coredns")).toBe("coredns");
  });
});
