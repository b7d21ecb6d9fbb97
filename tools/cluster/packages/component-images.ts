// The images of the cluster's components, under the names that kubeadm and containerd expect.
// They are built only if no registry is reachable, and are stored inside the node image.
import { linkSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { logPath } from "../cache.ts";
import { docker, dockerBuild } from "../docker.ts";
import { baseImageNames, versions } from "../versions.ts";
import type { NodePrograms, Program } from "./components.ts";

const registry = "registry.k8s.io";
/** The provisioner and its helper exist only inside the node image. */
export const storageImageNames = {
  provisioner: `timecoin.dev/local-path-provisioner:v${versions.localPathProvisioner}`,
  helper: "timecoin.dev/local-path-helper:1",
} as const;

/** The program that enforces NetworkPolicies; only inside the node image, too. */
export const policyImageName = `timecoin.dev/kube-network-policies:v${versions.kubeNetworkPolicies}`;

const buildOptions = { timeoutMs: 300_000, logFile: logPath("node-image") };

/** The tags that kubeadm asks for. The programs behind them are the same for each version of Kubernetes. */
function tagsOf({ kubernetesVersion, isOldest = false }: NodePrograms): ImageTags {
  const { oldest } = versions;
  return {
    kubernetesTag: `v${kubernetesVersion}`,
    etcdTag: isOldest ? oldest.etcdImageTag : versions.etcdImageTag,
    corednsTag: isOldest ? oldest.corednsImageTag : `v${versions.coredns}`,
    pauseTags: [...versions.pauseImageTags, ...(isOldest ? [oldest.pauseImageTag] : [])],
  };
}

interface ImageTags {
  readonly kubernetesTag: string;
  readonly etcdTag: string;
  readonly corednsTag: string;
  readonly pauseTags: readonly string[];
}

/** The programs that get their own image. */
const programImages = ({
  kubernetesTag,
  etcdTag,
  corednsTag,
}: ImageTags): readonly (readonly [Program, string])[] => [
  ["kube-apiserver", `${registry}/kube-apiserver:${kubernetesTag}`],
  ["kube-controller-manager", `${registry}/kube-controller-manager:${kubernetesTag}`],
  ["kube-scheduler", `${registry}/kube-scheduler:${kubernetesTag}`],
  ["kube-proxy", `${registry}/kube-proxy:${kubernetesTag}`],
  ["etcd", `${registry}/etcd:${etcdTag}`],
  ["coredns", `${registry}/coredns/coredns:${corednsTag}`],
  ["local-path-provisioner", storageImageNames.provisioner],
  ["kube-network-policies", policyImageName],
];

/** Builds all images and returns their names. `scratch` must be an empty folder. */
export async function makeComponentImages(
  programs: NodePrograms,
  scratch: string,
): Promise<string[]> {
  const made: string[] = [];
  const tags = tagsOf(programs);
  for (const [program, image] of programImages(tags)) {
    const folder = join(scratch, program);
    mkdirSync(folder);
    linkSync(programs.pathOf(program), join(folder, program));
    await buildImage(image, folder, programDockerfile(program));
    made.push(image);
  }
  made.push(...(await makePauseImages(join(scratch, "pause"), tags.pauseTags)));
  await docker(["tag", baseImageNames.debian, storageImageNames.helper], buildOptions);
  return [...made, storageImageNames.helper];
}

const proxyPackages = [
  "RUN apt-get update && apt-get install -y --no-install-recommends \\",
  "      iptables nftables conntrack kmod \\",
  " && apt-get clean && rm -rf /var/lib/apt/lists/*",
];

/** All share Debian as their base, because the programs of conda-forge need its loader. */
const programDockerfile = (program: Program): string[] => [
  `FROM ${baseImageNames.debian}`,
  ...(program === "kube-proxy" ? proxyPackages : []),
  `COPY ${program} /usr/local/bin/${program}`,
  `ENTRYPOINT ["/usr/local/bin/${program}"]`,
];

/** Pod sandboxes run catatonit's pause mode: static, small, reaps orphans, obeys SIGTERM. */
async function makePauseImages(scratch: string, tags: readonly string[]): Promise<string[]> {
  const images = tags.map((tag) => `${registry}/pause:${tag}`);
  mkdirSync(scratch);
  const [first = ""] = images;
  await buildImage(first, scratch, [
    `FROM ${baseImageNames.debian} AS packages`,
    "RUN apt-get update && apt-get install -y --no-install-recommends catatonit",
    "FROM scratch",
    "COPY --from=packages /usr/bin/catatonit /pause",
    'ENTRYPOINT ["/pause", "-P"]',
  ]);
  for (const image of images) await docker(["tag", first, image], buildOptions);
  return images;
}

/** Builds a Dockerfile in `folder`; packages are fetched over the machine's own network. */
export async function buildImage(
  image: string,
  folder: string,
  dockerfile: readonly string[],
): Promise<void> {
  writeFileSync(join(folder, "Dockerfile"), `${dockerfile.join("\n")}\n`);
  await dockerBuild(["--network", "host", "-t", image, folder], {
    ...buildOptions,
    timeoutMs: 600_000,
  });
}
