/**
 * Removes empty fields, at any depth, from values that a spec passes through to Kubernetes, so that empty and absent
 * give the same hash. Empty values with a meaning stay: selectors, label values and list items.
 */
import type { JsonObject } from "../api/manifest.ts";

/** An empty selector selects everything. A preference is a required field. */
const KEPT = new Set(["labelSelector", "namespaceSelector", "podSelector", "preference"]);
const LABELS = new Set(["matchLabels", "nodeSelector"]);

export const withoutEmpty = (fields: object): JsonObject =>
  Object.fromEntries(
    Object.entries(fields)
      .map(
        ([name, value]: [string, unknown]) =>
          [name, LABELS.has(name) ? value : cleaned(value)] as const,
      )
      .filter(([name, value]) => KEPT.has(name) || !isEmpty(value)),
  );

function cleaned(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(cleaned);
  return typeof value === "object" && value !== null ? withoutEmpty(value) : value;
}

const isEmpty = (value: unknown) =>
  value === undefined ||
  value === "" ||
  (typeof value === "object" && value !== null && Object.keys(value).length === 0);
