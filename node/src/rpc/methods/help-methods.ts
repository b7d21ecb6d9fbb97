// RPC methods that describe the method table, for people and for programs. Their results are built at the first call,
// not at the node's start.

import { CodedError } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import * as z from "zod";
import { defineMethod, noParams, type RpcMethod, type Signature } from "../method.ts";
import { OpenRpcDocument, openRpcDocument, parametersOf } from "../open-rpc.ts";

const formsOf = (method: RpcMethod): readonly Signature[] =>
  method.originalForm === undefined ? [method] : [method, method.originalForm];

function usageOf(name: string, form: Signature): string {
  const words = parametersOf(form).map((one) => (one.required ? `<${one.name}>` : `[${one.name}]`));
  return [name, ...words].join(" ");
}

function formHelp(name: string, form: Signature): string {
  const lines = parametersOf(form).map((one) => {
    const fallback = one.schema["default"];
    const suffix = fallback === undefined ? "" : ` (default ${JSON.stringify(fallback)})`;
    return `  ${one.name}: ${one.description}${suffix}`;
  });
  return [usageOf(name, form), form.summary, ...lines].join("\n");
}

function methodHelp(methods: readonly RpcMethod[], command: string): string {
  // The name of a time-cli command is accepted too.
  const wanted = command.toLowerCase().replaceAll("-", "");
  const method = methods.find(({ name }) => name === wanted);
  if (method !== undefined)
    return formsOf(method)
      .map((form) => formHelp(method.name, form))
      .join("\n\n");
  const near = closest(
    wanted,
    methods.map(({ name }) => name),
  );
  const hint = near === undefined ? "" : `; did you mean ${near}?`;
  throw new CodedError("RPC_METHOD_UNKNOWN", `help: no method ${JSON.stringify(command)}${hint}`);
}

/** @param table is read when a call arrives, because it holds these methods too. */
export function helpMethods(table: () => readonly RpcMethod[]): readonly RpcMethod[] {
  let overview: string | undefined;
  let document: z.infer<typeof OpenRpcDocument> | undefined;
  const help = defineMethod({
    name: "help",
    summary: "One line for each method, or the parameters of one method.",
    params: z.strictObject({
      command: z.string().trim().max(64).optional().describe("Name of a method"),
    }),
    result: z.string().describe("Text for people"),
    handle(_, { command = "" }) {
      if (command !== "") return methodHelp(table(), command);
      overview ??= table()
        .flatMap((method) => formsOf(method).map((form) => usageOf(method.name, form)))
        .join("\n");
      return overview;
    },
  });
  const discover = defineMethod({
    name: "rpc.discover",
    summary: "The OpenRPC document of this node's methods.",
    params: noParams,
    result: OpenRpcDocument,
    handle() {
      document ??= openRpcDocument(table());
      return document;
    },
  });
  return [help, discover];
}
