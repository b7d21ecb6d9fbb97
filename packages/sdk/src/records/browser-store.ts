// A payment store in the browser's IndexedDB. Unlike localStorage, it adds an entry atomically across tabs, and reports
// when the entry is on disk.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { PaymentStore } from "./payment-store.ts";

/** The parts of IndexedDB that are used here. The package is compiled without the types of the DOM. */
interface Emitter {
  readonly error: Error | null;
  addEventListener(type: string, listener: () => void): void;
}
interface Request<T> extends Emitter {
  readonly result: T;
}
interface Database {
  createObjectStore(name: string): unknown;
  close(): void;
  transaction(
    name: string,
    mode: "readonly" | "readwrite",
    options: { readonly durability: "strict" },
  ): Emitter & { objectStore(name: string): Entries };
}
interface Entries {
  get(name: string): Request<string | undefined>;
  add(text: string, name: string): Request<unknown>;
}
interface Factory {
  open(name: string, version: number): Request<Database>;
}

const ENTRIES = "entries";

const settled = (emitter: Emitter, success: string, failure: string): Promise<void> =>
  new Promise((resolve, reject) => {
    emitter.addEventListener(success, resolve);
    emitter.addEventListener(failure, () => reject(emitter.error ?? new Error("aborted")));
  });

/** Keeps payments in the IndexedDB database `name` of the page's origin. All its tabs share it. */
export function browserStore(name = "timecoin-payments"): PaymentStore {
  const { indexedDB } = globalThis as { indexedDB?: Factory };
  if (indexedDB === undefined)
    throw new CodedError(
      "SDK_USAGE",
      "browserStore() needs IndexedDB. In Node.js, use fileStore() of @timecoin/sdk/file-store",
    );
  const run = async <T>(
    mode: "readonly" | "readwrite",
    use: (entries: Entries) => Request<T>,
  ): Promise<T> => {
    const opening = indexedDB.open(name, 1);
    opening.addEventListener("upgradeneeded", () => opening.result.createObjectStore(ENTRIES));
    await settled(opening, "success", "error");
    try {
      const transaction = opening.result.transaction(ENTRIES, mode, { durability: "strict" });
      const request = use(transaction.objectStore(ENTRIES));
      await settled(transaction, "complete", "abort");
      return request.result;
    } finally {
      opening.result.close();
    }
  };
  return {
    get: (entry) => run("readonly", (entries) => entries.get(entry)),
    async add(entry, text) {
      try {
        await run("readwrite", (entries) => entries.add(text, entry));
        return true;
      } catch (error) {
        if (error instanceof Error && error.name === "ConstraintError") return false;
        throw error;
      }
    },
  };
}
