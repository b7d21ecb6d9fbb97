// The Vault flags of `timed signer`. Credentials come from files, never from an argument or a
// VAULT_* variable.

import { CodedError } from "@timecoin/protocol/types/errors";
import { foreignAccess } from "@timecoin/runtime/local-files";
import type { Command } from "commander";
import { originOf, trustIn } from "../../adapters/http/endpoint-flags.ts";
import type { Log } from "../../ports.ts";
import type { TransitOptions } from "./transit-backend.ts";
import { followCredential } from "./vault-session.ts";

const SERVICE_ACCOUNT_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";
/** What Vault accepts as the name of a key or role. It needs no escape in a URL. */
const NAME = /^\w(?:[\w.-]*\w)?$/;
const LOOPBACK = /^(?:localhost|\[::1\]|127(?:\.\d+){3})$/;
const READABLE_BY_ALL = 0o004;

export interface VaultFlags {
  readonly vaultAddress?: string | undefined;
  readonly vaultKey?: string | undefined;
  readonly vaultMount?: string;
  readonly vaultNamespace?: string;
  readonly vaultCaFile?: string;
  readonly vaultTokenFile?: string | undefined;
  readonly vaultRole?: string;
  readonly vaultAuthMount?: string;
  readonly vaultJwtFile?: string;
}

type VaultSettings = Omit<TransitOptions, "clock" | "log">;

export const addVaultOptions = (command: Command): Command =>
  command
    .option(
      "--vault-address <url>",
      "keep keys in this Vault or OpenBao, such as https://vault:8200",
    )
    .option(
      "--vault-key <name>",
      "the validator's transit key; its versions are the validator's successive keys",
    )
    .option("--vault-mount <path>", "where the transit engine is mounted (default: transit)")
    .option("--vault-namespace <path>", "the Vault namespace of the engine and the login")
    .option("--vault-ca-file <file>", "trust only these certificate authorities (PEM) for Vault")
    .option("--vault-token-file <file>", "file with a Vault token; read again when it changes")
    .option(
      "--vault-role <name>",
      "log in to this role with a Kubernetes service account, instead of a token file",
    )
    .option(
      "--vault-auth-mount <path>",
      "where the Kubernetes auth method is mounted (default: kubernetes)",
    )
    .option(
      "--vault-jwt-file <file>",
      `the service account's token (default: ${SERVICE_ACCOUNT_TOKEN})`,
    );

const usage = (reason: string): CodedError => new CodedError("CLI_USAGE", reason);

/** Undefined without any Vault flag. It sends no request. @throws CodedError CLI_USAGE, CLI_FILE. */
export function vaultSettingsOf(
  flags: VaultFlags,
  log: Pick<Log, "warn">,
): VaultSettings | undefined {
  if (!Object.keys(flags).some((name) => name.startsWith("vault"))) return undefined;
  const { vaultAddress, vaultKey, vaultMount = "transit", vaultNamespace, vaultCaFile } = flags;
  if (vaultAddress === undefined || vaultKey === undefined)
    throw usage("Vault needs both --vault-address and --vault-key");
  const address = originOf(vaultAddress);
  if (address === undefined)
    throw usage(
      "--vault-address must be https://HOST[:PORT] or http://HOST[:PORT], without a path or a password",
    );
  const isPlain = address.protocol === "http:";
  if (isPlain && vaultCaFile !== undefined) throw usage("--vault-ca-file needs an https address");
  const settings = {
    address,
    keyName: nameOf("--vault-key", vaultKey),
    mount: pathOf("--vault-mount", vaultMount),
    namespace: vaultNamespace && pathOf("--vault-namespace", vaultNamespace),
    trust: vaultCaFile === undefined ? undefined : trustIn(vaultCaFile, "CLI_FILE", log),
    ...credentialsOf(flags),
  };
  const { credentialFile: path, login } = settings;
  const credential = followCredential(path, log);
  if (login === undefined && (foreignAccess(path) & READABLE_BY_ALL) !== 0)
    log.warn({ path }, "the Vault token can be read by every user: chmod 600");
  if (isPlain && !LOOPBACK.test(address.hostname))
    log.warn(
      { address: address.origin },
      "the Vault token crosses the network unencrypted: use https",
    );
  return { ...settings, credential };
}

function credentialsOf(flags: VaultFlags): Pick<VaultSettings, "credentialFile" | "login"> {
  const { vaultTokenFile, vaultRole, vaultAuthMount, vaultJwtFile } = flags;
  if (vaultRole !== undefined && vaultTokenFile === undefined) {
    // Vault's own commands show the mount both with and without this prefix.
    const mount = pathOf("--vault-auth-mount", vaultAuthMount ?? "kubernetes").replace(
      /^auth\//,
      "",
    );
    if (/^eyJ[\w-]+\.[\w-]+\./.test(vaultJwtFile?.trim() ?? ""))
      throw usage("--vault-jwt-file takes the path of a file, not the token itself");
    const login = { role: nameOf("--vault-role", vaultRole), mount };
    return { credentialFile: vaultJwtFile ?? SERVICE_ACCOUNT_TOKEN, login };
  }
  if (vaultRole !== undefined || vaultTokenFile === undefined)
    throw usage("Vault needs exactly one of --vault-token-file and --vault-role");
  if ((vaultAuthMount ?? vaultJwtFile) !== undefined)
    throw usage("--vault-auth-mount and --vault-jwt-file need --vault-role");
  // The error of a missing file would print the token.
  if (/^(?:hv)?[sb]\.[\w-]{24,}(?:\.\w+)?$/.test(vaultTokenFile.trim()))
    throw usage("--vault-token-file takes the path of a file, not the token itself");
  return { credentialFile: vaultTokenFile };
}

function nameOf(flag: string, typed: string): string {
  if (NAME.test(typed.trim())) return typed.trim();
  throw usage(`${flag} takes letters, digits and "_", with "-" or "." only between them`);
}

function pathOf(flag: string, typed: string): string {
  const segments = typed
    .trim()
    .replaceAll(/^\/|\/$/g, "")
    .split("/");
  return segments.map((segment) => nameOf(flag, segment)).join("/");
}
