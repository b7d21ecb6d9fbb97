// The pairs of operator.recovery are only those of its own features. So each field of the spec must be one, or be listed.

import { expect, it } from "vitest";
import { z } from "zod";
import { NetworkSpecSchema } from "../../src/api/network-spec.ts";
import type { JsonObject } from "../../src/kube/types.ts";
import { objectIn } from "../../src/observe/object-facts.ts";
import { sampleOfFeatures, specOf } from "./recovery-features.ts";

/** The fields that no feature sets, by the reason. The name of an object stands for all of its fields. */
const OTHER_FIELDS: Readonly<Record<string, string>> = {
  "the user's steps and the faults set them":
    "expectedGenesisHash restore votes.remove validators.members consortium.trustedBlock rules.parameters rules.admissionKey",
  "the model of the plan has rollouts, drains and experiments":
    "upgrade disruption chaos restartedAt logLevel",
  "they change only what the model does not run: containers, Services, and the node's RPC":
    "image.digest image.pullPolicy image.pullSecrets expose history platform latency template.metadata template.scheduling template.resources template.env template.envFrom template.volumes template.volumeMounts template.sidecars template.initContainers template.serviceAccountName",
  "it applies only to a Mainnet": "allowNoBackup",
  "they stop the operator or the network": "operatorClass paused suspend ttl consortium.leaving",
  "no model combines them with losses yet":
    "faucet backup.keepFor backup.timeout rules.activationHeight votes.admit validators.allowNoFaultTolerance validators.groups validators.startFrom validators.membership validators.keys",
};

/** Such as "backup.keys", or "paused" for a field without fields. */
const pathsIn = (fields: object, childrenOf: (value: JsonObject) => object): string[] =>
  Object.entries(fields).flatMap(([name, value]) => {
    const children = Object.keys(childrenOf(value as JsonObject));
    return children.length === 0 ? name : children.map((child) => `${name}.${child}`);
  });

it("draws each field of the spec, or names the reason why it does not", () => {
  const { properties = {} } = z.toJSONSchema(NetworkSpecSchema, {
    io: "input",
    unrepresentable: "any",
  });
  const all = pathsIn(properties, (schema) => objectIn(schema, "properties"));
  const ofValue = (value: unknown) => objectIn({ value }, "value");
  const drawn = new Set(sampleOfFeatures(60).flatMap((each) => pathsIn(specOf(each), ofValue)));
  const others = all.filter((path) => !drawn.has(path));
  const listed = Object.values(OTHER_FIELDS).flatMap((names) => names.split(" "));
  const covers = (name: string, path: string) => path === name || path.startsWith(`${name}.`);
  expect(others.filter((path) => !listed.some((name) => covers(name, path)))).toEqual([]);
  expect(listed.filter((name) => !others.some((path) => covers(name, path)))).toEqual([]);
});
