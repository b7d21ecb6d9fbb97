/**
 * Plays the state pods, with real chunks that the fake chain then pays out. e2e/process/backup-pods.test.ts runs the
 * same pods' arguments with the real commands.
 */
import { parseArgs } from "node:util";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { markerOutPointOf } from "@timecoin/protocol/crypto/payment-id";
import {
  formatsOf,
  type StateSummary,
  stateFileOf,
} from "@timecoin/protocol/genesis/inherited-state";
import { ChunkMaker, chunkHashOf } from "@timecoin/protocol/ledger/inheritance";
import { markerChunkOf, pathTransactionOf } from "@timecoin/protocol/ledger/inherited-markers";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import type { Backup, BackupFailed } from "@timecoin/sdk/node/backup";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { READ_CONTAINER } from "../src/desired/copy/state-pod.ts";
import { BUCKET_LABEL } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { listIn } from "../src/observe/object-facts.ts";
import type { OperatorBench } from "./operator-bench.ts";

type Block = Pick<StateSummary["state"], "genesisHash" | "height" | "blockHash">;

/** None of them is a default. */
export const ACTIVE_PARAMETERS: StateSummary["parameters"] = {
  rulesVersion: 2,
  minBlockMs: 2_000,
  emptyBlockIntervalMs: 5_000,
  maxBlockBytes: 131_072,
  maxBlockTxs: 900,
  minFee: "2500",
  feePermille: 3,
  dust: "600",
  maxEvidenceAgeBlocks: 200_000,
  maxEvidenceAgeMs: 86_400_000,
  validatorBond: "50000000000",
  minValidators: 7,
  setChangesPerEpoch: 3,
  maxSilentBlocks: 500,
  slotReward: "7",
  rewardSlotMs: 300_000,
  precisionMs: 700,
  messageDelayMs: 3_000,
};

const COIN = 150_000_000n;
const MARKER = {
  at: markerOutPointOf({ payer: new Uint8Array(20), paymentId: new Uint8Array(16) }),
  named: { txid: new Uint8Array(32).fill(1), orderHash: new Uint8Array(8).fill(2) },
};

/** The state after a block in which each of `owners` addresses has 1.5 TIME. Under rules version 4 it has a marker. */
export function stateAfter(block: Block, owners: number, parameters = ACTIVE_PARAMETERS) {
  const source = { blockHash: fromHex(block.blockHash), supply: COIN * BigInt(owners) };
  const maker = new ChunkMaker(source);
  const chunks = Array.from({ length: owners }, (_, i) => {
    const address = new Uint8Array(20);
    new DataView(address.buffer).setUint32(0, i + 1);
    return maker.add({ value: COIN, address });
  }).filter((chunk) => chunk !== undefined);
  const hasMarker = parameters.rulesVersion >= PAYMENT_ID_RULES;
  const ofMarker = markerChunkOf([MARKER]);
  const state = stateFileOf({
    ...source,
    genesisHash: fromHex(block.genesisHash),
    height: block.height,
    outputs: owners,
    ...(hasMarker && { markers: 1, markerRoot: merkleRoot([chunkHashOf(ofMarker)]) }),
    chunks: chunks.map(chunkHashOf),
  });
  if (hasMarker) chunks.push([...ofMarker, pathTransactionOf([])]);
  const own = { type: formatsOf(state).summary, chainId: "old-1", profile: "Mainnet" } as const;
  const summary: StateSummary = { ...own, state, parameters };
  return { summary, chunks, report: { ...state, chunks: state.chunks.length } };
}

export const readArgsOf = ({ spec }: KubeObject): string[] =>
  listIn(spec, "initContainers")
    .filter(({ name }) => name === READ_CONTAINER)
    .flatMap(({ args }) => (Array.isArray(args) ? args.map(String) : []));

export const isStatePod = (pod: KubeObject): boolean => readArgsOf(pod).length > 0;

/** What `timed state create` finds with these flags. A text is what an image without the command prints. */
type Reader = (
  flags: Readonly<Record<string, unknown>>,
  pod: KubeObject,
) => (Block & { readonly backup?: Backup }) | BackupFailed | string;

export class FakeStatePods {
  owners = 3;
  parameters = ACTIVE_PARAMETERS;
  admissionKey: StateSummary["admissionKey"];
  /** The state of a reading container that does not end. */
  stuck: JsonObject | undefined;
  isSending = true;
  /** The arguments of each reading that has ended. */
  readonly reads: string[][] = [];
  readonly #bench: OperatorBench;
  readonly #read: Reader;
  /** By the UID of the pod that holds them. */
  readonly #chunks = new Map<string | undefined, ReturnType<typeof stateAfter>["chunks"]>();

  constructor(bench: OperatorBench, read: Reader) {
    this.#bench = bench;
    this.#read = read;
    const turn = bench.cluster.turn.bind(bench.cluster);
    bench.cluster.turn = () => {
      for (const pod of this.pods()) this.#run(pod);
      turn();
    };
  }

  pods(): KubeObject[] {
    return this.#bench.fake.table.all(KINDS.Pod).filter(isStatePod);
  }

  #run(pod: KubeObject): void {
    const { name = "", uid, labels = {} } = pod.metadata;
    const chunks = this.#chunks.get(uid);
    const chain = this.#bench.cluster.chainOf(labels[BUCKET_LABEL] ?? "");
    if (chunks !== undefined && chain !== undefined && this.isSending) chain.stateChunks = chunks;
    if (JSON.stringify(pod.status ?? {}).includes("terminated")) return;
    const state = this.stuck ?? this.#end(pod);
    const status = { initContainerStatuses: [{ name: READ_CONTAINER, state }] };
    if (JSON.stringify(status) !== JSON.stringify(pod.status))
      this.#bench.change("Pod", name, (live) => ({ ...live, status }));
  }

  #end(pod: KubeObject): JsonObject {
    const args = readArgsOf(pod);
    this.reads.push(args);
    const found = this.#read(parseArgs({ args, strict: false }).values, pod);
    const ended = (exitCode: number, message: string) => ({
      terminated: { exitCode, message, finishedAt: rfc3339(Date.now()) },
    });
    if (typeof found === "string") return ended(2, found);
    if ("error" in found) return ended(1, JSON.stringify(found));
    const { summary, chunks, report } = stateAfter(found, this.owners, this.parameters);
    this.#chunks.set(pod.metadata.uid, chunks);
    this.#bench.fake.logs.set(pod.metadata.name ?? "", {
      ...summary,
      admissionKey: this.admissionKey,
    });
    return ended(0, JSON.stringify({ ...report, backup: found.backup }));
  }
}
