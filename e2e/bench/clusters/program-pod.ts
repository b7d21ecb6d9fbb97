// Runs a downloaded server, such as Vault, in a pod on the control plane of kind. No drain of a worker stops it there,
// and only one node needs its large image.

import { linkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { loadIntoNodes } from "../../../tools/cluster/images/load-image.ts";
import { baseImageNames } from "../../../tools/cluster/versions.ts";
import { Progress } from "../../../tools/programs/progress.ts";

export interface ProgramImage {
  readonly image: string;
  readonly nodeName: string;
}

/** The program is in the image's root folder. It needs no library, but the dynamic loader of the base image. */
export async function loadProgramImage(
  cluster: Cluster,
  program: string,
  version: string,
): Promise<ProgramImage> {
  const name = basename(program);
  using root = disposableFolder(`${name}-image`);
  linkSync(program, join(root.path, name));
  writeFileSync(
    join(root.path, "Dockerfile"),
    `FROM ${baseImageNames.node}\nCOPY ${name} /${name}\n`,
  );
  const [image, nodeName] = [`timecoin/test-${name}:${version}`, `${cluster.name}-control-plane`];
  await cluster.buildImage({ image, root: root.path, dockerfile: "Dockerfile", inputs: [name] });
  await loadIntoNodes(new Progress(), [image], [nodeName]);
  return { image, nodeName };
}

export interface ProgramPodOptions extends ProgramImage {
  /** The label `app`, and the name of the ServiceAccount and of the Secret that is mounted at /config. */
  readonly app: string;
  readonly name: string;
  readonly command: readonly string[];
  readonly port: number;
  /** A value may contain `$(POD_IP)`. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Its folder /data lasts as long as the pod. */
export function programPod({
  app,
  name,
  image,
  nodeName,
  command,
  port,
  env,
}: ProgramPodOptions): object {
  const variables = { HOME: "/data", AWS_EC2_METADATA_DISABLED: "true", ...env };
  const container = {
    name: app,
    image,
    command,
    env: [
      { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      ...Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    ],
    resources: { requests: { cpu: "100m" } },
    startupProbe: { tcpSocket: { port }, periodSeconds: 1, failureThreshold: 300 },
    volumeMounts: ["config", "data"].map((volume) => ({ name: volume, mountPath: `/${volume}` })),
  };
  const volumes = [
    { name: "config", secret: { secretName: app, optional: true } },
    { name: "data", emptyDir: {} },
  ];
  const spec = {
    nodeName,
    serviceAccountName: app,
    enableServiceLinks: false,
    containers: [container],
    volumes,
  };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, labels: { app } }, spec };
}

export const programService = (name: string, port: number, selector: object): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector, ports: [{ port }] },
});
