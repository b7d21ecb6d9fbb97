// The SDK's types of RPC calls, from the method table.

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { compile, type JSONSchema } from "json-schema-to-typescript";
import * as z from "zod";
import { RPC_METHODS } from "../../node/src/rpc/method-table.ts";

export const SDK_METHODS_PATH = "packages/sdk/src/methods.ts";

const BANNER = `// The parameters and results of every RPC method. Generated from node/src/rpc/method-table.ts by \`npm run gen\`.
// Do not edit.

import type { SatoshiText } from "./node/payment-schema.ts";
`;

/** Bounds would turn a list into a union of tuples, and are not part of a type. */
const schemaOf = (schema: z.ZodType): JSONSchema =>
  z.toJSONSchema(schema, {
    io: "input",
    target: "draft-7",
    unrepresentable: "any",
    override({ jsonSchema }) {
      delete jsonSchema.minItems;
      delete jsonSchema.maxItems;
    },
  }) as JSONSchema;

const objectOf = (properties: Record<string, JSONSchema>): JSONSchema => ({
  type: "object",
  properties,
  required: Object.keys(properties),
});

export async function sdkMethods(): Promise<string> {
  const methods = RPC_METHODS.map(({ name, summary, params, result }): [string, JSONSchema] => {
    const isEmpty = Object.keys(params.shape).length === 0;
    const named = isEmpty ? { tsType: "Record<string, never>" } : schemaOf(params);
    return [
      name,
      { ...objectOf({ params: named, result: schemaOf(result) }), description: summary },
    ];
  });
  const options = { bannerComment: BANNER, additionalProperties: false, format: false };
  const text = await compile(objectOf(Object.fromEntries(methods)), "Methods", options);
  const biome = fileURLToPath(new URL("../../node_modules/.bin/biome", import.meta.url));
  // The compiler spreads each comment over three lines.
  const input = text
    .replaceAll(/\/\*\*\s+\* ([^\n]*)\s+\*\//g, "/** $1 */")
    .replaceAll(/(satoshi\??): string/gi, "$1: SatoshiText");
  return execFileSync(biome, ["format", `--stdin-file-path=${SDK_METHODS_PATH}`], {
    input,
    encoding: "utf8",
  });
}
