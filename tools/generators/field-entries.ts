// Turns trees of fields into entries. Subfields that several fields share are listed once, nearest to a root, and
// the other fields link there.

import { anchorOf, code, type Entry, linkTo } from "./markdown.ts";

export interface Field {
  readonly name: string;
  readonly isList: boolean;
  readonly facts: readonly string[];
  readonly lines: readonly string[];
  /** Of the object, or of the list's items. */
  readonly subfields: readonly Field[];
}

/** The fields of one kind or method. */
export interface FieldTree {
  /** How other trees name it. */
  readonly owner: string;
  readonly anchorPrefix: string;
  readonly fields: readonly Field[];
}

/** A field at one path. `listed` and `note` are set when the turn of its depth comes. */
interface Position {
  readonly tree: FieldTree;
  readonly path: string;
  readonly field: Field;
  listed: readonly Position[];
  note: string;
}

/** A link is worth following only if it saves this many entries. */
const MIN_SHARED = 4;

const countOf = (fields: readonly Field[]): number =>
  fields.reduce((count, { subfields }) => count + 1 + countOf(subfields), 0);

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

const anchorAt = ({ tree, path }: Position): string => anchorOf(tree.anchorPrefix, path);

/** The subfields of `field` that a reader finds at `other`. */
function sharedWith({ subfields }: Field, other: Position): readonly Field[] {
  if (isSame(subfields, other.field.subfields)) return subfields;
  return subfields.filter((one) => other.listed.some(({ field }) => isSame(one, field)));
}

function noteOf(position: Position, source: Position, shared: readonly Field[]): string {
  const owner = source.tree.owner === position.tree.owner ? "" : ` of ${source.tree.owner}`;
  const link = `${linkTo({ name: source.path, anchor: anchorAt(source) })}${owner}`;
  const hasMore = shared.length < position.field.subfields.length;
  const which =
    shared.length === source.field.subfields.length
      ? "the same fields as"
      : `${shared.map(({ name }) => code(name)).join(", ")} as in`;
  return `It has ${which} ${link}${hasMore ? ", and those below" : ""}.`;
}

function listSubfields(position: Position, earlier: readonly Position[]): void {
  const { tree, path, field } = position;
  const [best] = earlier
    .map((source) => ({ source, shared: sharedWith(field, source) }))
    .filter(({ shared }) => countOf(shared) >= MIN_SHARED)
    .toSorted((a, b) => countOf(b.shared) - countOf(a.shared));
  if (best !== undefined) position.note = noteOf(position, best.source, best.shared);
  position.listed = field.subfields
    .filter((one) => !best?.shared.includes(one))
    .map((one) => positionOf(tree, one, `${path}${field.isList ? "[]" : ""}.`));
}

function positionOf(tree: FieldTree, field: Field, prefix: string): Position {
  return { tree, path: prefix + field.name, field, listed: [], note: "" };
}

function entriesAt(position: Position): Entry[] {
  const { path, field, listed, note } = position;
  const lines = [...field.lines, note];
  return [
    { anchor: anchorAt(position), name: path, facts: field.facts, lines },
    ...listed.flatMap(entriesAt),
  ];
}

/** The entries of each tree, depth first. All trees must be shown on one page. */
export function fieldEntries(trees: readonly FieldTree[]): Entry[][] {
  const roots = trees.map((tree) => tree.fields.map((field) => positionOf(tree, field, "")));
  const done: Position[] = [];
  // The loop also visits the positions that it adds, so it goes breadth first.
  const queue = roots.flat();
  for (const position of queue) {
    if (position.field.subfields.length === 0) continue;
    listSubfields(position, done);
    done.push(position);
    queue.push(...position.listed);
  }
  return roots.map((positions) => positions.flatMap(entriesAt));
}
