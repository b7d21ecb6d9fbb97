// The registry that a release goes to: its syntax, whether it responds, and the names of what is pushed there.

import { dockerHubFault, isOnDockerHub, withUsualHost } from "../cluster/images/docker-hub.ts";
import { reasonOf, ToolingError } from "../programs/coded-error.ts";

const RESPONSE_TIMEOUT_MS = 10_000;
const HOST = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:\d{1,5})?$/;
/** A part of a repository's name, as the OCI distribution specification allows it. */
const PATH_PART = /^[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*$/;
/** A reference has at most 255 characters, and the release appends its own names. */
const MAX_LENGTH = 200;

export interface Registry {
  /** HOST/PATH. */
  readonly prefix: string;
  /** True on loopback, where `docker manifest push` uses no TLS. Any other registry needs TLS. */
  readonly isPlainHttp: boolean;
}

/** What was pushed. */
export interface Pushed {
  readonly repository: string;
  readonly tag: string;
  readonly digest: string;
}

export const referenceOf = ({ repository, tag, digest }: Pushed): string =>
  `${repository}:${tag}@${digest}`;

/** HOST/PATH without a trailing slash. Errors: RELEASE_INPUT, which does not repeat the text: it may hold a password. */
export function parseRegistry(text: string): string {
  const prefix = withUsualHost(text.replace(/\/$/, ""));
  const reason = syntaxFault(prefix);
  if (reason === undefined) return prefix;
  throw new ToolingError({
    code: "RELEASE_INPUT",
    thing: "--registry",
    place: "the command line",
    reason: `${reason}. Expected HOST/PATH, such as registry.example/timecoin`,
  });
}

function syntaxFault(prefix: string): string | undefined {
  const [host = "", ...path] = prefix.split("/");
  if (prefix.length > MAX_LENGTH) return `it is longer than ${MAX_LENGTH} characters`;
  if (prefix.includes("://")) return "it must not have a scheme";
  if (prefix.includes("@")) return "it must not have credentials or a digest";
  if (prefix !== prefix.toLowerCase()) return "it must be in lower case";
  if (!HOST.test(host) || !URL.canParse(`https://${host}`)) return "the host or port is not valid";
  // Docker would take any other first part for an account on Docker Hub.
  if (!/[.:]|^localhost$/.test(host)) return "the host needs a dot or a port";
  if (path.length === 0) return "the path is missing";
  if (path.every((part) => PATH_PART.test(part))) return dockerHubFault(prefix);
  return "the path may have only letters, digits and single separators, and no tag";
}

/** HOST/PATH of the charts. Their names differ from those of the images, so both can share a path. */
export const chartsPathOf = (prefix: string, isFlat: boolean): string =>
  isFlat || isOnDockerHub(prefix) ? prefix : `${prefix}/charts`;

/** Calls the registry's API. A demand for credentials counts as a response. Errors: RELEASE_REGISTRY. */
export async function reachRegistry(prefix: string): Promise<Registry> {
  const host = prefix.slice(0, prefix.indexOf("/"));
  const isPlainHttp = /^(localhost|127(\.\d+){3})(:|$)/.test(host);
  const place = `${isPlainHttp ? "http" : "https"}://${host}/v2/`;
  const reason = await whyUnreachable(place);
  if (reason === undefined) return { prefix, isPlainHttp };
  throw new ToolingError({ code: "RELEASE_REGISTRY", thing: "the registry", place, reason });
}

/** Why the address is not that of a registry's API; undefined if it is. */
async function whyUnreachable(url: string): Promise<string | undefined> {
  // Docker Hub is the one registry whose API is not at the host in its names.
  const api = url.replace("//docker.io/", "//registry-1.docker.io/");
  try {
    const { status, body } = await fetch(api, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    await body?.cancel();
    return status === 200 || status === 401 ? undefined : `it returned status ${status}`;
  } catch (error) {
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    const { code } = cause as { readonly code?: unknown };
    return typeof code === "string" ? code : reasonOf(cause);
  }
}

/** The last digest in the output of a push. */
export function digestIn(output: string): string {
  const digest = output.match(/sha256:[0-9a-f]{64}/g)?.at(-1);
  if (digest === undefined) throw new Error(`a push reported no digest: ${output}`);
  return digest;
}
