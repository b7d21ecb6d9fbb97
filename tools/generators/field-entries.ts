// Turns trees of fields into entries. Subfields that several fields share are listed once, nearest to a root, and
// the other fields link there. A long meaning that several fields share is also printed once.

import { anchorOf, anchorTag, code, countWords, type Entry, linkTo } from "./markdown.ts";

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

/** Or if it replaces all subfields of a small object, and their meanings have this many words. */
const MIN_SMALL_OBJECT_WORDS = 10;

/** A shorter meaning is repeated. */
const MIN_LINKED_MEANING_WORDS = 28;

const countOf = (fields: readonly Field[]): number =>
  fields.reduce((count, { subfields }) => count + 1 + countOf(subfields), 0);

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

const anchorAt = ({ tree, path }: Position): string => anchorOf(tree.anchorPrefix, path);

/** The subfields of `field` that a reader finds at `other`. */
function sharedWith({ subfields }: Field, other: Position): readonly Field[] {
  if (isSame(subfields, other.field.subfields)) return subfields;
  return subfields.filter((one) => other.listed.some(({ field }) => isSame(one, field)));
}

function isWorthLink(field: Field, source: Field, shared: readonly Field[]): boolean {
  if (countOf(shared) >= MIN_SHARED) return true;
  if (shared.length < 2 || shared.length !== countOf(field.subfields)) return false;
  // Two fields of a larger object, such as an amount in a balance, do not make it the same kind of thing.
  if (shared.length === 2 && source.subfields.length > 2) return false;
  return countWords(shared.flatMap(({ lines }) => lines).join(" ")) >= MIN_SMALL_OBJECT_WORDS;
}

function linkBetween(position: Position, source: Position): string {
  const owner = source.tree.owner === position.tree.owner ? "" : ` of ${source.tree.owner}`;
  return `${linkTo({ name: source.path, anchor: anchorAt(source) })}${owner}`;
}

/** A subfield that the note names has its anchor there. */
function noteOf(position: Position, source: Position, shared: readonly Field[]): string {
  const hasMore = shared.length < position.field.subfields.length;
  const names = shared.map((one) => anchorTag(anchorAt(below(position, one))) + code(one.name));
  const which =
    shared.length === source.field.subfields.length && countOf(shared) >= MIN_SHARED
      ? "the same fields as"
      : `${names.join(", ")} as in`;
  return `It has ${which} ${linkBetween(position, source)}${hasMore ? ", and those below" : ""}.`;
}

function listSubfields(position: Position, earlier: readonly Position[]): void {
  const { field } = position;
  const [best] = earlier
    .map((source) => ({ source, shared: sharedWith(field, source) }))
    .filter(({ source, shared }) => isWorthLink(field, source.field, shared))
    .toSorted((a, b) => countOf(b.shared) - countOf(a.shared));
  if (best !== undefined) position.note = noteOf(position, best.source, best.shared);
  position.listed = field.subfields
    .filter((one) => !best?.shared.includes(one))
    .map((one) => below(position, one));
}

function positionOf(tree: FieldTree, field: Field, prefix: string): Position {
  return { tree, path: prefix + field.name, field, listed: [], note: "" };
}

function below({ tree, path, field }: Position, subfield: Field): Position {
  return positionOf(tree, subfield, `${path}${field.isList ? "[]" : ""}.`);
}

const withSubfields = (position: Position): Position[] => [
  position,
  ...position.listed.flatMap(withSubfields),
];

/** `all` has the positions in the order of the page. */
function entryAt(position: Position, all: readonly Position[]): Entry {
  const { path, field, note } = position;
  const entry = { anchor: anchorAt(position), name: path, facts: field.facts };
  const isLong = countWords(field.lines.join(" ")) >= MIN_LINKED_MEANING_WORDS;
  const first = isLong ? all.find((other) => isSame(other.field.lines, field.lines)) : undefined;
  const isRepeated = first !== undefined && first !== position;
  const lines = isRepeated ? [`See ${linkBetween(position, first)}.`] : field.lines;
  return { ...entry, lines, note };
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
  const listed = roots.map((positions) => positions.flatMap(withSubfields));
  const all = listed.flat();
  return listed.map((positions) => positions.map((position) => entryAt(position, all)));
}
