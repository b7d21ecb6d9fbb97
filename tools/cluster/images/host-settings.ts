// Settings of this machine that image builds need: the Debian mirror, additional certificate
// authorities, npm's registry and proxies. They are read at run time and never written to the repository.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { ToolingError } from "../../programs/coded-error.ts";
import { run } from "../../programs/run-command.ts";

const defaultMirror = "http://deb.debian.org/debian";
const defaultSecurityMirror = "http://deb.debian.org/debian-security";
const defaultNpmRegistry = "https://registry.npmjs.org/";
const hostBundle = "/etc/ssl/certs/ca-certificates.crt";
const shippedFolder = "/usr/share/ca-certificates";
const maxCertificates = 1000;
/** Linux allows 128 KiB for one argument or variable. */
const maxArgumentSize = 120_000;

export interface Mirrors {
  readonly debian: string;
  readonly security: string;
}

/** The Debian mirrors in apt's sources (one-line or deb822 style), or the public ones. */
export function mirrorsOf(sourceTexts: readonly string[]): Mirrors {
  const addresses = sourceTexts
    .flatMap((text) => text.split("\n"))
    .filter((line) => /^\s*(deb\s|URIs:)/.test(line))
    .flatMap((line) => line.match(/https?:\/\/[^\s\]]+/g) ?? [])
    .filter((address) => !address.includes("@"))
    .map((address) => address.replace(/\/+$/, ""));
  return {
    debian: addresses.find((address) => address.endsWith("/debian")) ?? defaultMirror,
    security:
      addresses.find((address) => address.endsWith("/debian-security")) ?? defaultSecurityMirror,
  };
}

/** The PEM certificates of a bundle, each with one line break at its end. */
export function certificatesOf(bundle: string): string[] {
  const found = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return found.slice(0, maxCertificates).map((pem) => `${pem.replace(/\r/g, "")}\n`);
}

/** The certificates of `bundle` that the distribution does not ship: the authorities added on this machine. */
export function extraCertificates(bundle: string, shipped: readonly string[]): string[] {
  const body = (pem: string) => pem.replace(/\s/g, "");
  const known = new Set(shipped.flatMap(certificatesOf).map(body));
  return certificatesOf(bundle).filter((pem) => !known.has(body(pem)));
}

/** The mirrors of this machine's apt. */
export function hostMirrors(): Mirrors {
  const folder = "/etc/apt/sources.list.d";
  const files = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  const texts = ["/etc/apt/sources.list", ...files]
    .filter((path) => existsSync(path) && /\.(list|sources)$/.test(path))
    .map((path) => readFileSync(path, "utf8"));
  return mirrorsOf(texts);
}

/** The certificate authorities that this machine trusts beyond its distribution's. */
export function hostExtraCertificates(): string[] {
  if (!existsSync(hostBundle) || !existsSync(shippedFolder)) return [];
  return extraCertificates(readFileSync(hostBundle, "utf8"), shippedCertificates());
}

function shippedCertificates(): string[] {
  if (!existsSync(shippedFolder)) return [];
  return readdirSync(shippedFolder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".crt"))
    .map((name) => readFileSync(join(shippedFolder, name), "utf8"));
}

/**
 * The machine's additional authorities and those in NODE_EXTRA_CA_CERTS, except those that Node already trusts.
 * Errors: CLUSTER_SETTING if they do not fit into a build argument.
 */
function buildCertificates(): string {
  const named = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  const fromEnv = existsSync(named) ? [readFileSync(named, "utf8")] : [];
  const bundle = [...hostExtraCertificates(), ...fromEnv].join("");
  const extra = extraCertificates(bundle, [...rootCertificates, ...shippedCertificates()]);
  const text = [...new Set(extra)].join("");
  if (text.length <= maxArgumentSize) return text;
  throw new ToolingError({
    code: "CLUSTER_SETTING",
    thing: "NODE_EXTRA_CA_CERTS",
    place: named,
    reason: `${extra.length} additional certificate authorities are too many for an image build`,
    action:
      "Point it at a file that has only your own authorities, then run the same command again.",
  });
}

/** npm's registry, unless it is the public one or its URL contains a credential. */
export async function hostNpmRegistry(): Promise<string | undefined> {
  const result = await run("npm", ["config", "get", "registry"], {
    timeoutMs: 30_000,
    allowFailure: true,
  });
  const registry = result.stdout.trim();
  const isPlain = /^https?:\/\/[^@\s]+$/.test(registry);
  return result.exitCode === 0 && isPlain && registry !== defaultNpmRegistry ? registry : undefined;
}

const proxyNames = [
  "HTTP_PROXY",
  "HTTPS_PROXY",
  "NO_PROXY",
  "http_proxy",
  "https_proxy",
  "no_proxy",
];

/** What an image build needs to know of this machine, as build arguments. */
export interface BuildSettings {
  /** Names only: Docker takes the values from `env`, so none shows in the list of processes. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Proxy variables, which every build accepts, and the arguments that our Dockerfiles declare. */
export async function hostBuildSettings(): Promise<BuildSettings> {
  const registry = await hostNpmRegistry();
  const certificates = buildCertificates();
  const env = {
    ...(registry === undefined ? {} : { NPM_REGISTRY: registry }),
    ...(certificates === "" ? {} : { EXTRA_CERTIFICATES: certificates }),
  };
  const proxies = proxyNames.filter((name) => process.env[name]);
  return { args: [...proxies, ...Object.keys(env)].flatMap((name) => ["--build-arg", name]), env };
}
