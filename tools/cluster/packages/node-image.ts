// Builds the kind node image from packages: Debian with systemd, containerd, the CNI plugins, kind's node
// files and the Kubernetes programs. All of the cluster's images are stored inside, so a node starts
// without a registry. The image is tagged with its content key, so it is built once. It has no CNI
// configuration, which differs by node and is written after the cluster is created.
import { cpSync, linkSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import pWaitFor from "p-wait-for";
import type { Progress } from "../../programs/progress.ts";
import { disposableFolder, logPath } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { docker, imageId, imageKey } from "../docker.ts";
import { baseImageNames } from "../versions.ts";
import { lacksSysResource } from "./capability.ts";
import {
  buildImage,
  makeComponentImages,
  policyImageName,
  storageImageNames,
} from "./component-images.ts";
import { ensureKindFiles, type NodePrograms, nodePrograms } from "./components.ts";
import { policyManifest } from "./policy-manifest.ts";
import { storageManifest } from "./storage-manifest.ts";

const repository = "timecoin-kind-node";
const options = { timeoutMs: 300_000, logFile: logPath("node-image") };
const containerdTimeoutMs = 60_000;

const packages = [
  "systemd conntrack iptables nftables iproute2 ethtool util-linux mount kmod",
  "libseccomp2 pigz e2fsprogs bash ca-certificates curl jq procps",
  "containerd runc containernetworking-plugins",
].join(" ");

/** The Dockerfile of a node. kind's base image does the same clean-up of systemd's units. */
export function nodeDockerfile(kubernetesVersion: string, withoutSysResource: boolean): string[] {
  const dropped = withoutSysResource
    ? ' | .process.capabilities |= map_values(map(select(. != "CAP_SYS_RESOURCE")))'
    : "";
  const hook = '.hooks.createContainer += [{"path": "/kind/bin/mount-product-files.sh"}]';
  return [
    `FROM ${baseImageNames.debian}`,
    "RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y \\",
    `      --no-install-recommends ${packages} \\`,
    " && apt-get clean && rm -rf /var/lib/apt/lists/* /var/log/* /usr/share/doc/* /usr/share/man/*",
    // After the packages: they bring configuration files with the same names.
    "COPY files/ /",
    "COPY bin/ /usr/bin/",
    // A Go module's archive does not keep the bits that make scripts executable.
    "RUN chmod 0755 /usr/local/bin/* /kind/bin/* \\",
    " && find /lib/systemd/system/sysinit.target.wants/ -name systemd-tmpfiles-setup.service -delete \\",
    " && rm -f /lib/systemd/system/multi-user.target.wants/* /etc/systemd/system/*.wants/* \\",
    "      /lib/systemd/system/local-fs.target.wants/* /lib/systemd/system/basic.target.wants/* \\",
    "      /lib/systemd/system/sockets.target.wants/*udev* \\",
    "      /lib/systemd/system/sockets.target.wants/*initctl* \\",
    " && mkdir -p /etc/systemd /etc/kubernetes/manifests /opt/cni /etc/cni/net.d \\",
    " && printf '[Journal]\\nReadKMsg=no\\n' > /etc/systemd/journald.conf \\",
    " && ln -sf /usr/lib/systemd/systemd /sbin/init \\",
    " && ln -sf /usr/bin/containerd /usr/local/bin/containerd \\",
    " && rm -rf /opt/cni/bin && ln -s /usr/lib/cni /opt/cni/bin && rm -f /etc/cni/net.d/* \\",
    " && systemctl enable kubelet.service containerd.service undo-mount-hacks.service \\",
    " && systemctl mask systemd-binfmt.service \\",
    ` && ctr oci spec | jq '${hook} | del(.process.rlimits)${dropped}' > /etc/containerd/cri-base.json \\`,
    ...(withoutSysResource
      ? [
          " && sed -i 's/restrict_oom_score_adj = false/restrict_oom_score_adj = true/' /etc/containerd/config.toml \\",
        ]
      : []),
    ` && echo v${kubernetesVersion} > /kind/version`,
    "ENV container=docker",
    "STOPSIGNAL SIGRTMIN+3",
    'ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]',
  ];
}

/**
 * Builds the node image if it is missing, and returns its name.
 * Errors: CLUSTER_GO_*, RUN_*.
 */
export async function ensureNodeImage(progress: Progress, programs: NodePrograms): Promise<string> {
  const kindFiles = await ensureKindFiles(progress);
  const dockerfile = nodeDockerfile(programs.kubernetesVersion, lacksSysResource());
  // Under the names by which kind looks for them when it creates a cluster.
  const manifests = {
    "default-cni.yaml": policyManifest(policyImageName),
    "default-storage.yaml": storageManifest(storageImageNames),
  };
  const key = contentKey({
    recipe: "2",
    base: (await imageKey(baseImageNames.debian)) ?? "",
    // Each folder is named by its recipe.
    components: [
      kindFiles,
      ...new Set(nodePrograms.map((name) => dirname(programs.pathOf(name)))),
    ].map((path) => basename(path)),
    dockerfile,
    manifests: JSON.stringify(manifests),
  });
  // A separate repository, so that neither image is removed as an outdated version of the other.
  const name = programs.isOldest === true ? `${repository}-oldest` : repository;
  const image = `${name}:${key}`;
  if ((await imageId(image)) !== undefined) return image;
  await progress.step("images", "building the kind node image", async () => {
    using scratch = disposableFolder("node-image");
    await buildNode({ scratch: scratch.path, kindFiles, programs, dockerfile, manifests, image });
    await removeOutdated(name, image);
  });
  return image;
}

/** Removes node images of earlier keys. The engine keeps any that a cluster still uses. */
async function removeOutdated(name: string, current: string): Promise<void> {
  const format = ["--format", "{{.Repository}}:{{.Tag}}"];
  const listed = await docker(["images", name, ...format], options);
  const outdated = listed.stdout.split("\n").filter((image) => image !== "" && image !== current);
  if (outdated.length === 0) return;
  await docker(["image", "rm", ...outdated], { ...options, allowFailure: true });
}

interface NodeBuild {
  readonly scratch: string;
  readonly kindFiles: string;
  readonly programs: NodePrograms;
  readonly dockerfile: readonly string[];
  readonly manifests: Readonly<Record<string, string>>;
  readonly image: string;
}

async function buildNode(build: NodeBuild): Promise<void> {
  const { scratch, programs } = build;
  const context = join(scratch, "node");
  cpSync(build.kindFiles, join(context, "files"), { recursive: true });
  const manifests = join(context, "files/kind/manifests");
  mkdirSync(manifests);
  for (const [name, text] of Object.entries(build.manifests)) {
    writeFileSync(join(manifests, name), text);
  }
  mkdirSync(join(context, "bin"));
  for (const program of ["kubeadm", "kubelet", "kubectl"] as const) {
    linkSync(programs.pathOf(program), join(context, "bin", program));
  }
  const empty = `${repository}:empty`;
  const [images] = await Promise.all([
    makeComponentImages(programs, scratch),
    buildImage(empty, context, build.dockerfile),
  ]);
  const archive = join(scratch, "images.tar");
  await docker(["save", "-o", archive, ...images], options);
  await storeImages(empty, archive, build.image);
  await docker(["image", "rm", empty, ...images], { ...options, allowFailure: true });
}

/** Starts a container of the image, lets its containerd import the archive, and commits it. */
async function storeImages(from: string, archive: string, to: string): Promise<void> {
  const started = await docker(
    ["run", "-d", "--privileged", "--entrypoint", "/usr/local/bin/containerd", from],
    options,
  );
  const container = started.stdout.trim();
  const exec = ["exec", "-i", container, "ctr", "-n", "k8s.io"];
  try {
    const probe = () => docker([...exec, "version"], { ...options, allowFailure: true });
    await pWaitFor(async () => (await probe()).exitCode === 0, {
      interval: 200,
      // If containerd never responds, the import fails and reports why.
      timeout: { milliseconds: containerdTimeoutMs, fallback: () => undefined },
    });
    await docker([...exec, "images", "import", "--no-unpack", "-"], {
      ...options,
      inputFile: archive,
    });
    await docker(["kill", "--signal", "TERM", container], options);
    await docker(["wait", container], options);
    const entrypoint = 'ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]';
    await docker(["commit", "--change", entrypoint, container, to], options);
  } finally {
    await docker(["rm", "-f", "-v", container], { ...options, allowFailure: true });
  }
}
