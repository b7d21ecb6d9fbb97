// `kubectl timecoin rehearse` on kind, for a good, a crashing and a slow image, and once with Ctrl-C.
// The original has signers, has pruned its first blocks, and backs up to a real SeaweedFS.

import { createHash } from "node:crypto";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { logPath } from "../../tools/cluster/cache.ts";
import { bridgeAddress } from "../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import { blocksOf, runCommands } from "../../tools/network/guides.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { programPath } from "../../tools/programs/program-path.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { untilEqual, WAIT_MS } from "../bench/clusters/steps.ts";
import { onCluster } from "../bench/on-cluster.ts";
import { loadVariant } from "../harness/network/image-variants.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../harness/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../harness/processes/seaweed.ts";

const NAME = "demo";
const BUCKET = "backups";
const VALIDATORS = 4;
/** A minute of blocks: the original soon prunes, and a member of the copy is back before the others have pruned. */
const [BLOCK_INTERVAL, RETAIN_BLOCKS] = ["250ms", 240];
const BALANCE = "1234";
const OF_A_COPY =
  "tcn,tcx,pods,statefulsets,jobs,services,configmaps,networkpolicies,poddisruptionbudgets";

const VARIANTS = {
  good: "next",
  crashing: "crashing",
  slow: "slower",
  interrupted: "next",
} as const;
type Case = keyof typeof VARIANTS;
const CASES = Object.keys(VARIANTS) as readonly Case[];

/**
 * The application of the good case. It uses every URL before the pods are replaced and afterwards, and must find the
 * original's balance there.
 */
const APPLICATION = `
const { TIME_RPC_URLS, TIME_FAULTS_OVER_FILE } = process.env;
const [, address, wanted] = process.argv;
const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "getbalance", params: [address] });
const request = { method: "POST", headers: { "content-type": "application/json" }, body };
const balanceAt = (url) => fetch(url, { ...request, signal: AbortSignal.timeout(5000) })
  .then((response) => response.json()).then(({ result }) => result?.amount, () => undefined);
async function readAll() {
  for (const url of TIME_RPC_URLS.split(",")) {
    let amount;
    while ((amount = await balanceAt(url)) === undefined) await timers.promises.setTimeout(500);
    assert.equal(amount, wanted);
    console.log(url, amount);
  }
}
await readAll();
while (!fs.existsSync(TIME_FAULTS_OVER_FILE)) await timers.promises.setTimeout(500);
await readAll();`;

interface Trial {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
  readonly store: Seaweed;
  /** It has BALANCE on the original. */
  readonly address: string;
}

interface Result {
  readonly exitCode: number;
  readonly reasons: readonly string[];
  /** PVCs and Secrets of the copy when the command has ended. */
  readonly leftovers: number;
}

async function startOriginal({ kube, product, store, address }: Trial): Promise<void> {
  const stringData = store.credentials;
  const labels = { "grant.timecoin.dev/demo": "true", "grant.timecoin.dev/rehearsals": "true" };
  await kube.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "bucket", labels },
    stringData,
  });
  const create = {
    blockInterval: BLOCK_INTERVAL,
    emptyBlockInterval: BLOCK_INTERVAL,
    allocations: [{ address, amount: BALANCE }],
  };
  const spec = {
    chain: { id: NAME, profile: "Testnet", genesis: { create } },
    validators: { replicas: VALIDATORS, signer: {} },
    template: {
      ...SMALL_TEMPLATE,
      storage: { ...SMALL_TEMPLATE.storage, retainBlocks: RETAIN_BLOCKS },
      settings: { store: { snapshotEveryBlocks: RETAIN_BLOCKS / 3, keepHeaders: false } },
    },
    discardOldBlocksOf: NAME,
    // The run compares the bucket before and after a rehearsal, so nothing else may write to it.
    backup: {
      schedule: "Never",
      continuous: { enabled: false },
      bucket: { endpoint: store.url, name: BUCKET, secretRef: { name: "bucket" } },
    },
  };
  await kube.apply(smallNetwork(NAME, product, spec));
  const network = new NetworkHandle(kube, NAME);
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  const pruned = async () =>
    [...(await network.nodeStatuses()).values()].filter(
      ({ store: kept }) => (kept?.baseHeight ?? 1) > 1,
    ).length;
  await untilEqual("every validator has pruned", pruned, VALIDATORS);
  const backUp = `kubectl timecoin backup ${NAME}`;
  console.error(await runCommands(kube, backUp, { member: "", timeoutMs: WAIT_MS }));
}

/** By name, what must not change: the network's spec, each pod of a member or signer, and each object of the bucket. */
async function readState({ kube, store }: Trial) {
  const pods = (await kube.list("pods"))
    .filter(({ metadata }) => /^demo-val-\d+(-signer)?-0$/.test(metadata.name))
    .map(({ metadata, status }) => {
      const containers = (status?.["containerStatuses"] ?? []) as { containerID?: string }[];
      return `${metadata.name} ${metadata.uid} ${containers.map((one) => one.containerID).join()}`;
    });
  const objects: string[] = [];
  for (const key of await store.keys(BUCKET)) {
    const content = await store.read(BUCKET, key);
    objects.push(`${key} ${createHash("sha256").update(content).digest("hex")}`);
  }
  const { uid, generation } = (await kube.find("tcn", NAME))?.metadata ?? {};
  return { pods, objects: objects.join(), spec: `${uid} ${generation}` };
}

const countOfCopies = async (kube: KubeAccess, kinds: string): Promise<number> =>
  (await kube.list(kinds)).filter(({ metadata }) => metadata.name.startsWith("rehearsal-")).length;

/** Runs the guide's command, with shorter stages. */
async function rehearse(trial: Trial, which: Case): Promise<Result> {
  const { kube, product, address } = trial;
  const image = `${product.repository}:${await loadVariant(kube.cluster, VARIANTS[which])}`;
  const [block = ""] = blocksOf("guides/testing/builds.md", "Rehearse an upgrade");
  const words = block
    .replace('"$NETWORK"', NAME)
    .replace("registry.example/timed:1.5.0", image)
    .trim()
    .split(" ");
  const { kubectlPath, kubeconfigPath, context } = kube.cluster;
  const out = join(dirname(logPath("rehearse")), `rehearse-${which}`);
  const target = ["--kubeconfig", kubeconfigPath, "--context", context, "-n", kube.namespace];
  const options = ["--observe", "15s", "--json", "--out", out];
  const application = ["--", process.execPath, "-e", APPLICATION, address, BALANCE];
  const args = [programPath("kubectl-timecoin"), ...words.slice(2), ...target, ...options];
  if (which === "good") args.push(...application);
  const startedMs = performance.now();
  const seconds = () => (performance.now() - startedMs) / 1_000;
  let isToInterrupt = which === "interrupted";
  const { exitCode, stdout } = await run(process.execPath, args, {
    env: { KUBECTL: kubectlPath },
    timeoutMs: WAIT_MS,
    allowFailure: true,
    onLine: ({ text, stream }, interrupt) => {
      if (stream === "stderr") console.error(`${which}, ${seconds().toFixed(0)} s: ${text}`);
      if (!isToInterrupt || !text.startsWith("==> step upgrade")) return;
      isToInterrupt = false;
      interrupt();
    },
  });
  const leftovers = await countOfCopies(kube, "pvc,secrets");
  const { reasons = [] } = JSON.parse(stdout || "{}") as Partial<Result>;
  console.error(`${which}: exit code ${exitCode}, report in ${out}; ${reasons.join("; ")}`);
  await untilEqual("nothing of the copy is left", () => countOfCopies(kube, OF_A_COPY), 0);
  return { exitCode, reasons, leftovers };
}

const NAMES_STAGE = /stage (mixed|new)|\((mixed|new)\)/;
/** The exit code of each case, and what its reasons must contain. */
const OUTCOMES: Readonly<Record<Case, readonly [exitCode: number, reason?: RegExp]>> = {
  good: [0],
  crashing: [1, NAMES_STAGE],
  slow: [1, NAMES_STAGE],
  interrupted: [2, /abort/],
};

async function rehearseAll(trial: Trial): Promise<void> {
  await startOriginal(trial);
  const before = await readState(trial);
  expect(before.pods).toHaveLength(2 * VALIDATORS);
  expect(before.objects).not.toBe("");
  for (const which of CASES) {
    const { exitCode, reasons, leftovers } = await rehearse(trial, which);
    const [wantedCode, wantedReason] = OUTCOMES[which];
    expect.soft({ exitCode, leftovers }, which).toEqual({ exitCode: wantedCode, leftovers: 0 });
    if (wantedReason !== undefined) expect.soft(reasons.join("; "), which).toMatch(wantedReason);
  }
  expect(await readState(trial)).toEqual(before);
}

it("passes a good image, fails bad ones with the stage named, and leaves the original untouched", async () => {
  const weed = await ensureSeaweed(new Progress());
  await onCluster("rehearse", async (kube, product) => {
    await using store = await Seaweed.start({ weed, host: await bridgeAddress(kube.cluster.name) });
    await store.createBucket(BUCKET);
    await rehearseAll({ kube, product, store, address: Faucet.newAddress() });
  });
});
