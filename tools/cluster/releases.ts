// The official release binaries of kind, kubectl and helm, with the SHA-256 that their makers publish, for
// Linux and macOS. Change a version in versions.ts and its four sums here together.
import type { Download } from "./download.ts";
import { versions } from "./versions.ts";

export type ToolName = "kind" | "kubectl" | "helm";
export type Platform = "linux-amd64" | "linux-arm64" | "darwin-amd64" | "darwin-arm64";

export interface Release extends Download {
  /** The program's path, if the download is an archive. */
  readonly member?: string;
}

export const checksums: Readonly<Record<ToolName, Readonly<Record<Platform, string>>>> = {
  kind: {
    "linux-amd64": "aee6151561422756b764a4ae28e7f44cda5af5a9eead3cc9985112b1de8d8e0d",
    "linux-arm64": "20022bee6cfcd5086cb7234d218e3454e6090022f2a8f55d1fa7fcf42c3867a2",
    "darwin-amd64": "5a99f26f57246dc9319dd294803313197a0f34d33c525b3ea8b655db5916ece0",
    "darwin-arm64": "0c8c7dbe5e23594a198b786c4bc13dacc101fa6196b0cb0b23a1ca44e61f4b4f",
  },
  kubectl: {
    "linux-amd64": "d50c359d95e0841eaad08ddc27c7be37cba8fdccfba5c8e2ded65e121ff112db",
    "linux-arm64": "5b982c0644ab1e27780246b9085a5886651b4a7ed86243acbb2bacc1bea01dda",
    "darwin-amd64": "9861e775578651d903a779f840ff8e4c0013ae29a1ffc67f05d967262fcf734c",
    "darwin-arm64": "d9b239414a5fdf624835bfb62eef28a0885f1645d579f98056a9ab3293f51f87",
  },
  helm: {
    "linux-amd64": "a0a5e8c592ed3f376ac110715eff214730c7422f9a44d96cf98117d2b8b0e6c0",
    "linux-arm64": "ce02147ffee6d993bf8ae97a44a22e9e1daf0b69d2d5b69a0c8cf6706445ccf5",
    "darwin-amd64": "57f4a847c349382b7cc742a6434ef25f88f0928a113d8cf49084b464878ef0b9",
    "darwin-arm64": "195e24e587f423f15a78feebab04583ceee68323598575a0e8b3b11b43fd26fe",
  },
};

/** This machine's platform as releases name it, or undefined if it has no releases. */
export function platformOf(system: string, processor: string): Platform | undefined {
  const name = `${system}-${processor === "x64" ? "amd64" : processor}`;
  return Object.keys(checksums.kind).find((platform): platform is Platform => platform === name);
}

/** Where the release binary of a tool is. */
export function releaseOf(tool: ToolName, platform: Platform): Release {
  const sha256 = checksums[tool][platform];
  const version = versions[tool === "kubectl" ? "kubernetes" : tool];
  if (tool === "kind") {
    const folder = "https://github.com/kubernetes-sigs/kind/releases/download";
    return { address: `${folder}/v${version}/kind-${platform}`, sha256 };
  }
  if (tool === "helm") {
    const address = `https://get.helm.sh/helm-v${version}-${platform}.tar.gz`;
    return { address, sha256, member: `${platform}/helm` };
  }
  const path = `v${version}/bin/${platform.replace("-", "/")}/kubectl`;
  return { address: `https://dl.k8s.io/release/${path}`, sha256 };
}
