import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { parseNetwork } from "../src/api/network.ts";
import { durationMs, quantityBytes } from "../src/api/quantity.ts";
import { networkObject, networkOf } from "../test/facts-fixture.ts";
import { crdOf, DEFINITIONS, generateCrds } from "./crd.ts";
import { operatorFiles } from "./generate.ts";
import { type Schema, structuralFaults, structuralSchemaOf } from "./structural-schema.ts";

const root = new URL("../../", import.meta.url);

/** The paths of all fields without a description. */
function fieldsWithoutMeaning(schema: Schema, path: string): string[] {
  const { items } = schema as { readonly items?: Schema };
  const { properties = {} } = (items ?? schema) as { readonly properties?: Record<string, Schema> };
  return Object.entries(properties).flatMap(([name, child]) => [
    ...(typeof child["description"] === "string" ? [] : [`${path}.${name}`]),
    ...fieldsWithoutMeaning(child, `${path}.${name}`),
  ]);
}

describe("generated files", () => {
  it.each(operatorFiles())("$path is up to date", ({ path, text }) => {
    expect(readFileSync(new URL(path, root), "utf8")).toBe(text);
  });

  it("keep their CRDs when the chart is removed", () => {
    const copies = operatorFiles().filter(({ path }) => path.startsWith("charts/timecoin-crds/"));
    expect(copies).toHaveLength(generateCrds().length);
    for (const { text } of copies) expect(text).toContain("helm.sh/resource-policy: keep");
  });
});

describe("structural schemas", () => {
  it.each(DEFINITIONS)("$kind is structural and bounded", (definition) => {
    expect(structuralFaults(definition.spec)).toEqual([]);
    expect(definition.status ? structuralFaults(definition.status) : []).toEqual([]);
  });

  it("give networks, experiments and tasks a status that kstatus waits for", () => {
    const defaulted = DEFINITIONS.filter(({ status }) => status?.["default"] !== undefined);
    expect(defaulted.map(({ kind, status }) => [kind, status?.["default"]])).toEqual(
      ["TimeCoinNetwork", "TimeCoinChaos", "TimeCoinTask"].map((kind) => [
        kind,
        { observedGeneration: 0 },
      ]),
    );
  });

  it.each([
    ["an unbounded string", z.object({ a: z.string() }), "a: a string needs maxLength or enum"],
    ["an unbounded list", z.object({ a: z.array(z.boolean()) }), "a: an array needs maxItems"],
    ["a union", z.object({ a: z.union([z.boolean(), z.int()]) }), "a: anyOf is not allowed"],
    [
      "an unbounded map",
      z.object({ a: z.record(z.string(), z.boolean()) }),
      "a: a map needs maxProperties",
    ],
  ])("find %s", (_, type, fault) => {
    expect(structuralFaults(structuralSchemaOf(type), "x")).toContain(`x.${fault}`);
  });

  it.each(DEFINITIONS)("$kind has a description for every field", ({ spec, status }) => {
    expect([
      ...fieldsWithoutMeaning(spec, "spec"),
      ...fieldsWithoutMeaning(status ?? {}, "status"),
    ]).toEqual([]);
  });

  it("are required for a CRD", () => {
    const [definition] = DEFINITIONS;
    if (definition === undefined) throw new Error("no definition");
    const spec = structuralSchemaOf(z.object({ a: z.string() }));
    expect(() => crdOf({ ...definition, spec })).toThrow(RangeError);
  });

  it("give the members list its default, without which a rule rejects every network", () => {
    expect(DEFINITIONS[0]?.spec).toMatchObject({
      properties: { validators: { properties: { members: { default: [] } } } },
    });
  });

  it("spell out nested defaults, on which the API server runs its rules", () => {
    const resources = { requests: z.object({ cpu: z.enum(["1"]).default("1") }).prefault({}) };
    const schema = structuralSchemaOf(z.object({ a: z.object(resources).prefault({}) }));
    expect(schema).toMatchObject({ properties: { a: { default: { requests: { cpu: "1" } } } } });
  });
});

describe("parseNetwork", () => {
  it("names what is wrong and where", () => {
    const parsed = parseNetwork({ metadata: { name: "x" }, spec: {} });
    expect(parsed.ok).toBe(false);
    if (!parsed.ok) expect(parsed.reason).toContain("metadata.namespace");
  });
});

describe("the image's repository", () => {
  const isTaken = (repository: string): boolean => {
    const object = networkObject({ spec: { image: { repository, tag: "1" } } });
    return parseNetwork(object).ok;
  };

  it.each(["timed", "timecoin/timed", "localhost:5000/timed", "Registry.example:443/a/b__c-d.e"])(
    "may be %s",
    (repository) => expect(isTaken(repository)).toBe(true),
  );

  it.each(["timed:1.4.0", "registry.example/timed:1.4.0", "registry.example/Timed", "a//b", "a/"])(
    "is refused as %s, which no node could pull",
    (repository) => expect(isTaken(repository)).toBe(false),
  );
});

describe("quantities", () => {
  it.each([
    ["96Mi", 96 * 1024 * 1024],
    ["1G", 1e9],
    ["512", 512],
    ["1.5", 2],
    [".5Gi", 2 ** 29],
    ["0.5Gi", 2 ** 29],
    ["1e3", 1000],
    ["1E", 1e18],
    ["12800m", 13],
    ["+2Ki", 2048],
  ])("%s is %i bytes", (text, bytes) => expect(quantityBytes(text)).toBe(bytes));

  it.each([
    ["250ms", 250],
    ["5s", 5_000],
    ["2m", 120_000],
  ])("%s is %i ms", (text, milliseconds) => expect(durationMs(text)).toBe(milliseconds));

  it.each(["", "Mi", "-1", "1.5.5", "1Xi", "1 Gi", "."])(
    "%j is neither quantity nor duration",
    (text) => {
      expect(() => quantityBytes(text)).toThrow(RangeError);
      expect(() => durationMs(text)).toThrow(RangeError);
    },
  );

  it("may be written as a number, and are parsed to strings", () => {
    const resources = { requests: { cpu: 2 }, limits: { memory: "0.5Gi" } };
    const { spec } = networkOf({ spec: { template: { resources } } });
    expect(spec.template.resources).toEqual({
      requests: { cpu: "2", memory: "256Mi" },
      limits: { memory: "0.5Gi" },
    });
  });
});

it("shows the age of the heartbeat among a network's default columns", () => {
  const network = DEFINITIONS.find(({ kind }) => kind === "TimeCoinNetwork");
  expect(network?.columns).toContainEqual({
    name: "Seen",
    type: "date",
    jsonPath: ".status.observedAt",
  });
});
