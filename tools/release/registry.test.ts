// The syntax of --registry, and what counts as a registry that responds.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { chartsPathOf, parseRegistry, reachRegistry } from "./registry.ts";

it.each(["registry.example/a", "localhost/a", "127.0.0.1:5000/a/b-c/d_e.f", "registry:443/a"])(
  "accepts %s, also with a trailing slash",
  (text) => expect([parseRegistry(text), parseRegistry(`${text}/`)]).toEqual([text, text]),
);

it.each([
  ["", "host or port"],
  ["oci://registry.example/a", "scheme"],
  ["user:secret@registry.example/a", "credentials"],
  ["registry.example/Team", "lower case"],
  ["registry.example:99999/a", "host or port"],
  ["team/timecoin", "a dot or a port"],
  ["registry.example", "path is missing"],
  ["registry.example/a:1.0", "no tag"],
  ["registry.example//a", "the path"],
  ["registry.example/a b", "the path"],
  ["docker.io/team/timecoin", "only the account"],
  ["index.docker.io/team/timecoin", "only the account"],
  [`registry.example/${"a".repeat(200)}`, "longer"],
])("refuses %j", (text, reason) => {
  expect(() => parseRegistry(text)).toThrow(reason);
  expect(() => parseRegistry(text)).not.toThrow("secret");
});

it.each([
  ["registry.example/team/a", false, "registry.example/team/a/charts"],
  ["localhost/team", false, "localhost/team/charts"],
  ["docker.io.example/team", false, "docker.io.example/team/charts"],
  ["registry.example/team", true, "registry.example/team"],
  ["docker.io/team/", false, "docker.io/team"],
  ["registry-1.docker.io/team", false, "docker.io/team"],
])("puts the charts of %s, with --flat %s, at %s", (text, isFlat, path) => {
  expect(chartsPathOf(parseRegistry(text), isFlat)).toBe(path);
});

async function prefixThatAnswers(status: number): Promise<string> {
  const server = createServer((_request, response) => response.writeHead(status).end());
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}/a`;
}

it.each([200, 401])("takes status %i on loopback for a registry without TLS", async (status) => {
  expect(await reachRegistry(await prefixThatAnswers(status))).toMatchObject({ isPlainHttp: true });
});

it("refuses a server that is no registry", async () => {
  await expect(reachRegistry(await prefixThatAnswers(404))).rejects.toThrow(
    /RELEASE_REGISTRY.*status 404/,
  );
});
