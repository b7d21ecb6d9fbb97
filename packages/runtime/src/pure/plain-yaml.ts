// Makes pasted spaces in YAML mean what they look like. To the parser, a no-break space is a letter: it would join a key
// with its value, or make an indented key a key of the top level. Pure.

import { EMPTY_SPACES, hasPastedSpaces, WIDE_SPACES } from "@timecoin/protocol/types/pasted-spaces";
import { CST, Lexer } from "yaml";

const WIDE = new RegExp(`[${WIDE_SPACES}]`, "g");
const EMPTY = new RegExp(`[${EMPTY_SPACES}]`, "g");
/** The indentation of a line, and what follows a colon. */
const GAP = new RegExp(`(?:^|:)[ ${WIDE_SPACES}${EMPTY_SPACES}]+`, "gm");
const INDENTATION = new RegExp(`^[ ${WIDE_SPACES}]+`, "gm");
/** The lexer adds these, and they are not in the text. */
const MARKERS: readonly string[] = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];

const blanked = (text: string): string => text.replace(WIDE, " ");

/** Spaces inside a value are kept, so the text is first lexed with plain ones to find the values. */
export function plainYaml(saved: string): string {
  if (!hasPastedSpaces(saved)) return saved;
  const text = saved.replace(GAP, (gap) => gap.replace(EMPTY, ""));
  const parts: string[] = [];
  let [offset, previous] = [0, ""];
  for (const lexeme of new Lexer().lex(blanked(text))) {
    const isScalar = previous === CST.SCALAR;
    previous = isScalar ? "" : lexeme;
    if (!isScalar && MARKERS.includes(lexeme)) continue;
    const written = text.slice(offset, offset + lexeme.length);
    parts.push(isScalar || /^["']/.test(lexeme) ? written.replace(INDENTATION, blanked) : lexeme);
    offset += lexeme.length;
  }
  return parts.join("");
}
