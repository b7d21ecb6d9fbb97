// Text that users save and paste. Every file that a user writes is decoded here, so all accept the same encodings.

/** Detected by the byte order mark, or by the zero byte next to a leading ASCII character. */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === undefined || second === undefined) return "utf-8";
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}

/** The text of a file in UTF-8 or UTF-16, without its byte order mark. */
export const decodeText = (bytes: Uint8Array): string =>
  new TextDecoder(encodingOf(bytes)).decode(bytes);

/** Hex digits without surrounding space or 0x, in lower case. It does not check them. */
export const plainHex = (text: string): string => text.trim().toLowerCase().replace(/^0x/, "");

/** Truncates a text for use in a message. */
export const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most)}…`;
