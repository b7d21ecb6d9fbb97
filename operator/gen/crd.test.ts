import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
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

  it.each(generateCrds())("$path is kept in a prune by Argo CD or Flux", ({ text }) => {
    expect(parse(text)).toMatchObject({
      metadata: {
        annotations: {
          "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
          "kustomize.toolkit.fluxcd.io/prune": "disabled",
        },
      },
    });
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

it("shows the age of the heartbeat among a network's default columns", () => {
  const network = DEFINITIONS.find(({ kind }) => kind === "TimeCoinNetwork");
  expect(network?.columns).toContainEqual({
    name: "Seen",
    type: "date",
    jsonPath: ".status.observedAt",
  });
});
