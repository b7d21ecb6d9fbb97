// What a payment costs a validator, from its submission until it is on the disk: `node e2e/bench/parts/payment-path.ts
// [ROUNDS]`. Four validators in one process with real stores, logs and signatures, and links in memory: sockets, TLS and
// HTTP are not in the figure. Payments have one input and two outputs, go to many addresses, and are submitted as the
// admission windows allow. Figures are CPU time, and multiples of a signature check in the same round. The first
// rounds compile code.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";
import { openFileWal } from "@timecoin/node/internal/adapters/file-wal";
import { openLevelStore } from "@timecoin/node/internal/adapters/level-store/open";
import { createMetrics } from "@timecoin/node/internal/adapters/metrics";
import { systemClock } from "@timecoin/node/internal/adapters/system-clock";
import { buildNode, type ConsensusNode } from "@timecoin/node/internal/daemon/consensus-node";
import { nodeSeed, TEST_CONFIG } from "@timecoin/node/test/driver-network";
import { MemoryHub } from "@timecoin/node/test/memory/memory-hub";
import { MemorySigner } from "@timecoin/node/test/memory/memory-signer";
import { MemoryTransport } from "@timecoin/node/test/memory/memory-transport";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { nodeIdOf, publicKeyOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { sampleGenesis, VALIDATOR_KEYS, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { cpuUsOf } from "./costs/stopwatch.ts";

const ROUNDS = Number(process.argv[2] ?? 5);
const PAYMENTS = 5_000;
/** Each is paid on in every round, when its last payment is final. */
const COINS = PAYMENTS;
const PAID = 1_000n;
const PAYEES = Array.from({ length: 1_000 }, (_, i) =>
  sha256(Uint8Array.of(i, i >> 8)).slice(0, 20),
);
/** Waiting by timer keeps the benchmark's own CPU time out of the figure. */
const POLL_MS = 5;
const FEE = 20_000n;

const genesis: Genesis = {
  ...sampleGenesis(COINS, { emptyBlockIntervalMs: 1_000 }),
  validators: VALIDATOR_KEYS.map(({ publicKey }, i) => ({
    name: `v${i}`,
    publicKey,
    nodeKey: publicKeyOf(nodeSeed(i)),
    possession: new Uint8Array(64),
    nodePossession: new Uint8Array(64),
  })),
};
const genesisHash = genesisHashOf(genesis);
const hub = new MemoryHub({ scheduler: systemClock });
const addressOf = (i: number): string => `${nodeIdOf(publicKeyOf(nodeSeed(i)))}@v${i}:1`;

async function startNode(i: number, directory: string): Promise<ConsensusNode> {
  const key = VALIDATOR_KEYS[i];
  if (key === undefined) throw new RangeError(`there is no validator ${i}`);
  const store = await openLevelStore({ directory: join(directory, `store-${i}`) });
  const { utxos, head } = genesisState(genesis, genesisHash);
  await new Promise<void>((resolve, reject) => {
    store.initialise(genesisHash, utxos, head, (error) => (error ? reject(error) : resolve()));
  });
  const nodeKey = publicKeyOf(nodeSeed(i));
  const peers = VALIDATOR_KEYS.map((_, other) => addressOf(other)).filter((_, j) => j !== i);
  const address = addressOf(i);
  const id = nodeIdOf(nodeKey);
  const ignore = (): void => undefined;
  const node = buildNode(
    {
      clock: systemClock,
      store,
      wal: openFileWal({ path: join(directory, `wal-${i}`), genesisHash }),
      transport: new MemoryTransport({ hub, id, nodeKey, role: "validator", address, peers }),
      signer: new MemorySigner({ publicKey: key.publicKey, sign: (bytes) => key.sign(bytes) }),
      identity: { nodeKey, sign: (bytes) => signWithSeed(nodeSeed(i), bytes) },
      startNonce: BigInt(i + 1),
      metrics: createMetrics({ runtime: false }),
      log: { debug: ignore, info: ignore, warn: ignore, error: console.error },
    },
    {
      genesis,
      config: TEST_CONFIG,
      onCommit: ignore,
      onFatal: (error) => {
        throw error;
      },
    },
  );
  node.driver.start();
  return node;
}

const coins = genesis.allocations.map(({ amount }, index) => ({
  value: amount,
  outPoint: { txid: genesisHash, index },
}));

/** The next payment of a coin, with the change to its own wallet, as it comes to a node. */
function payOn(index: number): Uint8Array {
  const coin = coins[index];
  if (coin === undefined) throw new RangeError(`there is no coin ${index}`);
  const { key, address } = walletOf(index % 200);
  const value = coin.value - PAID - FEE;
  const payload = new Uint8Array(0);
  const outputs = [
    { value, address },
    { value: PAID, address: PAYEES[index % PAYEES.length] ?? address },
  ];
  const body = { version: 1, inputs: [coin.outPoint], outputs, payload };
  const txid = txidOf(body);
  coins[index] = { value, outPoint: { txid, index: 0 } };
  const signature = key.sign(txSignBytes(genesisHash, txid));
  return encodeTransaction({ body, witnesses: [{ publicKey: key.publicKey, signature }] });
}

/** Whether every payment is final at every node: a node may never have had it in its mempool. */
const isQuiet = (nodes: readonly ConsensusNode[]): boolean =>
  nodes.every(
    ({ mempool, chain }) => mempool.size === 0 && chain.head.height === nodes[0]?.chain.head.height,
  );

function signatureUs(): Promise<number> {
  const { key } = walletOf(0);
  const message = txSignBytes(genesisHash, genesisHash);
  const signature = key.sign(message);
  return cpuUsOf(500, () => verifySignature(signature, message, key.publicKey));
}

/** CPU time of one payment at one node, in signature checks. */
async function measure(nodes: readonly ConsensusNode[]): Promise<number> {
  const payments = Array.from({ length: PAYMENTS }, (_, index) => payOn(index));
  const checkUs = await signatureUs();
  const from = process.cpuUsage();
  const startHeight = nodes[0]?.chain.head.height ?? 0;
  for (const [index, bytes] of payments.entries()) {
    const node = nodes[index % nodes.length];
    while (node?.driver.admission.isOpen() === false) await sleep(POLL_MS);
    const taken = node?.driver.submit(decodeTransaction(bytes));
    if (taken?.ok !== true) throw new Error(`payment ${index}: ${taken?.reason}`);
    if (index % 50 === 0) await turn();
  }
  while (!isQuiet(nodes)) await sleep(POLL_MS);
  const { user, system } = process.cpuUsage(from);
  const blocks = (nodes[0]?.chain.head.height ?? 0) - startHeight;
  const us = (user + system) / PAYMENTS / nodes.length;
  const checks = us / checkUs;
  const figures = `${us.toFixed(0)} µs of CPU, or ${checks.toFixed(2)} signature checks,`;
  console.log(`${figures} for a payment at each validator, in ${blocks} blocks`);
  return checks;
}

const directory = mkdtempSync(join(tmpdir(), "timecoin-path-"));
try {
  const nodes = await Promise.all(VALIDATOR_KEYS.map((_, i) => startNode(i, directory)));
  while (nodes.some(({ chain }) => chain.head.height < 3)) await sleep(POLL_MS);
  const figures: number[] = [];
  for (let round = 0; round < ROUNDS; round++) figures.push(await measure(nodes));
  console.log(`least: ${Math.min(...figures).toFixed(2)} signature checks`);
} finally {
  rmSync(directory, { recursive: true, force: true });
}
process.exit();
