// Downloads from a server on loopback. Only complete files with the right checksum are kept.
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { download, mirrored } from "./download.ts";

const folder = mkdtempSync(join(tmpdir(), "download-"));
const path = join(folder, "tool");
const content = "a program\n".repeat(10_000);
const sha256 = createHash("sha256").update(content).digest("hex");
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
  rmSync(path, { force: true });
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Listens on loopback and returns the address. */
async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe("download", () => {
  it("keeps a file whose checksum is the expected one", async () => {
    const address = await serve((_, response) => response.end(content));
    await download({ address, sha256 }, path);
    expect(readFileSync(path, "utf8")).toBe(content);
  });

  it("discards a file with another checksum, and reports both checksums", async () => {
    const address = await serve((_, response) => response.end("<html>Please log in</html>"));
    await expect(download({ address, sha256 }, path)).rejects.toThrow(new RegExp(sha256));
    expect(existsSync(path)).toBe(false);
  });

  it("reports the HTTP status if the file is missing", async () => {
    const address = await serve((_, response) => response.writeHead(404).end());
    await expect(download({ address, sha256 }, path)).rejects.toThrow(/returned 404 Not Found/);
  });

  it("discards an interrupted transfer", async () => {
    const address = await serve((_, response) => {
      response.writeHead(200, { "content-length": content.length });
      response.write(content.slice(0, 1000), () => response.destroy());
    });
    await expect(download({ address, sha256 }, path)).rejects.toThrow(/CLUSTER_DOWNLOAD/);
    expect(existsSync(path)).toBe(false);
  });

  it("reports a refused connection", async () => {
    const address = await serve(() => undefined);
    servers.splice(0)[0]?.close();
    await expect(download({ address, sha256 }, path)).rejects.toThrow(/ECONNREFUSED/);
  });

  it("goes through the proxy of the environment", async () => {
    const origin = new URL(await serve((_, response) => response.end(content)));
    const proxy = createServer((_, response) => response.end(content));
    proxy.on("connect", (_, client) => {
      const upstream = connect(Number(origin.port), "127.0.0.1", () => {
        client.write("HTTP/1.1 200 Connection established\r\n\r\n");
        upstream.pipe(client).pipe(upstream);
      });
    });
    servers.push(proxy);
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
    const address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const env = { HTTP_PROXY: address, http_proxy: address, NO_PROXY: "", no_proxy: "" };
    // No name server knows this host; only the proxy does.
    await download({ address: "http://releases.invalid/tool", sha256 }, path, env);
    expect(readFileSync(path, "utf8")).toBe(content);
  });
});

describe("mirrored", () => {
  it("puts the host's name below the mirror", () => {
    const address = "https://dl.example/release/kubectl";
    expect(mirrored(address, undefined)).toBe(address);
    expect(mirrored(address, "http://127.0.0.1:1/files/")).toBe(
      "http://127.0.0.1:1/files/dl.example/release/kubectl",
    );
  });
});
