// Converts the compiler's types to shapes. It follows every type of this project, whether it is exported or not, and
// stops at the types of dependencies.

import { hash } from "node:crypto";
import { basename } from "node:path";
import type { ParameterDeclaration, PropertyDeclaration } from "typescript/unstable/ast";
import * as ts from "typescript/unstable/sync";
import {
  type CallShape,
  type Declarations,
  INHERITED,
  type ObjectShape,
  primitiveOf,
  type Shape,
  TYPE_PREFIX,
} from "./shape.ts";

/** A shape with longer JSON is stored once, under its hash. */
const MAX_INLINE_LENGTH = 80;

const fileOf = (symbol: ts.Symbol | undefined): string => symbol?.declarations[0]?.path ?? "";
const isForeign = (symbol: ts.Symbol | undefined): boolean =>
  /\/node_modules\/|^bundled:/.test(fileOf(symbol));
const hasFlag = (type: ts.Type, flags: number): boolean =>
  type.isObjectType() && (type.objectFlags & flags) !== 0;
/** A mapped type such as `Partial<Options>` is declared by a library, but has the members of its argument. */
const isOwnObject = (type: ts.Type): boolean =>
  type.isObjectType() && (hasFlag(type, ts.ObjectFlags.Mapped) || !isForeign(type.getSymbol()));

function hasPrivateModifier(declaration: ts.NodeHandle | undefined): boolean {
  const node = declaration?.resolve() as PropertyDeclaration | undefined;
  return ((node?.modifierFlags ?? 0) & ts.ModifierFlags.Private) !== 0;
}

const isPrivate = (member: ts.Symbol): boolean =>
  member.name.includes("#") || (!isForeign(member) && hasPrivateModifier(member.valueDeclaration));

function isRequired(parameter: ts.Symbol): boolean {
  const node = parameter.valueDeclaration?.resolve() as ParameterDeclaration | undefined;
  return (node?.questionToken ?? node?.initializer ?? node?.dotDotDotToken) === undefined;
}

/** The compiler's name of a member such as `[Symbol.iterator]` ends in a number that differs between runs. */
const keyOf = ({ name, flags }: ts.Symbol): string =>
  name.replace(/@\d+$/, "") + ((flags & ts.SymbolFlags.Optional) === 0 ? "" : "?");

function unionOf(shapes: readonly Shape[]): Shape {
  const isBoolean = shapes.includes("true") && shapes.includes("false");
  const merged = shapes.map((one) =>
    isBoolean && primitiveOf(one) === "boolean" ? "boolean" : one,
  );
  const anyOf = [...new Map(merged.map((shape) => [JSON.stringify(shape), shape]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, shape]) => shape);
  return anyOf.length > 1 ? { anyOf } : (anyOf[0] ?? "unknown");
}

export class ShapeReader {
  readonly #checker: ts.Checker;
  readonly #table: Record<string, Shape> = {};
  readonly #known = new Map<ts.Type, Shape>();
  readonly #inProgress = new Set<ts.Type>();
  /** These are read last, so that a recursive type can refer to itself. */
  readonly #named = new Map<string, ts.Type>();

  constructor(checker: ts.Checker) {
    this.#checker = checker;
  }

  /** Takes the module of each import path. */
  read(modules: ReadonlyMap<string, ts.Symbol>): Declarations {
    for (const [path, module] of modules) this.#table[path] = this.#stored(this.#module(module));
    for (const [reference, type] of this.#named) this.#table[reference] = this.#structure(type);
    return this.#table;
  }

  #module(module: ts.Symbol): Shape {
    const checker = this.#checker;
    const values = checker.getPropertiesOfType(this.#typeOf(module));
    const members = this.#members(values, (type) => {
      const shape = this.#constant(type);
      return primitiveOf(shape) ?? shape;
    });
    for (const exported of checker.getExportsOfModule(module)) {
      const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      if ((symbol.flags & ts.SymbolFlags.Type) === 0) continue;
      members[TYPE_PREFIX + exported.name] = this.#shape(checker.getDeclaredTypeOfSymbol(symbol));
    }
    const sorted = Object.entries(members).toSorted(([a], [b]) => (a < b ? -1 : 1));
    return { members: Object.fromEntries(sorted) };
  }

  /** The type of a table that is declared `as const` holds its data. Its numbers may change, and its lists may grow. */
  #constant(type: ts.Type): Shape {
    const checker = this.#checker;
    if (type.isLiteralType() && !type.isStringLiteralType()) return typeof type.value;
    if (hasFlag(type, ts.ObjectFlags.ObjectLiteral)) {
      const members = this.#members(checker.getPropertiesOfType(type), (one) =>
        this.#constant(one),
      );
      return this.#stored({ members });
    }
    if (!type.isTypeReference() || !type.getTarget().isTupleType()) return this.#shape(type);
    const items = checker.getTypeArguments(type).map((item) => this.#constant(item));
    return this.#stored({ name: "ReadonlyArray", args: [unionOf(items)] });
  }

  #shape(type: ts.Type | undefined): Shape {
    if (type === undefined) return "unknown";
    const known = this.#known.get(type);
    if (known !== undefined) return known;
    const name = this.#inProgress.has(type) ? "recursive" : this.#nameOf(type);
    this.#inProgress.add(type);
    const shape =
      name === undefined ? this.#stored(this.#structure(type)) : this.#reference(name, type);
    this.#inProgress.delete(type);
    this.#known.set(type, shape);
    return shape;
  }

  /** For example "block.Header", for the interface Header in the module block. */
  #nameOf(type: ts.Type): string | undefined {
    const symbol = type.isClassOrInterface() ? type.getSymbol() : type.getAliasSymbol();
    if (symbol === undefined || isForeign(symbol) || type.getAliasTypeArguments().length > 0)
      return undefined;
    return `${basename(fileOf(symbol), ".ts")}.${symbol.name}`;
  }

  #reference(name: string, type: ts.Type): string {
    let reference = `#${name}`;
    for (let i = 2; this.#named.has(reference); i++) reference = `#${name}~${i}`;
    this.#named.set(reference, type);
    return reference;
  }

  #stored(shape: Shape): Shape {
    const json = JSON.stringify(shape);
    if (typeof shape === "string" || json.length <= MAX_INLINE_LENGTH) return shape;
    const reference = `#${hash("sha256", json, "base64url").slice(0, 8)}`;
    this.#table[reference] = shape;
    return reference;
  }

  #structure(type: ts.Type): Shape {
    if (type.isErrorType())
      throw new Error("an exported type does not compile: run `npm run types`");
    // A literal with a space is a message for people, and may be reworded.
    if (type.isStringLiteralType()) return type.value.includes(" ") ? "string" : `'${type.value}'`;
    if (type.isLiteralType()) return `${type.value}${type.isBigIntLiteralType() ? "n" : ""}`;
    if (type.isUnionType()) return unionOf(this.#shapes(type.getTypes()));
    if (type.isIntrinsicType()) return type.intrinsicName;
    if (type.isObjectType()) return this.#object(type);
    if (type.isIntersectionType()) {
      const parts = type.getTypes();
      if (parts.every(isOwnObject)) return this.#ownObject(type);
      return { name: "intersection", args: this.#shapes(parts) };
    }
    if ((type.flags & (ts.TypeFlags.TemplateLiteral | ts.TypeFlags.UniqueESSymbol)) !== 0)
      return this.#checker.typeToString(type, undefined, ts.NodeBuilderFlags.InTypeAlias);
    return this.#generic(type);
  }

  /** A type parameter, or a type that is computed from one. */
  #generic(type: ts.Type): Shape {
    const cases = this.#casesOf(type)?.map(([key, one]) => [key, this.#shape(one)] as const);
    if (cases !== undefined) return { cases: Object.fromEntries(cases) };
    const constraint = this.#shape(this.#checker.getBaseConstraintOfType(type));
    if (!type.isTypeParameter() || type.isThisType === true) return constraint;
    return { name: `type parameter ${type.getSymbol()?.name}`, args: [constraint] };
  }

  /** For `Methods[M]["result"]`, the result of each method. */
  #casesOf(type: ts.Type): (readonly [key: string, type: ts.Type | undefined])[] | undefined {
    if (!type.isIndexedAccessType()) return undefined;
    const [table, index] = [type.getObjectType(), type.getIndexType()];
    if (index.isStringLiteralType())
      return this.#casesOf(table)?.map(([key, row]) => [key, this.#memberType(row, index.value)]);
    const rows = table.isObjectType() ? this.#checker.getPropertiesOfType(table) : [];
    return rows.length === 0 ? undefined : rows.map((row) => [row.name, this.#typeOf(row)]);
  }

  #object(type: ts.Type): Shape {
    const symbol = type.getSymbol();
    if (/\/node_modules\/zod\//.test(fileOf(symbol)) && !isOwnObject(type)) {
      const schema = this.#schema(type);
      if (schema !== undefined) return schema;
    }
    const target = type.isTypeReference() ? type.getTarget() : type;
    const args =
      type.isTypeReference() && target !== type ? this.#checker.getTypeArguments(type) : [];
    if (target.isTupleType()) {
      const items = args.map((item, i) => {
        const isOptional = target.elementFlags[i] !== ts.ElementFlags.Required;
        return [`${i}${isOptional ? "?" : ""}`, this.#shape(item)] as const;
      });
      return { members: Object.fromEntries(items) };
    }
    if (!isOwnObject(type)) return { name: symbol?.name ?? "", args: this.#shapes(args) };
    // Expanding the result of a method such as `map<U>(): List<U>` would never end.
    if (args.some((arg) => arg.isTypeParameter()))
      return { name: "generic", args: this.#shapes([target, ...args]) };
    return this.#ownObject(type);
  }

  /** A zod schema is compared as a function from what it accepts to what it returns. */
  #schema(type: ts.Type): Shape | undefined {
    const internals = this.#memberType(type, "_zod");
    const output = this.#memberType(internals, "output");
    if (output === undefined) return undefined;
    const parameters = [this.#shape(this.#memberType(internals, "input"))];
    const parse = { calls: [{ parameters, required: 1, returns: this.#shape(output) }] };
    return { name: type.getSymbol()?.name ?? "", args: [parse] };
  }

  #ownObject(type: ts.Type): ObjectShape {
    const checker = this.#checker;
    const all = checker.getPropertiesOfType(type);
    const parts = type.isIntersectionType() ? type.getTypes() : [type];
    const isClass = parts.some(
      (one) => ((one.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0,
    );
    const visible = all.filter(
      (member) => member.name !== "prototype" && !(isClass && isPrivate(member)),
    );
    const members = this.#members(visible, (member) => this.#shape(member));
    for (const { keyType, valueType } of checker.getIndexInfosOfType(type))
      members[`[${checker.typeToString(keyType)}]?`] = this.#shape(valueType);
    const calls = this.#calls(type, ts.SignatureKind.Call);
    const constructs = this.#calls(type, ts.SignatureKind.Construct);
    return {
      ...(Object.keys(members).length > 0 && { members }),
      ...(calls.length > 0 && { calls }),
      ...(constructs.length > 0 && { constructs }),
      ...(isClass && all.some(isPrivate) && { isNominal: true }),
    };
  }

  #members(symbols: readonly ts.Symbol[], read: (type: ts.Type) => Shape): Record<string, Shape> {
    const types = symbols.length === 0 ? [] : this.#checker.getTypeOfSymbol(symbols);
    return Object.fromEntries(
      symbols.map((symbol, i) => [
        keyOf(symbol),
        isForeign(symbol) ? INHERITED : read(types[i] ?? this.#typeOf(symbol)),
      ]),
    );
  }

  #calls(type: ts.Type, kind: ts.SignatureKind): CallShape[] {
    const checker = this.#checker;
    return checker
      .getSignaturesOfType(type, kind)
      .filter(
        ({ declaration }) => kind === ts.SignatureKind.Call || !hasPrivateModifier(declaration),
      )
      .map((signature) => {
        const symbols = signature.getParameters();
        const parameters = symbols.map((symbol, i) =>
          signature.hasRestParameter && i === symbols.length - 1
            ? { name: "rest", args: [this.#shape(this.#typeOf(symbol))] }
            : this.#shape(checker.getParameterType(signature, i)),
        );
        const required = symbols.findLastIndex(isRequired) + 1;
        return { parameters, required, returns: this.#result(signature) };
      });
  }

  #result(signature: ts.Signature): Shape {
    const result = this.#shape(this.#checker.getReturnTypeOfSignature(signature));
    const guard =
      result === "boolean" ? this.#checker.getTypePredicateOfSignature(signature) : undefined;
    return guard === undefined ? result : { name: "type guard", args: [this.#shape(guard.type)] };
  }

  #shapes(types: readonly ts.Type[]): Shape[] {
    return types.map((type) => this.#shape(type));
  }

  #memberType(type: ts.Type | undefined, name: string): ts.Type | undefined {
    const member = type === undefined ? undefined : this.#checker.getPropertyOfType(type, name);
    return member === undefined ? undefined : this.#typeOf(member);
  }

  #typeOf(symbol: ts.Symbol): ts.Type {
    const type = this.#checker.getTypeOfSymbol(symbol);
    if (type === undefined) throw new Error(`${symbol.name} in ${fileOf(symbol)} has no type`);
    return type;
  }
}
