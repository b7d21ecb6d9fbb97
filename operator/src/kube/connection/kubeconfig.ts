/**
 * Loads the kubeconfig. This is the only runtime import of client-node, which costs 0.6 s and about 90 MB, so main.ts
 * loads it only if needed. Use one kubeconfig per process: client-node caches credentials by user name across configs.
 */
import { KubeConfig } from "@kubernetes/client-node";
import { KubeError } from "../errors.ts";

export interface KubeConfigSource {
  /** A kubeconfig file. Defaults to the usual files and environment variables. */
  readonly path?: string | undefined;
  /** A context other than the file's current one. */
  readonly context?: string | undefined;
}

/** Throws Credentials if a file is unreadable or lacks the context. */
export function loadKubeConfig(source: KubeConfigSource): KubeConfig {
  const config = new KubeConfig();
  try {
    if (source.path !== undefined) config.loadFromFile(source.path);
    else config.loadFromDefault();
  } catch (cause) {
    const message = `cannot load the kubeconfig ${source.path ?? "of this environment"}`;
    throw new KubeError({ code: "Credentials", message, cause });
  }
  const { context } = source;
  if (context === undefined) return config;
  if (config.getContextObject(context) === null) {
    const message = `the kubeconfig has no context named ${context}`;
    throw new KubeError({ code: "Credentials", message });
  }
  config.setCurrentContext(context);
  return config;
}
