// Each method of openrpc.json has errors, and an example that its own schemas accept.

import { readFileSync } from "node:fs";
import { OpenRpcDocument } from "@timecoin/node/rpc/open-rpc";
import { documentFaults, valueFaults } from "@timecoin/node/test/open-rpc-checks";
import { expect, it } from "vitest";
import * as z from "zod";

const Value = z.object({ name: z.string(), value: z.unknown() });
const Method = OpenRpcDocument.shape.methods.element.extend({
  errors: z.array(z.object({ code: z.int() })).min(1),
  examples: z.array(z.object({ params: z.array(Value), result: Value })).min(1),
});

const document: unknown = JSON.parse(readFileSync("docs/reference/openrpc.json", "utf8"));

it("is a valid OpenRPC document", () => {
  expect(documentFaults(document)).toBe("");
});

it("has examples that match the schemas, and each error number once", () => {
  const { methods } = z.object({ methods: z.array(Method).min(40) }).parse(document);
  for (const { name, params, result, errors, examples } of methods) {
    const schema = {
      type: "object",
      properties: Object.fromEntries(params.map((one) => [one.name, one.schema])),
      required: params.filter((one) => one.required).map((one) => one.name),
      additionalProperties: false,
    };
    for (const example of examples) {
      const given = Object.fromEntries(example.params.map((one) => [one.name, one.value]));
      const faults = valueFaults(schema, given) + valueFaults(result.schema, example.result.value);
      expect.soft(faults, name).toBe("");
    }
    expect.soft(new Set(errors.map(({ code }) => code)).size, name).toBe(errors.length);
  }
});
