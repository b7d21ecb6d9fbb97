// Generates a chain for the first nodes of a stopped devnet, certified by all its validators: `node
// e2e/bench/chain/made-chain.ts DIRECTORY --blocks 1000 --payments 50 --nodes 3`. Each payment spends one coin and
// creates two, like a wallet's. With `--outputs N`, the first blocks instead hold payments of 500 outputs each until
// there are N, and the rest are empty. With `--steady`, each payment creates one coin, so the state does not grow. With
// `--turnover`, the blocks instead hold requests: every three blocks, a new validator replaces the oldest. The real ledger
// and store build it, so it is a valid chain.

import { randomBytes } from "node:crypto";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { openLevelStore } from "@timecoin/node/adapters/level-store/open";
import { readSeedFile } from "@timecoin/node/adapters/signer/seed-file";
import { DevnetPlan, devnetPaths } from "@timecoin/node/devnet/devnet-plan";
import type { Store } from "@timecoin/node/ports";
import { close, commit } from "@timecoin/node/test/store-commits";
import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import {
  exitPayload,
  readyPayload,
  registerPayload,
} from "@timecoin/protocol/crypto/member-request";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { outputsOf } from "@timecoin/protocol/ledger/utxo-view";
import {
  type CheckedTransaction,
  checkSpend,
  checkWitnesses,
  identify,
  type TxRules,
} from "@timecoin/protocol/ledger/validate-transaction";
import {
  type Certificate,
  type OutPoint,
  PRECOMMIT,
  type ValidatorSet,
} from "@timecoin/protocol/types/chain";
import { invariant, orThrow } from "@timecoin/protocol/types/errors";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    blocks: { type: "string", default: "1000" },
    payments: { type: "string", default: "0" },
    outputs: { type: "string", default: "0" },
    nodes: { type: "string", default: "3" },
    steady: { type: "boolean", default: false },
    turnover: { type: "boolean", default: false },
  },
});
const [blocks, payments] = [Number(values.blocks), Number(values.payments)];
const [outputs, nodes] = [Number(values.outputs), Number(values.nodes)];
const INTERVAL_MS = 1;
/** Of each payment; the change goes back. */
const PAID = 1_000n;
/** Of each block, until there are `--outputs`. */
const OUTPUTS_A_BLOCK = 500;
const FEE_PERMILLE = 1n;
const MIN_FEE = 1_000n;

const paths = devnetPaths(positionals[0] ?? ".");
const plan = DevnetPlan.parse(JSON.parse(readFileSync(paths.plan, "utf8")));
const genesis = orThrow(parseGenesis(readFileSync(paths.genesis, "utf8")));
const genesisHash = genesisHashOf(genesis);
const start = genesisState(genesis, genesisHash);
const rules: TxRules = { params: ledgerParamsOf(genesis, genesisHash), verify: () => true };
/** Oldest first, including the validators that have left. */
const validatorKeys = plan.nodes.map(({ name }) => keyIn(paths.validatorKey(name)));
const payer = keyIn(paths.accountKey("account-1"));
const payee = keyHashOf(keyIn(paths.accountKey("account-2")).publicKey);

/** Payments go to this many addresses. */
const PAYEES = 1_000;
const payeeAt = (index: number): Uint8Array => keyHashOf(sha256(Buffer.from(`${index % PAYEES}`)));

function keyIn(path: string): SigningKey {
  return openSigningKey(readSeedFile(path).seed);
}

/** Spends `coin` into the given outputs, signed by the payer. */
function pay(
  coin: Utxo,
  outputs: readonly { value: bigint; address: Uint8Array }[],
  view: Pick<Store, "utxo">,
  payload: Uint8Array = new Uint8Array(),
): CheckedTransaction {
  const body = { version: 1, inputs: [coin.outPoint], outputs, payload };
  const signature = payer.sign(txSignBytes(genesisHash, txidOf(body)));
  const tx = { body, witnesses: [{ publicKey: payer.publicKey, signature }] };
  const priced = orThrow(checkSpend(identify(tx), view, rules.params));
  return orThrow(checkWitnesses(priced, rules));
}

const feeOf = (value: bigint): bigint => {
  const share = (value * FEE_PERMILLE) / 1_000n + 1n;
  return share > MIN_FEE ? share : MIN_FEE;
};

const address = keyHashOf(payer.publicKey);

/** The coins that the next block's payments spend, and its transactions. */
function nextPayments(coins: readonly Utxo[], view: Pick<Store, "utxo">, height: number) {
  if ((height - 1) * OUTPUTS_A_BLOCK < outputs) return spread(coins, view, height);
  if (payments === 0) return { transactions: [], coins };
  if (height === 1) return split(coins, view);
  const transactions = coins.map((coin, index) => {
    if (values.steady) return pay(coin, [{ value: coin.value - MIN_FEE, address }], view);
    const change = coin.value - PAID - feeOf(coin.value);
    const outputs = [
      { value: change, address },
      { value: PAID, address: payeeAt(height * payments + index) },
    ];
    return pay(coin, outputs, view);
  });
  return { transactions, coins: transactions.map((paid) => outputAt(paid, 0, height)) };
}

/** The blocks take turns: a new validator registers, it becomes ready, and the oldest validator exits. */
function nextRequest(firstInput: OutPoint, { height, blockHash }: ChainHead) {
  const step = height % 3;
  if (step === 0) validatorKeys.push(openSigningKey(randomBytes(32)));
  const [newest, oldest] = [validatorKeys.at(-1), validatorKeys.at(-1 - plan.nodes.length)];
  invariant(newest !== undefined && oldest !== undefined, "there are two validators");
  const request = { genesisHash, firstInput, blockHash, owner: address };
  if (step === 1) return { payload: readyPayload(newest, request), bond: 0n };
  if (step === 2) return { payload: exitPayload(oldest, genesisHash, firstInput), bond: 0n };
  const payload = registerPayload(newest, openSigningKey(randomBytes(32)), request);
  return { payload, bond: rules.params.validatorBond };
}

/** One transaction with the next request. */
function turnOver([coin]: readonly Utxo[], view: Pick<Store, "utxo">, head: ChainHead) {
  invariant(coin !== undefined, "the payer has a coin");
  const { payload, bond } = nextRequest(coin.outPoint, head);
  const change = { value: coin.value - bond - feeOf(coin.value), address };
  const transaction = pay(coin, [change], view, payload);
  return { transactions: [transaction], coins: [outputAt(transaction, 0, head.height + 1)] };
}

/** One payment of many outputs, the change among them. */
function spread([coin]: readonly Utxo[], view: Pick<Store, "utxo">, height: number) {
  invariant(coin !== undefined, "the payer has a coin");
  const paid = Array.from({ length: OUTPUTS_A_BLOCK }, () => ({
    value: PAID,
    address: payee,
  }));
  const all = BigInt(OUTPUTS_A_BLOCK) * PAID;
  const change = { value: coin.value - all - feeOf(coin.value), address };
  const transaction = pay(coin, [change, ...paid], view);
  return { transactions: [transaction], coins: [outputAt(transaction, 0, height)] };
}

/** The largest coin in as many as there are payments in a block. */
function split([coin]: readonly Utxo[], view: Pick<Store, "utxo">) {
  invariant(coin !== undefined, "the payer has a coin");
  if (payments <= OUTPUTS_A_BLOCK) return divide(coin, payments, view);
  const first = divide(coin, Math.ceil(payments / OUTPUTS_A_BLOCK), view);
  const parts = first.coins.map((part) => divide(part, OUTPUTS_A_BLOCK, { utxo: () => part }));
  return {
    transactions: [first, ...parts].flatMap(({ transactions }) => transactions),
    coins: parts.flatMap(({ coins }) => coins).slice(0, payments),
  };
}

/** One payment that makes `count` equal coins. */
function divide(coin: Utxo, count: number, view: Pick<Store, "utxo">) {
  const value = (coin.value - feeOf(coin.value)) / BigInt(count);
  const outputs = Array.from({ length: count }, () => ({ value, address }));
  const transaction = pay(coin, outputs, view);
  const coins = outputs.map((_, index) => outputAt(transaction, index, 1));
  return { transactions: [transaction], coins };
}

function outputAt({ tx, txid }: CheckedTransaction, index: number, height: number): Utxo {
  const utxo = outputsOf(tx, txid, height)[index];
  invariant(utxo !== undefined, "the transaction has this output");
  return utxo;
}

function certificateOf(validators: ValidatorSet, height: number, hash: Uint8Array): Certificate {
  const vote = { type: PRECOMMIT, height, round: 0, blockHash: hash } as const;
  const message = voteSignBytes(genesisHash, vote);
  const signatures = validators.map(({ publicKey }) => {
    const key = validatorKeys.findLast((one) => Buffer.compare(one.publicKey, publicKey) === 0);
    invariant(key !== undefined, "every validator is a node of the devnet");
    return key.sign(message);
  });
  return { ...vote, signers: validators.map(() => true), signatures };
}

async function fill(store: Store): Promise<void> {
  await promisify(store.initialise.bind(store))(genesisHash, start.utxos, start.head);
  let head: ChainHead = start.head;
  let lastCommit: Certificate | undefined;
  const mine = start.utxos.filter((utxo) => Buffer.compare(utxo.address, address) === 0);
  let coins: readonly Utxo[] = mine.toSorted((a, b) => Number(b.value - a.value));
  for (let height = 1; height <= blocks; height++) {
    const { validators } = head.validatorState;
    const next = values.turnover
      ? turnOver(coins, store, head)
      : nextPayments(coins, store, height);
    const { block, applied } = buildBlock(
      {
        view: store,
        head,
        lastCommit,
        round: 0,
        proposer: validators[height % validators.length]?.publicKey ?? sha256(),
        timestampMs: head.timestampMs + INTERVAL_MS,
        candidates: next.transactions,
        evidence: [],
      },
      rules,
    );
    invariant(block.transactions.length === next.transactions.length, "all payments are valid");
    lastCommit = certificateOf(validators, height, applied.blockHash);
    const { blockHash, created, spent, txids } = applied;
    const certified = { block, certificate: lastCommit };
    head = applied.head;
    await commit(store, { certified, blockHash, created, spent, txids, head });
    coins = next.coins;
  }
}

const [first, ...others] = plan.nodes.slice(0, nodes).map(({ name }) => paths.dataDirectory(name));
invariant(first !== undefined, "a node gets the chain");
const directory = join(first, "chain");
const store = await openLevelStore({ directory, genesisHash });
await fill(store);
await close(store);
for (const other of others) cpSync(directory, join(other, "chain"), { recursive: true });
