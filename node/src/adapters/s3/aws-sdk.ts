// All that is used of the AWS SDK and the proxy agents. The first request loads this module, which is a file of its own
// beside the bundles. So it imports nothing from the project, and other modules import only its types.
//
// The SDK looks up each setting that it is not given: in variables, in ~/.aws, and for some at the metadata service.
// So every such setting is given here.

import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { S3Client, type S3ClientConfig } from "@aws-sdk/client-s3";
import { STSClient } from "@aws-sdk/client-sts";
import type { NodeHttpHandler } from "@smithy/node-http-handler";

export {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
} from "@aws-sdk/client-s3";
export { AssumeRoleWithWebIdentityCommand } from "@aws-sdk/client-sts";
export { NodeHttpHandler } from "@smithy/node-http-handler";
export { HttpProxyAgent } from "http-proxy-agent";
export { HttpsProxyAgent } from "https-proxy-agent";

export type Handler = Pick<NodeHttpHandler, "handle">;

export interface S3Options
  extends Required<Pick<S3ClientConfig, "credentials" | "region" | "systemClockOffset">> {
  /** With the bucket's name in its host or path. */
  readonly url: URL;
  readonly handler: Handler;
}

const SETTINGS = {
  defaultsMode: "standard",
  // retries.ts repeats requests.
  maxAttempts: 1,
  retryMode: "standard",
  authSchemePreference: [] as string[],
  sigv4aSigningRegionSet: async (): Promise<undefined> => undefined,
  userAgentAppId: "timecoin",
  disableClockSkewCorrection: false,
  useDualstackEndpoint: false,
  useFipsEndpoint: false,
} as const;

export function s3Client({ url, handler, ...options }: S3Options): S3Client {
  const client = new S3Client({
    ...SETTINGS,
    ...options,
    requestHandler: handler,
    endpoint: url.origin,
    // The SDK's own rules would change the address style for some names.
    endpointProvider: () => ({ url }),
    followRegionRedirects: false,
    useArnRegion: false,
    disableS3ExpressSessionAuth: true,
    expectContinueHeader: false,
    // Several stores reject the SDK's default checksums.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
  });
  client.middlewareStack.add(
    (next) => (args) => {
      // The SDK adds this parameter for itself. It is not in the API of S3, so other stores need not accept it.
      delete (args.request as { readonly query: Record<string, string> }).query["x-id"];
      return next(args);
    },
    { step: "build" },
  );
  return client;
}

export function stsClient(url: URL, handler: Handler): STSClient {
  const handle: Handler["handle"] = async (request) => {
    // The SDK would append a slash to the path.
    const { response } = await handler.handle(Object.assign(request, { path: url.pathname }));
    // A store that is also its own STS may send the error document of S3, which lacks the outer element.
    const body = await text(response.body as Readable);
    const error = /<Error[\s>].*/s.exec(body)?.[0].split("</Error>")[0];
    const document = error === undefined ? body : `<ErrorResponse>${error}</Error></ErrorResponse>`;
    return { response: Object.assign(response, { body: Buffer.from(document) }) };
  };
  return new STSClient({
    ...SETTINGS,
    // AssumeRoleWithWebIdentity is not signed, so it needs no credentials, and the region has no effect.
    region: "us-east-1",
    credentialDefaultProvider: () => () => Promise.reject(new Error("STS needs no credentials")),
    endpoint: url.origin,
    requestHandler: { handle },
  });
}
