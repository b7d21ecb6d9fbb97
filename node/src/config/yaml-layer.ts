// The YAML file as a configuration layer. It tracks each key's line and column, so that an error
// points at what to edit. YAML aliases are rejected, because they can expand without bound.

import { fail, firstFaults, ok, type Result } from "@timecoin/protocol/types/errors";
import {
  type ConfigLayer,
  type Path,
  type Tree,
  withTextsRead,
} from "@timecoin/runtime/daemon/config-layer";
import { readYaml } from "@timecoin/runtime/pure/user-yaml";
import { isMap, isScalar, isSeq, type Node, visit } from "yaml";

export const MAX_CONFIG_FILE_BYTES = 1024 * 1024;

/** The node at which `path` was written: the key of a mapping's pair, or a list's element. */
function nodeAt(root: unknown, path: Path): Node | undefined {
  let node = root;
  let written: unknown;
  for (const key of path) {
    if (isMap(node)) {
      const pair = node.items.find(({ key: name }) => isScalar(name) && String(name.value) === key);
      if (pair === undefined) return undefined;
      written = pair.key;
      node = pair.value;
    } else if (isSeq(node)) {
      node = node.items[Number(key)];
      written = node;
    } else {
      return undefined;
    }
  }
  return written as Node | undefined;
}

/** `text` of the file `name`, whose relative paths start at `directory`. */
export function yamlLayer(
  text: string,
  name: string,
  directory: string,
): Result<ConfigLayer, "CONFIG_INVALID"> {
  if (text.length > MAX_CONFIG_FILE_BYTES) {
    return fail("CONFIG_INVALID", `${name}: larger than ${MAX_CONFIG_FILE_BYTES} bytes`);
  }
  const read = readYaml(text);
  if (!read.ok)
    return fail(
      "CONFIG_INVALID",
      read.reason.replace(/^/gm, () => `${name}:`),
    );
  const { document, placeOf } = read.value;
  const at = (offset: number): string => `${name}:${placeOf(offset)}`;
  const problems = document.warnings.map(({ pos, message }) => `${at(pos[0])}: ${message}`);
  visit(document, {
    Alias: (_key, { range }) => {
      problems.push(`${at(range?.[0] ?? 0)}: aliases are not allowed; write the value out`);
    },
  });
  if (problems.length > 0) {
    return fail("CONFIG_INVALID", firstFaults(problems).join("\n"));
  }
  const values: unknown = document.toJS() ?? {};
  if (typeof values !== "object" || Array.isArray(values)) {
    return fail(
      "CONFIG_INVALID",
      `${name}:1:1: expected keys and values, not a single value or list`,
    );
  }
  return ok({
    values: withTextsRead(values as Tree),
    directory,
    locate: (path) => {
      const offset = nodeAt(document.contents, path)?.range?.[0];
      return offset === undefined ? undefined : at(offset);
    },
  });
}
