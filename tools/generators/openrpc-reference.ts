// docs/reference/openrpc.json: the node's OpenRPC document with examples and errors, in a form for code generators.
// They turn titles into type names, and write the names of methods and fields without quotes. Every schema
// accepts the same values as in the node's document.

import { methodNamed, RPC_METHODS } from "@timecoin/node/rpc/method-table";
import { openRpcDocument } from "@timecoin/node/rpc/open-rpc";
import { startExampleNode } from "./example-node.ts";
import { illustrate } from "./rpc-examples.ts";

interface Schema {
  readonly [keyword: string]: unknown;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

const isIdentifier = (name: string): boolean => /^[a-z_]\w*$/i.test(name);

const pascalCase = (name: string): string =>
  name.replaceAll(/(?:^|[^a-z\d]+)(.)/gi, (_, first: string) => first.toUpperCase());

/** Names a schema and all that it contains by their paths, such as GetblockResultOption2Hash. */
function titled(schema: Schema, title: string, taken: Set<string>): Schema {
  if (taken.has(title)) throw new Error(`two schemas would have the title ${title}`);
  taken.add(title);
  const inner = (child: Schema, name: string) => titled(child, title + pascalCase(name), taken);
  const options = (all: readonly Schema[]) => all.map((one, n) => inner(one, `option${n + 1}`));
  const { type, properties, additionalProperties: values, items, anyOf, oneOf } = schema;
  const fields = Object.entries(properties ?? {}).map(
    ([name, child]) => [name, inner(child, name)] as const,
  );
  const patterns = fields
    .filter(([name]) => !isIdentifier(name))
    .map(([name, child]) => [`^${name}$`, child] as const);
  return {
    title,
    ...schema,
    ...(typeof type === "object" && {
      type: undefined as never,
      anyOf: options(type.map((one) => ({ type: one }))),
    }),
    ...(properties && {
      properties: Object.fromEntries(fields.filter(([name]) => isIdentifier(name))),
    }),
    ...(patterns.length > 0 && { patternProperties: Object.fromEntries(patterns) }),
    ...(typeof values === "object" && { additionalProperties: inner(values, "value") }),
    ...(items && { items: inner(items, "item") }),
    ...(anyOf && { anyOf: options(anyOf) }),
    ...(oneOf && { oneOf: options(oneOf) }),
  };
}

export async function openRpcReference(): Promise<string> {
  await using node = await startExampleNode();
  const { info, methods: all, ...document } = openRpcDocument(RPC_METHODS);
  const taken = new Set<string>();
  // The one name that is left out, rpc.discover, is defined by the OpenRPC specification.
  const methods = all
    .filter(({ name }) => name !== "rpc.discover")
    .map(async ({ name, description, params, result, ...rest }) => {
      const method = methodNamed(name);
      const named = <T extends { readonly name: string; readonly schema: Schema }>(one: T): T => ({
        ...one,
        schema: titled(one.schema, pascalCase(`${name} ${one.name}`), taken),
      });
      const summary = description.split(/(?<=\.) /)[0];
      return {
        name,
        summary,
        description,
        params: params.map(named),
        result: named(result),
        ...(method && (await illustrate(method, node))),
        ...rest,
      };
    });
  // It becomes the version of the client's package, which must have three numbers.
  const version = `${info.version}.0.0`;
  return `${JSON.stringify({ ...document, info: { ...info, version }, methods: await Promise.all(methods) }, undefined, 2)}\n`;
}
