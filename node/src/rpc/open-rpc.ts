// Describes RPC methods as an OpenRPC 1.3 document. OpenRPC has one parameter list for a method, so the original
// node's form is in the extension `x-original-params`, and the result's schema covers both forms.

import * as z from "zod";
import type { RpcMethod, Signature } from "./method.ts";

/** Of the document. Methods and fields are only added, so it changes only if that promise is broken. */
const API_VERSION = "1";

const Schema = z.record(z.string(), z.unknown());

const Parameter = z.object({
  name: z.string().describe("Name of the parameter"),
  description: z.string().describe("Its meaning"),
  required: z.boolean().describe("False if it may be omitted"),
  schema: Schema.describe("Its JSON Schema"),
});

export const OpenRpcDocument = z.object({
  openrpc: z.string().describe("Version of the OpenRPC specification"),
  info: z
    .object({
      title: z.string().describe("Name of the API"),
      description: z.string().describe("Conventions of all methods"),
      version: z.string().describe("Version of the API"),
    })
    .describe("About the API"),
  methods: z
    .array(
      z.object({
        name: z.string().describe("Name of the method"),
        description: z.string().describe("What it does"),
        params: z.array(Parameter).describe("Its parameters, in the order of their positions"),
        result: z
          .object({
            name: z.string().describe("Always result"),
            schema: Schema.describe("Its JSON Schema"),
          })
          .describe("What it returns"),
        "x-original-params": z.array(Parameter).optional().describe("The original node's form"),
      }),
    )
    .describe("The methods of this node"),
});

function schemaOf(type: z.core.$ZodType, isResult: boolean): z.infer<typeof Schema> {
  const schema = z.toJSONSchema(type, {
    io: "input",
    target: "draft-7",
    override({ jsonSchema }) {
      // A later version may add fields to a result.
      if (isResult && jsonSchema.additionalProperties === false)
        delete jsonSchema.additionalProperties;
      if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
    },
  });
  return Object.fromEntries(Object.entries(schema).filter(([key]) => key !== "$schema"));
}

/** In the order of their positions. */
export function parametersOf({ params }: Signature): z.infer<typeof Parameter>[] {
  return Object.entries<z.ZodType>(params.shape).map(([name, type]) => ({
    name,
    description: type.description ?? "",
    required: !type.safeParse(undefined).success,
    schema: schemaOf(type, false),
  }));
}

function methodObject(method: RpcMethod): z.infer<typeof OpenRpcDocument>["methods"][number] {
  const { name, summary, result, originalForm } = method;
  const hasOtherResult = originalForm !== undefined && originalForm.result !== result;
  const results = hasOtherResult ? z.union([result, originalForm.result]) : result;
  return {
    name,
    description: summary,
    params: parametersOf(method),
    result: { name: "result", schema: schemaOf(results, true) },
    ...(originalForm && { "x-original-params": parametersOf(originalForm) }),
  };
}

export const openRpcDocument = (
  methods: readonly RpcMethod[],
): z.infer<typeof OpenRpcDocument> => ({
  openrpc: "1.3.2",
  info: {
    title: "TimeCoin node",
    description:
      "Amounts are strings: `amount` in TIME, `satoshi` in 10^-8 TIME. An error's `data` has a stable `code` and the `action` to take.",
    version: API_VERSION,
  },
  methods: methods.map(methodObject),
});
