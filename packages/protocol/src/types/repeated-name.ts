// JSON.parse keeps only the last of two equal names in an object. If the names are addresses, that drops an amount.

const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g;

/** Whether an object has a name twice. `json` must be valid. */
export function hasRepeatedName(json: string): boolean {
  const open: Set<unknown>[] = [];
  for (const [token, quoted = "", colon] of json.matchAll(TOKEN)) {
    if (token === "{") open.push(new Set());
    else if (token === "}") open.pop();
    else if (colon !== undefined) {
      const name: unknown = JSON.parse(quoted);
      if (open.at(-1)?.has(name) === true) return true;
      open.at(-1)?.add(name);
    }
  }
  return false;
}
