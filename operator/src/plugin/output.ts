/** A command's output: a value for --json, lines of text, and files that only their owner can read. */

import { writeNewFile } from "@timecoin/runtime/local-files";
import { alignColumns } from "@timecoin/runtime/pure/print";
import { stringify } from "yaml";
import { API_VERSION, NETWORK_KIND } from "../api/network.ts";
import { PluginError } from "./errors.ts";

export interface Output {
  readonly value: unknown;
  readonly lines: readonly string[];
  /** The command fails with this error after it has printed the output. */
  readonly failure?: PluginError | undefined;
  /** The lines are a manifest, which is printed unchanged. */
  readonly isManifest?: true;
}

/** Kubernetes reads YAML 1.1, in which a name such as "no" would be a boolean without quotes. */
export const yamlOf = (manifest: object): string =>
  stringify(manifest, { version: "1.1", lineWidth: 0 });

/** The output of --print. */
export const printed = (manifest: object): Output => ({
  value: manifest,
  lines: yamlOf(manifest).trimEnd().split("\n"),
  isManifest: true,
});

/** A merge patch, in the form that Kustomize takes. */
export const networkPatch = (name: string, spec: object): object => ({
  apiVersion: API_VERSION,
  kind: NETWORK_KIND,
  metadata: { name },
  spec,
});

/** Aligns the cells in columns. */
export function columns(rows: readonly (readonly (string | number | undefined)[])[]): string[] {
  return alignColumns(rows.map((row) => row.map((cell) => String(cell ?? "-"))));
}

export function writePrivate(file: string, content: string | Uint8Array): Output {
  try {
    writeNewFile(file, content, 0o600);
  } catch (error) {
    throw new PluginError("PLUGIN_FILE", (error as Error).message);
  }
  return { value: { file }, lines: [`wrote ${file}`] };
}
