// The tooling's error codes, with their meaning and next step. A failure may give a more specific
// next step, such as the name of a log. docs/reference/errors.md is generated from this table.

import { type ErrorEntry, entry } from "@timecoin/protocol/types/errors/error-entry";

export const TOOLING_ERRORS = {
  // the engine, packages and programs
  CLUSTER_ENGINE_MISSING: entry(
    "No Docker engine is running, and the tooling cannot install one on this machine.",
    "Install and start Docker (https://docs.docker.com/engine/install), then run the same command again.",
  ),
  CLUSTER_ENGINE_START: entry(
    "The engine that the tooling installed does not start.",
    "Read logs/dockerd.log in the cache, fix the cause, then run the same command again.",
  ),
  CLUSTER_ENGINE_BUSY: entry(
    "The engine was not stopped, because containers are still running on it.",
    "Wait until they end, or stop them yourself if they are yours, then run the same command again.",
  ),
  CLUSTER_ENGINE_RUNTIME: entry(
    "The engine's container runtime, runc, is not installed.",
    "Install the package runc, then run the same command again.",
  ),
  CLUSTER_PACKAGES: entry(
    "apt could not install the packages.",
    "Check the apt sources and the network, then run the same command again.",
  ),
  CLUSTER_PACKAGES_REFUSED: entry(
    "Packages are missing, and installing them was declined or is not permitted.",
    "Install the named packages yourself, then run the same command again.",
  ),
  CLUSTER_DOWNLOAD: entry(
    "A download failed, or has the wrong checksum.",
    "Check that the URL is reachable (HTTPS_PROXY and DOWNLOAD_MIRROR apply), then run the same command again.",
  ),
  CLUSTER_TOOL_MISSING: entry(
    "A tool, such as kind, helm or promtool, is not on PATH, and could not be downloaded or built.",
    "Install the named tool, then run the same command again.",
  ),
  CLUSTER_GO_MISSING: entry(
    "There is no Go toolchain that is new enough.",
    "Install Go from https://go.dev/dl (or your distribution), or set TIMECOIN_IMAGES=registry if `docker pull` works here, then run the same command again.",
  ),
  CLUSTER_GO_BUILD: entry(
    "A program could not be built from its Go module.",
    "Check that the Go module proxy is reachable, then run the same command again.",
  ),
  // images
  CLUSTER_BASE_IMAGE: entry(
    "The Debian base image could not be built from packages.",
    "Check the Debian mirror, then run the same command again.",
  ),
  CLUSTER_NPM_PACKAGE: entry(
    "Node.js or npm could not be fetched for the Node base image.",
    "Check that the npm registry is reachable (`npm ping`), then run the same command again.",
  ),
  CLUSTER_IMAGE_BUILD: entry(
    "The engine could not build an image.",
    "Read the named log, fix the Dockerfile or its inputs, then run the same command again.",
  ),
  CLUSTER_IMAGE_INPUT: entry(
    "An input file of an image is missing.",
    "Restore the file, or fix the image's list of inputs.",
  ),
  CLUSTER_IMAGE_MISSING: entry(
    "The image to load into the cluster does not exist on the engine.",
    "Build it first (`buildImage`), then load it.",
  ),
  CLUSTER_IMAGE_PULL: entry(
    "The engine cannot pull an official image, and building from packages is disabled or not possible.",
    "Make `docker pull` of the image work, or set TIMECOIN_IMAGES=packages as root on Debian with Go.",
  ),
  CLUSTER_IMAGE_PUSH: entry(
    "Your registry refused the image.",
    "Log in to it (`docker login`), then run the same command again.",
  ),
  // the cluster
  CLUSTER_CREATE: entry(
    "kind could not create the cluster.",
    "Remove the remains with `npm run down`, then start again.",
  ),
  CLUSTER_NOT_READY: entry(
    "The cluster was created but did not become ready in time.",
    "Run `npm run down`, then start again.",
  ),
  CLUSTER_NODE_FACTS: entry(
    "A node's address or pod subnet is not a valid IP address or subnet.",
    "Run `npm run down`, then start again.",
  ),
  CLUSTER_NAME_TAKEN: entry(
    "A kind cluster of this name exists, but this cache did not create it.",
    "Choose another name with --name, or remove that cluster yourself.",
  ),
  CLUSTER_PORT_TAKEN: entry(
    "Another program is using the host port of the cluster's API server.",
    "Stop that program, then run the same command again.",
  ),
  CLUSTER_UNREACHABLE: entry(
    "The cluster does not respond.",
    "Check it with kubectl, then run the same command again.",
  ),
  CLUSTER_PROOF: entry(
    "Pods cannot reach each other.",
    "Run `npm run down`, then start again. If it fails again, the pod network is broken.",
  ),
  CLUSTER_LOCKED: entry(
    "Another process has held the cache's lock for too long.",
    "Check what that process is doing. Stop it if it hangs, then run the same command again.",
  ),
  CLUSTER_SETTING: entry(
    "A variable or an option has an invalid value.",
    "Correct it, then run the same command again.",
  ),
  CLUSTER_IMAGES_SETTING: entry(
    "TIMECOIN_IMAGES is neither registry nor packages.",
    "Unset it, or set one of the two, then run the same command again.",
  ),
  CLUSTER_USAGE: entry(
    "The command line has an unknown command or option.",
    "Follow the usage that the error prints.",
  ),
  // the network in the cluster
  NETWORK_FAUCET: entry(
    "The test coins cannot be spent: the faucet's Secret does not match the network's genesis.",
    "Delete the network with its Secret <network>-faucet and genesis, then start again.",
  ),
  NETWORK_HELM: entry(
    "Helm could not install the CRDs or the operator.",
    "Look at the operator's pods and events, then run the same command again.",
  ),
  NETWORK_REFUSED: entry(
    "The operator refuses the network's spec. The error quotes its reason.",
    "Correct e2e/networks/quickstart.yaml, then start again. Nothing was created for the network.",
  ),
  NETWORK_RPC: entry(
    "A node returned an error for an RPC call.",
    "Read the node's log with `kubectl logs`.",
  ),
  // releases
  RELEASE_INPUT: entry(
    "An option of the release cannot be used, or the manifests disagree on the version.",
    "Correct it, then run the command again. `npm run release -- --help` lists the options.",
  ),
  RELEASE_REGISTRY: entry(
    "No registry responds at that host.",
    "Check the host and the port. HTTPS_PROXY, NO_PROXY and the system's certificate authorities apply. A registry on loopback must use plain HTTP, and any other one TLS.",
  ),
  RELEASE_EXISTS: entry(
    "The registry already has this version.",
    "Raise the version (docs/development/releasing.md). Pass --overwrite only if nobody has installed it.",
  ),
  RELEASE_PLATFORM: entry(
    "The builder cannot build images for a required platform.",
    "Install docker buildx and QEMU emulation for it, or leave out --platforms.",
  ),
  RELEASE_CHART: entry(
    "The registry refused a chart.",
    "Log in with `docker login` as a user who may push to that path, then run the same command again.",
  ),
  RELEASE_SIGN: entry(
    "cosign cannot use the key, or cannot sign.",
    "Use cosign 3 or newer, and check --key and the passphrase in COSIGN_PASSWORD. If the charts were pushed already, add --overwrite.",
  ),
  // benchmarks
  BENCHMARK_USAGE: entry(
    "The benchmark runs only on kind, and KUBE_CONTEXT names another cluster.",
    "Unset KUBE_CONTEXT, then run the same command again.",
  ),
  BENCHMARK_RECORD: entry(
    "The record of figures cannot be read, for example after a merge conflict.",
    "Resolve the conflict in docs/benchmarks/figures.json or restore that file with git, then run `npm run gen`.",
  ),
  BENCHMARK_NAMESPACES: entry(
    "This machine cannot create the network namespaces and the NAT that `net.discovery` needs.",
    "Use Linux with the packages util-linux, iproute2 and iptables, and a kernel with veth and NAT. If the system restricts user namespaces, as Ubuntu 24.04 and most containers do, run the benchmark as root outside a container.",
  ),
  STRESS_MACHINE: entry(
    "The machine or the cluster lacks resources for this many members. The error names the resource.",
    "Choose fewer members with --validators and --full-nodes, or add resources.",
  ),
  // any program and any wait
  DISK_FULL: entry(
    "The disk of the cache (~/.cache/timecoin) or of the engine is full.",
    "Free some space, then run the same command again. `npm run down -- --cache` removes everything that the tooling created. `docker system df` shows what else the engine stores.",
  ),
  RUN_NOT_FOUND: entry(
    "A required program is not installed.",
    "Install it, or put it on PATH, then run the same command again.",
  ),
  RUN_START: entry(
    "A program exists but could not be started.",
    "Look at its permissions and at the machine's limits, then run the same command again.",
  ),
  RUN_TIMEOUT: entry(
    "A program produced no output for too long and was stopped.",
    "Run the same command again; if it repeats, look at the machine's load and network.",
  ),
  RUN_FAILED: entry(
    "A program failed, or exceeded the output limit.",
    "Fix the cause that the lines above show, then run the same command again.",
  ),
  WAIT_TIMEOUT: entry(
    "An expected condition did not become true in time.",
    "Check the logs and events of the named object, then run the same command again.",
  ),
  TOOLING_UNEXPECTED: entry(
    "The tooling hit an unexpected error.",
    "This is a bug in the tooling. Report it with the lines above.",
  ),
} as const satisfies Readonly<Record<string, ErrorEntry>>;

export type ToolingErrorCode = keyof typeof TOOLING_ERRORS;
