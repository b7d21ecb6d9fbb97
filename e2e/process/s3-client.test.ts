// The S3 client against a real SeaweedFS, through a proxy with faults. The last tests run the bundled `timed`.

import { once } from "node:events";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer, type RequestListener } from "node:http";
import { type AddressInfo, createServer, type LookupFunction } from "node:net";
import { basename, dirname, join } from "node:path";
import { inspect } from "node:util";
import { Bucket, type BucketOptions } from "@timecoin/node/adapters/s3/bucket";
import { openBucket, type StoreFlags } from "@timecoin/node/backup/bucket-options";
import { bucketArgs } from "@timecoin/operator/desired/backup/bucket";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { bundleOperator } from "../../tools/packaging/bundle-programs.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { ForwardProxy } from "../harness/processes/forward-proxy.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { TIMED } from "../harness/processes/local-network.ts";
import { type S3Handler, S3Proxy, s3Error } from "../harness/processes/s3-proxy.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";
import { ROLE_ARN, TokenIssuer } from "../harness/processes/token-issuer.ts";

const NAME = "backups";
const NEVER = new AbortController().signal;
const LIMIT = { timeoutMs: 120_000 };
const BODY = Buffer.from("content");
const GENESIS_HASH = "ab".repeat(32);
const MARK = ["--name=a", "--holder=b"];
const passAll: S3Handler = (_request, pass) => pass();

const held = new AsyncDisposableStack();
const scratch = held.use(disposableFolder("s3-client-test")).path;
let store: Seaweed;
let proxy: S3Proxy;
let issuer: TokenIssuer;
let tls: { key: Buffer; cert: Buffer };
const CA_FILE = join(scratch, "tls.crt");
/** Each test has a prefix and a folder of its own. */
let [tests, root, folder] = [0, "", ""];

async function newCertificate(path: string): Promise<typeof tls> {
  const request =
    "req -x509 -newkey ed25519 -nodes -days 1 -subj /CN=store -addext subjectAltName=IP:127.0.0.1";
  await run("openssl", [...request.split(" "), "-keyout", `${path}.key`, "-out", path], LIMIT);
  return { key: readFileSync(`${path}.key`), cert: readFileSync(path) };
}

beforeAll(async () => {
  issuer = held.use(await TokenIssuer.start());
  const weed = await ensureSeaweed(new Progress());
  store = held.use(await Seaweed.start({ weed, iam: issuer.seaweedIam() }));
  tls = await newCertificate(CA_FILE);
  await store.createBucket(NAME);
  proxy = held.use(await S3Proxy.start(store.url));
  await store.write(NAME, "first", new Uint8Array(100_000));
});
afterAll(() => held.disposeAsync());
beforeEach(() => {
  tests += 1;
  [root, folder] = [`test ${tests}+ü(!)/`, join(scratch, `test-${tests}`)];
  proxy.handler = passAll;
  proxy.requests.length = 0;
});

const credentials = () => ({
  accessKeyId: store.credentials.AWS_ACCESS_KEY_ID,
  secretAccessKey: store.credentials.AWS_SECRET_ACCESS_KEY,
});
const bucketOf = (options: Partial<BucketOptions> = {}): Bucket =>
  new Bucket({
    endpoint: new URL(proxy.url),
    name: NAME,
    region: "us-east-1",
    isVirtualHosted: false,
    credentials,
    signal: NEVER,
    backoffMs: 0,
    ...options,
  });
/** With the flags and variables of the command. */
const opened = (flags: Partial<StoreFlags>, env = {}): Bucket =>
  openBucket({ bucket: `s3://${NAME}`, endpoint: proxy.url, ...flags }, NEVER, {
    ...store.credentials,
    ...env,
  }).bucket;
const listed = async (bucket = bucketOf()) => (await Array.fromAsync(bucket.list(root))).flat();

function save(files: Readonly<Record<string, string | Buffer>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

const failure = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

/** The first requests get one fault each. */
function inTurn(...faults: S3Handler[]): void {
  proxy.handler = (request, pass) => (faults.shift() ?? passAll)(request, pass);
}

/** Faults that pass. Those that come after the request lose only its response. */
const PASSING: readonly S3Handler[] = [
  () => "reset",
  () => s3Error(503, "SlowDown"),
  () => s3Error(400, "RequestTimeout"),
  () => ({ status: 502, body: "<h1>Bad Gateway</h1>" }),
  () => ({ status: 200, body: `  \n${String(s3Error(200, "InternalError").body)}` }),
  (_request, pass) => pass().then(() => "reset" as const),
  (_request, pass) => pass().then((reply) => ({ ...reply, isCut: true })),
];

/** A server for this test alone. */
async function serve(
  listener: RequestListener,
  onConnection = (): unknown => undefined,
): Promise<URL> {
  const server = createHttpServer(listener).on("connection", onConnection);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

describe("the client", () => {
  it("puts, gets, lists and deletes in both address styles", async () => {
    const lookup: LookupFunction = (_host, _options, done) =>
      done(null, [{ address: "127.0.0.1", family: 4 }]);
    const endpoint = new URL(proxy.url.replace("127.0.0.1", "localhost"));
    for (const bucket of [bucketOf(), bucketOf({ endpoint, isVirtualHosted: true, lookup })]) {
      const key = `${root}a b+c%20&`;
      expect(await bucket.put(key, BODY, { isCreateOnly: true })).toBe(true);
      expect(await bucket.put(key, Buffer.from("other"), { isCreateOnly: true })).toBe(false);
      expect(await listed(bucket)).toEqual([{ key, sizeBytes: 7 }]);
      expect(await bucket.get(key, 7)).toEqual(BODY);
      await expect(bucket.get(key, 6)).rejects.toThrow("has more than 6 bytes");
      for (let i = 0; i < 2; i++) await bucket.delete(key);
      expect(await bucket.get(key, 7)).toBeUndefined();
    }
    expect(proxy.requests.at(-1)?.headers.host).toBe(`${NAME}.${endpoint.host}`);
  });

  it("lists more than a page, past an empty page and a broken one", async () => {
    const direct = bucketOf({ endpoint: new URL(store.url) });
    const all = Array.from({ length: 1_001 }, (_, i) => `${root}${String(i).padStart(4, "0")}`);
    for (let i = 0; i < all.length; i += 50)
      await Promise.all(all.slice(i, i + 50).map((key) => direct.put(key, new Uint8Array())));
    const edited =
      (edit: (page: string) => string): S3Handler =>
      async (_request, pass) => ({
        status: 200,
        body: edit(String((await pass()).body)),
      });
    expect((await listed()).map(({ key }) => key)).toEqual(all);
    inTurn(
      edited((page) => page.slice(0, -10)),
      edited((page) => page.replace(/<NextContinuationToken>.*<\/NextContinuationToken>/, "")),
      edited((page) => page.replace(/<Contents>.*<\/Contents>/s, "")),
    );
    expect((await listed()).map(({ key }) => key)).toEqual(all.slice(1_000));
    const page = "<IsTruncated>true</IsTruncated><NextContinuationToken>a</NextContinuationToken>";
    proxy.handler = () => ({ status: 200, body: `<ListBucketResult>${page}</ListBucketResult>` });
    await expect(listed()).rejects.toThrow("does not end");
  });

  it("retries what may pass, and gives up after ten attempts", async () => {
    inTurn(...PASSING.slice(1), (request, pass) =>
      pass({ body: Buffer.from(request.body.toReversed()) }),
    );
    await bucketOf().put(`${root}a`, BODY);
    inTurn(...PASSING);
    expect(await bucketOf().get(`${root}a`, 7)).toEqual(BODY);
    proxy.handler = () => s3Error(500, "InternalError");
    await expect(listed()).rejects.toMatchObject(
      failure("BUCKET_UNREACHABLE", "InternalError: No. (10 attempts)"),
    );
    proxy.handler = () => "silence";
    await expect(listed(bucketOf({ idleMs: 20 }))).rejects.toThrow(
      /(silent for|more than) .* \(4 attempts\)/,
    );
  });

  it("names the cause of a refusal, and neither retries nor follows it", async () => {
    const moved = { location: `${proxy.url}/elsewhere`, "x-amz-bucket-region": "eu-west-1" };
    for (const [reply, code, text] of [
      [
        { ...s3Error(301, "PermanentRedirect"), headers: moved },
        "MISCONFIGURED",
        "region eu-west-1",
      ],
      [
        s3Error(400, "AuthorizationHeaderMalformed", "<Region>eu-north-1</Region>"),
        "MISCONFIGURED",
        "region eu-north-1",
      ],
      [{ status: 307, headers: { location: moved.location } }, "MISCONFIGURED", "not followed"],
      [{ status: 404, body: "page not found" }, "MISCONFIGURED", "not from S3"],
      [s3Error(403, "AccessDenied", "<Message>a\u009b2J</Message>"), "DENIED", "a\\u{9b}2J"],
    ] as const) {
      inTurn(() => reply);
      await expect(bucketOf().get("first", 1e6)).rejects.toMatchObject(
        failure(`BUCKET_${code}`, text),
      );
    }
    expect(proxy.requests).toHaveLength(5);
    const wrong = bucketOf({ credentials: () => ({ ...credentials(), secretAccessKey: "wrong" }) });
    await expect(listed(wrong)).rejects.toMatchObject(
      failure("BUCKET_DENIED", "SignatureDoesNotMatch"),
    );
    await expect(listed(bucketOf({ name: "missing" }))).rejects.toMatchObject(
      failure("BUCKET_MISCONFIGURED", "NoSuchBucket"),
    );
  });

  it("signs with the store's time if the clock is wrong", async () => {
    const now = Date.now;
    using _ = vi.spyOn(Date, "now").mockImplementation(() => now() - 7_200_000);
    expect(await bucketOf().get("first", 1e6)).toHaveLength(100_000);
    expect(proxy.requests).toHaveLength(2);
  });

  it("signs a session token, never repeats it, and uses a renewed one", async () => {
    let session: { sessionToken?: string } = { sessionToken: "old/token+=" };
    const bucket = bucketOf({ credentials: () => ({ ...credentials(), ...session }) });
    const expired = s3Error(400, "ExpiredToken", "<Message>old/token+= has expired</Message>");
    inTurn(
      () => expired,
      () => {
        session = {};
        return expired;
      },
    );
    await expect(listed(bucket)).rejects.toMatchObject(
      failure("BUCKET_DENIED", "[secret] has expired"),
    );
    expect(proxy.requests[0]?.headers).toMatchObject({
      "x-amz-security-token": "old/token+=",
      authorization: expect.stringMatching(/SignedHeaders=\S*x-amz-security-token/),
    });
    expect(await listed(bucket)).toEqual([]);
  });

  it("lists folders, and the keys after another", async () => {
    const keys = ["a b/1", "a b/2", "c+/1", "d"].map((key) => root + key);
    for (const key of keys) await store.write(NAME, key, "x");
    expect(await bucketOf().folderNames(root)).toEqual(["a b", "c+"]);
    const after = (await Array.fromAsync(bucketOf().list(root, keys[1]))).flat();
    expect(after.map(({ key }) => key)).toEqual(keys.slice(2));
  });

  it("keeps a bucket's name with a dot in the host", async () => {
    const lookup: LookupFunction = (_host, _options, done) =>
      done(null, [{ address: "127.0.0.1", family: 4 }]);
    const endpoint = new URL(proxy.url.replace("127.0.0.1", "localhost"));
    inTurn(() => ({ status: 204 }));
    await bucketOf({ endpoint, name: "my.backups", isVirtualHosted: true, lookup }).delete("a");
    expect(proxy.requests).toMatchObject([
      { url: "/a", headers: { host: `my.backups.${endpoint.host}` } },
    ]);
  });

  it("gives each of many concurrent requests all its attempts", async () => {
    proxy.handler = () => s3Error(503, "SlowDown");
    const bucket = bucketOf();
    await Promise.allSettled(Array.from({ length: 16 }, () => bucket.get("first", 1)));
    expect(proxy.requests).toHaveLength(160);
  });

  it("reuses its connections, also after an error", async () => {
    let connections = 0;
    const missing = s3Error(404, "NoSuchKey");
    const endpoint = await serve(
      ({ url }, response) =>
        url?.endsWith("/missing") ? response.writeHead(404).end(missing.body) : response.end(BODY),
      () => (connections += 1),
    );
    const bucket = bucketOf({ endpoint });
    for (const key of ["a", "missing", "b"])
      await Promise.all(Array.from({ length: 16 }, () => bucket.get(key, 7)));
    expect(connections).toBeLessThanOrEqual(16);
  });

  it("gives up on a response that is endless, stalls or trickles", async () => {
    const endpoint = await serve(({ url }, response) => {
      const sizeBytes = url?.endsWith("/endless") ? 100_000 : 1;
      response.write("a");
      if (url?.endsWith("/stalls")) return;
      const timer = setInterval(() => response.write("a".repeat(sizeBytes)), 1);
      response.on("close", () => clearInterval(timer));
    });
    await expect(bucketOf({ endpoint }).get("endless", 7)).rejects.toMatchObject(
      failure("BACKUP_DAMAGED", "more than 7 bytes"),
    );
    for (const key of ["stalls", "trickles"])
      await expect(bucketOf({ endpoint, idleMs: 20 }).get(key, 1e6)).rejects.toThrow(
        /it (was silent|took more)/,
      );
  });

  it("ends a request with the reason of its signal", async () => {
    const [stop, reason] = [new AbortController(), new Error("stopped")];
    proxy.handler = () => {
      stop.abort(reason);
      return "silence";
    };
    await expect(bucketOf().withSignal(stop.signal).get("first", 1e6)).rejects.toBe(reason);
  });

  it("trusts a private authority only if it is named, and follows the files of a pod", async () => {
    using secure = await S3Proxy.start(store.url, tls);
    const untrusting = bucketOf({ endpoint: new URL(secure.url) }).get("first", 1e6);
    await expect(untrusting).rejects.toThrow(/self-signed certificate[^(]*$/);
    const other = await newCertificate(join(scratch, "other.crt"));
    save({ ...store.credentials, AWS_SECRET_ACCESS_KEY: "old", "ca.crt": other.cert });
    const bucket = opened({
      endpoint: secure.url,
      caFile: join(folder, "ca.crt"),
      credentialsDir: folder,
    });
    await expect(bucket.get("first", 1e6)).rejects.toMatchObject({ code: "BUCKET_UNREACHABLE" });
    save({ "ca.crt": tls.cert });
    await expect(bucket.get("first", 1e6)).rejects.toMatchObject({ code: "BUCKET_DENIED" });
    save({ AWS_SECRET_ACCESS_KEY: `\uFEFF${store.credentials.AWS_SECRET_ACCESS_KEY}\r\n` });
    expect(await bucket.get("first", 1e6)).toHaveLength(100_000);
  });
});

describe("an upload", () => {
  const SSE = "x-amz-server-side-encryption";

  it("has only what other stores accept, and signs its content and its type", async () => {
    await bucketOf().put("large", Buffer.alloc(3 << 20));
    await bucketOf().get("large", 3 << 20);
    expect(proxy.requests.map(({ url }) => url)).toEqual([`/${NAME}/large`, `/${NAME}/large`]);
    expect(proxy.requests[0]?.headers).toMatchObject({
      "x-amz-content-sha256": expect.stringMatching(/^[0-9a-f]{64}$/),
      authorization: expect.stringMatching(/SignedHeaders=\S*content-md5;content-type/),
    });
    const names = proxy.requests.flatMap(({ headers }) => Object.keys(headers));
    expect(names.filter((name) => /checksum|trailer|encoding|expect/.test(name))).toEqual([]);
  });

  it.each([
    [501, "NotImplemented", true],
    [400, "InvalidArgument", true],
    [400, "RequestTimeout", false],
    [409, "ConditionalRequestConflict", false],
  ])("after HTTP %i %s loses its condition: %s", async (status, code, isReplaced) => {
    await store.write(NAME, `${root}a`, "first");
    inTurn(() => s3Error(status, code));
    expect(await bucketOf().put(`${root}a`, BODY, { isCreateOnly: true })).toBe(isReplaced);
    expect(String(await store.read(NAME, `${root}a`))).toBe(isReplaced ? "content" : "first");
  });

  it("asks for encryption, and no other request does", async () => {
    const bucket = opened({ sse: "aes256" });
    await bucket.put(`${root}a`, BODY);
    expect(await bucket.get(`${root}a`, 7)).toEqual(BODY);
    expect(proxy.requests.map(({ headers }) => headers[SSE])).toEqual(["AES256", undefined]);
    // SeaweedFS has no KMS here.
    inTurn(() => ({ status: 200 }));
    await opened({ sse: "aws:kms", sseKmsKeyId: "alias/a" }).put("a", Buffer.from("a"));
    expect(proxy.requests.at(-1)?.headers).toMatchObject({
      [SSE]: "aws:kms",
      [`${SSE}-aws-kms-key-id`]: "alias/a",
      authorization: expect.stringContaining(`${SSE};${SSE}-aws-kms-key-id`),
    });
  });

  it("works with Object Lock", async () => {
    await store.createLockedBucket("locked");
    const bucket = opened({ bucket: "s3://locked" });
    expect(await bucket.put("a", BODY, { isCreateOnly: true })).toBe(true);
    expect(await bucket.get("a", 7)).toEqual(BODY);
  });
});

it("a web identity gets the rights of its role, and only for the right audience", async () => {
  const flags = {
    stsEndpoint: store.url,
    roleArn: ROLE_ARN,
    webIdentityTokenFile: join(folder, "token"),
  };
  save({ token: issuer.token() });
  const bucket = opened(flags);
  await bucket.put(`${root}a`, BODY);
  await expect(bucket.delete(`${root}a`)).rejects.toMatchObject({ code: "BUCKET_DENIED" });
  save({ token: issuer.token("another audience") });
  await expect(listed(opened(flags))).rejects.toMatchObject(
    failure("BUCKET_DENIED", "AssumeRoleWithWebIdentity"),
  );
});

describe("a proxy", () => {
  const [username, password] = ["me", "p@ss wörd/"];
  const login = `${username}:${password}`;

  it.each([
    ["http", "http"],
    ["http", "https"],
    ["https", "http"],
    ["https", "https"],
  ])(
    "carries %s when it is reached with %s, and no error shows its password",
    async (scheme, own) => {
      using front = await S3Proxy.start(store.url, scheme === "https" ? tls : undefined);
      using via = await ForwardProxy.start({
        target: front.url,
        login,
        tls: own === "https" ? tls : undefined,
      });
      const host = `127.0.0.1:${await freePort()}`;
      const through = (secret: string, flags: Partial<StoreFlags> = { caFile: CA_FILE }) => {
        const url = via.url.replace("//", `//${username}:${encodeURIComponent(secret)}@`);
        const env = { [`${scheme.toUpperCase()}_PROXY`]: url };
        return opened({ endpoint: `${scheme}://${host}`, ...flags }, env);
      };
      const refused: unknown = await through("hunter2")
        .get("first", 1e6)
        .catch((error: unknown) => error);
      expect(refused).toMatchObject(
        failure("BUCKET_DENIED", `through the proxy ${via.url}: HTTP 407`),
      );
      expect(inspect(refused)).not.toContain("hunter2");
      const bucket = through(password);
      await bucket.put(`${root}a`, Buffer.from("content"));
      expect(String(await bucket.get(`${root}a`, 7))).toBe("content");
      expect(via.requests).toEqual(
        scheme === "https"
          ? [`CONNECT ${host}`]
          : ["PUT", "GET"].map((method) =>
              expect.stringContaining(`${method} http://${host}/${NAME}/`),
            ),
      );
      expect(front.requests.filter(({ headers }) => "proxy-authorization" in headers)).toEqual([]);
      const untrusting = await through(password, {})
        .get("first", 1e6)
        .then(() => "read", String);
      expect(untrusting).toMatch([scheme, own].includes("https") ? /self-signed/ : /^read$/);
    },
  );

  it("that never opens the tunnel is given up", async () => {
    const silent = createServer((socket) => void socket.on("error", () => undefined).resume());
    await once(silent.listen(0, "127.0.0.1"), "listening");
    await using _ = silent;
    const url = new URL(`http://127.0.0.1:${(silent.address() as AddressInfo).port}`);
    const endpoint = new URL(`https://127.0.0.1:${await freePort()}`);
    const bucket = bucketOf({ endpoint, proxyFor: () => ({ url }), idleMs: 20 });
    await expect(bucket.get("first", 1e6)).rejects.toThrow(
      /through the proxy .*(silent for|more than|timed out).*4 attempts/,
    );
  });

  it("that refuses the tunnel is not taken for the store", async () => {
    const body = String(s3Error(404, "NoSuchKey").body);
    const response = `HTTP/1.1 404 Not Found\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
    await using refusing = createServer(
      (socket) =>
        void socket
          .on("error", () => undefined)
          .resume()
          .end(response),
    );
    await once(refusing.listen(0, "127.0.0.1"), "listening");
    const via = `http://127.0.0.1:${(refusing.address() as AddressInfo).port}`;
    const bucket = opened({ endpoint: `https://127.0.0.1:${await freePort()}`, proxy: via });
    await expect(bucket.get("first", 1e6)).rejects.toMatchObject(
      failure("BUCKET_UNREACHABLE", "the proxy refuses the connection with HTTP 404"),
    );
  });

  it("carries the login and the mark of a pod with all settings of the spec", async () => {
    using front = await S3Proxy.start(store.url, tls);
    front.handler = ({ url }, pass) => pass({ url: url === "/sts/tenant" ? "/" : url });
    using via = await ForwardProxy.start({ target: front.url, login });
    const endpoint = `https://127.0.0.1:${await freePort()}`;
    const bucket = {
      endpoint,
      name: NAME,
      prefix: "pod",
      proxy: via.url,
      webIdentity: {
        roleArn: ROLE_ARN,
        stsEndpoint: `${endpoint}/sts/tenant`,
        serviceAccountName: "backups",
      },
      serverSideEncryption: { algorithm: "AES256" },
    } as const;
    save({
      "etc/bucket/web-identity-token": issuer.token(),
      "etc/bucket/ca.crt": tls.cert,
      "etc/bucket/PROXY_USERNAME": username,
      "etc/bucket/PROXY_PASSWORD": `${password}\n`,
      "dev/termination-log": "",
    });
    const args = bucketArgs("mark", { bucket, hasCa: true }, GENESIS_HASH);
    const line = args.map((arg) => arg.replace("=/", `=${folder}/`));
    await run(process.execPath, [TIMED, ...line, ...MARK], LIMIT);
    expect(front.requests.filter(({ method }) => method === "POST")).toMatchObject([
      { url: "/sts/tenant" },
    ]);
    expect(await store.keys(NAME, "pod/")).toHaveLength(1);
  });
});

describe("the SDK", () => {
  /** Prints each module that is loaded, and each variable of AWS that is read. */
  const TRACER = `
    import { registerHooks } from "node:module";
    registerHooks({ load: (url, context, next) => (console.error("loads", url), next(url, context)) });
    process.env = new Proxy(process.env, {
      get: (env, name) => (/^AWS_/.test(String(name)) && console.error("reads", name), env[name]),
    });`;

  async function traced(args: readonly string[], env = {}) {
    save({ "tracer.mjs": TRACER });
    const line = [`--import=${join(folder, "tracer.mjs")}`, TIMED, ...args];
    return await run(process.execPath, line, { ...LIMIT, env, allowFailure: true });
  }

  it("is in no bundle but its own, which only a request loads", async () => {
    const operator = join(folder, "operator.js");
    await bundleOperator(operator);
    const bundles = [operator, ...globSync(join(dirname(TIMED), "*.js"))];
    const withSdk = bundles.filter((path) =>
      /node_modules\/@(aws-sdk|smithy)\//.test(readFileSync(path, "utf8")),
    );
    expect(withSdk.map((path) => basename(path))).toEqual(["aws-sdk.js"]);
    for (const args of [[], ["run"], ["backup", "list"]]) {
      const { stdout, stderr } = await traced([...args, "--help"]);
      expect(stdout).toContain("Usage:");
      expect(stderr).not.toContain("aws-sdk");
    }
  });

  it.each(["an access key", "a web identity", "no credentials"])(
    "with %s takes no setting from variables, profiles or a metadata service",
    async (login) => {
      using decoy = await S3Proxy.start(store.url);
      const profile = `[default]\nendpoint_url=${decoy.url}\ndefaults_mode=auto\naws_access_key_id=a\naws_secret_access_key=b\n`;
      save({ ".aws/config": profile, ".aws/credentials": profile, token: issuer.token() });
      const where = [
        `--bucket=s3://${NAME}/${tests}`,
        `--endpoint=${proxy.url}`,
        `--genesis-hash=${GENESIS_HASH}`,
      ];
      const sts = [
        `--sts-endpoint=${proxy.url}`,
        `--role-arn=${ROLE_ARN}`,
        `--web-identity-token-file=${folder}/token`,
      ];
      const { exitCode, stderr } = await traced(
        ["backup", "mark", ...MARK, ...where, ...(login === "a web identity" ? sts : [])],
        {
          ...(login === "an access key" ? store.credentials : { AWS_ACCESS_KEY_ID: "" }),
          HOME: folder,
          AWS_DEFAULTS_MODE: "auto",
          AWS_ENDPOINT_URL: decoy.url,
          AWS_EC2_METADATA_SERVICE_ENDPOINT: decoy.url,
          AWS_CONTAINER_CREDENTIALS_FULL_URI: decoy.url,
        },
      );
      const canLogIn = login !== "no credentials";
      expect([exitCode === 0, stderr.includes("aws-sdk.js")], stderr).toEqual([canLogIn, canLogIn]);
      expect(decoy.requests).toEqual([]);
      // The SDK would read AWS_CONFIG_FILE before it opened a profile.
      const read = stderr.match(/(?<=^reads )\w+/gm) ?? [];
      const own =
        /^AWS_(REGION|ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|WEB_IDENTITY_TOKEN_FILE)$/;
      // These affect only a warning, headers for statistics, and a default that the client does not use.
      const harmless =
        /^AWS_(SDK_JS_NODE_VERSION_|EXECUTION_ENV|LAMBDA_|ENABLE_DEFAULT_SOCKET_TIMEOUT)/;
      expect(read).toContain("AWS_REGION");
      expect(read.filter((name) => !own.test(name) && !harmless.test(name))).toEqual([]);
    },
  );
});
