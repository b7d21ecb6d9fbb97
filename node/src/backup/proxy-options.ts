// Which proxy the requests to a server take: that of --proxy, or else that of the usual variables. A proxy's URL may
// hold a password, so no error repeats it.

import { BlockList, isIP } from "node:net";
import { unescape as percentDecoded } from "node:querystring";
import { CodedError } from "@timecoin/protocol/types/errors";
import { originOf } from "../adapters/http/endpoint-flags.ts";
import type { HttpProxy } from "../adapters/s3/transport.ts";

export type Env = Readonly<Record<string, string | undefined>>;

/** The lowercase name comes first, as for curl. */
function variable(
  env: Env,
  name: string,
): { readonly name: string; readonly value: string } | undefined {
  return [name.toLowerCase(), name]
    .map((each) => ({ name: each, value: env[each]?.trim() ?? "" }))
    .find(({ value }) => value !== "");
}

const withoutBrackets = (host: string): string => host.replace(/^\[|\]$/g, "");

function isInRange(address: string, range: string): boolean {
  const family = isIP(address) === 6 ? "ipv6" : "ipv4";
  const widest = family === "ipv6" ? 128 : 32;
  const [, first = "", bits = widest] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(range) ?? [];
  if (isIP(first) !== isIP(address) || Number(bits) > widest) return false;
  const list = new BlockList();
  list.addSubnet(first, Number(bits), family);
  return list.check(address, family);
}

/** @param entry of NO_PROXY: `*`, a domain, an address or a range, optionally with a port. */
function isExempt({ hostname, port, protocol }: URL, entry: string): boolean {
  const [, name = entry, onlyPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== undefined && onlyPort !== (port || (protocol === "https:" ? "443" : "80")))
    return false;
  if (name === "*") return true;
  const host = withoutBrackets(hostname);
  if (isIP(host) !== 0) return isInRange(host, withoutBrackets(name));
  return `.${host.replace(/\.$/, "")}`.endsWith(`.${name.replace(/^\*?\.|\.$/g, "")}`);
}

function proxyInVariables(server: URL, env: Env): HttpProxy | undefined {
  const set = variable(env, server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY");
  const exempt =
    variable(env, "NO_PROXY")
      ?.value.toLowerCase()
      .split(/[\s,]+/) ?? [];
  if (set === undefined || exempt.some((entry) => isExempt(server, entry))) return undefined;
  const typed = URL.parse(set.value.includes("://") ? set.value : `http://${set.value}`);
  // A password with a slash would otherwise be taken for a port and a path.
  const url =
    typed?.pathname === "/" && typed.search + typed.hash === ""
      ? originOf(typed.origin)
      : undefined;
  if (typed === null || url === undefined)
    throw new CodedError(
      "BUCKET_MISCONFIGURED",
      `the variable ${set.name} must be http://[USER:PASSWORD@]HOST[:PORT], or the same with https. Percent-encode the password, or add ${server.hostname} to NO_PROXY`,
    );
  if (typed.username === "") return { url };
  return {
    url,
    login: { username: percentDecoded(typed.username), password: percentDecoded(typed.password) },
  };
}

/** Undefined for a direct connection. @throws CodedError BUCKET_MISCONFIGURED. */
export function proxyOf(server: URL, flag: string | undefined, env: Env): HttpProxy | undefined {
  if (flag === undefined) return proxyInVariables(server, env);
  const url = originOf(flag);
  if (url !== undefined) return { url };
  throw new CodedError(
    "BUCKET_MISCONFIGURED",
    "--proxy must be http://HOST[:PORT] or https://HOST[:PORT]. Put a login into PROXY_USERNAME and PROXY_PASSWORD",
  );
}
