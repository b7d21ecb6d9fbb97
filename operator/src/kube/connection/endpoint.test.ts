import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { describe, expect, it, onTestFinished } from "vitest";
import { kubeEndpoint, podEndpoint } from "./endpoint.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

function configOf(server: {
  readonly ca: string;
  readonly token: string;
  readonly proxyUrl?: string;
}): KubeConfig {
  const { ca, token, proxyUrl } = server;
  const config = new KubeConfig();
  const cluster = {
    name: "c",
    server: "https://api.test:6443/prefix",
    caData: base64(ca),
    skipTLSVerify: false,
  };
  config.loadFromClusterAndUser(proxyUrl === undefined ? cluster : { ...cluster, proxyUrl }, {
    name: "u",
    token,
  });
  return config;
}

describe("kubeEndpoint", () => {
  it("keeps one keep-alive agent for as long as the TLS material stays the same", async () => {
    const endpoint = kubeEndpoint(configOf({ ca: "first", token: "t" }));
    const [one, two] = [await endpoint.requestOptions(), await endpoint.requestOptions()];
    expect(one.agent).toBeInstanceOf(Agent);
    expect(two.agent).toBe(one.agent);
    expect(one.agent).toMatchObject({ keepAlive: true });
    expect(endpoint.server.href).toBe("https://api.test:6443/prefix");
  });

  it("starts a new agent once the material is rotated", async () => {
    const config = configOf({ ca: "first", token: "t" });
    const endpoint = kubeEndpoint(config);
    const before = (await endpoint.requestOptions()).agent;
    config.clusters = configOf({ ca: "second", token: "t" }).clusters;
    const after = (await endpoint.requestOptions()).agent;
    expect(after).not.toBe(before);
  });

  it("sends the token without the newline its file may end in", async () => {
    const { headers } = await kubeEndpoint(
      configOf({ ca: "x", token: "secret\n" }),
    ).requestOptions();
    expect(headers["Authorization"]).toBe("Bearer secret");
  });

  it("leaves a proxy's agent alone", async () => {
    const proxied = kubeEndpoint(
      configOf({ ca: "x", token: "t", proxyUrl: "http://proxy.test:3128" }),
    );
    expect((await proxied.requestOptions()).agent?.constructor.name).toBe("HttpsProxyAgent");
  });

  it("refuses a kubeconfig without a cluster", () => {
    expect(() => kubeEndpoint(new KubeConfig())).toThrow("no current cluster");
  });
});

describe("podEndpoint", () => {
  it("exists only in a pod, and accepts an IPv6 address", () => {
    const inPod = { KUBERNETES_SERVICE_HOST: "fd00::1", KUBERNETES_SERVICE_PORT: "6443" };
    expect(podEndpoint({})).toBeUndefined();
    expect(podEndpoint(inPod)?.server.href).toBe("https://[fd00::1]:6443/");
  });

  it("follows a rotation of the token and of the CA", async () => {
    const folder = mkdtempSync(join(tmpdir(), "account-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const endpoint = podEndpoint({ KUBERNETES_SERVICE_HOST: "10.0.0.1" }, folder);
    for (const text of ["first", "second"]) {
      writeFileSync(join(folder, "token"), `${text}\n`);
      writeFileSync(join(folder, "ca.crt"), text);
      expect(await endpoint?.requestOptions()).toMatchObject({
        headers: { Authorization: `Bearer ${text}` },
        agent: { options: { ca: text } },
      });
    }
  });
});
