// No request is sent here: openRepository() only reads its settings.

import { expect, it } from "vitest";
import { addressOf, type BucketFlags, openRepository } from "./bucket-options.ts";

const HASH = "ab".repeat(32);
const FLAGS = { bucket: "s3://backups", endpoint: "http://127.0.0.1:9", genesisHash: HASH };
const ENV = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "secret\r\n" };

const STS = { stsEndpoint: "http://127.0.0.1:9", roleArn: "arn:aws:iam::1:role/a" };

const open = (flags: Partial<BucketFlags>, env: Record<string, string> = ENV) =>
  openRepository({ ...FLAGS, ...flags }, AbortSignal.abort(), env);

it.each([
  ["s3://backups", ""],
  [" S3://backups/ ", ""],
  ["s3://backups//my chains/a/", "my chains/a/"],
])("finds the prefix in %j", (bucket, root) => {
  expect(open({ bucket, genesisHash: ` 0x${HASH.toUpperCase()}\n` }).prefix).toBe(
    `${root}${HASH}/`,
  );
});

it.each([
  ["https://s3.eu-west-1.amazonaws.com", "backups", "eu-west-1", true],
  ["https://s3.dualstack.us-gov-west-1.amazonaws.com/", "my.backups", "us-gov-west-1", false],
  ["https://s3.amazonaws.com", "backups", "of-variable", true],
  ["https://store.example:9000", "backups", "of-variable", false],
])("chooses the region and the address style for %s", (endpoint, name, region, isVirtualHosted) => {
  const flags = { ...FLAGS, endpoint, bucket: `s3://${name}` };
  expect(addressOf(flags, { AWS_REGION: "of-variable" })).toMatchObject({
    region,
    isVirtualHosted,
  });
});

it.each<[Partial<BucketFlags>, string]>([
  [{ bucket: "backups" }, "must be s3://NAME"],
  [{ bucket: "s3://backups/a/../b" }, 'a folder "." or ".."'],
  [{ bucket: `s3://backups/${"ü".repeat(401)}` }, "more than 800 bytes"],
  [{ endpoint: "store.example:9000" }, "--endpoint must be"],
  [{ endpoint: "https://store.example/backups" }, "without a path"],
  [{ endpoint: "https://me:hunter2@store.example" }, "or a password"],
  [{ addressStyle: "virtual" }, "needs an endpoint with a host name"],
  [{ addressStyle: "host" }, "auto, path or virtual"],
  [{ region: "eu west" }, "the region must be"],
  [{ genesisHash: "abc" }, "--genesis-hash must be 64 hex digits"],
  [{ caFile: import.meta.filename }, "has no certificate"],
  [{ credentialsDir: import.meta.dirname }, "AWS_ACCESS_KEY_ID is missing or empty"],
  [{ roleArn: STS.roleArn }, "need --sts-endpoint"],
  [{ stsEndpoint: "sts.example" }, "--sts-endpoint must be"],
  [{ stsEndpoint: "https://sts.example/sts?a=b" }, "without a query"],
  [{ stsEndpoint: "https://me:hunter2@sts.example/sts" }, "or a password"],
  [{ ...STS, roleArn: "backups" }, "needs a role such as"],
  [STS, "needs --web-identity-token-file"],
  [{ ...STS, webIdentityTokenFile: import.meta.dirname }, "token cannot be read"],
  [{ ...STS, webIdentityTokenFile: import.meta.filename }, "must hold only a web identity token"],
  [{ proxy: "http://me:hunter2@127.0.0.1:9" }, "Put a login into PROXY_USERNAME"],
  [{ sse: "kms" }, "--sse must be AES256 or aws:kms"],
  [{ sse: "aes256", sseKmsKeyId: "alias/a" }, "needs --sse aws:kms"],
  [{ sse: "aws:kms", sseKmsKeyId: "a\nb" }, "must be the ARN, id or alias"],
])("refuses %j", (flags, reason) => {
  expect(() => open(flags)).toThrow(reason);
  expect(() => open(flags)).not.toThrow("hunter2");
});

it("names a bad credential without its value", () => {
  expect(() => open({}, {})).toThrow("the variable AWS_ACCESS_KEY_ID is missing or empty");
  expect(() => open({}, { ...ENV, AWS_SESSION_TOKEN: "two\nlines" })).toThrow(
    /^the variable AWS_SESSION_TOKEN must be one line of printable ASCII, without spaces$/,
  );
});

it("assumes no STS server for the variables of a web identity", () => {
  const env = { AWS_ROLE_ARN: STS.roleArn, AWS_WEB_IDENTITY_TOKEN_FILE: "token" };
  expect(() => open({}, env)).toThrow("To use the web identity token, pass --sts-endpoint");
});
