// The flags that name a bucket and a chain, and the credentials. Credentials come from variables or
// files, or from the STS service that a flag names. They are never an argument, and are looked for nowhere else.

import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { readText, reasonWithoutPath } from "@timecoin/runtime/local-files";
import { Reloading, readCompleteText } from "@timecoin/runtime/reloading";
import type { Command } from "commander";
import { originOf, trustIn } from "../adapters/http/endpoint-flags.ts";
import { FirstConnection } from "../adapters/http/first-connection.ts";
import {
  Bucket,
  type BucketOptions,
  type Credentials,
  type Encryption,
} from "../adapters/s3/bucket.ts";
import { WebIdentity } from "../adapters/s3/web-identity.ts";
import { reportFileOption } from "../daemon/backup/report-file.ts";
import { type Env, proxyOf } from "./proxy-options.ts";
import type { ReportOptions } from "./reporting.ts";
import { Repository } from "./repository.ts";

export interface StoreFlags extends ReportOptions {
  readonly bucket: string;
  readonly endpoint: string;
  readonly region?: string;
  readonly addressStyle?: string;
  readonly caFile?: string;
  readonly credentialsDir?: string;
  readonly stsEndpoint?: string;
  readonly roleArn?: string;
  readonly webIdentityTokenFile?: string;
  readonly proxy?: string;
  readonly connectTimeout?: number;
  readonly sse?: string;
  readonly sseKmsKeyId?: string;
}

export interface BucketFlags extends StoreFlags {
  readonly genesisHash: string;
}

/** What the bucket and STS share. */
type Connection = Pick<BucketOptions, "trust"> & Required<Pick<BucketOptions, "proxyFor">>;

/** A key has at most 1,024 bytes, of which the hash, the id and a name take up to 200. */
const MAX_PREFIX_BYTES = 800;
const CONNECT_SECONDS = 30;
/** A node that has not responded after this time counts as silent. */
const MAX_CONNECT_SECONDS = 60;
const AWS_HOST = /\.amazonaws\.com(\.cn)?$/;

export const addBucketOptions = (command: Command): Command =>
  addStoreOptions(
    command.requiredOption(
      "--genesis-hash <hex>",
      "the chain's genesis hash, from a source that you trust",
    ),
  );

export const addStoreOptions = (command: Command): Command =>
  command
    .requiredOption("--bucket <url>", "s3://NAME or s3://NAME/PREFIX")
    .requiredOption("--endpoint <url>", "the S3 server, such as https://s3.eu-west-1.amazonaws.com")
    .option(
      "--region <name>",
      "the bucket's region (default: that of an AWS endpoint, else AWS_REGION, else us-east-1)",
    )
    .option(
      "--address-style <style>",
      "path, virtual (the bucket is part of the host name), or auto: virtual on AWS (default: auto)",
    )
    .option(
      "--ca-file <file>",
      "trust only these certificate authorities (PEM) for the endpoint, STS and a proxy",
    )
    .option(
      "--credentials-dir <directory>",
      "read AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, PROXY_USERNAME and PROXY_PASSWORD from files of these names, instead of the variables",
    )
    .option(
      "--sts-endpoint <url>",
      "use no access key, and exchange a web identity token at this STS server, such as https://sts.eu-west-1.amazonaws.com",
    )
    .option("--role-arn <arn>", "the role for --sts-endpoint (default: AWS_ROLE_ARN)")
    .option(
      "--web-identity-token-file <file>",
      "the token for --sts-endpoint, read again for each renewal (default: AWS_WEB_IDENTITY_TOKEN_FILE)",
    )
    .option(
      "--proxy <url>",
      "an HTTP proxy for the bucket and STS (default: as HTTPS_PROXY, HTTP_PROXY and NO_PROXY say)",
    )
    .option(
      "--connect-timeout <seconds>",
      `how long a first connection that is rejected is tried again (default: ${CONNECT_SECONDS})`,
      secondsOption(0, MAX_CONNECT_SECONDS),
    )
    .option("--sse <algorithm>", "ask the store to encrypt each upload: AES256 or aws:kms")
    .option("--sse-kms-key-id <key>", "the key for --sse aws:kms (default: the store's choice)")
    .option("--json", "print the result or the error as one line of JSON")
    .addOption(reportFileOption("also write that JSON to this file"));

export const waitMsOf = ({ connectTimeout = CONNECT_SECONDS }: StoreFlags): number =>
  msOfSeconds(connectTimeout);

/** Each server needs its own. */
export const firstConnectionOf = (flags: StoreFlags): FirstConnection =>
  new FirstConnection({ waitMs: waitMsOf(flags) });

const misconfigured = (reason: string): CodedError =>
  new CodedError("BUCKET_MISCONFIGURED", reason);

/** @throws CodedError CLI_USAGE. */
export function hexOf(flag: string, typed: string, sizeBytes: number): string {
  const hex = plainHex(typed);
  if (new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`).test(hex)) return hex;
  throw new CodedError("CLI_USAGE", `${flag} must be ${2 * sizeBytes} hex digits`);
}

/** It sends no request. @throws CodedError BUCKET_MISCONFIGURED, CLI_USAGE, CLI_FILE. */
export function openRepository(
  flags: BucketFlags,
  signal: AbortSignal,
  env: Env = process.env,
): Repository {
  const genesisHash = hexOf("--genesis-hash", flags.genesisHash, 32);
  const { bucket, root } = openBucket(flags, signal, env);
  return new Repository(bucket, root, genesisHash);
}

/** `root` is the prefix. @throws as openRepository. */
export function openBucket(
  flags: StoreFlags,
  signal: AbortSignal,
  env: Env = process.env,
): { readonly bucket: Bucket; readonly root: string } {
  const { root, ...address } = addressOf(flags, env);
  const connection = connectionOf(flags, env);
  const { endpoint, name } = address;
  // A wrong proxy is reported now, and not by the first request.
  connection.proxyFor(
    address.isVirtualHosted ? new URL(`${endpoint.protocol}//${name}.${endpoint.host}`) : endpoint,
  );
  const bucket = new Bucket({
    ...address,
    ...connection,
    credentials:
      flags.stsEndpoint === undefined
        ? accessKeyOf(flags, env)
        : webIdentityOf(flags, connection, env),
    encryption: encryptionOf(flags),
    firstConnection: firstConnectionOf(flags),
    signal,
  });
  return { bucket, root };
}

function connectionOf({ caFile, proxy: flag, credentialsDir }: StoreFlags, env: Env): Connection {
  const secret = (name: string) => savedSecret(name, credentialsDir, env);
  const logins = new Reloading({
    read: () => ({ username: secret("PROXY_USERNAME"), password: secret("PROXY_PASSWORD") }),
  });
  return {
    ...(caFile === undefined ? {} : { trust: trustIn(caFile, "BUCKET_MISCONFIGURED") }),
    proxyFor(server) {
      const proxy = proxyOf(server, flag, env);
      if (proxy === undefined || proxy.login !== undefined) return proxy;
      const login = logins.current();
      return login.username === "" ? proxy : { ...proxy, login };
    },
  };
}

function accessKeyOf(flags: StoreFlags, env: Env): BucketOptions["credentials"] {
  if ((flags.roleArn ?? flags.webIdentityTokenFile) !== undefined)
    throw misconfigured("--role-arn and --web-identity-token-file need --sts-endpoint");
  const credentials = new Reloading({ read: () => credentialsOf(flags.credentialsDir, env) });
  credentials.current();
  return () => credentials.current();
}

function webIdentityOf(
  flags: StoreFlags,
  connection: Connection,
  env: Env,
): BucketOptions["credentials"] {
  const endpoint = stsEndpointOf(flags.stsEndpoint ?? "");
  connection.proxyFor(endpoint);
  const roleArn = (flags.roleArn ?? env["AWS_ROLE_ARN"] ?? "").trim();
  if (!/^arn:[!-~]+$/.test(roleArn))
    throw misconfigured(
      "--sts-endpoint needs a role such as arn:aws:iam::111122223333:role/backups in --role-arn or AWS_ROLE_ARN",
    );
  const path = flags.webIdentityTokenFile ?? env["AWS_WEB_IDENTITY_TOKEN_FILE"] ?? "";
  if (path === "")
    throw misconfigured(
      "--sts-endpoint needs --web-identity-token-file or AWS_WEB_IDENTITY_TOKEN_FILE",
    );
  const token = new Reloading({ read: () => tokenIn(path) });
  token.current();
  const identity = new WebIdentity({
    ...connection,
    endpoint,
    roleArn,
    firstConnection: firstConnectionOf(flags),
    token: () => token.current(),
  });
  return (signal, refused) => identity.credentials(signal, refused);
}

/** A file that is named by mistake, such as a key file, must not be sent anywhere. */
function tokenIn(path: string): string {
  let token: string;
  try {
    token = readCompleteText(path);
  } catch (cause) {
    throw misconfigured(`the web identity token cannot be read: ${reasonWithoutPath(cause)}`);
  }
  if (/^[\w.~+/=|-]+$/.test(token)) return token;
  throw misconfigured(`${path} must hold only a web identity token, on one line`);
}

function encryptionOf({ sse, sseKmsKeyId }: StoreFlags): Encryption {
  const algorithm = (["AES256", "aws:kms"] as const).find(
    (each) => each.toLowerCase() === sse?.trim().toLowerCase(),
  );
  if (sse !== undefined && algorithm === undefined)
    throw misconfigured("--sse must be AES256 or aws:kms");
  const keyId = sseKmsKeyId?.trim();
  if (keyId === undefined) return { ServerSideEncryption: algorithm };
  if (algorithm !== "aws:kms") throw misconfigured("--sse-kms-key-id needs --sse aws:kms");
  if (!/^[!-~]+$/.test(keyId))
    throw misconfigured("--sse-kms-key-id must be the ARN, id or alias of a key");
  return { ServerSideEncryption: algorithm, SSEKMSKeyId: keyId };
}

/** The operators of MinIO and RustFS serve STS below a path that names the tenant. */
function stsEndpointOf(typed: string): URL {
  const url = URL.parse(typed.trim());
  if (url !== null && originOf(url.origin) && url.href === url.origin + url.pathname) return url;
  throw misconfigured(
    "--sts-endpoint must be http://HOST[:PORT][/PATH] or the same with https, without a query or a password",
  );
}

/** Where the requests go. @throws CodedError BUCKET_MISCONFIGURED. */
export function addressOf(
  flags: StoreFlags,
  env: Env,
): Pick<BucketOptions, "endpoint" | "name" | "region" | "isVirtualHosted"> & {
  readonly root: string;
} {
  const { name, root } = locationOf(flags.bucket);
  const endpoint = originOf(flags.endpoint);
  if (endpoint === undefined)
    throw misconfigured(
      "--endpoint must be http://HOST[:PORT] or https://HOST[:PORT], without a path or a password",
    );
  const region = regionOf(flags.region, endpoint, env);
  return {
    endpoint,
    name,
    root,
    region,
    isVirtualHosted: isVirtualHosted(flags.addressStyle, endpoint, name),
  };
}

function locationOf(typed: string): { readonly name: string; readonly root: string } {
  const [, name, path = ""] =
    /^s3:\/\/([a-z0-9][\w.-]{1,254})(?:\/(.*))?$/is.exec(typed.trim()) ?? [];
  if (name === undefined) throw misconfigured("--bucket must be s3://NAME or s3://NAME/PREFIX");
  const segments = path.split("/").filter((segment) => segment !== "");
  // A URL or a store would resolve these, and so leave the prefix.
  if (segments.some((segment) => /^\.\.?$|[\\\p{C}]/u.test(segment)))
    throw misconfigured(
      'the prefix in --bucket must not have a backslash, a control character, or a folder "." or ".."',
    );
  if (Buffer.byteLength(path) > MAX_PREFIX_BYTES)
    throw misconfigured(`the prefix in --bucket has more than ${MAX_PREFIX_BYTES} bytes`);
  return { name, root: segments.map((segment) => `${segment}/`).join("") };
}

function regionOf(typed: string | undefined, { hostname }: URL, env: Env): string {
  const ofHost = AWS_HOST.test(hostname)
    ? /\.([a-z]+(?:-[a-z]+)+-\d+)\./.exec(hostname)?.[1]
    : undefined;
  const region = [typed, ofHost, env["AWS_REGION"]].map((each) => each?.trim()).find(Boolean);
  if (region === undefined || /^[\w.-]{1,64}$/.test(region)) return region ?? "us-east-1";
  throw misconfigured("the region must be a name such as eu-west-1");
}

function isVirtualHosted(typed: string | undefined, { hostname }: URL, name: string): boolean {
  const style = typed?.trim().toLowerCase() ?? "auto";
  if (style === "path") return false;
  // AWS's certificate does not cover a name with a dot.
  if (style === "auto") return AWS_HOST.test(hostname) && /^[a-z0-9-]+$/.test(name);
  if (style !== "virtual") throw misconfigured("--address-style must be auto, path or virtual");
  if (isIP(hostname.replace(/^\[|\]$/g, "")) === 0 && /^[a-z0-9.-]+$/.test(name)) return true;
  throw misconfigured(
    "--address-style virtual needs an endpoint with a host name, and a bucket whose name can be part of one",
  );
}

/** "" if it is not set. */
function savedSecret(name: string, directory: string | undefined, env: Env): string {
  if (directory === undefined) return env[name]?.trim() ?? "";
  const path = join(directory, name);
  return existsSync(path) ? readText(path).trim() : "";
}

function credentialsOf(directory: string | undefined, env: Env): Credentials {
  const placeOf = (name: string): string =>
    directory === undefined ? `the variable ${name}` : `the file ${join(directory, name)}`;
  const optional = (name: string): string | undefined => {
    const value = savedSecret(name, directory, env);
    if (/^[\x21-\x7e]*$/.test(value)) return value === "" ? undefined : value;
    throw misconfigured(`${placeOf(name)} must be one line of printable ASCII, without spaces`);
  };
  const required = (name: string): string => {
    const value = optional(name);
    if (value !== undefined) return value;
    const hint = env["AWS_WEB_IDENTITY_TOKEN_FILE"]
      ? ". To use the web identity token, pass --sts-endpoint"
      : "";
    throw misconfigured(`${placeOf(name)} is missing or empty${hint}`);
  };
  const sessionToken = optional("AWS_SESSION_TOKEN");
  return {
    accessKeyId: required("AWS_ACCESS_KEY_ID"),
    secretAccessKey: required("AWS_SECRET_ACCESS_KEY"),
    ...(sessionToken === undefined ? {} : { sessionToken }),
  };
}
