// A spec that cannot work is refused by the API server itself, with a message that names the field.

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { fromRoot } from "../tools/network/product-images.ts";
import { smallNetwork, useCluster } from "./setup.ts";

const DRY_RUN = ["apply", "--server-side", "--validate=strict", "--dry-run=server", "-f", "-"];

/** An address of a testnet, where Mainnet wants TIME1. */
const TESTNET_COINS = [{ address: `TIME0${"1".repeat(33)}`, amount: "1" }];

const memoryLimit = (limit: string, request = "64Mi") => ({
  template: { resources: { requests: { memory: request }, limits: { memory: limit } } },
});

describe("an invalid spec", () => {
  const fixture = useCluster("admission");

  const refusal = async (changes: object, name = "bad"): Promise<string> => {
    const { kube, product } = fixture();
    const input = JSON.stringify(smallNetwork(name, product, changes));
    const { exitCode, stderr } = await kube.run(DRY_RUN, { input, allowFailure: true });
    expect(exitCode).not.toBe(0);
    return stderr;
  };

  it("is accepted where it is good", async () => {
    const { kube, product } = fixture();
    await kube.run(DRY_RUN, { input: JSON.stringify(smallNetwork("good", product)) });
  });

  it("is accepted with every field that shapes a network, quantities in any form", async () => {
    const { kube } = fixture();
    const text = readFileSync(fromRoot("operator/test/golden/own-shape/in.yaml"), "utf8");
    const { metadata, spec } = parse(text) as { metadata: object; spec: object };
    const object = { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinNetwork", metadata, spec };
    await kube.run(DRY_RUN, { input: JSON.stringify(object) });
  });

  it.each([
    ["fewer than four validators", { validators: { replicas: 3 } }, "spec.validators"],
    ["an unknown profile", { chain: { id: "x", profile: "Sandbox" } }, "spec.chain.profile"],
    ["a bad chain id", { chain: { id: "No Spaces", profile: "Devnet" } }, "spec.chain.id"],
    [
      "a bad quantity",
      { template: { storage: { size: "lots" } } },
      // The API server shows no value that may be a number or a text.
      'spec.template.storage.size: Invalid value: "": must be a quantity',
    ],
    ["too little storage", { template: { storage: { size: "1Mi" } } }, "at least 512Mi"],
    ["too little memory", memoryLimit("64Mi"), "spec.template.resources.limits.memory"],
    ["a request above its limit", memoryLimit("257Mi", "1Gi"), "must not be above limits.memory"],
    [
      "a label of the operator's own",
      { template: { metadata: { labels: { "timecoin.dev/role": "x" } } } },
      "the operator's own",
    ],
    [
      "a field of affinity that does not exist",
      { template: { scheduling: { affinity: { nodeAfinity: {} } } } },
      "nodeAfinity",
    ],
    ["a peer that is nobody", { expose: { rpc: { from: [{}] } } }, "spec.expose.rpc.from[0]"],
    [
      "clients of full nodes that do not exist",
      { expose: { rpc: { servedBy: "FullNodes" } } },
      "spec.expose.rpc.servedBy",
    ],
    ["a ttl on Mainnet", { ttl: "1h", chain: { id: "x", profile: "Mainnet" } }, "spec.ttl"],
    [
      "fences that leave no quorum",
      {
        validators: {
          replicas: 4,
          members: ["val-0", "val-1"].map((name) => ({ name, state: "Stop" })),
        },
      },
      "lift another fence",
    ],
    [
      "an image of one validator beside an upgrade at a height",
      {
        upgrade: { atHeight: 9 },
        validators: { replicas: 4, members: [{ name: "val-0", image: "timed:debug" }] },
      },
      "the images of single members",
    ],
    ["a time that is none", { restartedAt: "now" }, "spec.restartedAt"],
    ["an unknown field", { validatorz: 4 }, "validatorz"],
    [
      "a testnet address on Mainnet",
      {
        chain: { id: "x", profile: "Mainnet", genesis: { create: { allocations: TESTNET_COINS } } },
      },
      "spec.chain.genesis",
    ],
  ])("is refused for %s", async (_, changes, field) => {
    expect(await refusal(changes)).toContain(field);
  });

  it("is refused for a name that leaves no room for its members'", async () => {
    const said = await refusal({}, "a-name-that-is-much-too-long-for-this");
    expect(said).toContain("metadata.name: Invalid value");
    expect(said).not.toContain("<nil>");
  });

  it("is told in words and with an example, not by a pattern", async () => {
    const said = await refusal({ chain: { id: "No Spaces", profile: "Devnet" } });
    expect(said).toContain("must be lowercase letters, digits and dashes, e.g. demo-1");
    expect(said).not.toContain("should match");
  });

  it("may be corrected until there is a genesis, and not after", async () => {
    const { kube, product } = fixture();
    const of = (id: string, className: string) =>
      smallNetwork("fixed", product, {
        operatorClass: "nobody",
        chain: { id, profile: "Devnet" },
        template: { storage: { className } },
      });
    await kube.apply(of("mistyped", "fsat"));
    await kube.apply(of("right", "fast"));
    const status = JSON.stringify({ status: { chain: {} } });
    const patch = ["patch", "tcn", "fixed", "--subresource=status", "--type=merge", "-p", status];
    await kube.run(patch);
    for (const [changed, field] of [
      [of("other", "fast"), "spec.chain must stay"],
      [of("right", "other"), "spec.template.storage.className must stay"],
    ] as const) {
      const { exitCode, stderr } = await kube.run(["apply", "--server-side", "-f", "-"], {
        input: JSON.stringify(changed),
        allowFailure: true,
      });
      expect(exitCode).not.toBe(0);
      expect(stderr).toContain(field);
    }
  });
});
