// A map with a maximum size, which evicts the oldest entry when it is full. Setting an existing key keeps its position.
// Use it for a few thousand entries at maxSize: a Map scans past deleted entries at its head, so a large cache that evicts
// on every insert needs lru-cache.

export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxSize: number;

  constructor(maxSize: number) {
    super();
    this.#maxSize = maxSize;
  }

  override set(key: K, value: V): this {
    if (!this.has(key) && this.size >= this.#maxSize) {
      for (const oldest of this.keys()) {
        this.delete(oldest);
        break;
      }
    }
    return super.set(key, value);
  }
}
