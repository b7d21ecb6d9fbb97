// A SeaweedFS with its S3 gateway, as one process with a new key and an empty folder. Its objects are read and changed
// with requests of its own, so a test does not depend on the S3 client that it tests.

import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AwsClient } from "aws4fetch";
import { logPath, scratchFolder } from "../../../tools/cluster/cache.ts";
import { ensureCondaPrograms } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "./free-port.ts";
import { LoggedProgram } from "./logged-program.ts";

const LOOPBACK = "127.0.0.1";
const START_MS = 120_000;
const REQUEST_MS = 60_000;

const PARTS = ["s3", "filer", "master", "volume"];
const PORT_FLAGS = ["port", "port.grpc"].flatMap((port) => PARTS.map((part) => `${part}.${port}`));

/** The path of the program. Errors: RUN_NOT_FOUND without micromamba. */
export async function ensureSeaweed(progress: Progress): Promise<string> {
  const folder = await ensureCondaPrograms(progress, {
    packages: { seaweedfs: versions.condaSeaweed },
    programs: ["weed"],
    what: "SeaweedFS",
  });
  return join(folder, "weed");
}

/** Only the S3 gateway listens on `host`. */
export function seaweedArgs(folder: string, host: string): string[] {
  const args = ["server", `-dir=${folder}`, `-ip=${LOOPBACK}`, "-master.telemetry=false"];
  args.push("-master.volumeSizeLimitMB=256", "-volume.max=128", "-volume.minFreeSpace=0");
  args.push("-s3", `-s3.ip.bind=${host}`, "-s3.port.iceberg=0", "-s3.domainName=localhost");
  return args;
}

export interface SeaweedOptions {
  readonly weed: string;
  /** An address of this machine for the S3 gateway, such as that of kind's bridge. The other parts stay on loopback. */
  readonly host?: string;
  /** The roles and identity providers of its STS, which the gateway then serves too. */
  readonly iam?: object;
}

export class Seaweed implements AsyncDisposable {
  /** Of the S3 gateway. It also serves `BUCKET.localhost`. */
  readonly url: string;
  readonly credentials = {
    AWS_ACCESS_KEY_ID: "timecoin-test",
    AWS_SECRET_ACCESS_KEY: randomBytes(16).toString("hex"),
  };
  readonly #folder = scratchFolder("seaweedfs");
  readonly #client = new AwsClient({
    accessKeyId: this.credentials.AWS_ACCESS_KEY_ID,
    secretAccessKey: this.credentials.AWS_SECRET_ACCESS_KEY,
    service: "s3",
    region: "us-east-1",
    retries: 3,
  });
  readonly #program: LoggedProgram;
  /** It makes these outside its folder, and a killed process leaves them. */
  readonly #sockets: readonly string[];

  private constructor({ weed, host = LOOPBACK, iam }: SeaweedOptions, ports: readonly number[]) {
    this.url = `http://${host}:${ports[0]}`;
    this.#sockets = PORT_FLAGS.map(
      (flag, index) =>
        `/tmp/seaweedfs-${flag.replace(".port", "").replace(".", "-")}-${ports[index]}.sock`,
    );
    const args = seaweedArgs(this.#folder, host);
    args.push(...PORT_FLAGS.map((flag, index) => `-${flag}=${ports[index]}`));
    if (iam !== undefined) {
      const path = join(this.#folder, "iam.json");
      writeFileSync(path, JSON.stringify(iam));
      args.push(`-s3.iam.config=${path}`);
    }
    // None of this machine's AWS settings, and no metadata service is asked.
    const env = { HOME: this.#folder, TMPDIR: this.#folder, AWS_EC2_METADATA_DISABLED: "true" };
    this.#program = new LoggedProgram("seaweedfs", weed, args, { ...env, ...this.credentials });
  }

  /** A new server holds back its first write of data for up to 15 s. */
  static async start(options: SeaweedOptions): Promise<Seaweed> {
    const ports = new Set<number>();
    while (ports.size < PORT_FLAGS.length) ports.add(await freePort());
    const store = new Seaweed(options, [...ports]);
    try {
      await waitFor(`SeaweedFS responds (log: ${logPath("seaweedfs")})`, START_MS, async () => ({
        done: await store.#request("GET", "/"),
      }));
      return store;
    } catch (error) {
      await store[Symbol.asyncDispose]();
      throw error;
    }
  }

  async createBucket(bucket: string): Promise<void> {
    await this.#request("PUT", `/${bucket}`);
  }

  /** A bucket in which Object Lock keeps every version for a day. */
  async createLockedBucket(bucket: string): Promise<void> {
    await this.#request("PUT", `/${bucket}`, undefined, {
      "x-amz-bucket-object-lock-enabled": "true",
    });
    const rule =
      "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>";
    const lock = `<ObjectLockConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`;
    await this.#request("PUT", `/${bucket}?object-lock`, lock);
  }

  /** The keys that begin with `prefix`, sorted. */
  async keys(bucket: string, prefix = ""): Promise<string[]> {
    const keys: string[] = [];
    for (let more = ""; ;) {
      const query = `list-type=2&prefix=${encodeURIComponent(prefix)}${more}`;
      const page = String(await this.#request("GET", `/${bucket}?${query}`));
      for (const [, key = ""] of page.matchAll(/<Key>([^<]*)</g)) keys.push(key);
      const token = /<NextContinuationToken>([^<]+)</.exec(page)?.[1];
      if (token === undefined) return keys.toSorted();
      more = `&continuation-token=${encodeURIComponent(token)}`;
    }
  }

  async read(bucket: string, key: string): Promise<Buffer> {
    return await this.#request("GET", pathOf(bucket, key));
  }

  async write(bucket: string, key: string, body: Uint8Array | string): Promise<void> {
    await this.#request("PUT", pathOf(bucket, key), body);
  }

  async remove(bucket: string, key: string): Promise<void> {
    await this.#request("DELETE", pathOf(bucket, key));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#program.end("SIGKILL");
    for (const path of [this.#folder, ...this.#sockets])
      rmSync(path, { recursive: true, force: true });
  }

  async #request(
    method: string,
    path: string,
    body?: Uint8Array | string,
    headers = {},
  ): Promise<Buffer> {
    const response = await this.#client.fetch(`${this.url}${path}`, {
      method,
      headers,
      signal: AbortSignal.timeout(REQUEST_MS),
      ...(body === undefined ? {} : { body: Buffer.from(body) }),
    });
    const bytes = Buffer.from(await response.arrayBuffer());
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${String(bytes)}`);
    return bytes;
  }
}

const pathOf = (bucket: string, key: string): string =>
  `/${bucket}/${key.split("/").map(encodeURIComponent).join("/")}`;
