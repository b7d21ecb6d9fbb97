// Served nodes that make their own blocks, with the genesis and the keys of a stored devnet. Each block has one payment,
// and is later than every block before it. So a restored node continues on another branch, as a real chain does.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { checkedOf } from "@timecoin/protocol/test/ledger-fixtures";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BackupRestored } from "@timecoin/sdk/node/backup";
import type { LevelStore } from "../src/adapters/level-store/level-store.ts";
import { openLevelStore } from "../src/adapters/level-store/open.ts";
import { readSeedFile } from "../src/adapters/signer/seed-file.ts";
import { Repository } from "../src/backup/repository.ts";
import { type RestoreOptions, restoreFromBucket } from "../src/backup/restore.ts";
import { Shipper, type ShipperOptions } from "../src/backup/shipped/shipper.ts";
import { readGenesis } from "../src/daemon/genesis-file.ts";
import { chainDirectory, finished } from "../src/daemon/open-chain.ts";
import { type Gate, memoryBucket } from "./memory-bucket.ts";
import { type ServedChain, serve } from "./served-chain.ts";
import { commit, utxosOf } from "./store-commits.ts";

const BLOCK_MS = 2_000;
const FEE = 100_000n;

export interface LiveNode extends ServedChain {
  readonly dataDir: string;
  readonly signal: AbortSignal;
  readonly height: () => number;
  readonly hashAt: (height: number) => string;
  readonly timeAt: (height: number) => number;
  grow(blocks: number): Promise<void>;
  pruneTo(base: number): Promise<void>;
}

/** The nodes of one chain, and its bucket. Its disposal stops them. */
export class LiveChain implements AsyncDisposable {
  readonly objects = new Map<string, Buffer>();
  readonly #held = new AsyncDisposableStack();
  readonly #folder = mkdtempSync(join(tmpdir(), "timecoin-live-"));
  readonly #genesisFile = join(this.#folder, "genesis.json");
  readonly #keys: SigningKey[];
  readonly #payer: SigningKey;
  readonly reading;
  #nowMs: number;

  constructor() {
    const archive = join(import.meta.dirname, "../../fixtures/11f3838a/devnet.tar.gz");
    const keyFiles = ["node-1/validator-key.json", "node-2/validator-key.json"];
    const payerFile = "accounts/account-1.json";
    execFileSync("tar", [
      "-xzf",
      archive,
      "-C",
      this.#folder,
      "genesis.json",
      payerFile,
      ...keyFiles,
    ]);
    this.#held.defer(() => rmSync(this.#folder, { recursive: true }));
    const keyIn = (file: string) => openSigningKey(readSeedFile(join(this.#folder, file)).seed);
    [this.#keys, this.#payer] = [keyFiles.map(keyIn), keyIn(payerFile)];
    this.reading = readGenesis(this.#genesisFile).choose(undefined);
    this.#nowMs = this.reading.genesis.timeMs;
  }

  repository(gate?: Gate): Repository {
    return new Repository(memoryBucket(this.objects, gate), "", toHex(this.reading.genesisHash));
  }

  shipper(node: LiveNode, options: Partial<ShipperOptions> = {}): Shipper {
    const quiet = { note: () => undefined, log: () => undefined, intervalMs: 0 };
    const { signal } = node;
    return new Shipper({
      ...quiet,
      repository: this.repository(),
      sources: [node],
      signal,
      ...options,
    });
  }

  /** The keys of the bucket that contain this text. */
  keys(text: string): string[] {
    return [...this.objects.keys()].filter((key) => key.includes(text)).toSorted();
  }

  async start(blocks: number): Promise<LiveNode> {
    const { genesis, genesisHash } = this.reading;
    const node = await this.#open(this.#newFolder());
    const { utxos, head } = genesisState(genesis, genesisHash);
    await finished((done) => node.store.initialise(genesisHash, utxos, head, done));
    await node.grow(blocks);
    return node;
  }

  async restore(options: Partial<RestoreOptions> = {}): Promise<LiveNode & BackupRestored> {
    const dataDir = this.#newFolder();
    const restored = await restoreFromBucket(this.repository(), { ...options, dataDir });
    return { ...(await this.#open(dataDir)), ...restored };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#held.disposeAsync();
  }

  #newFolder(): string {
    return mkdtempSync(join(this.#folder, "node-"));
  }

  async #open(dataDir: string): Promise<LiveNode> {
    const directory = chainDirectory(dataDir);
    const store = await openLevelStore({ directory, audit: "full", refusesDamage: true });
    const blockAt = (height: number) => {
      const certified = store.block(height);
      invariant(certified !== undefined, `the node has block ${height}`);
      return certified;
    };
    return {
      ...this.#held.use(await serve(store, this.#genesisFile, dataDir)),
      dataDir,
      signal: new AbortController().signal,
      height: () => store.head()?.height ?? 0,
      hashAt: (height) => toHex(blockAt(height).certificate.blockHash),
      timeAt: (height) => blockAt(height).block.header.timestampMs,
      grow: async (blocks) => {
        for (let made = 0; made < blocks; made++) await this.#addBlock(store);
      },
      pruneTo: async (base) => {
        while (store.base() < base) await finished((done) => store.prune(base, done));
      },
    };
  }

  async #addBlock(store: LevelStore): Promise<void> {
    const [{ genesis, genesisHash }, head] = [this.reading, store.head()];
    const { publicKey } = this.#payer;
    const [coin] = await utxosOf(store, keyHashOf(publicKey), 1);
    invariant(head !== undefined && coin !== undefined, "the payer has a coin");
    const outputs = [{ value: coin.value - FEE, address: coin.address }];
    const body = { version: 1, inputs: [coin.outPoint], outputs, payload: new Uint8Array() };
    const signature = this.#payer.sign(txSignBytes(genesisHash, txidOf(body)));
    const rules = { params: ledgerParamsOf(genesis, genesisHash), verify: () => true };
    const { validators } = head.validatorState;
    const draft = {
      view: store,
      head,
      round: 0,
      evidence: [],
      timestampMs: (this.#nowMs += BLOCK_MS),
      lastCommit: store.block(head.height)?.certificate,
      proposer: validators[0]?.publicKey ?? genesisHash,
      candidates: checkedOf([{ body, witnesses: [{ publicKey, signature }] }], store, rules),
    };
    const { block, applied } = buildBlock(draft, rules);
    const { height, blockHash } = applied.head;
    const vote = { type: PRECOMMIT, height, round: 0, blockHash } as const;
    const signatures = validators.flatMap(
      (validator) =>
        this.#keys
          .find((key) => equalBytes(key.publicKey, validator.publicKey))
          ?.sign(voteSignBytes(genesisHash, vote)) ?? [],
    );
    const certificate = { ...vote, signers: validators.map(() => true), signatures };
    await commit(store, { certified: { block, certificate }, ...applied });
  }
}

/** Steps until the shipper has nothing more to do, and waits for any backup that it makes. */
export async function shipAll(shipper: Shipper): Promise<void> {
  while (await shipper.step());
  await shipper.fullBackupEnded();
}
