// Finds the changes between two sets of declarations that can break a program. Pure.
//
// The compiler's own check of assignability does not fit. It refuses a new error code and every class with a private
// member, and it accepts a removed option and a narrower parameter of a method.

import {
  type CallShape,
  type Declarations,
  INHERITED,
  isObject,
  isReference,
  membersOf,
  modulesOf,
  type NamedShape,
  type ObjectShape,
  primitiveOf,
  resolved,
  type Shape,
  type Shapes,
  TYPE_PREFIX,
} from "./shape.ts";

/**
 * Programs write an input and read an output. An exported type has the role "either", which allows what one of the two
 * allows. Each function that takes or returns the type compares it again in the stricter role.
 */
type Role = "input" | "output" | "either";
const ROLE_OF_PARAMETERS = { input: "output", output: "input", either: "either" } as const;

/** A mutable collection can take the place of its read-only form. */
const isSubtype = (name: string, of: string): boolean => of === name || of === `Readonly${name}`;
const accepts = (target: Shape, source: Shape): boolean =>
  [source, primitiveOf(source), "unknown", "any", "void"].includes(target) || source === "never";
const holds = (role: Role, asInput: boolean, asOutput: boolean): boolean =>
  (role !== "output" && asInput) || (role !== "input" && asOutput);

/** A change is a path and a sentence: ".fee was removed". Once the path starts at a named type, it is complete. */
const below = (step: string, changes: readonly string[]): string[] =>
  changes.map((change) => (isReference(change) ? change : step + change));

function shown(shape: Shape): string {
  if (typeof shape === "string") return shape;
  if ("name" in shape) return shape.name;
  if ("calls" in shape) return "a function";
  const tags = tagsOf(shape).map(([key, value]) => `${key}: ${value}`);
  return tags.length > 0 ? `{ ${tags.join(", ")} }` : "an object";
}

/** The members that distinguish the variants of a union, such as `ok: true`. */
const tagsOf = (shape: Shape): [string, string][] =>
  Object.entries(membersOf(shape)).filter(
    (member): member is [string, string] => primitiveOf(member[1]) !== undefined,
  );

/** Whether two variants of a union may be the old and the new form of one variant. */
function areAlike(a: Shape, b: Shape): boolean {
  if (typeof a === "string" || typeof b === "string") return accepts(a, b) || accepts(b, a);
  if ("name" in a && "name" in b) return isSubtype(a.name, b.name) || isSubtype(b.name, a.name);
  const tags = new Map(tagsOf(b));
  return (
    isObject(a) === isObject(b) && tagsOf(a).every(([key, tag]) => (tags.get(key) ?? tag) === tag)
  );
}

/** A result may gain a code beside other codes, or a tagged variant with the members that all the others have. */
function isAllowedVariant(added: Shape, others: readonly Shape[]): boolean {
  const primitive = primitiveOf(added);
  if (primitive !== undefined) return others.some((other) => primitiveOf(other) === primitive);
  const objects = others.filter(isObject).map(membersOf);
  const common = Object.keys(objects[0] ?? {}).filter((key) => objects.every((one) => key in one));
  return objects.length > 1 && isObject(added) && common.every((key) => key in membersOf(added));
}

interface Variant {
  /** As it is stored, which may be a reference. */
  readonly shape: Shape;
  readonly structure: Shape;
}

function variantsOf(shape: Shape, declarations: Declarations): Variant[] {
  const structure = resolved(shape, declarations);
  return typeof structure !== "string" && "anyOf" in structure
    ? structure.anyOf.flatMap((one) => variantsOf(one, declarations))
    : [{ shape, structure }];
}

/** The changes of the closest match. Undefined without a candidate. */
function fewest<T>(candidates: readonly T[], compare: (one: T) => string[]): string[] | undefined {
  let best: string[] | undefined;
  for (const candidate of candidates) {
    const changes = compare(candidate);
    if (best === undefined || changes.length < best.length) best = changes;
    if (best.length === 0) break;
  }
  return best;
}

class Comparison {
  readonly #before: Declarations;
  readonly #now: Declarations;
  readonly #results = new Map<string, string[]>();
  /** The pairs that are being compared. A recursive type meets its own pair again, and assumes that it matches. */
  readonly #open = new Map<string, { isAssumed: boolean }>();

  constructor(before: Declarations, now: Declarations) {
    this.#before = before;
    this.#now = now;
  }

  changes(before: Shape, now: Shape, role: Role): string[] {
    if (!isReference(before)) return this.#structures(before, resolved(now, this.#now), role);
    const pair = `${role} ${before} ${JSON.stringify(now)}`;
    const known = this.#results.get(pair);
    if (known !== undefined) return known;
    const open = this.#open.get(pair);
    if (open !== undefined) {
      open.isAssumed = true;
      return [];
    }
    const [state, earlierResults] = [{ isAssumed: false }, this.#results.size];
    this.#open.set(pair, state);
    const found = this.#structures(resolved(before, this.#before), resolved(now, this.#now), role);
    this.#open.delete(pair);
    // The assumption was wrong, so the results that may depend on it are dropped.
    if (state.isAssumed && found.length > 0)
      for (const key of [...this.#results.keys()].slice(earlierResults)) this.#results.delete(key);
    const isNamed = before.includes(".");
    const changes = [...new Set(below(isNamed ? before : "", found))];
    this.#results.set(pair, changes);
    return changes;
  }

  #structures(before: Shape, now: Shape, role: Role): string[] {
    if (before === INHERITED || now === INHERITED) return [];
    const isScalar = typeof before === "string" || typeof now === "string";
    if (isScalar && holds(role, accepts(now, before), accepts(before, now))) return [];
    const [old, current] = [variantsOf(before, this.#before), variantsOf(now, this.#now)];
    if (old.length > 1 || current.length > 1) return this.#unions(old, current, role);
    if (!isScalar) {
      if ("name" in before && "name" in now) return this.#named(before, now, role);
      if ("cases" in before && "cases" in now)
        return this.#keptMembers(before.cases, now.cases, role);
      if (isObject(before) && isObject(now)) return this.#objects(before, now, role);
    }
    return [` changed from ${shown(before)} to ${shown(now)}`];
  }

  #unions(before: readonly Variant[], now: readonly Variant[], role: Role): string[] {
    const alike = (variants: readonly Variant[], { structure }: Variant): Variant[] => {
      const same = variants.find((one) => one.structure === structure);
      return same === undefined
        ? variants.filter((one) => areAlike(one.structure, structure))
        : [same];
    };
    const lost = before.flatMap((old) => {
      const changes = fewest(alike(now, old), ({ shape }) => this.changes(old.shape, shape, role));
      // A result may stop being null. It keeps its codes and tags, because programs compare with them.
      const isPrimitive =
        typeof old.structure === "string" && primitiveOf(old.structure) === undefined;
      return (
        changes ??
        (role !== "input" && isPrimitive ? [] : [` can no longer be ${shown(old.structure)}`])
      );
    });
    if (role !== "output") return lost;
    const structures = before.map(({ structure }) => structure);
    const gained = now.flatMap(
      (added) =>
        fewest(alike(before, added), ({ shape }) => this.changes(shape, added.shape, role)) ??
        (isAllowedVariant(added.structure, structures)
          ? []
          : [` may now be ${shown(added.structure)}`]),
    );
    return [...lost, ...gained];
  }

  #named(before: NamedShape, now: NamedShape, role: Role): string[] {
    if (!holds(role, isSubtype(before.name, now.name), isSubtype(now.name, before.name)))
      return [` changed from ${before.name} to ${now.name}`];
    if (role === "input" && before.name === "intersection" && now.args.length > before.args.length)
      return [" has a new required part"];
    return before.args.flatMap((arg, i) => this.changes(arg, now.args[i] ?? "unknown", role));
  }

  #objects(before: ObjectShape, now: ObjectShape, givenRole: Role): string[] {
    // A program can only pass on an instance that the class has made, and that has every new member.
    const role = before.isNominal === true ? "output" : givenRole;
    const [old, current] = [membersOf(before), membersOf(now)];
    const changes = [
      ...this.#keptMembers(old, current, role),
      ...this.#overloads(before.calls, now.calls, role),
      ...this.#overloads(before.constructs, now.constructs, role),
    ];
    if (role !== "input") return changes;
    if (now.isNominal === true) changes.push(" must now be an instance of a class");
    const required = Object.keys(current).filter((key) => !key.endsWith("?") && !(key in old));
    return [...changes, ...required.map((key) => `.${key} is now required`)];
  }

  #keptMembers(before: Shapes, now: Shapes, role: Role): string[] {
    const current = new Map(Object.entries(now));
    return Object.entries(before).flatMap(([key, old]) => {
      const name = key.replace(/\?$/, "");
      const member = current.get(name) ?? current.get(`${name}?`);
      if (member === undefined) return [`.${name} was removed`];
      // Every use of such a member compiles, also if the member is optional.
      if (member === "any") return [];
      if (role === "output" && key === name && !current.has(name))
        return [`.${name} may now be absent`];
      return below(`.${name}`, this.changes(old, member, role));
    });
  }

  #overloads(before: ObjectShape["calls"], now: ObjectShape["calls"], role: Role): string[] {
    return (before ?? []).flatMap(
      (old) =>
        fewest(now ?? [], (call) => this.#calls(old, call, role)) ?? [" can no longer be called"],
    );
  }

  /** A function in the role of an input is a callback, which may ignore further arguments. */
  #calls(before: CallShape, now: CallShape, role: Role): string[] {
    const changes = before.parameters.flatMap((old, i) => {
      const parameter = now.parameters[i];
      const found =
        parameter === undefined
          ? [" was removed"]
          : this.changes(old, parameter, ROLE_OF_PARAMETERS[role]);
      return below(`(parameter ${i + 1})`, found);
    });
    if (role === "output" && now.required > before.required)
      changes.push(`(parameter ${now.required}) is now required`);
    return [...changes, ...below("()", this.changes(before.returns, now.returns, role))];
  }
}

/** One line for each change. A change of a named type has one line, however many exports use the type. */
export function brokenDeclarations(before: Declarations, now: Declarations): string[] {
  const comparison = new Comparison(before, now);
  const modules = modulesOf(now);
  const changes = [...modulesOf(before)].flatMap(([path, exports]) => {
    const current = modules.get(path);
    if (current === undefined) return [`${path} was removed`];
    return Object.entries(exports).flatMap(([name, old]) => {
      const role = name.startsWith(TYPE_PREFIX) ? "either" : "output";
      const shape = current[name];
      const found = shape === undefined ? [" was removed"] : comparison.changes(old, shape, role);
      return below(`${path} ${name}`, found);
    });
  });
  return [...new Set(changes)].map((change) => change.replace(/^#/, ""));
}
