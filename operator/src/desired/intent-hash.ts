/**
 * The intent hash: SHA-256 over the canonical JSON of a manifest. It must be collision-free, because a collision would
 * skip an apply. Live objects are never compared with the intent, because defaults and injected sidecars would always
 * look like drift. Empty and absent hash differently, as they differ in a selector, so the builders omit empty values
 * that mean nothing.
 */
import { toHex } from "@timecoin/protocol/codec/hex";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import type { Manifest } from "../api/manifest.ts";
import { INTENT_ANNOTATION } from "./labels.ts";

/** 64 hex digits, independent of key order. */
export const intentHash = (value: unknown): string =>
  toHex(sha256(new TextEncoder().encode(canonicalJson(value))));

function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  let fields = "";
  for (const name of Object.keys(value).sort()) {
    const field: unknown = Reflect.get(value, name);
    if (field === undefined) continue;
    fields += `${fields === "" ? "" : ","}${JSON.stringify(name)}:${canonicalJson(field)}`;
  }
  return `{${fields}}`;
}

/** Adds the manifest's intent hash as an annotation. */
export function withIntentHash<M extends Manifest>(manifest: M): M {
  const { metadata } = manifest;
  const annotations = { ...metadata.annotations, [INTENT_ANNOTATION]: intentHash(manifest) };
  return { ...manifest, metadata: { ...metadata, annotations } };
}

/** The intent hash that an object was applied with, if any. */
export const intentOf = (object: {
  readonly metadata: { readonly annotations?: { readonly [name: string]: string } };
}): string | undefined => object.metadata.annotations?.[INTENT_ANNOTATION];
