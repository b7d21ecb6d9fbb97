/** An S3 bucket, and how pods reach it and log in (docs/reference/s3-stores.md). */
import { z } from "zod";
import { type Rule, rules, text } from "./schema-parts.ts";

export const DEFAULT_AUDIENCE = "sts.amazonaws.com";

const origin = (example: string) =>
  text(
    255,
    /^https?:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?\/?$/,
    `must be a URL without a path or a user, e.g. ${example}`,
  );

const objectName = (kind: string) =>
  text(253, /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, `must be the name of a ${kind}`);

const NOT_FOR_KUBERNETES: Rule = {
  rule: "!self.contains('kubernetes.default')",
  message: "must not be an audience of the Kubernetes API",
};

const WebIdentitySchema = z.object({
  roleArn: text(
    2048,
    /^arn:[!-~]+$/,
    "must be the ARN of a role, e.g. arn:aws:iam::111122223333:role/backups",
  ).describe("The role that the pods assume"),
  stsEndpoint: text(
    255,
    /^https?:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(\/[A-Za-z0-9_~-][A-Za-z0-9_.~-]*)*\/?$/,
    "must be a URL without a query or a user, e.g. https://sts.eu-west-1.amazonaws.com",
  ).describe(
    "URL of the STS service, which exchanges the token for temporary credentials. It may have a path",
  ),
  serviceAccountName: objectName("ServiceAccount").describe(
    "An existing ServiceAccount for the pods that use the bucket. Its annotation timecoin.dev/sts-endpoint must equal stsEndpoint",
  ),
  audience: text(253, /^[!-~]+$/, `must be a name such as ${DEFAULT_AUDIENCE}`, NOT_FOR_KUBERNETES)
    .optional()
    .describe(
      `Audience of the token. Defaults to ${DEFAULT_AUDIENCE}. Any other must also be in the ServiceAccount's annotation timecoin.dev/sts-audience`,
    ),
});

export type WebIdentitySpec = z.output<typeof WebIdentitySchema>;

const EncryptionSchema = z
  .object({
    algorithm: z
      .enum(["AES256", "aws:kms"])
      .describe("AES256 for the store's own keys (SSE-S3), or aws:kms for a key in KMS"),
    kmsKeyId: text(2048, /^[!-~]+$/, "must be the ARN, id or alias of a key")
      .optional()
      .describe("The key in KMS, as the bucket's policy names it. Defaults to the store's choice"),
  })
  .meta(
    rules({
      rule: "!has(self.kmsKeyId) || self.algorithm == 'aws:kms'",
      message: "kmsKeyId needs the algorithm aws:kms",
      fieldPath: ".kmsKeyId",
    }),
  );

export const BucketSchema = z
  .object({
    endpoint: origin("https://s3.eu-west-1.amazonaws.com").describe("URL of the S3 service"),
    name: text(
      63,
      /^[a-z0-9][a-z0-9.-]+[a-z0-9]$/,
      "must be the name of a bucket, without s3:// or a path",
    ).describe("Name of the bucket, which must exist"),
    prefix: text(
      200,
      /^[A-Za-z0-9_][A-Za-z0-9_.-]*(\/[A-Za-z0-9_][A-Za-z0-9_.-]*)*\/?$/,
      "must be folder names separated by slashes, e.g. timecoin/production",
    )
      .optional()
      .describe(
        "Folder in the bucket. Each chain has a folder below it, named by its genesis hash",
      ),
    region: text(32, /^[A-Za-z0-9_-]+$/, "must be a region, e.g. eu-west-1")
      .optional()
      .describe("Region of the bucket. Defaults to that of an AWS endpoint, or else us-east-1"),
    addressStyle: z
      .enum(["Path", "Virtual"])
      .optional()
      .describe(
        "Whether the bucket's name is in the path or in the host. Defaults to Virtual on amazonaws.com, and otherwise Path",
      ),
    secretRef: z
      .object({
        name: objectName("Secret").describe(
          "Name of the Secret, which needs the label grant.timecoin.dev/NETWORK=true",
        ),
      })
      .optional()
      .describe(
        "Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally AWS_SESSION_TOKEN, ca.crt, PROXY_USERNAME and PROXY_PASSWORD. With webIdentity, only the last three are used",
      ),
    webIdentity: WebIdentitySchema.optional().describe(
      "Logs in with the token of a ServiceAccount instead of an access key",
    ),
    proxy: origin("http://proxy.example.com:3128")
      .optional()
      .describe(
        "URL of an HTTP proxy for all requests to the bucket and to STS. With webIdentity, it must also be in the ServiceAccount's annotation timecoin.dev/sts-proxy",
      ),
    serverSideEncryption: EncryptionSchema.optional().describe(
      "Asks the store to encrypt each upload, if the bucket's policy demands that",
    ),
  })
  .meta(
    rules({
      rule: "has(self.secretRef) || has(self.webIdentity)",
      message: "set secretRef or webIdentity",
    }),
  );
