// An object that does some things itself and leaves the rest to another one. For ports with many methods of which a
// fault or the simulator changes one or two. Made once for each port: a call of what was not changed costs no more
// than a call.

/** `port` with `changes` in the place of its own; what is read of it is read anew each time. */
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

/** Of its own and of its classes. */
function namesOf(port: object): ReadonlySet<string> {
  const names = new Set<string>();
  for (let at: object | null = port; at !== null && at !== Object.prototype; ) {
    for (const name of Object.getOwnPropertyNames(at)) names.add(name);
    at = Object.getPrototypeOf(at) as object | null;
  }
  names.delete("constructor");
  return names;
}
