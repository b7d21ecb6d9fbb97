// Against a server on loopback that responds as the API reference of STS describes. e2e/process/s3-client.test.ts logs
// in at the STS of SeaweedFS.

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { openRepository } from "../../backup/bucket-options.ts";
import { WebIdentity } from "./web-identity.ts";

const MINUTE_MS = 60_000;
const NEVER = new AbortController().signal;
const ROLE = "arn:aws:iam::111122223333:role/backups";
/** The server's clock, which is far from ours. */
const SERVER_TIME = Date.parse("2001-01-01T00:00:00Z");

type Reply = readonly [status: number, body: string];
const refusal = (status: number, code: string, message = "No."): Reply => [
  status,
  `<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><Error><Type>Sender</Type><Code>${code}</Code><Message>${message}</Message></Error></ErrorResponse>`,
];
const issued = (name: string): Reply => [
  200,
  `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
    <AssumeRoleWithWebIdentityResult><Credentials>
      <SessionToken>session-${name}</SessionToken><SecretAccessKey>secret-${name}</SecretAccessKey>
      <Expiration>2001-01-01T01:00:00Z</Expiration><AccessKeyId>${name}</AccessKeyId>
    </Credentials></AssumeRoleWithWebIdentityResult>
  </AssumeRoleWithWebIdentityResponse>`,
];

let logins: Record<string, string>[] = [];
let paths: string[] = [];
let failing: Reply | undefined;
/** The session tokens that the bucket refuses. */
let revoked: string[] = [];
let endpoint: URL;
let nowMs = 0;
const folder = mkdtempSync(join(tmpdir(), "timecoin-sts-"));

/** It is also a bucket, whose every object is the session token of the request. */
function replyTo(method: string | undefined, body: string, session: string): Reply {
  if (method !== "POST")
    return revoked.includes(session)
      ? [400, "<Error><Code>ExpiredToken</Code></Error>"]
      : [200, session];
  logins.push(Object.fromEntries(new URLSearchParams(body)));
  return failing ?? issued(`${logins.length}`);
}

const server = createServer((request, response) => {
  const session = String(request.headers["x-amz-security-token"]);
  const date = request.method === "POST" ? new Date(SERVER_TIME) : new Date();
  paths.push(request.url ?? "");
  void text(request).then((body) => {
    const [status, reply] = replyTo(request.method, body, session);
    response.writeHead(status, { date: date.toUTCString(), location: "/elsewhere" }).end(reply);
  });
});

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  endpoint = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterAll(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});
beforeEach(() => {
  [logins, paths, failing, revoked, nowMs] = [[], [], undefined, [], 0];
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
});
afterEach(() => void vi.restoreAllMocks());

const identityOf = (path = "/") =>
  new WebIdentity({
    endpoint: new URL(path, endpoint),
    roleArn: ROLE,
    token: () => "a.b.c",
    backoffMs: 0,
  });
const keyOf = async (identity: WebIdentity) => (await identity.credentials(NEVER)).accessKeyId;

it("logs in once for many callers, and renews after half of the session without holding them up", async () => {
  const identity = identityOf();
  expect(await Promise.all([keyOf(identity), keyOf(identity)])).toEqual(["1", "1"]);
  nowMs = 29 * MINUTE_MS;
  expect(await keyOf(identity)).toBe("1");
  expect(logins).toEqual([
    {
      Action: "AssumeRoleWithWebIdentity",
      Version: "2011-06-15",
      RoleArn: ROLE,
      RoleSessionName: "timecoin-backup",
      WebIdentityToken: "a.b.c",
    },
  ]);
  nowMs = 30 * MINUTE_MS;
  expect(await keyOf(identity)).toBe("1");
  await expect.poll(() => keyOf(identity)).toBe("2");
});

it.each(["/", "/sts/tenant", "/sts/tenant/"])("logs in at exactly the path %s", async (path) => {
  await identityOf(path).credentials(NEVER);
  expect(paths).toEqual([path]);
});

it("keeps valid credentials while STS is down, fails once they end, and recovers", async () => {
  const identity = identityOf();
  const first = await identity.credentials(NEVER);
  [failing, nowMs] = [refusal(503, "ServiceUnavailable"), 59 * MINUTE_MS];
  for (let i = 0; i < 3; i++) expect(await identity.credentials(NEVER, first)).toBe(first);
  expect(logins).toHaveLength(2);
  nowMs = 60 * MINUTE_MS;
  await expect(keyOf(identity)).rejects.toMatchObject({ code: "BUCKET_UNREACHABLE" });
  failing = undefined;
  expect(await keyOf(identity)).toBe("7");
});

it.each<[Reply, string, string, number]>([
  [refusal(403, "AccessDenied"), "DENIED", `for ${ROLE} at http://127.0.0.1`, 1],
  [refusal(400, "ExpiredTokenException", "a.b.c is old"), "DENIED", ": [secret] is old", 1],
  [refusal(400, "IDPCommunicationError"), "DENIED", "IDPCommunicationError", 4],
  [
    [400, "<Error><Code>InvalidParameterValue</Code><Message>No role.</Message></Error>"],
    "DENIED",
    "InvalidParameterValue: No role.",
    1,
  ],
  [refusal(400, "InvalidIdentityToken"), "DENIED", "InvalidIdentityToken: No.", 4],
  [[307, ""], "MISCONFIGURED", "Check --sts-endpoint", 1],
  [[200, "<html/>"], "UNREACHABLE", "not what STS sends", 4],
  [issued("two\nlines"), "UNREACHABLE", "not what STS sends", 4],
])("reports response %# without the token", async (reply, code, words, attempts) => {
  failing = reply;
  await expect(keyOf(identityOf())).rejects.toMatchObject({
    code: `BUCKET_${code}`,
    message: expect.stringContaining(words),
  });
  expect(logins).toHaveLength(attempts);
});

it("reads the token's file for each login, and replaces credentials that the store refuses", async () => {
  const path = join(folder, "token");
  writeFileSync(path, "\uFEFFfirst\r\n");
  const { origin } = endpoint;
  const flags = {
    bucket: "s3://backups",
    endpoint: origin,
    stsEndpoint: origin,
    genesisHash: "ab".repeat(32),
  };
  const env = { AWS_ROLE_ARN: ROLE, AWS_WEB_IDENTITY_TOKEN_FILE: path };
  const { bucket } = openRepository(flags, NEVER, env);
  const session = async () => String(await bucket.get("a", 100));
  expect(await session()).toBe("session-1");
  writeFileSync(path, "second");
  [revoked, nowMs] = [["session-1"], MINUTE_MS];
  expect(await session()).toBe("session-2");
  rmSync(path);
  nowMs = 120 * MINUTE_MS;
  expect(await session()).toBe("session-3");
  expect(logins.map((login) => login["WebIdentityToken"])).toEqual(["first", "second", "second"]);
  revoked = ["session-3"];
  await expect(session()).rejects.toMatchObject({ code: "BUCKET_DENIED" });
});
