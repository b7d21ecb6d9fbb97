// TypeScript declarations as JSON. A shape describes the structure of a type, so renaming or moving a private type
// does not affect a comparison.

/** A string is a primitive such as `number`, a literal such as `'open'` or `4`, or a reference such as `#block.Block`. */
export type Shape = string | UnionShape | NamedShape | CasesShape | ObjectShape;

export type Shapes = Readonly<Record<string, Shape>>;

export interface UnionShape {
  readonly anyOf: readonly Shape[];
}

/** A type that is compared by its name and its arguments, such as `Promise<string>`. */
export interface NamedShape {
  readonly name: string;
  readonly args: readonly Shape[];
}

/** A type that depends on a key which the caller chooses, such as the result of each RPC method. */
export interface CasesShape {
  readonly cases: Shapes;
}

export interface ObjectShape {
  /** The name of an optional member ends in "?". */
  readonly members?: Shapes;
  readonly calls?: readonly CallShape[];
  readonly constructs?: readonly CallShape[];
  /** An instance of a class with private members. Users cannot write such a value themselves. */
  readonly isNominal?: true;
}

export interface CallShape {
  readonly parameters: readonly Shape[];
  /** How many arguments a caller must give. */
  readonly required: number;
  readonly returns: Shape;
}

/**
 * Import paths and references, each with its shape. The members of a module are its exported values, and its exported
 * types with TYPE_PREFIX before their names.
 */
export type Declarations = Shapes;

export const TYPE_PREFIX = "type ";
/** The type of a member that a dependency declares, such as `stack` of an Error. It matches every type. */
export const INHERITED = "inherited";

export const isReference = (shape: Shape): shape is `#${string}` =>
  typeof shape === "string" && shape.startsWith("#");

export const isObject = (shape: Shape): shape is ObjectShape =>
  typeof shape !== "string" && !("anyOf" in shape || "name" in shape || "cases" in shape);

export function resolved(shape: Shape, declarations: Declarations): Shape {
  if (!isReference(shape)) return shape;
  const target = declarations[shape];
  if (target === undefined) throw new Error(`the recorded declarations lack ${shape}`);
  return resolved(target, declarations);
}

export const membersOf = (shape: Shape): Shapes => (isObject(shape) ? (shape.members ?? {}) : {});

/** The exports of each import path. */
export const modulesOf = (declarations: Declarations): ReadonlyMap<string, Shapes> =>
  new Map(
    Object.entries(declarations)
      .filter(([key]) => !isReference(key))
      .map(([path, shape]) => [path, membersOf(resolved(shape, declarations))]),
  );

/** `string` for `'open'`. Undefined if the shape is not a literal. */
export function primitiveOf(shape: Shape): string | undefined {
  if (typeof shape !== "string") return undefined;
  if (/^['`]/.test(shape)) return "string";
  if (/^-?\d/.test(shape)) return shape.endsWith("n") ? "bigint" : "number";
  return shape === "true" || shape === "false" ? "boolean" : undefined;
}
