// The admin API's token. Tokens are compared by hash in constant time, so timing reveals neither
// content nor length. The token never appears in a log, an error or a response.

import { createHash, timingSafeEqual } from "node:crypto";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";

/** One line, so that it fits into a header. */
const TOKEN = /^[\x21-\x7e]{32,512}$/;

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();

export class BearerToken {
  readonly #digest: Buffer;

  private constructor(text: string) {
    this.#digest = digest(text);
  }

  /** Parses the token file's text, ignoring surrounding whitespace. */
  static read(text: string): Result<BearerToken, "ADMIN_TOKEN_FILE"> {
    const token = text.trim();
    if (!TOKEN.test(token)) {
      return fail("ADMIN_TOKEN_FILE", "is not one line of 32 to 512 printable characters");
    }
    return ok(new BearerToken(token));
  }

  isSame(other: BearerToken): boolean {
    return timingSafeEqual(this.#digest, other.#digest);
  }

  /** Whether an Authorization header carries this token. */
  matchesHeader(header: string | undefined): boolean {
    const presented = /^Bearer (\S+)$/i.exec(header ?? "")?.[1];
    return presented !== undefined && timingSafeEqual(digest(presented), this.#digest);
  }
}
