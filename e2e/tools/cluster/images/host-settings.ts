// What this machine already knows and builds need as well: the Debian mirror, the certificate
// authorities that it trusts beyond Debian's, npm's registry, the proxies. Read at run time and
// handed to builds; nothing of it is ever written into the repository.
// The parsing is pure; the readers below it are called by base-images.ts and build-image.ts.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { ToolingError } from "../../coded-error.ts";
import { run } from "../../run-command.ts";

const defaultMirror = "http://deb.debian.org/debian";
const defaultSecurityMirror = "http://deb.debian.org/debian-security";
const defaultNpmRegistry = "https://registry.npmjs.org/";
const hostBundle = "/etc/ssl/certs/ca-certificates.crt";
const shippedFolder = "/usr/share/ca-certificates";
const maxCertificates = 1000;
/** Linux takes 128 KiB for one argument or variable. */
const maxArgumentSize = 120_000;

export interface Mirrors {
  readonly debian: string;
  readonly security: string;
}

/** The Debian mirrors that apt source texts name (one-line and deb822 style), else the public ones. */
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

/** The certificates of `bundle` that no shipped one equals: the authorities added on this machine. */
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
 * Those, and the ones that NODE_EXTRA_CA_CERTS names, without what every Node trusts anyway.
 * Errors: CLUSTER_SETTING where they are more than fit into a build argument.
 */
function buildCertificates(): string {
  const named = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  const told = existsSync(named) ? [readFileSync(named, "utf8")] : [];
  const bundle = [...hostExtraCertificates(), ...told].join("");
  const extra = extraCertificates(bundle, [...rootCertificates, ...shippedCertificates()]);
  const text = [...new Set(extra)].join("");
  if (text.length <= maxArgumentSize) return text;
  throw new ToolingError({
    code: "CLUSTER_SETTING",
    thing: "NODE_EXTRA_CA_CERTS",
    place: named,
    reason: `${extra.length} authorities that Node does not know are more than an image build can take`,
    action: "Let it name a file with your own authorities only, then run the same command again.",
  });
}

/** npm's registry where it is not the public one; never one whose address holds a credential. */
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

/** Proxies, which every build knows, and what the Dockerfiles here declare: npm's registry and authorities. */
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
