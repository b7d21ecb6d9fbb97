// The SDK's types of RPC calls, from the method table.

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { compile, type JSONSchema } from "json-schema-to-typescript";
import * as z from "zod";
import { methodNamed, RPC_METHODS } from "../../node/src/rpc/method-table.ts";

export const SDK_METHODS_PATH = "packages/sdk/src/methods.ts";

const BANNER = `// The parameters and results of every RPC method. Generated from node/src/rpc/method-table.ts by \`npm run gen\`.
// Do not edit.

import type { SatoshiText } from "./node/payment-schema.ts";
`;

interface Shape {
  /** One place where it occurs: a method, then fields of its result. */
  readonly at: string;
  /** The shape that it adds fields to. */
  readonly base?: string;
}

/** The objects that occur more than once, or extend one that does. Each is written once, under this name. */
const SHAPES: Record<string, Shape> = {
  TimeAmount: { at: "getblockchaininfo supply" },
  BlockHeader: { at: "getblockheader" },
  Block: { at: "getblock", base: "BlockHeader" },
  Transaction: { at: "getblock tx" },
  TransactionOutput: { at: "getblock tx vout" },
  TransactionTerms: { at: "getblock tx terms" },
  DecodedTransaction: { at: "decoderawtransaction", base: "Transaction" },
  TransactionWithStatus: { at: "waitfortransaction", base: "Transaction" },
  TransactionWithFee: { at: "gettransaction", base: "TransactionWithStatus" },
  TransactionFinality: { at: "gettransactionfinality" },
  AwaitedFinality: { at: "waittransactionfinality", base: "TransactionFinality" },
  Masternode: { at: "masternodelist masternodes" },
  MasternodeStatus: { at: "masternodestatus", base: "Masternode" },
  RuleChange: { at: "getrules scheduled" },
  RuleProposal: { at: "getrules proposals", base: "RuleChange" },
  MemberChange: { at: "getblock tx request memberChange" },
  MemberProposal: { at: "getrules memberProposals", base: "MemberChange" },
  Approval: { at: "getrules proposals approvals" },
  SignedMessage: { at: "getevidence proof first" },
  ValidatorRequestStatus: { at: "registervalidator" },
  MethodParameter: { at: "rpc.discover methods params" },
};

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

/** The object that a schema is, lists, or has as an alternative. */
function findObject(schema: JSONSchema | undefined): JSONSchema | undefined {
  if (schema === undefined || schema.properties !== undefined) return schema;
  return (schema.anyOf ?? [schema.items].flat()).map(findObject).find(Boolean);
}

function findShape(name: string): JSONSchema {
  const [method = "", ...fields] = SHAPES[name]?.at.split(" ") ?? [];
  const result = methodNamed(method)?.result;
  let found = findObject(result && schemaOf(result));
  for (const field of fields) found = findObject(found?.properties?.[field]);
  if (found === undefined) throw new Error(`SHAPES has no place of an object for ${name}`);
  return found;
}

const NAMED_OBJECTS = Object.keys(SHAPES).map((name) => ({ name, object: findShape(name) }));

/** A replacer for JSON.stringify. The description belongs to the place, so it is kept and not compared. */
function referToShape(_key: string, value: JSONSchema | null): unknown {
  const named = NAMED_OBJECTS.find(
    ({ object }) =>
      isDeepStrictEqual(object.properties, value?.properties) &&
      isDeepStrictEqual(object.required, value?.required),
  );
  return named ? { tsType: named.name, description: value?.description } : value;
}

/** An object type in braces, which refers to the shapes in it by their names. */
async function writeObject({ properties, required = [] }: JSONSchema): Promise<string> {
  const referring = JSON.parse(JSON.stringify(properties, referToShape));
  const options = { bannerComment: "", additionalProperties: false, format: false };
  const text = await compile({ type: "object", properties: referring, required }, "T", options);
  return text.slice(text.indexOf("{"));
}

/** Not an interface: a result could then no longer be assigned to `Record<string, unknown>`. */
async function declareShape(name: string, object: JSONSchema): Promise<string> {
  const base = SHAPES[name]?.base;
  if (base === undefined) return `type ${name} = ${await writeObject(object)}`;
  const inherited = findShape(base).properties ?? {};
  const { properties = {} } = object;
  const differs = (field: string): boolean =>
    !isDeepStrictEqual(properties[field], inherited[field]);
  const omitted = Object.keys(inherited)
    .filter(differs)
    .map((field) => `"${field}"`);
  const kept = omitted.length === 0 ? base : `Omit<${base}, ${omitted.join(" | ")}>`;
  const own = Object.fromEntries(Object.entries(properties).filter(([field]) => differs(field)));
  const required = Object.keys(own).filter((field) => [object.required].flat().includes(field));
  return `type ${name} = ${kept} & ${await writeObject({ properties: own, required })}`;
}

export async function sdkMethods(): Promise<string> {
  const methods = RPC_METHODS.map(({ name, summary, params, result }): [string, JSONSchema] => {
    const isEmpty = Object.keys(params.shape).length === 0;
    const named = isEmpty ? { tsType: "Record<string, never>" } : schemaOf(params);
    return [
      name,
      { ...objectOf({ params: named, result: schemaOf(result) }), description: summary },
    ];
  });
  const shapes = await Promise.all(
    NAMED_OBJECTS.map(({ name, object }) => declareShape(name, object)),
  );
  const table = `export interface Methods ${await writeObject(objectOf(Object.fromEntries(methods)))}`;
  const biome = fileURLToPath(new URL("../../node_modules/.bin/biome", import.meta.url));
  // The compiler spreads each comment over three lines.
  const input = [BANNER, ...shapes, table]
    .join("\n\n")
    .replaceAll(/\/\*\*\s+\* ([^\n]*)\s+\*\//g, "/** $1 */")
    .replaceAll(/(satoshi\??): string/gi, "$1: SatoshiText");
  return execFileSync(biome, ["format", `--stdin-file-path=${SDK_METHODS_PATH}`], {
    input,
    encoding: "utf8",
  });
}
