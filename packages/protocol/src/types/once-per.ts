// Remembers a pure function's result for each immutable object that it was called with. The validators and their
// state are passed from height to height as the same objects, so what is derived from them is computed once.
//
// Bound: a result lives as long as its object.

/** Callers share the result, and must not change it. */
export function oncePer<K extends object, V extends object>(compute: (key: K) => V): (key: K) => V {
  const results = new WeakMap<K, V>();
  return (key) => {
    const known = results.get(key);
    if (known !== undefined) return known;
    const result = compute(key);
    results.set(key, result);
    return result;
  };
}
