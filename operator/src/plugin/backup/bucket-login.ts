/** The Secret and the ServiceAccount with which a pod logs in to the bucket, as far as the user has given them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readText } from "@timecoin/runtime/local-files";
import type { BucketSpec } from "../../api/backup-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { CA_KEY, CREDENTIAL_KEYS, PROXY_KEYS } from "../../desired/backup/bucket.ts";
import type { KubeObject } from "../../kube/types.ts";
import { withGrant } from "../../plan/validation/grants.ts";
import { PluginError } from "../errors.ts";
import { findItem, idOf } from "../keys/keys-file.ts";
import type { Kubectl } from "../kubectl.ts";
import { objectsIn } from "../manifest-file.ts";
import { findBy } from "../view.ts";
import { bucketToRead } from "./read-bucket.ts";

interface LoginFlags {
  readonly manifest?: string;
  readonly credentialsDir?: string;
}

function secretFrom(folder: string, { secretRef, webIdentity }: BucketSpec): KubeObject {
  if (secretRef === undefined)
    throw new PluginError("PLUGIN_USAGE", "the bucket has no secretRef for --credentials-dir");
  const optional = ["AWS_SESSION_TOKEN", CA_KEY, ...PROXY_KEYS];
  const names = [
    ...(webIdentity === undefined ? CREDENTIAL_KEYS : []),
    ...optional.filter((name) => existsSync(join(folder, name))),
  ];
  const read = (name: string): Buffer => Buffer.from(readText(join(folder, name)).trim());
  const data = Object.fromEntries(names.map((name) => [name, read(name).toString("base64")]));
  return { apiVersion: "v1", kind: "Secret", metadata: { name: secretRef.name }, data };
}

/** @param saved the objects of a file of saved keys, which may have older credentials. */
export function loginOf(
  network: TimeCoinNetwork,
  { manifest, credentialsDir }: LoginFlags,
  saved: readonly KubeObject[] = [],
): KubeObject[] {
  const bucket = bucketToRead(network);
  const given = [
    ...(credentialsDir === undefined ? [] : [secretFrom(credentialsDir, bucket)]),
    ...(manifest === undefined ? [] : objectsIn(manifest)),
    ...saved,
  ];
  const ids = [
    `Secret ${bucket.secretRef?.name}`,
    `ServiceAccount ${bucket.webIdentity?.serviceAccountName}`,
  ];
  return ids
    .flatMap((id) => findItem(given, id) ?? [])
    .map((each) => withGrant(network.name, each));
}

const argsOf = ({ kind, metadata }: KubeObject): [string, string] => [
  `${kind.toLowerCase()}s`,
  metadata.name ?? "",
];

/** Its disposal deletes what it has created, so that wrong credentials do not block the next attempt. */
export interface Login extends AsyncDisposable {
  readonly lines: readonly string[];
  /** The disposal then deletes nothing. */
  keep(): void;
}

/** Creates the objects that are missing. It never changes one, so it grants nothing that exists. */
export async function createLogin(
  kubectl: Kubectl,
  objects: readonly KubeObject[],
): Promise<Login> {
  const created: KubeObject[] = [];
  const lines: string[] = [];
  for (const object of objects) {
    if ((await findBy(kubectl, ...argsOf(object))) !== undefined) {
      lines.push(`${idOf(object)} exists, and is not changed`);
      continue;
    }
    const { name = "", labels = {}, annotations = {} } = object.metadata;
    const input = JSON.stringify({ ...object, metadata: { name, labels, annotations } });
    await kubectl.run(["create", "--filename=-"], { input });
    lines.push(`created ${idOf(object)}`);
    created.push(object);
  }
  return {
    lines,
    keep: () => void created.splice(0),
    async [Symbol.asyncDispose]() {
      for (const object of created.splice(0)) await kubectl.run(["delete", ...argsOf(object)]);
    },
  };
}
