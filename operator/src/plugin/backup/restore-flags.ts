/** The options of `restore` that name a bucket, a time and an image. */
import { InvalidArgumentError, Option } from "commander";
import { z } from "zod";
import type { RestoreSpec, STATEMENT } from "../../api/backup-spec.ts";
import type { Waiting } from "../dialog.ts";
import type { IdentityFlags } from "./fetch-keys.ts";

export const CHOICES = [
  "backupId",
  "lastHash",
  "untilHeight",
  "giveUpBlocksUntil",
  "replacesImage",
] as const;

export interface ImageParts {
  readonly repository: string;
  readonly tag: string;
}

export interface BucketFlags {
  readonly bucket?: { readonly name: string; readonly prefix: string | undefined };
  readonly endpoint?: string;
  readonly region?: string;
  readonly addressStyle?: "Path" | "Virtual";
  readonly proxy?: string;
  readonly roleArn?: string;
  readonly stsEndpoint?: string;
  readonly serviceAccount?: string;
}

export interface RestoreFlags
  extends Waiting,
    IdentityFlags,
    BucketFlags,
    Pick<RestoreSpec, (typeof CHOICES)[number]> {
  readonly file?: string;
  readonly toTime?: string;
  readonly image?: ImageParts;
  readonly statement?: typeof STATEMENT | false;
  readonly yes?: true;
  readonly print?: true;
}

/** Whether the user has named the last block, so that the restore may give up later ones. */
export const choosesEnd = ({ toTime, untilHeight, backupId }: RestoreFlags): boolean =>
  (toTime ?? untilHeight ?? backupId) !== undefined;

function bucketArgument(typed: string): BucketFlags["bucket"] {
  const [, name, prefix] = /^s3:\/\/([^/]+)\/*(.*?)\/*$/.exec(typed.trim()) ?? [];
  if (name !== undefined) return { name, prefix: prefix || undefined };
  throw new InvalidArgumentError("It must be s3://NAME or s3://NAME/PREFIX.");
}

function timeArgument(typed: string): string {
  const time = typed.trim().toUpperCase().replace(" ", "T");
  if (z.iso.datetime({ offset: true }).safeParse(time).success) return time;
  throw new InvalidArgumentError("It must be a time with a zone, such as 2027-03-01T10:00:00Z.");
}

function imageArgument(typed: string): ImageParts {
  const [, repository, tag] = /^([^@]+):([^:/@]+(?:@.+)?)$/.exec(typed.trim()) ?? [];
  if (repository !== undefined && tag !== undefined) return { repository, tag };
  throw new InvalidArgumentError("It must have a tag, such as registry.example/timed:1.4.0.");
}

export const RESTORE_OPTIONS: readonly Option[] = [
  new Option(
    "--bucket <url>",
    "with --identity: s3://NAME/PREFIX, from which the spec is read if there is no manifest",
  ).argParser(bucketArgument),
  new Option("--endpoint <url>", "the S3 server of --bucket"),
  new Option("--region <region>", "the region of --bucket, if the endpoint does not show it"),
  new Option("--address-style <style>", "where the URLs of --bucket have its name").choices([
    "Path",
    "Virtual",
  ]),
  new Option("--proxy <url>", "an HTTP proxy for --bucket"),
  new Option("--role-arn <arn>", "log in to --bucket with a web identity, as this role"),
  new Option("--sts-endpoint <url>", "the STS service for --role-arn"),
  new Option("--service-account <name>", "the existing ServiceAccount for --role-arn"),
  new Option(
    "--to-time <time>",
    "end with the last block that is not after this time, such as 2027-03-01T10:00:00Z",
  )
    .argParser(timeArgument)
    .conflicts(["untilHeight", "backupId"]),
  new Option(
    "--image <image>",
    "the node image that reads the bucket, and that all restored members run; may be an earlier one",
  ).argParser(imageArgument),
];
