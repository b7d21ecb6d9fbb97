// The optional store of a client, and the keys that name payments.

import * as z from "zod/mini";

/** A durable map from names to texts. Neither holds a secret. */
export interface PaymentStore {
  /** The text, or null or undefined if the name has none. */
  get(name: string): Promise<string | null | undefined> | string | null | undefined;
  /**
   * Stores the text unless the name has one, in one atomic step. True once it is stored durably; false if the name
   * was taken.
   */
  add(name: string, text: string): Promise<boolean> | boolean;
}

export const StoreArgument = z.custom<PaymentStore>((value) => {
  const { get, add } = (value ?? {}) as Partial<PaymentStore>;
  return typeof get === "function" && typeof add === "function";
}, "expected fileStore(), browserStore(), or an object with get() and add()");

export const IdempotencyKey = z.string("expected a text").check(
  z.trim(),
  z.normalize(),
  z.regex(/^[^\p{Cc}\p{Cs}]{1,200}$/u, "expected 1 to 200 characters on one line"),
  // Decoding turns every invalid byte into this character, so two keys could become one.
  z.refine((key) => !key.includes("\ufffd"), "it has U+FFFD, so it was not read as valid UTF-8"),
);
