/**
 * Plays the pods that run `timed backup`, with the results of the real commands' schemas.
 * e2e/process/backup-pods.test.ts runs the same pods' arguments against a real node and a real S3 server.
 */

import { parseArgs } from "node:util";
import { toHex } from "@timecoin/protocol/codec/hex";
import type {
  Backup,
  BackupCreated,
  BackupFailed,
  BackupGenesis,
  BackupSeries,
  BlocksLoaded,
  ChainsFound,
  ListedBackup,
  Pruned,
} from "@timecoin/sdk/node/backup";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { BUCKET_LABEL, MEMBERS_ANNOTATION } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { nodeContainerIn } from "../src/observe/object-facts.ts";
import { FakeKeyStore } from "./fake-key-store.ts";
import { FakeShipper, isShippingPod } from "./fake-shipper.ts";
import { isStatePod } from "./fake-state-pods.ts";
import type { OperatorBench } from "./operator-bench.ts";
import { type BackupSource, type RestoredEnd, ShippedObjects } from "./shipped-objects.ts";

type Flags = Readonly<Record<string, string | undefined>>;

interface Stored {
  readonly backup: Backup;
  readonly genesis: string;
  readonly note: string;
}

export function argsOf({ spec }: KubeObject): string[] {
  const args = nodeContainerIn(spec)?.["args"];
  return Array.isArray(args) ? args.map(String) : [];
}

export function envOf({ spec }: KubeObject): Flags {
  const env = (nodeContainerIn(spec)?.["env"] ?? []) as { name: string; value?: string }[];
  return Object.fromEntries(env.map(({ name, value }) => [name, value]));
}

/** The first block that a `timed backup restore` pod leaves on its PVC. The fake chains are too short to keep 100 below a snapshot. */
const lowestRestoredBy = (pod: KubeObject, backup: Backup): number =>
  envOf(pod)["TIMED_SKIP_OLD_BLOCKS"] === "true" &&
  backup.firstHeight < (backup.fullHeight ?? backup.height)
    ? (backup.fullHeight ?? backup.height)
    : backup.firstHeight;

/** The blocks of a running node. */
interface NodeBlocks {
  lowestBlock: number;
}

const failure = (code: string): BackupFailed => ({ error: { code, message: "as the test asks" } });

function seriesOf(
  stored: readonly Stored[],
  usable: readonly Stored[],
  shipped: ShippedObjects,
): BackupSeries[] {
  const newest = new Map(stored.map((each) => [each.backup.series ?? "", each]));
  const withoutBackup = shipped.continuations
    .filter(({ series }) => !newest.has(series))
    .map(({ series: name, full, objects }) => ({
      name,
      newestBlockTime: (objects.at(-1)?.last ?? full).blockTime,
    }));
  const withBackup = [...newest].map(([name, last]) => {
    const verified = usable.findLast(({ backup }) => backup.series === last.backup.series);
    const { backup, note } = verified ?? last;
    const newestBlockTime = (shipped.after(last.backup).at(-1)?.last ?? last.backup).blockTime;
    return { name, newestBlockTime, newestVerifiedId: verified?.backup.id, backup, note };
  });
  return [...withoutBackup, ...withBackup];
}

export class FakeBucket {
  /** The oldest first. */
  stored: Stored[] = [];
  readonly keys: FakeKeyStore;
  readonly shipped = new ShippedObjects();
  readonly shipper: FakeShipper;
  readonly marks = new Map<string, string>();
  /** The blocks that marks have given up: those above a height, up to a time. */
  readonly givenUp: { readonly after: number; readonly until: string }[] = [];
  /** The arguments of every pod that has ended. */
  readonly runs: string[][] = [];
  /** By command, the error code that it ends with. */
  readonly failing = new Map<string, string>();
  /** Commands that start and do not end. */
  readonly slow = new Set<string>();
  refusesDeletion = false;
  /** It has lost blocks that no node can upload again. */
  lacksBlocks = false;
  /** The image is 0.3.0. It has no `find-chain` and no `load`, and each of its backups is a copy of one node. */
  hasOldImage = false;
  /** By the name of a member's pod; undefined if its node is down. */
  blocksOf: (pod: string) => NodeBlocks | undefined = () => undefined;
  /** Called with the lowest block that a pod has restored. */
  onRestore: (pod: KubeObject, lowestBlock: number) => void = () => undefined;
  #made = 0;
  #restored: RestoredEnd | undefined;
  readonly #bench: OperatorBench;
  readonly #sourceAt: (url: string) => BackupSource | undefined;

  /** @param sourceAt defaults to the head of the fake cluster's chain. */
  constructor(bench: OperatorBench, sourceAt?: (url: string) => BackupSource | undefined) {
    this.#sourceAt = sourceAt ?? (() => this.#head());
    this.#bench = bench;
    bench.cluster.searchBucket = (pod) => this.end(pod);
    this.keys = new FakeKeyStore(bench);
    this.shipper = new FakeShipper({
      bench,
      shipped: this.shipped,
      sourceAt: this.#sourceAt,
      newestOf: (series) => this.stored.findLast(({ backup }) => backup.series === series)?.backup,
      restored: () => (this.hasOldImage ? undefined : this.#restored),
      makeFull: (source, series, note) =>
        this.add(source, series, { genesis: this.#genesis(), note }),
      failure: () => this.failing.get("ship"),
    });
  }

  pods(): KubeObject[] {
    const all = this.#bench.fake.table
      .all(KINDS.Pod)
      .filter((pod) => !isShippingPod(pod) && !isStatePod(pod));
    return all.filter(({ metadata }) => metadata.labels?.[BUCKET_LABEL] !== undefined);
  }

  /** Runs each pod that may start. */
  turn(): void {
    this.shipper.turn();
    for (const pod of this.pods()) {
      const hasEnded = JSON.stringify(pod.status ?? {}).includes("terminated");
      if (hasEnded || pod.spec?.["schedulingGates"] !== undefined) continue;
      const [, command = ""] = argsOf(pod);
      const state = this.slow.has(command) ? { running: {} } : this.end(pod);
      const status = { containerStatuses: [{ name: "timed", state }] };
      if (JSON.stringify(status) === JSON.stringify(pod.status)) continue;
      this.#bench.change("Pod", pod.metadata.name ?? "", (live) => ({ ...live, status }));
    }
  }

  /** Runs the pod, and returns the state of its container. */
  end(pod: KubeObject): JsonObject {
    const [, command = ""] = argsOf(pod);
    // Every new network searches first, which would only be in the way of the tests that count commands.
    if (command !== "find-chain") this.runs.push(argsOf(pod));
    if (this.hasOldImage && ["find-chain", "load"].includes(command)) {
      const message = `error: unknown command '${command}'`;
      return { terminated: { exitCode: 2, message, finishedAt: rfc3339(Date.now()) } };
    }
    const flags = parseArgs({ args: argsOf(pod), strict: false }).values as Flags;
    const code = this.failing.get(command);
    const report = code === undefined ? this.#run(pod, command, flags) : failure(code);
    const message = JSON.stringify(report);
    const exitCode = Number(/"(error|failure|missing)":/.test(message));
    return { terminated: { exitCode, message, finishedAt: rfc3339(Date.now()) } };
  }

  #run(pod: KubeObject, command: string, flags: Flags): object {
    if (command === "create") return this.#create(pod, flags);
    if (command.endsWith("-keys")) return this.keys.run(pod, flags);
    if (command === "find-chain") return this.#findChain(flags);
    if (command === "load") return this.#load(pod);
    if (command === "mark") return this.#mark(flags, pod);
    const { id, "genesis-hash": chain } = flags;
    const ofChain = this.stored.filter(({ backup }) => backup.genesisHash === chain);
    if (command === "list") {
      const backups = ofChain.map(({ backup }) => this.#listed(backup)).toReversed();
      this.#bench.fake.logs.set(pod.metadata.name ?? "", { backups });
      return { backups };
    }
    const usable = ofChain.filter(({ backup }) => this.#cutBelow(backup) === undefined);
    const found = id ? ofChain.find(({ backup }) => backup.id === id) : usable.at(-1);
    if (found === undefined) return failure("BACKUP_NOT_FOUND");
    const { shipped } = this;
    const { isAbandoned, abandonedAfter } = this.#listed(found.backup);
    const cut = isAbandoned ? undefined : abandonedAfter;
    const point = shipped.pointOf(found.backup, command, flags, cut);
    if ("error" in point) return point;
    const { backup, leftOut, note = found.note } = point;
    if ((flags["last-hash"] ?? backup.blockHash) !== backup.blockHash)
      return failure("BACKUP_UNPROVEN");
    const newestBlockTime = ofChain.at(-1)?.backup.blockTime ?? "";
    const series = seriesOf(ofChain, usable, shipped);
    const output: BackupGenesis = { ...found, backup, note, newestBlockTime, series };
    if (command === "genesis") this.#bench.fake.logs.set(pod.metadata.name ?? "", output);
    if (command === "restore") this.#restored = { full: found.backup, last: backup };
    if (command === "restore")
      this.onRestore(pod, this.hasOldImage ? backup.firstHeight : lowestRestoredBy(pod, backup));
    return { backup, leftOut };
  }

  /** The lowest block that the bucket has below this one, without a gap. */
  #lowestBelow(lowestBlock: number, genesisHash?: string): number {
    const joined = this.stored
      .map(({ backup }) => backup)
      .filter((each) => each.genesisHash === (genesisHash ?? each.genesisHash))
      .filter(
        (each) => each.firstHeight < lowestBlock && this.#endOf(each).height + 1 >= lowestBlock,
      );
    return Math.min(lowestBlock, ...joined.map(({ firstHeight }) => firstHeight));
  }

  #load(pod: KubeObject): BlocksLoaded | BackupFailed {
    const urls = argsOf(pod).flatMap((arg) => /^--to=http:\/\/([^.]+)/.exec(arg)?.[1] ?? []);
    const nodes = urls.flatMap((name) => this.blocksOf(name) ?? []);
    if (nodes.length < urls.length) return failure("BACKUP_SOURCE_FAILED");
    for (const node of nodes) node.lowestBlock = this.#lowestBelow(node.lowestBlock);
    return { firstHeight: Math.max(...nodes.map(({ lowestBlock }) => lowestBlock)) };
  }

  #findChain({ "chain-id": chainId }: Flags): ChainsFound {
    const found = this.stored.findLast(({ genesis }) =>
      genesis.includes(`"chainId": "${chainId}"`),
    );
    const { genesisHash = "", blockTime = "" } = found?.backup ?? {};
    return { chains: found ? [{ genesisHash, chainId, blockTime }] : [] };
  }

  #cutBelow({ height, blockTime }: BackupSource): number | undefined {
    return this.givenUp.findLast(({ after, until }) => height > after && blockTime <= until)?.after;
  }

  #listed(backup: Backup): ListedBackup {
    const own = this.#cutBelow(backup);
    const abandonedAfter = own ?? this.#cutBelow(this.#endOf(backup));
    return { ...backup, state: "Verified", abandonedAfter, ...(own && { isAbandoned: true }) };
  }

  #endOf(backup: Backup): BackupSource {
    return this.shipped.after(backup).at(-1)?.last ?? backup;
  }

  #genesis(): string {
    return this.#bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "";
  }

  #head(): BackupSource {
    const chain = this.#bench.cluster.chainOf("demo");
    if (chain === undefined) throw new Error("there is no chain to back up");
    const { genesisHash, head } = chain;
    const block = { height: head.height, blockHash: toHex(head.blockHash) };
    return {
      genesisHash,
      firstHeight: 1,
      ...block,
      blockTime: new Date().toISOString(),
      signer: "",
    };
  }

  add(source: BackupSource, series: string, files: Omit<Stored, "backup">): Backup {
    const time = rfc3339(Date.parse(source.blockTime)).replaceAll(/[-:]/g, "");
    const digits = (value: number, count: number) => `${value}`.padStart(count, "0");
    const backup = {
      id: `${time}-${digits(source.height, 12)}-${digits(++this.#made, 20)}-${series}`,
      series,
      ...source,
      ...(!this.hasOldImage && {
        firstHeight: this.#lowestBelow(source.firstHeight, source.genesisHash),
      }),
      createdAt: new Date().toISOString(),
      sizeBytes: 1_000 * source.height,
    };
    this.stored.push({ backup, ...files });
    return backup;
  }

  #create(pod: KubeObject, flags: Flags): BackupCreated | BackupFailed {
    const { series = "", from = "" } = flags;
    const source = this.#sourceAt(from);
    if (source === undefined) return failure("BACKUP_SOURCE_FAILED");
    const note = pod.metadata.annotations?.[MEMBERS_ANNOTATION] ?? "";
    const backup = this.add(source, series, { genesis: this.#genesis(), note });
    const created = { backup, provenBy: "Genesis", pruned: this.#prune(series, flags) } as const;
    if (this.hasOldImage) return created;
    const { height, blockTime } =
      this.stored.find((each) => each.backup.series === series)?.backup ?? backup;
    const missing = this.lacksBlocks ? failure("BACKUP_DAMAGED").error : undefined;
    return { ...created, oldest: { height, blockTime }, missing };
  }

  #prune(series: string, { keep, "keep-for": seconds }: Flags): Pruned | undefined {
    if ((keep ?? seconds) === undefined) return undefined;
    const own = this.stored.filter((each) => each.backup.series === series);
    const times = own.map(({ backup }) => Date.parse(backup.blockTime));
    // The newest backup from before the period is needed for a restore to its beginning.
    const beginMs = (times.at(-1) ?? 0) - 1_000 * Number(seconds ?? 0);
    const needed =
      seconds === undefined ? own.length : times.findLastIndex((timeMs) => timeMs <= beginMs);
    const count = Math.max(0, Math.min(needed, own.length - Number(keep ?? 1)));
    const old = this.refusesDeletion ? [] : own.slice(0, count);
    this.stored = this.stored.filter((each) => !old.includes(each));
    const refusal = this.refusesDeletion ? { failure: failure("BACKUP_DELETE_FAILED").error } : {};
    return { kept: own.length - old.length, deleted: old.length, ...refusal };
  }

  #mark(flags: Flags, pod: KubeObject): object {
    const args = argsOf(pod);
    const { name = "", holder = "", scope, "backups-until": limit = "" } = flags;
    const isLater = ({ backup }: Stored) =>
      Date.parse(this.#endOf(backup).blockTime) > Date.parse(limit) &&
      !args.includes(`--ignore-series=${backup.series ?? ""}`);
    const isDivided = scope !== undefined && (this.marks.get(name) ?? "*") === "*";
    const key = isDivided ? `${name}.${scope}` : name;
    if (!this.marks.has(key) && this.stored.some(isLater)) return failure("BACKUP_CHAIN_WENT_ON");
    if (isDivided) this.marks.set(name, "*");
    if (!this.marks.has(key)) this.marks.set(key, holder);
    if (this.marks.get(key) !== holder) return failure("BACKUP_MARK_TAKEN");
    const [after] = envOf(pod)["TIMED_CONTINUE_AFTER"]?.split(",") ?? [];
    const times = this.stored.map(({ backup }) => this.#endOf(backup).blockTime);
    const until = times.toSorted().at(-1) ?? "";
    if (after !== undefined) this.givenUp.push({ after: Number(after), until });
    return { name, holder };
  }
}
