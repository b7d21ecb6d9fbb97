// The one table of pinned versions. A change here changes the content keys of what is built from
// it, so caches rebuild by themselves. Nothing else in the repository names these versions.

export const versions = {
  /** The newest minor that accepts cgroup v1; 1.35 refuses it by default. */
  kubernetes: "1.34.4",
  etcd: "3.6.5",
  /** kubeadm asks for the image with this tag. */
  etcdImageTag: "3.6.5-0",
  coredns: "1.12.1",
  kind: "0.33.0",
  localPathProvisioner: "0.0.30",
  kubeNetworkPolicies: "0.7.0",
  /** What only the policy agent needs, as its own go.mod has it. */
  kubeNetworkPoliciesLibraries: {
    "github.com/florianl/go-nfqueue": "1.3.2",
    "github.com/google/nftables": "0.2.1-0.20241219092456-e99829fb4f26",
    "sigs.k8s.io/network-policy-api": "0.1.5",
  },
  /** The newest that is made of the same Kubernetes libraries, so that they are compiled once. */
  helm: "3.19.5",
  /** The packages of conda-forge that are used instead of a build. kubeadm must ask for the same etcd and CoreDNS. */
  conda: { kubernetes: "1.34.3", "kubernetes-kind": "0.31.0", "kubernetes-helm": "4.2.0" },
  /** The kstatus library. */
  cliUtils: "0.37.2",
  pauseImageTags: ["3.10.1", "3.10"],
  debianSuite: "trixie",
  /** Node.js and the npm that ships with it, for the base image that is built from packages. */
  node: "26.15.1",
  npm: "11.21.3",
  /** kind 0.33.0 lists this image for 1.34 in its release notes; used if a registry is reachable. */
  kindNodeImage:
    "kindest/node:v1.34.11@sha256:44e222ee2132dab25ff87301682f89eb82c7880ea3a1bf543bfe9708fd08d67d",
  /** One release of each supported minor version that conda-forge has, the oldest first. */
  supported: ["1.30.3", "1.31.4", "1.32.3", "1.33.4", "1.34.3"],
  /** The newest supported version. Go builds its API server, for admission.test.ts. */
  newest: "1.37.3",
  /** The etcd of conda-forge, for an API server that runs without a cluster. */
  condaEtcd: "3.4.16",
  /** The Prometheus of conda-forge. Debian's build cannot discover pods. */
  condaPrometheus: "2.34.0",
  /** The Traefik of conda-forge, the proxy in front of RPC. */
  condaTraefik: "3.7.1",
  /** What runs the example payer. */
  payer: { python: "3.15", cryptography: "51.0.1" },
  /** The release of the Gateway API that this Traefik implements. */
  gatewayApi: "1.5.1",
  /** The Docker Compose of conda-forge, for a machine that has none. */
  condaCompose: "5.5.1",
  /** `kopia` is the fork that Velero's own go.mod names. */
  velero: { server: "1.18.3", awsPlugin: "1.14.3", kopia: "0.0.0-20251230033609-d946b1e75197" },
  /** Of Flux's source-controller, only the CRDs are used. `goDigest` is the commit that helm-controller's go.mod names. */
  flux: {
    helmController: "1.7.3",
    sourceController: "1.10.3",
    goDigest: "1.0.1-0.20231025023718-d50d2fec9c98",
  },
  prometheusOperator: "0.95.2",
  /** The SeaweedFS of conda-forge, which is Velero's object store. */
  condaSeaweed: "4.18",
  /** The PostgreSQL of conda-forge, which the replicas of a shop share. */
  condaPostgres: "18.6",
  /** The Vault of conda-forge, which holds the keys of signers. */
  condaVault: "2.0.1",
  /** What a kind cluster of the oldest supported version needs in place of the entries above. */
  oldest: {
    etcdImageTag: "3.5.12-0",
    corednsImageTag: "v1.11.1",
    pauseImageTag: "3.9",
    kindNodeImage: "kindest/node:v1.30.13",
  },
  goMinimum: "1.27",
} as const;

/** The names of the base images, with or without a registry. */
export const baseImageNames = {
  debian: "debian:trixie-slim",
  node: "node:26-trixie-slim",
} as const;
