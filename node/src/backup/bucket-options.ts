// The flags that name a bucket and a chain, and the credentials. Credentials come from variables or
// files, never from an argument, and are looked for nowhere else.

import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { Reloading } from "@timecoin/runtime/internal/reloading";
import { readText } from "@timecoin/runtime/local-files";
import type { Command } from "commander";
import { originOf, trustIn } from "../adapters/http/endpoint-flags.ts";
import { Bucket, type BucketOptions, type Credentials } from "../adapters/s3/bucket.ts";
import type { ReportOptions } from "./reporting.ts";
import { Repository } from "./repository.ts";

type Env = Readonly<Record<string, string | undefined>>;

export interface BucketFlags extends ReportOptions {
  readonly bucket: string;
  readonly endpoint: string;
  readonly genesisHash: string;
  readonly region?: string;
  readonly addressStyle?: string;
  readonly caFile?: string;
  readonly credentialsDir?: string;
}

/** A key has at most 1,024 bytes, of which the hash, the id and a name take up to 200. */
const MAX_PREFIX_BYTES = 800;
const AWS_HOST = /\.amazonaws\.com(\.cn)?$/;

export const addBucketOptions = (command: Command): Command =>
  command
    .requiredOption("--bucket <url>", "s3://NAME or s3://NAME/PREFIX")
    .requiredOption("--endpoint <url>", "the S3 server, such as https://s3.eu-west-1.amazonaws.com")
    .requiredOption(
      "--genesis-hash <hex>",
      "the chain's genesis hash, from a source that you trust",
    )
    .option(
      "--region <name>",
      "the bucket's region (default: that of an AWS endpoint, else AWS_REGION, else us-east-1)",
    )
    .option(
      "--address-style <style>",
      "path, virtual (the bucket is part of the host name), or auto: virtual on AWS (default: auto)",
    )
    .option("--ca-file <file>", "trust only these certificate authorities (PEM) for the endpoint")
    .option(
      "--credentials-dir <directory>",
      "read AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN from files of these names, instead of the variables",
    )
    .option("--json", "print the result or the error as one line of JSON")
    .option("--report-file <file>", "also write that JSON to this file");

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
  const { root, ...address } = addressOf(flags, env);
  const credentials = new Reloading({ read: () => credentialsOf(flags.credentialsDir, env) });
  credentials.current();
  const bucket = new Bucket({
    ...address,
    ...(flags.caFile === undefined ? {} : { trust: trustIn(flags.caFile, "BUCKET_MISCONFIGURED") }),
    credentials: () => credentials.current(),
    signal,
  });
  return new Repository(bucket, root, genesisHash);
}

/** Where the requests go. @throws CodedError BUCKET_MISCONFIGURED. */
export function addressOf(
  flags: BucketFlags,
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

function credentialsOf(directory: string | undefined, env: Env): Credentials {
  const placeOf = (name: string): string =>
    directory === undefined ? `the variable ${name}` : `the file ${join(directory, name)}`;
  const optional = (name: string): string | undefined => {
    const path = join(directory ?? "", name);
    const saved = directory === undefined ? env[name] : existsSync(path) ? readText(path) : "";
    const value = saved?.trim() ?? "";
    if (/^[\x21-\x7e]*$/.test(value)) return value === "" ? undefined : value;
    throw misconfigured(`${placeOf(name)} must be one line of printable ASCII, without spaces`);
  };
  const required = (name: string): string => {
    const value = optional(name);
    if (value === undefined) throw misconfigured(`${placeOf(name)} is missing or empty`);
    return value;
  };
  const sessionToken = optional("AWS_SESSION_TOKEN");
  return {
    accessKeyId: required("AWS_ACCESS_KEY_ID"),
    secretAccessKey: required("AWS_SECRET_ACCESS_KEY"),
    ...(sessionToken === undefined ? {} : { sessionToken }),
  };
}
