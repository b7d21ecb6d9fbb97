// Overrides one or two methods of a port with many, for faults and the simulator. The wrapper is
// built once per port, so a method that is not overridden costs no more than a plain call.

/**
 * `port` with `changes` overriding its members. Other properties are read through on each access.
 */
export function around<T extends object>(port: T, changes: Partial<T>): T {
  const result: object = {};
  for (const name of namesOf(port)) {
    const value: unknown = Reflect.get(port, name);
    const member =
      typeof value === "function"
        ? { value: (value as (...args: unknown[]) => unknown).bind(port) }
        : { get: (): unknown => Reflect.get(port, name) };
    Object.defineProperty(result, name, { ...member, enumerable: true, configurable: true });
  }
  return Object.defineProperties(result, Object.getOwnPropertyDescriptors(changes)) as T;
}

/** Own and inherited property names. */
function namesOf(port: object): ReadonlySet<string> {
  const names = new Set<string>();
  for (let at: object | null = port; at !== null && at !== Object.prototype;) {
    for (const name of Object.getOwnPropertyNames(at)) names.add(name);
    at = Object.getPrototypeOf(at) as object | null;
  }
  names.delete("constructor");
  return names;
}
