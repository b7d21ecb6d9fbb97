// Text that is copied from a web page, a chat or a word processor has spaces that JSON and YAML do not know. They look
// like plain spaces, or like nothing, so readers of users' files accept them between values. Pure.

/** For a character class: the no-break space, and Unicode's other spaces that have a width. */
export const WIDE_SPACES = "\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000";
/** For a character class: the zero-width space, the word joiner, and a stray byte order mark. */
export const EMPTY_SPACES = "\\u200b\\u2060\\ufeff";

const PASTED = new RegExp(`[${WIDE_SPACES}${EMPTY_SPACES}]`);
/** A string may lack its end, so that no quote is scanned twice. */
const STRING_OR_PASTED = new RegExp(`("[^"\\\\]*(?:\\\\.[^"\\\\]*)*"?)|${PASTED.source}`, "g");

export const hasPastedSpaces = (text: string): boolean => PASTED.test(text);

/** Replaces those spaces outside of strings with plain ones. Valid JSON stays as it is, and so does every position. */
export const plainJson = (text: string): string =>
  hasPastedSpaces(text)
    ? text.replace(STRING_OR_PASTED, (_, string: string | undefined) => string ?? " ")
    : text;
