// cluster.rehearse: `kubectl timecoin rehearse` on kind, for a good, a crashing and a slow image, and once with Ctrl-C.
// The original has signers, has pruned its first blocks, and backs up to a real SeaweedFS. The aliases run one case.

import { createHash } from "node:crypto";
import { dirname, join } from "node:path";
import { logPath } from "../../tools/cluster/cache.ts";
import { bridgeAddress } from "../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import { blocksOf, runCommands } from "../../tools/network/guides.ts";
import { loadVariant } from "../../tools/network/image-variants.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../../tools/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../../tools/processes/seaweed.ts";
import { programPath } from "../../tools/program-path.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atMost, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { demandKind, untilEqual, WAIT_MS } from "./steps.ts";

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
  readonly say: Say;
}

interface Result {
  readonly exitCode: number;
  readonly reasons: readonly string[];
  readonly tookS: number;
  /** PVCs and Secrets of the copy when the command has ended. */
  readonly leftovers: number;
}

async function startOriginal({ kube, product, store, address, say }: Trial): Promise<void> {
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
  say(await runCommands(kube, backUp, { member: "", timeoutMs: WAIT_MS }));
}

/** By name, what must not change: the network's spec, each pod of a member or signer, and each object of the bucket. */
async function stateOf({ kube, store }: Trial) {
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
  const { kube, product, address, say } = trial;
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
      if (stream === "stderr") say(`${which}, ${seconds().toFixed(0)} s: ${text}`);
      if (!isToInterrupt || !text.startsWith("==> step upgrade")) return;
      isToInterrupt = false;
      interrupt();
    },
  });
  const tookS = seconds();
  const leftovers = await countOfCopies(kube, "pvc,secrets");
  const { reasons = [] } = JSON.parse(stdout || "{}") as Partial<Result>;
  say(`${which}: exit code ${exitCode}, report in ${out}; ${reasons.join("; ")}`);
  await untilEqual("nothing of the copy is left", () => countOfCopies(kube, OF_A_COPY), 0);
  return { exitCode, reasons, tookS, leftovers };
}

const passes = ({ exitCode }: Result): Figure => check("a good image passes", exitCode === 0);

function verdictFigure(which: Case, result: Result): Figure {
  const { exitCode, reasons } = result;
  if (which === "good") return passes(result);
  if (which === "interrupted")
    return check(
      "Ctrl-C ends as Inconclusive, with a verdict",
      exitCode === 2 && reasons.some((reason) => reason.includes("abort")),
    );
  const namesStage = reasons.some((reason) => /stage (mixed|new)|\((mixed|new)\)/.test(reason));
  return check(`a ${which} image fails, with the stage named`, exitCode === 1 && namesStage);
}

async function onKind(trial: Trial, cases: readonly Case[]) {
  await startOriginal(trial);
  const before = await stateOf(trial);
  const results = new Map<Case, Result>();
  for (const which of cases) results.set(which, await rehearse(trial, which));
  const after = await stateOf(trial);
  const leftovers = [...results.values()].reduce((sum, one) => sum + one.leftovers, 0);
  const figures = [
    ...[...results].flatMap(([which, result]) => [
      verdictFigure(which, result),
      timed(`duration, ${which}`, result.tookS, atMost(600), "s"),
    ]),
    figure("PVCs and Secrets of copies that are left", leftovers, exactly(0)),
    figure(
      "untouched pods of the original",
      before.pods.filter((pod) => after.pods.includes(pod)).length,
      exactly(2 * VALIDATORS),
    ),
    check("the original's spec is unchanged", before.spec === after.spec),
    check("the bucket is unchanged", before.objects !== "" && before.objects === after.objects),
  ];
  return { figures, results };
}

async function measure(say: Say, cases: readonly Case[]) {
  demandKind("cluster.rehearse serves its bucket on the bridge of a kind cluster");
  const weed = await ensureSeaweed(new Progress());
  return await onCluster("rehearse", async (kube, product) => {
    await using store = await Seaweed.start({ weed, host: await bridgeAddress(kube.cluster.name) });
    await store.createBucket(BUCKET);
    return await onKind({ kube, product, store, say, address: Faucet.newAddress() }, cases);
  });
}

const aliasOf = (which: Case): string => `cluster.rehearse-${which}`;

export const REHEARSE: Benchmark = {
  name: "cluster.rehearse",
  aliases: CASES.map(aliasOf),
  target:
    "within 10 minutes each: a good image passes; one that crashes and one that is slow fail, with the stage named. The original's pods and bucket are untouched",
  what: "`kubectl timecoin rehearse` with stages of 15 s, for a pruned network of four validators with signers, and a backup in SeaweedFS",
  async measure(say, _scale, selection) {
    const chosen = CASES.filter((which) => aliasOf(which) === selection?.name);
    const { figures } = await measure(say, chosen.length > 0 ? chosen : CASES);
    return { figures };
  },
  async small(say) {
    const { figures, results } = await measure(say, ["good", "crashing"]);
    const crashed = results.get("crashing");
    if (crashed === undefined) throw new Error("the crashing image was not rehearsed");
    return { figures, control: { fault: "an image that crashes", figure: passes(crashed) } };
  },
};
