// A bounded cache for what the operator remembers between reconciles.

import { LRUCache } from "lru-cache";

/** A cache of at most `maxEntries`. It grows on demand; the library's `max` would allocate every slot at once. */
export const lruCache = <Value extends {}>(maxEntries: number): LRUCache<string, Value> =>
  new LRUCache({ maxSize: maxEntries, sizeCalculation: () => 1 });
