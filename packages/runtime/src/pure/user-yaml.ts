// YAML that a user has written. Its shape is bounded before it is parsed: the parser recurses into nested values,
// compares each key of a mapping with all others, and each alias with all anchors. Pure.

import { fail, ok, type Result, reasonOf } from "@timecoin/protocol/types/errors";
import { shortened } from "@timecoin/protocol/types/user-text";
import { CST, type Document, Lexer, LineCounter, Parser, parseDocument } from "yaml";
import { plainYaml } from "./plain-yaml.ts";

/** All are far above what a configuration, a genesis or an experiment can have. */
const MAX_DEPTH = 64;
const MAX_KEYS = 1_000;
const MAX_LIST_ITEMS = 10_000;
const MAX_TOKENS = 300_000;
const MAX_ANCHORS_AND_ALIASES = 1_000;
const MAX_ERRORS_SHOWN = 5;
const MAX_MESSAGE = 200;

export interface UserYaml {
  /** What was parsed: the saved text with plain spaces and line ends. */
  readonly text: string;
  readonly document: Document.Parsed;
  /** `LINE:COLUMN` of an offset in the text. */
  readonly placeOf: (offset: number) => string;
}

/** The bound that the parser's open collections exceed. */
function excessOf({ stack }: Parser): string | undefined {
  if (stack.length > MAX_DEPTH) return `nested too deeply: more than ${MAX_DEPTH} levels`;
  for (const token of stack) {
    if (!("items" in token)) continue;
    const isMap = token.type === "block-map" || ("start" in token && token.start.source === "{");
    if (isMap && token.items.length > MAX_KEYS) return `a mapping has more than ${MAX_KEYS} keys`;
    if (token.items.length > MAX_LIST_ITEMS) return `a list has more than ${MAX_LIST_ITEMS} items`;
  }
  return undefined;
}

const placeIn = (lines: LineCounter, offset: number): string => {
  const { line, col } = lines.linePos(offset);
  return `${line}:${col}`;
};

/** Why the text has too many anchors and aliases to resolve quickly; undefined if it has not. */
export function aliasFault(text: string): string | undefined {
  if (!/[&*]/.test(text)) return undefined;
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    const type = CST.tokenType(lexeme);
    if ((type === "anchor" || type === "alias") && ++count > MAX_ANCHORS_AND_ALIASES)
      return `the file has more than ${MAX_ANCHORS_AND_ALIASES} anchors and aliases`;
  }
  return undefined;
}

/** Stops at the first bound that is exceeded. */
function shapeFault(text: string): string | undefined {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const parser = new Parser(lines.addNewLine);
  let tokens = 0;
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    const fault = ++tokens > MAX_TOKENS ? "the file has too many values" : excessOf(parser);
    if (fault !== undefined) return `${placeIn(lines, parser.offset)}: ${fault}`;
  }
  return undefined;
}

/** The one document of a text; or its first faults, each on a line that starts with `LINE:COLUMN: `. */
export function readYaml(saved: string): Result<UserYaml, "YAML_INVALID"> {
  // YAML counts a lone carriage return as a line end, but the parser does not.
  const text = plainYaml(saved.replace(/\r(?!\n)/g, "\n"));
  const fault = shapeFault(text);
  if (fault !== undefined) return fail("YAML_INVALID", fault);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  const placeOf = (offset: number): string => placeIn(lineCounter, offset);
  if (document.errors.length === 0) return ok({ text, document, placeOf });
  const faults = document.errors.slice(0, MAX_ERRORS_SHOWN).map(({ pos, code, message }) => {
    const isSeveral = code === "MULTIPLE_DOCS";
    const reason = isSeveral
      ? "it has several YAML documents; give each a file of its own"
      : message;
    return `${placeOf(pos[0])}: ${shortened(reason, MAX_MESSAGE)}`;
  });
  return fail("YAML_INVALID", faults.join("\n"));
}

/** The value of that document. */
export function yamlValueOf(text: string): Result<unknown, "YAML_INVALID"> {
  const read = readYaml(text);
  if (!read.ok) return read;
  const fault = aliasFault(read.value.text);
  if (fault !== undefined) return fail("YAML_INVALID", fault);
  try {
    return ok(read.value.document.toJS());
  } catch (cause) {
    // An alias without an anchor, or aliases that multiply.
    return fail("YAML_INVALID", shortened(reasonOf(cause), MAX_MESSAGE));
  }
}
